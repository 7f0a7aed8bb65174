package io.gantry.control.services.codedeploy.controller;

import io.gantry.common.check.Check;
import io.gantry.control.aws.NodeContext;
import io.gantry.control.aws.RegionLoop;
import io.gantry.control.kernel.leader.Controller;
import io.gantry.control.kernel.state.AccountRegion;
import io.gantry.control.kernel.state.State;
import io.gantry.control.services.codedeploy.core.DeployState;
import io.gantry.control.services.codedeploy.core.DeploymentRow;
import io.gantry.control.services.ecs.core.state.ServiceLauncher;
import io.gantry.control.services.iam.auth.ServiceRoles;
import io.gantry.control.services.sns.controller.Notifications;
import io.gantry.control.services.sns.controller.Notifications.Notification;
import java.time.Duration;
import java.time.Instant;
import java.time.ZoneOffset;
import java.time.format.DateTimeFormatter;
import java.util.ArrayList;
import java.util.List;
import java.util.Locale;
import java.util.concurrent.CompletableFuture;
import software.amazon.awssdk.services.codedeploy.model.DeploymentCreator;
import software.amazon.awssdk.services.codedeploy.model.DeploymentGroupInfo;
import software.amazon.awssdk.services.codedeploy.model.DeploymentInfo;
import software.amazon.awssdk.services.codedeploy.model.TriggerConfig;
import software.amazon.awssdk.services.codedeploy.model.TriggerEventType;
import tools.jackson.databind.json.JsonMapper;
import tools.jackson.databind.node.ObjectNode;

/** Publishes the events of deployments to the topics of their groups' triggers, as the service role. */
public final class Triggers {
    private static final ServiceRoles ROLES = new ServiceRoles(DeployState.SERVICE_PRINCIPAL);
    private static final DateTimeFormatter TIME = DateTimeFormatter.ofPattern(
                    "EEE MMM dd HH:mm:ss 'UTC' yyyy", Locale.US)
            .withZone(ZoneOffset.UTC);

    /** Something that has happened to a deployment. Positions follow the order in which that is possible. */
    private record Event(int position, TriggerEventType type, String status, Instant at) {}

    private Triggers() {}

    public static Controller controller(NodeContext node) {
        return new RegionLoop(
                node,
                new RegionLoop.Job(
                        node.loops().leader(),
                        Duration.ofSeconds(1),
                        state -> state.get(DeployState.WITH_TRIGGERS).size() > 0,
                        false,
                        () -> Triggers::run));
    }

    private static CompletableFuture<?> run(RegionLoop.Scope scope) {
        State state = scope.state();
        return CompletableFuture.allOf(state.get(DeployState.WITH_TRIGGERS).keys("", _ -> true).stream()
                .flatMap(id -> DeployState.deployments(state, id).reversed().stream())
                .filter(row -> row.active()
                        || Notifications.isRecent(
                                scope, row.info().completeTime().toEpochMilli()))
                .map(row -> publish(scope, row))
                .toArray(CompletableFuture<?>[]::new));
    }

    private static CompletableFuture<?> publish(RegionLoop.Scope scope, DeploymentRow row) {
        var stored = Check.present(DeployState.GROUPS.find(scope.state(), row.groupId()), row.id());
        DeploymentGroupInfo group = stored.model().info();
        DeploymentInfo info = row.info();
        AccountRegion region = scope.region();
        String arn = "arn:aws:codedeploy:%s:%s:deploymentgroup:%s/%s"
                .formatted(region.region(), region.account(), info.applicationName(), info.deploymentGroupName());
        ServiceLauncher launcher =
                scope.state().get(ServiceLauncher.TABLE).get(row.plan().service());
        long position = Notifications.position(scope, row.id());
        return Notifications.publish(
                scope,
                row.id(),
                () -> ROLES.of(
                        scope.node(),
                        region,
                        group.serviceRoleArn(),
                        arn,
                        launcher == null ? null : launcher.launchedBy()),
                events(row).stream()
                        .filter(event -> event.position() > position)
                        .flatMap(event -> group.triggerConfigurations().stream()
                                .filter(trigger -> trigger.triggerEvents().contains(event.type()))
                                .map(trigger -> notification(region, info, trigger, event)))
                        .toList());
    }

    private static List<Event> events(DeploymentRow row) {
        DeploymentInfo info = row.info();
        var events = new ArrayList<Event>();
        events.add(new Event(0, TriggerEventType.DEPLOYMENT_START, "CREATED", info.createTime()));
        if (info.creator() == DeploymentCreator.CODE_DEPLOY_ROLLBACK) {
            events.add(new Event(1, TriggerEventType.DEPLOYMENT_ROLLBACK, "ROLLBACK", info.createTime()));
        }
        Instant end = info.completeTime();
        switch (info.status()) {
            case READY ->
                events.add(new Event(
                        2,
                        TriggerEventType.DEPLOYMENT_READY,
                        "READY",
                        Instant.ofEpochMilli(row.progress().entries().getLast().atMillis())));
            case SUCCEEDED -> events.add(new Event(3, TriggerEventType.DEPLOYMENT_SUCCESS, "SUCCEEDED", end));
            case FAILED -> events.add(new Event(3, TriggerEventType.DEPLOYMENT_FAILURE, "FAILED", end));
            case STOPPED -> events.add(new Event(3, TriggerEventType.DEPLOYMENT_STOP, "STOPPED", end));
            default -> {}
        }
        return events;
    }

    private static Notification notification(
            AccountRegion region, DeploymentInfo info, TriggerConfig trigger, Event event) {
        boolean ended = event.position() == 3;
        ObjectNode message = JsonMapper.shared()
                .createObjectNode()
                .put("region", region.region())
                .put("accountId", region.account())
                .put("eventTriggerName", trigger.triggerName())
                .put("applicationName", info.applicationName())
                .put("deploymentId", info.deploymentId())
                .put("deploymentGroupName", info.deploymentGroupName())
                .put("createTime", TIME.format(info.createTime()))
                .put("completeTime", ended ? TIME.format(event.at()) : null)
                .put("status", event.status());
        if (ended && info.errorInformation() != null) {
            message.put(
                    "errorInformation",
                    message.objectNode()
                            .put("ErrorCode", info.errorInformation().codeAsString())
                            .put("ErrorMessage", info.errorInformation().message())
                            .toString());
        }
        return new Notification(
                event.position(),
                event.at().toEpochMilli(),
                trigger.triggerTargetArn(),
                "%s: AWS CodeDeploy %s in %s".formatted(event.status(), info.deploymentId(), region.region()),
                message.toString());
    }
}
