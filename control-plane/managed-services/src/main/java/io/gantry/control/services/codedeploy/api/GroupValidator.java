package io.gantry.control.services.codedeploy.api;

import static io.gantry.control.services.codedeploy.api.DeployRequests.require;

import io.gantry.control.aws.AwsErrors;
import io.gantry.control.aws.RequestContext;
import io.gantry.control.kernel.resource.Resource;
import io.gantry.control.kernel.state.State;
import io.gantry.control.services.codedeploy.core.DeployState;
import io.gantry.control.services.codedeploy.core.Outcomes;
import io.gantry.control.services.codedeploy.core.TrafficRoutes;
import io.gantry.control.services.ecs.api.common.EcsArns;
import io.gantry.control.services.ecs.api.common.Refs;
import io.gantry.control.services.ecs.core.state.ClusterState;
import io.gantry.control.services.ecs.core.state.EcsTables;
import io.gantry.control.services.ecs.core.state.Service;
import io.gantry.control.services.ecs.core.state.ServiceKey;
import io.gantry.control.services.elb.core.ElbState;
import io.gantry.control.services.sns.controller.Notifications;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.List;
import java.util.Objects;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;
import software.amazon.awssdk.services.codedeploy.model.AlarmConfiguration;
import software.amazon.awssdk.services.codedeploy.model.AutoRollbackConfiguration;
import software.amazon.awssdk.services.codedeploy.model.AutoRollbackEvent;
import software.amazon.awssdk.services.codedeploy.model.BlueGreenDeploymentConfiguration;
import software.amazon.awssdk.services.codedeploy.model.BlueInstanceTerminationOption;
import software.amazon.awssdk.services.codedeploy.model.DeploymentGroupInfo;
import software.amazon.awssdk.services.codedeploy.model.DeploymentOption;
import software.amazon.awssdk.services.codedeploy.model.DeploymentReadyAction;
import software.amazon.awssdk.services.codedeploy.model.DeploymentReadyOption;
import software.amazon.awssdk.services.codedeploy.model.DeploymentStyle;
import software.amazon.awssdk.services.codedeploy.model.DeploymentType;
import software.amazon.awssdk.services.codedeploy.model.ECSService;
import software.amazon.awssdk.services.codedeploy.model.InstanceAction;
import software.amazon.awssdk.services.codedeploy.model.LoadBalancerInfo;
import software.amazon.awssdk.services.codedeploy.model.TargetGroupInfo;
import software.amazon.awssdk.services.codedeploy.model.TargetGroupPairInfo;
import software.amazon.awssdk.services.codedeploy.model.TriggerConfig;
import software.amazon.awssdk.services.codedeploy.model.TriggerEventType;
import software.amazon.awssdk.services.ecs.model.EcsException;

/** Validates the settings of deployment groups. */
final class GroupValidator {
    static final DeploymentStyle STYLE = DeploymentStyle.builder()
            .deploymentType(DeploymentType.BLUE_GREEN)
            .deploymentOption(DeploymentOption.WITH_TRAFFIC_CONTROL)
            .build();
    private static final int MAX_ALARMS = 50;
    private static final int MAX_TRIGGERS = 10;

    private GroupValidator() {}

