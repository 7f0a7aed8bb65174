package io.gantry.control.services.ecs.core.reconcile;

import io.gantry.common.model.WorkerId;
import io.gantry.control.services.ecs.core.schedule.DaemonNeed;
import io.gantry.control.services.ecs.core.state.ClusterState;
import io.gantry.control.services.ecs.core.state.Service;
import io.gantry.control.services.ecs.core.state.Task;
import io.gantry.control.services.ecs.core.state.TaskDefinitionRow;
import io.gantry.control.services.ecs.core.state.Worker;
import java.util.Set;
import java.util.TreeSet;
import java.util.function.Predicate;
import java.util.stream.Collectors;

/** Selects the container instances of daemon services, for both planning and validation. */
public final class Daemons {
    private Daemons() {}

    /** The container instances that a daemon service wants a task on. */
    public static Set<WorkerId> wanted(ClusterState state, Service service, TaskDefinitionRow definition) {
        var need = DaemonNeed.of(state, service, definition);
        return state.workersOf(service.key().cluster())
                .filter(need::wants)
                .map(Worker::id)
                .collect(Collectors.toCollection(TreeSet::new));
    }

    /** Whether a container instance is draining and still has non-daemon tasks, which stop first. */
    public static Predicate<WorkerId> busy(ClusterState state) {
        Predicate<Task> notDaemon = task -> task.service() == null
                || (!task.service().isDaemon() && state.daemons().get(task.service()) == null);
        return id -> {
            Worker worker = state.workers().get(id);
            return worker != null
                    && worker.status() == Worker.Status.DRAINING
                    && state.aliveOn(id).anyMatch(notDaemon);
        };
    }
}
