package io.gantry.control.services.applicationautoscaling.core;

import io.gantry.common.check.Check;
import io.gantry.control.kernel.resource.Resource;
import io.gantry.control.kernel.resource.ResourceType;
import io.gantry.control.kernel.state.Command;
import io.gantry.control.kernel.state.FeatureLevel;
import io.gantry.control.kernel.state.Reply;
import io.gantry.control.kernel.state.Reply.Rejected;
import io.gantry.control.kernel.state.Schema;
import io.gantry.control.kernel.state.Tx;
import io.gantry.control.services.applicationautoscaling.core.decision.Change;
import io.gantry.control.services.ecs.core.command.ServiceCommand;
import io.gantry.control.services.ecs.core.state.Deployment;
import io.gantry.control.services.ecs.core.state.EcsTables;
import io.gantry.control.services.ecs.core.state.Service;
import io.gantry.control.services.elb.core.RequestHolds;
import java.time.Duration;
import java.time.Instant;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.TreeSet;
import software.amazon.awssdk.services.applicationautoscaling.model.ScalableTarget;
import software.amazon.awssdk.services.applicationautoscaling.model.ScalableTargetAction;
import software.amazon.awssdk.services.applicationautoscaling.model.ScalingActivity;
import software.amazon.awssdk.services.applicationautoscaling.model.ScalingActivityStatusCode;

/** The commands that change a target, its service and its activities in one transaction. */
public final class ScalingCommands {
    /** The most tasks that a service can have. */
    public static final int MAX_CAPACITY = 5_000;

    private static final int MAX_ACTIVITIES = 100;
    private static final long ACTIVITY_KEPT_MILLIS = Duration.ofDays(42).toMillis();
    private static final Rejected STALE =
            new Rejected("ConcurrentUpdateException", "The scalable target or its service has changed.");

    /** Creates or updates a target, adds tags, and moves the desired count into the range. */
    public record RegisterTarget(ScalableTarget target, Map<String, String> tags, String activityId)
            implements Command {}

    /** Deletes a target with its policies and scheduled actions. */
    public record DeregisterTarget(String resourceId) implements Command {}

    /**
     * Sets the desired count, and raises the maximum if a forecast exceeds it. It is rejected if the target or the
     * count has changed since the decision, so it takes effect at most once.
     */
    public record Scale(
            String resourceId, long targetVersion, int from, int to, String policy, String cause, String activityId)
            implements Command {}

    /** Runs one occurrence of a scheduled action, at most once. */
    public record RunAction(String id, long version, long nextMillis, String activityId, String countActivityId)
            implements Command {}

    private ScalingCommands() {}

    static void declare(Schema.Builder schema) {
        schema.command("scaling.registerTarget", FeatureLevel.V2, RegisterTarget.class, ScalingCommands::register)
                .command(
                        "scaling.deregisterTarget",
                        FeatureLevel.V2,
                        DeregisterTarget.class,
                        (tx, command) -> deregister(tx, command.resourceId()))
                .command("scaling.scale", FeatureLevel.V2, Scale.class, ScalingCommands::scale)
                .command("scaling.runAction", FeatureLevel.V2, RunAction.class, ScalingCommands::runAction)
                .onCommit(ScalingCommands::followServices);
    }

    private static Reply register(Tx tx, RegisterTarget command) {
        String id = command.target().resourceId();
        Resource<TargetRow> old = ScalingState.TARGETS.find(tx, id);
        if (old != null
                && !old.model()
                        .target()
                        .scalableTargetARN()
                        .equals(command.target().scalableTargetARN())) {
            return STALE;
        }
        var row = new TargetRow(
                command.target(), old == null ? Change.NONE : old.model().last());
        Service service = tx.get(EcsTables.SERVICES, row.service());
        if (service == null || !service.active()) {
            return new Rejected("ValidationException", "ECS service doesn't exist: " + id);
        }
        if (service.daemon()) {
            return new Rejected("ValidationException", "A daemon service cannot be scaled: " + id);
        }
        Resource<TargetRow> next = old == null ? Resource.of(id, row) : old.withModel(row);
        return putWithinRange(
                tx,
                next.plusTags(command.tags()),
                "the minimum capacity was set to %d and the maximum to %d"
                        .formatted(
                                command.target().minCapacity(), command.target().maxCapacity()),
                command.activityId());
    }