    /** Validates a group, and returns its service. */
    static ServiceKey validate(RequestContext context, String applicationId, DeploymentGroupInfo info) {
        // Terraform retries InvalidRoleException for five minutes.
        require(
                info.serviceRoleArn() != null && info.serviceRoleArn().matches("arn:[^:]+:iam::[^:]*:role/.+"),
                "InvalidInput",
                "serviceRoleArn must be the ARN of a role.");
        require(
                STYLE.equals(info.deploymentStyle()),
                "InvalidDeploymentStyle",
                "For an ECS deployment group, the deployment style must be BLUE_GREEN and WITH_TRAFFIC_CONTROL.");
        Configs.get(context, info.deploymentConfigName());
        validate(info.autoRollbackConfiguration(), info.alarmConfiguration());
        validateTriggers(context, info.triggerConfigurations());
        require(
                info.ecsServices().size() == 1 && info.ecsServices().getFirst() != null,
                "InvalidECSService",
                "An ECS deployment group needs exactly one ECS service.");
        State state = context.state();
        ServiceKey key = keyOf(state, info.ecsServices().getFirst());
        service(state, key);
        // A group of the same name is reported as a duplicate.
        require(
                DeployState.GROUPS
                        .list(state, "")
                        .map(Resource::model)
                        .noneMatch(other -> other.service().equals(key)
                                && !other.info().deploymentGroupId().equals(info.deploymentGroupId())
                                && !(other.applicationId().equals(applicationId)
                                        && other.info().deploymentGroupName().equals(info.deploymentGroupName()))),
                "ECSServiceMappingLimitExceeded",
                "The ECS service %s belongs to another deployment group.".formatted(key));
        targetGroups(state, info.loadBalancerInfo());
        return key;
    }

    private static void validateTriggers(RequestContext context, List<TriggerConfig> triggers) {
        require(
                triggers.size() <= MAX_TRIGGERS,
                "TriggerTargetsLimitExceeded",
                "A deployment group has at most 10 triggers.");
        for (TriggerConfig trigger : triggers) {
            require(
                    trigger != null
                            && trigger.triggerName() != null
                            && !trigger.triggerEvents().isEmpty()
                            && !trigger.triggerEvents().contains(TriggerEventType.UNKNOWN_TO_SDK_VERSION),
                    "InvalidTriggerConfig",
                    "A trigger needs a name and known events.");
            String topic = String.valueOf(Objects.requireNonNull(trigger).triggerTargetArn());
            require(
                    Notifications.isTopic(context.scope(), topic),
                    "InvalidTriggerConfig",
                    "The topic %s does not exist in this account and region.".formatted(topic));
        }
    }

    private static ServiceKey keyOf(State state, ECSService service) {
        var refs = new Refs(EcsArns.of(ClusterState.of(state)));
        try {
            return refs.service(
                    refs.clusterName(service.clusterName()), Objects.requireNonNullElse(service.serviceName(), ""));
        } catch (EcsException invalid) {
            throw AwsErrors.of("InvalidECSServiceException", String.valueOf(invalid.getMessage()));
        }
    }

    /** An active service that CodeDeploy may deploy. */
    static Service service(State state, ServiceKey key) {
        Service service = state.get(EcsTables.SERVICES, key);
        if (service == null || !service.active()) {
            throw AwsErrors.of("InvalidECSServiceException", "The ECS service %s does not exist.".formatted(key));
        }
        require(
                service.codeDeploy(),
                "InvalidECSService",
                "Deployment group's ECS service must be configured for a CODE_DEPLOY deployment controller.");
        return service;
    }

    static void validate(@Nullable AutoRollbackConfiguration rollback, @Nullable AlarmConfiguration alarms) {
        require(
                rollback == null
                        || (!rollback.events().contains(AutoRollbackEvent.UNKNOWN_TO_SDK_VERSION)
                                && (!Boolean.TRUE.equals(rollback.enabled())
                                        || !rollback.events().isEmpty())),
                "InvalidAutoRollbackConfig",
                "Automatic rollback needs at least one of the events " + AutoRollbackEvent.knownValues() + ".");
        require(
                alarms == null
                        || !Boolean.TRUE.equals(alarms.enabled())
                        || !alarms.alarms().isEmpty(),
                "InvalidAlarmConfig",
                "An enabled alarm configuration needs at least one alarm.");
        require(
                alarms == null || alarms.alarms().size() <= MAX_ALARMS,
                "AlarmsLimitExceeded",
                "A deployment group can have at most " + MAX_ALARMS + " alarms.");
    }

