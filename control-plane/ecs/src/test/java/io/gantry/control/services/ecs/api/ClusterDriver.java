package io.gantry.control.services.ecs.api;

import io.gantry.control.kernel.state.Command;
import io.gantry.control.services.ecs.core.command.TaskCommand;
import io.gantry.control.services.ecs.core.command.TaskCommand.Observation;
import io.gantry.control.services.ecs.core.reconcile.ManagedPlan;
import io.gantry.control.services.ecs.core.state.ClusterState;
import io.gantry.control.services.ecs.core.state.ManagedDaemon;
import io.gantry.control.services.ecs.core.state.ServiceKey;
import io.gantry.control.services.ecs.core.state.Task;
import io.gantry.control.services.ecs.core.state.Worker;
import java.time.Duration;
import java.util.List;

/** Simulates the leader's loops and the agents between requests. */
public final class ClusterDriver {
    private static final Duration ROUND = Duration.ofSeconds(20);

    private ClusterDriver() {}

    /** Reconciles and reports task statuses, in rounds of 20 seconds. */
    public static void runRounds(ApiFixture fixture, int rounds) {
        for (int round = 0; round < rounds; round++) {
            ClusterState state = fixture.log.ecs();
            state.workers()
                    .values()
                    .filter(worker -> !worker.connected() && worker.status() != Worker.Status.INACTIVE)
                    .toList()
                    .forEach(worker -> fixture.connect("/" + worker.id()));
            state.services().values().toList().forEach(each -> fixture.reconcile(each.key()));
            state.managed().daemons().values().toList().forEach(each -> advance(fixture, each.key()));
            fixture.submit(new TaskCommand.ObserveTasks(reports(fixture.log.ecs())));
            fixture.time.advance(ROUND);
            fixture.submit(new Command.Tick());
        }
    }

    private static void advance(ApiFixture fixture, ServiceKey key) {
        for (int step = 0; step < 20; step++) {
            ManagedDaemon daemon = fixture.log.ecs().managed().daemons().get(key);
            Command next = daemon == null ? null : ManagedPlan.next(fixture.log.ecs(), daemon, fixture.ids);
            if (next == null) {
                return;
            }
            fixture.submit(next);
        }
    }

    /** Reports that each task has reached its desired status. */
    private static List<Observation> reports(ClusterState state) {
        return state.tasks()
                .values()
                .filter(task -> task.last() != Task.Status.STOPPED)
                .map(task -> new Observation(
                        task.id(), task.wanted() ? Task.Status.RUNNING : Task.Status.STOPPED, null, List.of(), 0, 0, 0))
                .toList();
    }
}