    private static Reply deregister(Tx tx, String id) {
        for (ResourceType<?> type : List.of(ScalingState.POLICIES, ScalingState.ACTIONS)) {
            ScalingState.ofTarget(tx, type, id).forEach(row -> type.delete(tx, row.id()));
        }
        RequestHolds.set(tx, id, List.of());
        return ScalingState.TARGETS.delete(tx, id);
    }

    private static Reply scale(Tx tx, Scale command) {
        Resource<TargetRow> row = ScalingState.TARGETS.find(tx, command.resourceId());
        if (row == null || row.version() != command.targetVersion()) {
            return STALE;
        }
        Service service = serviceOf(tx, row);
        if (service.desiredCount() != command.from() || (command.to() < command.from() && isDeploying(service))) {
            return STALE;
        }
        ScalableTarget target = row.model().target();
        TargetRow raised = row.model().withRange(target.minCapacity(), Math.max(target.maxCapacity(), command.to()));
        return put(tx, row.withModel(raised), command.to(), command.policy(), command.cause(), command.activityId());
    }

    /** Whether tasks of two revisions run side by side, or a rollout has not ended. */
    public static boolean isDeploying(Service service) {
        return service.external()
                ? service.deployments().stream()
                                .filter(each -> each.desired() > 0)
                                .count()
                        > 1
                : service.ongoing() != null || service.primary().stage().rollout() == Deployment.Rollout.IN_PROGRESS;
    }

    private static Reply runAction(Tx tx, RunAction command) {
        Resource<ActionRow> action = ScalingState.ACTIONS.find(tx, command.id());
        if (action == null || action.version() != command.version()) {
            return STALE;
        }
        var spec = action.model().action();
        Reply advanced = ScalingState.ACTIONS.put(tx, action.withModel(new ActionRow(spec, command.nextMillis())));
        Resource<TargetRow> row = Check.present(ScalingState.TARGETS.find(tx, spec.resourceId()), command);
        ScalableTarget target = row.model().target();
        if (target.suspendedState().scheduledScalingSuspended()) {
            return advanced;
        }
        ScalableTargetAction wanted = spec.scalableTargetAction();
        int min = Objects.requireNonNullElse(wanted.minCapacity(), target.minCapacity());
        int max = Objects.requireNonNullElse(wanted.maxCapacity(), target.maxCapacity());
        String cause = "scheduled action name %s was triggered".formatted(spec.scheduledActionName());
        ScalingActivity.Builder activity = ScalingActivity.builder()
                .activityId(command.activityId())
                .description("Setting min capacity to %d and max capacity to %d".formatted(min, max))
                .cause(cause);
        if (min > max) {
            addActivity(
                    tx,
                    target,
                    activity.statusCode(ScalingActivityStatusCode.FAILED)
                            .statusMessage("Maximum capacity cannot be less than minimum capacity"));
            return advanced;
        }
        if (min != target.minCapacity() || max != target.maxCapacity()) {
            addActivity(
                    tx,
                    target,
                    activity.statusCode(ScalingActivityStatusCode.SUCCESSFUL)
                            .statusMessage(
                                    "Successfully set min capacity to %d and max capacity to %d".formatted(min, max)));
        }
        return putWithinRange(tx, row.withModel(row.model().withRange(min, max)), cause, command.countActivityId());
    }

    private static Reply putWithinRange(Tx tx, Resource<TargetRow> row, String cause, String activityId) {
        ScalableTarget target = row.model().target();
        int count = Math.clamp(serviceOf(tx, row).desiredCount(), target.minCapacity(), target.maxCapacity());
        return put(tx, row, count, "", cause, activityId);
    }

