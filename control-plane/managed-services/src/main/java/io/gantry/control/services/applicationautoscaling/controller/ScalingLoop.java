package io.gantry.control.services.applicationautoscaling.controller;

import io.gantry.control.aws.NodeContext;
import io.gantry.control.aws.RegionLoop;
import io.gantry.control.kernel.leader.Controller;
import io.gantry.control.kernel.resource.Resource;
import io.gantry.control.kernel.state.Command;
import io.gantry.control.services.applicationautoscaling.core.ScalingState;
import io.gantry.control.services.applicationautoscaling.core.TargetRow;
import io.gantry.control.services.applicationautoscaling.core.decision.Timing;
import java.time.Duration;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.Map;
import java.util.concurrent.CompletableFuture;

/** Evaluates the scalable targets of one account and region each second. */
public final class ScalingLoop implements RegionLoop.Step {
    private final Timing timing;
    private Map<String, ServiceScaler> scalers = Map.of();

    private ScalingLoop(Timing timing) {
        this.timing = timing;
    }

    public static Controller create(NodeContext node, Timing timing) {
        return new RegionLoop(
                node,
                new RegionLoop.Job(
                        node.loops().leader(),
                        Duration.ofSeconds(1),
                        state -> state.get(ScalingState.TARGETS.table()).size() > 0,
                        false,
                        () -> new ScalingLoop(timing)));
    }

    @Override
    public CompletableFuture<?> run(RegionLoop.Scope scope) {
        var current = new HashMap<String, ServiceScaler>();
        var submitted = new ArrayList<CompletableFuture<?>>();
        for (Resource<TargetRow> row :
                ScalingState.TARGETS.list(scope.state(), "").toList()) {
            String arn = row.model().target().scalableTargetARN();
            ServiceScaler scaler = scalers.get(arn);
            if (scaler == null) {
                scaler = new ServiceScaler(
                        new MetricReader(
                                scope.node(), scope.region(), row.model().service()),
                        timing);
            }
            current.put(arn, scaler);
            Command command = scaler.next(scope, row);
            if (command != null) {
                submitted.add(scope.commands().submit(command));
            }
        }
        scalers = current;
        return CompletableFuture.allOf(submitted.toArray(CompletableFuture<?>[]::new));
    }
}
