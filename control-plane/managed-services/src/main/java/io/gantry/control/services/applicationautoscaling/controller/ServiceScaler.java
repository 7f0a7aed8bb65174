package io.gantry.control.services.applicationautoscaling.controller;

import io.gantry.common.check.Check;
import io.gantry.control.aws.RegionLoop;
import io.gantry.control.kernel.resource.Resource;
import io.gantry.control.kernel.state.Command;
import io.gantry.control.kernel.state.State;
import io.gantry.control.services.applicationautoscaling.core.ScalingCommands;
import io.gantry.control.services.applicationautoscaling.core.ScalingState;
import io.gantry.control.services.applicationautoscaling.core.TargetRow;
import io.gantry.control.services.applicationautoscaling.core.decision.Advice;
import io.gantry.control.services.applicationautoscaling.core.decision.Decision;
import io.gantry.control.services.applicationautoscaling.core.decision.Situation;
import io.gantry.control.services.applicationautoscaling.core.decision.Situation.Traffic;
import io.gantry.control.services.applicationautoscaling.core.decision.TaskHistory;
import io.gantry.control.services.applicationautoscaling.core.decision.Timing;
import io.gantry.control.services.ecs.core.state.ClusterState;
import io.gantry.control.services.ecs.core.state.EcsTables;
import io.gantry.control.services.ecs.core.state.Service;
import io.gantry.control.services.ecs.core.state.Task;
import io.gantry.control.services.ecs.core.state.TaskTargets;
import io.gantry.control.services.elb.core.RequestHolds;
import java.util.Comparator;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import org.jspecify.annotations.Nullable;
import software.amazon.awssdk.services.applicationautoscaling.model.ScalableTarget;
import software.amazon.awssdk.services.applicationautoscaling.model.ScalingPolicy;

/** Finds the next command for one scalable target. It keeps only what a new leader can rebuild. */
final class ServiceScaler {
    /** How long a started task is assumed to need for its targets to become healthy, which is not stored. */
    private static final long TARGET_WARMUP_MILLIS = 180_000;

    private record Version(String policyId, long version, Timing timing) {}

    private final MetricReader reader;
    private final Timing defaultTiming;
    private final Reading<Boolean> idle;
    private Map<Version, PolicyAdvisor> advisors = Map.of();
    private @Nullable TaskHistory history;

    ServiceScaler(MetricReader reader, Timing defaultTiming) {
        this.reader = reader;
        this.defaultTiming = defaultTiming;
        idle = new Reading<>(reader.node(), reader.service().toString(), 0);
    }

    @Nullable Command next(RegionLoop.Scope scope, Resource<TargetRow> row) {
        long now = scope.node().clock().nowMillis();
        Command scheduled = scheduled(scope, row.id(), now);
        if (scheduled != null) {
            return scheduled;
        }
        updateAdvisors(scope.state(), row);
        Situation situation = situation(scope.state(), row, now);
        Advice decided = Decision.of(
                situation,
                advisors.values().stream()
                        .flatMap(each -> each.advise(scope, situation).stream())
                        .toList());
        return decided == null
                ? null
                : new ScalingCommands.Scale(
                        row.id(),
                        row.version(),
                        situation.desired(),
                        decided.count(),
                        decided.policy(),
                        decided.cause(),
                        scope.node().ids().uuid().toString());
    }

    /** After an outage each action runs once, in the order of their last occurrences. */
    private static @Nullable Command scheduled(RegionLoop.Scope scope, String resourceId, long now) {
        return ScalingState.ofTarget(scope.state(), ScalingState.ACTIONS, resourceId).stream()
                .filter(action -> action.model().dueMillis() <= now)
                .min(Comparator.comparingLong(action -> action.model().lastDue(now)))
                .map(action -> new ScalingCommands.RunAction(
                        action.id(),
                        action.version(),
                        action.model().after(now).dueMillis(),
                        scope.node().ids().uuid().toString(),
                        scope.node().ids().uuid().toString()))
                .orElse(null);
    }

    private void updateAdvisors(State state, Resource<TargetRow> row) {
        Timing timing = Objects.requireNonNullElse(Timing.parse(row.tags().get(Timing.TAG)), defaultTiming);
        var current = new LinkedHashMap<Version, PolicyAdvisor>();
        for (Resource<ScalingPolicy> policy : ScalingState.ofTarget(state, ScalingState.POLICIES, row.id())) {
            var version = new Version(policy.id(), policy.version(), timing);
            PolicyAdvisor known = advisors.get(version);
            current.put(version, known == null ? new PolicyAdvisor(reader, policy.model(), timing) : known);
        }
        advisors = current;
    }

    private Situation situation(State state, Resource<TargetRow> row, long now) {
        Service service = Check.present(state.get(EcsTables.SERVICES, reader.service()), row.id());
        List<Task> running = ClusterState.of(state)
                .aliveOf(service.key())
                .filter(task -> task.last().pending() == 0)
                .toList();
        var counts = new TaskHistory.Entry(
                now, (int) running.stream().filter(ServiceScaler::serves).count(), running.size());
        TaskHistory tasks = history == null
                ? TaskHistory.begin(
                        counts,
                        servingSinceMillis(running),
                        lastStopMillis(state, service),
                        row.model().last())
                : history.plus(counts);
        history = tasks;
        ScalableTarget target = row.model().target();
        return new Situation(
                now,
                target.minCapacity(),
                advisors.values().stream()
                        .mapToInt(each -> each.raisedMax(now))
                        .reduce(target.maxCapacity(), Math::max),
                service.desiredCount(),
                !target.suspendedState().dynamicScalingOutSuspended(),
                !target.suspendedState().dynamicScalingInSuspended() && !ScalingCommands.isDeploying(service),
                traffic(state, row.id()),
                tasks,
                row.model().last());
    }

    private static List<Long> servingSinceMillis(List<Task> running) {
        return running.stream()
                .filter(ServiceScaler::serves)
                .map(task -> task.times().startedAt() + (task.targets() == null ? 0 : TARGET_WARMUP_MILLIS))
                .toList();
    }

    private static long lastStopMillis(State state, Service service) {
        return ClusterState.of(state)
                .tasksOf(service.key())
                .mapToLong(task -> task.times().stoppedAt())
                .max()
                .orElse(0);
    }

    private static boolean serves(Task task) {
        return task.wanted() && !task.lost() && (task.targets() == null || task.hasTargets(TaskTargets.State.HEALTHY));
    }

    private Traffic traffic(State state, String resourceId) {
        List<String> groups = RequestHolds.groupsOf(state, resourceId);
        if (groups.isEmpty()) {
            return Traffic.UNKNOWN;
        }
        long window = advisors.values().stream()
                .mapToLong(PolicyAdvisor::windowMillis)
                .max()
                .orElse(60_000);
        Boolean quiet = idle.get(() -> reader.isIdle(groups, window));
        if (groups.stream().anyMatch(arn -> RequestHolds.hasWaitingRequests(state, arn))) {
            return Traffic.HELD;
        }
        return Boolean.TRUE.equals(quiet) ? Traffic.IDLE : Traffic.ACTIVE;
    }
}
