package io.gantry.simulator.engine;

import io.gantry.control.aws.NodeContext;
import io.gantry.control.kernel.state.AccountRegion;
import io.gantry.control.services.ecs.core.state.ClusterState;
import io.gantry.control.services.ecs.core.state.Task;
import io.gantry.control.services.ecs.core.state.Worker;
import io.gantry.control.services.engines.controller.ProbeTransport;
import io.gantry.control.services.engines.core.Report;
import io.gantry.simulator.node.WorkerMachine;
import io.gantry.simulator.node.World;
import java.io.IOException;
import java.time.Duration;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeoutException;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;

/** Carries a node's probes through the process of a worker to a container. */
public record SimulatedProbes(World world, Engines engines, NodeContext node) implements ProbeTransport {
    private static final long SCRIPT_NANOS = 100_000_000;

    @Override
    public CompletableFuture<Report> probe(AccountRegion region, Task task, @Nullable Update update, Duration timeout) {
        Worker row = ClusterState.of(node.replica().state()).workers().get(task.worker());
        WorkerMachine machine = world.instance(task.worker());
        if (row == null || !row.connected()) {
            return CompletableFuture.failedFuture(new IOException("The worker is not connected."));
        }
        var report = new CompletableFuture<Report>();
        var timer = node.loops().leader().after(timeout, () -> report.completeExceptionally(new TimeoutException()));
        Consumer<@Nullable Report> answer = found -> node.loops().leader().run(() -> {
            timer.cancel();
            if (found == null) {
                report.completeExceptionally(new IOException("The container does not run."));
            } else {
                report.complete(found);
            }
        });
        if (machine != null) {
            world.network().stream(node.node(), machine.name())
                    .send(() -> machine.inWorker(() -> execute(machine, task, update, answer)));
        }
        return report;
    }

    private void execute(WorkerMachine machine, Task task, @Nullable Update update, Consumer<@Nullable Report> answer) {
        engines.later(machine.name(), SCRIPT_NANOS, () -> {
            EngineContainer container = engines.ofTask(task);
            Report report = container == null ? null : container.probe(update);
            machine.inWorker(
                    () -> world.network().stream(machine.name(), node.node()).send(() -> answer.accept(report)));
        });
    }
}