    /** Validates the target groups and listeners, and returns the ARNs of the two groups. */
    static List<String> targetGroups(State state, @Nullable LoadBalancerInfo info) {
        if (info == null
                || info.targetGroupPairInfoList().size() != 1
                || info.targetGroupPairInfoList().getFirst() == null
                || !info.elbInfoList().isEmpty()
                || !info.targetGroupInfoList().isEmpty()) {
            throw AwsErrors.of(
                    "InvalidLoadBalancerInfoException",
                    "For an ECS deployment group, loadBalancerInfo must be exactly one target group pair.");
        }
        TargetGroupPairInfo pair = info.targetGroupPairInfoList().getFirst();
        var types = new HashSet<String>();
        var groups = new ArrayList<String>();
        for (TargetGroupInfo given : pair.targetGroups()) {
            String name = given == null ? "" : String.valueOf(given.name());
            var group = ElbState.GROUPS.findByName(state, name);
            if (group == null) {
                throw AwsErrors.of(
                        "InvalidTargetGroupPairException", "No target group has the name '%s'.".formatted(name));
            }
            groups.add(group.id());
            types.add(group.model().group().targetTypeAsString());
        }
        require(
                groups.size() == 2 && !groups.getFirst().equals(groups.getLast()) && types.size() == 1,
                "InvalidTargetGroupPair",
                "A pair must have two different target groups of the same target type.");
        List<String> production = TrafficRoutes.listeners(pair.prodTrafficRoute());
        List<String> test = TrafficRoutes.listeners(pair.testTrafficRoute());
        require(
                production.size() == 1 && test.size() <= 1 && !production.equals(test),
                "InvalidLoadBalancerInfo",
                "A pair needs one production listener, and may have one other listener for tests.");
        Stream.concat(production.stream(), test.stream())
                .forEach(arn -> require(
                        ElbState.LISTENERS.find(state, arn) != null,
                        "InvalidLoadBalancerInfo",
                        "The listener %s does not exist.".formatted(arn)));
        return groups;
    }

    /** Validates the waits and adds the defaults: clients compute their timeouts from both. */
    static BlueGreenDeploymentConfiguration waits(BlueGreenDeploymentConfiguration given) {
        DeploymentReadyOption ready =
                Objects.requireNonNullElse(given.deploymentReadyOption(), Outcomes.NO_WAITS.deploymentReadyOption());
        BlueInstanceTerminationOption termination = Objects.requireNonNullElse(
                given.terminateBlueInstancesOnDeploymentSuccess(),
                Outcomes.NO_WAITS.terminateBlueInstancesOnDeploymentSuccess());
        int readyMinutes = Objects.requireNonNullElse(ready.waitTimeInMinutes(), 0);
        int terminationMinutes = Objects.requireNonNullElse(termination.terminationWaitTimeInMinutes(), 0);
        String code = "InvalidBlueGreenDeploymentConfiguration";
        require(
                ready.actionOnTimeout() != DeploymentReadyAction.UNKNOWN_TO_SDK_VERSION
                        && termination.action() != InstanceAction.UNKNOWN_TO_SDK_VERSION,
                code,
                "actionOnTimeout must be CONTINUE_DEPLOYMENT or STOP_DEPLOYMENT, and action TERMINATE or KEEP_ALIVE.");
        require(
                DeployRequests.inRange(
                                readyMinutes,
                                ready.actionOnTimeout() == DeploymentReadyAction.STOP_DEPLOYMENT ? 1 : 0,
                                Configs.MAX_MINUTES)
                        && DeployRequests.inRange(terminationMinutes, 0, Configs.MAX_MINUTES),
                code,
                "A wait time must be from 0 to %d minutes, and at least 1 with STOP_DEPLOYMENT."
                        .formatted(Configs.MAX_MINUTES));
        return given.toBuilder()
                .deploymentReadyOption(
                        ready.toBuilder().waitTimeInMinutes(readyMinutes).build())
                .terminateBlueInstancesOnDeploymentSuccess(termination.toBuilder()
                        .terminationWaitTimeInMinutes(terminationMinutes)
                        .build())
                .build();
    }
}
