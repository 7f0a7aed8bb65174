package io.gantry.control.services.ecs.core.connect;

import io.gantry.common.check.Check;
import io.gantry.common.model.TaskId;
import io.gantry.control.kernel.state.Table;
import io.gantry.control.services.ecs.core.connect.ServiceConnectMember.Revision;
import io.gantry.control.services.ecs.core.state.ClusterState;
import io.gantry.control.services.ecs.core.state.Task;
import io.gantry.control.services.ecs.core.state.TaskTargets;
import java.util.List;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/** A task whose Service Connect drain has ended before its timer. The row is removed when that timer ends. */
public record IdleServer(TaskId task) {
    public static final Table<TaskId, IdleServer> TABLE =
            Table.of("ecs.idleServers", IdleServer.class, IdleServer::task);

    /** How long a worker that has connected may need for its networks. */
    private static final long RECONNECT_MILLIS = 5_000;

    /** The ports of a task whose drain can end once they have no connection; empty for any other task. */
    static List<Integer> drainingPorts(ClusterState state, Task task, Revision revision) {
        return task.hasTargets(TaskTargets.State.DRAINING)
                        && state.state().actsEarly()
                        && state.state().get(TABLE, task.id()) == null
                ? revision.ports().stream()
                        .filter(port -> port.alias() != null)
                        .flatMap(port -> Stream.of(port.ingressPort(), port.containerPort()))
                        .distinct()
                        .toList()
                : List.of();
    }

    /** Whether a task without connections may stop. A disconnected worker's proxies may not know that it is leaving. */
    public static boolean mayStop(ClusterState state, @Nullable Task task) {
        long now = state.state().nowMillis();
        Revision revision = task == null ? null : ServiceConnectMember.revisionOf(state.state(), task);
        return task != null
                && revision != null
                && !drainingPorts(state, task, revision).isEmpty()
                && revision.drainLeftMillis(task, state.services().get(Check.present(task.service(), task.id())), now)
                        > 0
                && state.workers()
                        .values()
                        .filter(worker ->
                                !worker.connected() || now - worker.link().connectedAtMillis() < RECONNECT_MILLIS)
                        .flatMap(worker -> state.aliveOn(worker.id()))
                        .flatMap(other -> Stream.ofNullable(ServiceConnectMember.revisionOf(state.state(), other)))
                        .noneMatch(other -> other.namespaceId().equals(revision.namespaceId()));
    }
}