    /** Stores a target and gives its service a desired count. */
    private static Reply put(
            Tx tx, Resource<TargetRow> row, int count, String policy, String cause, String activityId) {
        Service service = serviceOf(tx, row);
        updateHolds(tx, row, service);
        if (count == service.desiredCount()) {
            return ScalingState.TARGETS.put(tx, row);
        }
        Reply updated = tx.apply(new ServiceCommand.UpdateService(
                service.key(),
                service.version(),
                service.spec(),
                count,
                service.external() ? null : service.primary().taskDefinition(),
                0));
        if (updated instanceof Reply.Refused refused) {
            return new Rejected("ValidationException", refused.message());
        }
        ScalableTarget target = row.model().target();
        addActivity(
                tx,
                target,
                ScalingActivity.builder()
                        .activityId(activityId)
                        .description("Setting desired count to %d.".formatted(count))
                        .cause(cause)
                        .statusCode(ScalingActivityStatusCode.SUCCESSFUL)
                        .statusMessage("Successfully set desired count to %d.".formatted(count)));
        var change = new Change(tx.nowMillis(), service.desiredCount(), count, policy);
        return ScalingState.TARGETS.put(tx, row.withModel(new TargetRow(target, change)));
    }

    private static void addActivity(Tx tx, ScalableTarget target, ScalingActivity.Builder activity) {
        String resourceId = target.resourceId();
        List<Resource<ScalingActivity>> earlier = ScalingState.ofTarget(tx, ScalingState.ACTIVITIES, resourceId);
        earlier.stream().skip(MAX_ACTIVITIES - 1).forEach(row -> ScalingState.ACTIVITIES.delete(tx, row.id()));
        // Numbers count down, and keep their 19 digits.
        long number = earlier.isEmpty()
                ? Long.MAX_VALUE
                : Long.parseLong(earlier.getFirst().id().substring(resourceId.length() + 1)) - 1;
        Instant now = Instant.ofEpochMilli(tx.nowMillis());
        activity.serviceNamespace(target.serviceNamespace())
                .scalableDimension(target.scalableDimension())
                .resourceId(resourceId)
                .startTime(now)
                .endTime(now);
        ScalingState.ACTIVITIES.put(
                tx,
                Resource.of(ScalingState.id(resourceId, Long.toString(number)), activity.build())
                        .expiringAt(tx.nowMillis() + ACTIVITY_KEPT_MILLIS));
    }

    private static Service serviceOf(Tx tx, Resource<TargetRow> row) {
        return Check.present(tx.get(EcsTables.SERVICES, row.model().service()), row.id());
    }

    /** Deregisters the targets of deleted services, and follows changes of target groups. */
    private static void followServices(Tx tx) {
        if (tx.get(ScalingState.TARGETS.table()).size() == 0) {
            return;
        }
        tx.get(EcsTables.SERVICES).forEachChange(tx.before().get(EcsTables.SERVICES), (key, service) -> {
            Resource<TargetRow> row = ScalingState.TARGETS.find(tx, TargetRow.PREFIX + key);
            if (row != null && (service == null || !service.active())) {
                deregister(tx, row.id());
            } else if (row != null && service != null) {
                updateHolds(tx, row, service);
            }
        });
    }

    private static void updateHolds(Tx tx, Resource<TargetRow> row, Service service) {
        RequestHolds.set(tx, row.id(), row.model().scalesFromZero() ? targetGroups(service) : List.of());
    }

    /** The ARNs of all target groups that the service's tasks can be in. */
    private static List<String> targetGroups(Service service) {
        var balancers = new ArrayList<>(service.spec().loadBalancers());
        for (Deployment each : service.deployments()) {
            var set = each.set();
            if (set != null) {
                balancers.addAll(set.applied(service.spec()).loadBalancers());
            }
        }
        var arns = new TreeSet<String>();
        for (var balancer : balancers) {
            if (balancer.targetGroupArn() != null) {
                arns.add(balancer.targetGroupArn());
            }
            var advanced = balancer.advancedConfiguration();
            if (advanced != null && advanced.alternateTargetGroupArn() != null) {
                arns.add(advanced.alternateTargetGroupArn());
            }
        }
        return List.copyOf(arns);
    }
}
