package io.gantry.control.services.autoscaling.controller;

import io.gantry.control.aws.NodeContext;
import io.gantry.control.aws.RegionLoop;
import io.gantry.control.aws.metric.MetricId;
import io.gantry.control.aws.metric.Statistics;
import io.gantry.control.kernel.resource.Resource;
import io.gantry.control.kernel.resource.ResourceCommands;
import io.gantry.control.services.autoscaling.core.AutoScalingState;
import io.gantry.control.services.autoscaling.core.GroupMetrics;
import io.gantry.control.services.autoscaling.core.StoredGroup;
import io.gantry.control.services.cloudwatch.alarm.controller.AlarmSignals;
import java.time.Duration;
import java.time.Instant;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import software.amazon.awssdk.services.autoscaling.model.ScalingPolicy;
import software.amazon.awssdk.services.cloudwatch.model.StandardUnit;

/** Once a minute, records the metrics of groups and runs their scaling policies. */
public final class PolicyController {
    private static final Duration MAX_METRIC_AGE = Duration.ofSeconds(150);

    private record Proposal(GroupPolicy policy, int capacity) {}

    private PolicyController() {}

    public static RegionLoop loop(NodeContext node) {
        return new RegionLoop(
                node,
                new RegionLoop.Job(
                        node.loops().leader(),
                        Duration.ofMinutes(1),
                        AutoScalingState::hasGroups,
                        false,
                        () -> PolicyController::run));
    }

    private static CompletableFuture<?> run(RegionLoop.Scope scope) {
        long now = scope.node().clock().nowMillis();
        var writes = new ArrayList<CompletableFuture<?>>();
        for (Resource<StoredGroup> row :
                AutoScalingState.GROUPS.list(scope.state(), "").toList()) {
            StoredGroup group = row.model();
            recordMetrics(scope, now, group);
            if (!group.deleting() && !group.isSuspended("AlarmNotification")) {
                writes.add(scale(scope, row, now));
            }
        }
        return CompletableFuture.allOf(writes.toArray(CompletableFuture<?>[]::new));
    }

    private static void recordMetrics(RegionLoop.Scope scope, long now, StoredGroup group) {
        for (var enabled : group.spec().enabledMetrics()) {
            scope.node()
                    .metrics()
                    .record(
                            scope.region(),
                            MetricId.of("AWS/AutoScaling", enabled.metric(), "AutoScalingGroupName", group.name()),
                            StandardUnit.NONE,
                            now,
                            Statistics.of(GroupMetrics.value(group, enabled.metric())));
        }
    }

    /** As in AWS, the largest capacity wins. */
    private static CompletableFuture<?> scale(RegionLoop.Scope scope, Resource<StoredGroup> row, long now) {
        StoredGroup group = row.model();
        List<CompletableFuture<List<Proposal>>> proposals = group.automation().policies().stream()
                .filter(ScalingPolicy::enabled)
                .map(policy -> propose(
                        scope, new GroupPolicy(policy), group.spec().desiredCapacity(), Instant.ofEpochMilli(now)))
                .toList();
        return CompletableFuture.allOf(proposals.toArray(CompletableFuture<?>[]::new))
                .thenCompose(_ -> {
                    StoredGroup next = proposals.stream()
                            .flatMap(each -> each.join().stream())
                            .max(Comparator.comparingInt(Proposal::capacity))
                            .filter(best -> now - group.automation().scaledAtMillis()
                                    >= best.policy().pauseMillis(group.spec()))
                            .map(best -> best.policy().apply(group, best.capacity(), now))
                            .orElse(group);
                    return next.equals(group)
                            ? CompletableFuture.completedFuture(false)
                            : scope.commands()
                                    .submit(new ResourceCommands.PutResource(row.withModel(next)))
                                    .thenApply(_ -> true);
                });
    }

    private static CompletableFuture<List<Proposal>> propose(
            RegionLoop.Scope scope, GroupPolicy policy, int desired, Instant now) {
        if (!policy.tracksTarget()) {
            return AlarmSignals.of(scope, policy.policy().policyARN())
                    .thenApply(signals -> signals.stream()
                            .map(signal -> new Proposal(
                                    policy, policy.afterAlarm(desired, signal.values(), signal.threshold())))
                            .toList());
        }
        return scope.node()
                .metrics()
                .query(
                        scope.region(),
                        policy.queries(),
                        now.minus(Duration.ofMinutes(GroupPolicy.SCALE_IN_MINUTES)),
                        now)
                .thenApply(results ->
                        results.getFirst().timestamps().stream().anyMatch(now.minus(MAX_METRIC_AGE)::isBefore)
                                ? policy.tracking(desired, results.getFirst().values())
                                : desired)
                // Without its metric, a policy keeps the others from scaling in.
                .exceptionally(_ -> desired)
                .thenApply(capacity -> List.of(new Proposal(policy, capacity)));
    }
}
