package io.gantry.control.services.lambda.controller;

import io.gantry.common.model.ManagedTasks;
import io.gantry.common.model.TaskId;
import io.gantry.common.stream.FunctionCalls;
import io.gantry.control.aws.NodeContext;
import io.gantry.control.aws.RegionLoop;
import io.gantry.control.kernel.leader.Controller;
import io.gantry.control.services.ecs.core.reconcile.DrainMoves;
import io.gantry.control.services.ecs.core.state.ClusterState;
import io.gantry.control.services.ecs.core.state.Task;
import io.gantry.control.services.ecs.core.state.Worker;
import io.gantry.control.services.ecs.stream.TaskCommands;
import io.gantry.control.services.lambda.runtime.FunctionTasks;
import java.io.IOException;
import java.time.Duration;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentHashMap;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** Stops the idle environments on draining workers, if their functions can run elsewhere. */
public final class EnvironmentDrain implements RegionLoop.Step {

    private static final Logger log = LoggerFactory.getLogger(EnvironmentDrain.class);
    private static final Duration CLAIM_TIMEOUT = Duration.ofSeconds(5);

    private final TaskCommands tasks;
    private final Set<TaskId> claiming = ConcurrentHashMap.newKeySet();

    private EnvironmentDrain(TaskCommands tasks) {
        this.tasks = tasks;
    }

    public static Controller controller(NodeContext node, TaskCommands tasks) {
        return new RegionLoop(
                node,
                new RegionLoop.Job(
                        node.loops().leader(),
                        Duration.ofSeconds(1),
                        state -> tasks.isBound()
                                && ClusterState.of(state).clusters().get(ManagedTasks.CLUSTER) != null,
                        false,
                        () -> new EnvironmentDrain(tasks)));
    }

    @Override
    public CompletableFuture<?> run(RegionLoop.Scope scope) {
        ClusterState state = ClusterState.of(scope.state());
        FunctionTasks.all(scope.state())
                .filter(task -> isOnDrainingWorker(state, task))
                .filter(task ->
                        DrainMoves.isReplaceable(state, task, scope.node().random()))
                .filter(task -> claiming.add(task.id()))
                .forEach(task -> scope.node().storage().executor().execute(() -> stopIfIdle(scope, task)));
        return CompletableFuture.completedFuture(true);
    }

    private static boolean isOnDrainingWorker(ClusterState state, Task task) {
        Worker worker = state.workers().get(task.worker());
        return worker != null && worker.connected() && worker.status() == Worker.Status.DRAINING;
    }

    /** The claim keeps nodes from giving the environment an invocation before it stops. */
    private void stopIfIdle(RegionLoop.Scope scope, Task task) {
        try {
            String outcome = tasks.channel(scope.region(), task)
                    .call(FunctionCalls.CLAIM, "", new byte[0], CLAIM_TIMEOUT)
                    .verb();
            if (!outcome.equals(FunctionCalls.BUSY)) {
                var _ = scope.commands()
                        .submit(FunctionTasks.stop(task, "The worker of the idle environment is draining."));
            }
        } catch (IOException unreachable) {
            log.atDebug().setCause(unreachable).addKeyValue("task", task.id()).log("an environment was not claimed");
        } finally {
            claiming.remove(task.id());
        }
    }
}
