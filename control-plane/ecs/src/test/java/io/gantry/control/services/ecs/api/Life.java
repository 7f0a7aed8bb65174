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
public final class Life {
    private static final Duration ROUND = Duration.ofSeconds(20);

    private Life() {}

    /** Reconciles and reports task statuses, in rounds of 20 seconds. */
    public static void of(Office office, int rounds) {
        for (int round = 0; round < rounds; round++) {
            ClusterState state = office.log.ecs();
            state.workers()
                    .values()
                    .filter(worker -> !worker.connected() && worker.status() != Worker.Status.INACTIVE)
                    .toList()
                    .forEach(worker -> office.connect("/" + worker.id()));
            state.services().values().toList().forEach(each -> office.reconcile(each.key()));
            state.managed().daemons().values().toList().forEach(each -> advance(office, each.key()));
            office.submit(new TaskCommand.ObserveTasks(reports(office.log.ecs())));
            office.time.advance(ROUND);
            office.submit(new Command.Tick());
        }
    }

    private static void advance(Office office, ServiceKey key) {
        for (int step = 0; step < 20; step++) {
            ManagedDaemon daemon = office.log.ecs().managed().daemons().get(key);
            Command next = daemon == null ? null : ManagedPlan.next(office.log.ecs(), daemon, office.ids);
            if (next == null) {
                return;
            }
            office.submit(next);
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
