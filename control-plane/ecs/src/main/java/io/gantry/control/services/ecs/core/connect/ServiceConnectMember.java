package io.gantry.control.services.ecs.core.connect;

import io.gantry.common.model.TaskId;
import io.gantry.common.traffic.ServiceConnectNamespace.Alias;
import io.gantry.common.traffic.ServiceConnectNamespace.Settings;
import io.gantry.control.kernel.state.Table;
import io.gantry.control.kernel.state.View;
import io.gantry.control.services.ecs.core.state.Service;
import io.gantry.control.services.ecs.core.state.ServiceKey;
import io.gantry.control.services.ecs.core.state.Task;
import java.util.List;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/**
 * A Service Connect member: a service's ports and tasks in its namespace, derived from its deployments and tasks in
 * each command that changes them. Workers' endpoints are rendered again when it changes.
 *
 * @param revisions its deployments that use Service Connect, newest first
 * @param discoveryServices the ids of the Cloud Map services that were created for it
 */
public record ServiceConnectMember(ServiceKey service, List<Revision> revisions, List<String> discoveryServices) {
    public static final Table<ServiceKey, ServiceConnectMember> TABLE =
            Table.of("ecs.serviceConnectMembers", ServiceConnectMember.class, ServiceConnectMember::service);

    /** How long the proxies get to learn that a task is leaving. */
    private static final int PROPAGATION_SECONDS = 2;

    private static final int MAX_DRAIN_SECONDS = 300;

    /**
     * A named port of a task definition.
     *
     * @param alias null if clients cannot call it by name
     * @param ingressPort where the tasks are called
     */
    public record Port(@Nullable Alias alias, Settings settings, int containerPort, int ingressPort) {}

    /** Shares of the traffic, in tenths of a percent. */
    public record Weights(int production, int test) {
        public static final Weights NONE = new Weights(0, 0);
    }

    /**
     * A task that has not stopped; it is ready if it gets new requests.
     *
     * @param vpcId empty in network mode bridge, where the address is its container instance's
     */
    public record Instance(TaskId task, String vpcId, String address, boolean ready) {
        public boolean onBridge() {
            return vpcId.isEmpty();
        }
    }

    /**
     * A deployment of the service.
     *
     * @param weights null if the tasks of all revisions share the traffic equally
     */
    public record Revision(
            long number,
            String namespaceId,
            List<Port> ports,
            @Nullable Weights weights,
            List<Instance> instances) {

        /** How much longer the timer keeps one of its tasks running that should stop. */
        public long drainLeftMillis(Task task, @Nullable Service service, long nowMillis) {
            return task.last() == Task.Status.RUNNING && service != null && service.active()
                    ? task.times().stoppingAt() + drainMillis() - nowMillis
                    : 0;
        }

        /** How long a task keeps running after it has left the endpoints; 0 if it is in none. */
        public long drainMillis() {
            return ports.stream()
                    .filter(port -> port.alias() != null)
                    .mapToInt(port -> port.settings().requestSeconds())
                    .map(seconds -> seconds == 0 ? ServiceConnectSpec.DEFAULT_REQUEST_SECONDS : seconds)
                    .mapToLong(seconds -> 1000L * (PROPAGATION_SECONDS + Math.min(seconds, MAX_DRAIN_SECONDS)))
                    .max()
                    .orElse(0);
        }
    }

    public @Nullable Revision revision(long number) {
        return revisions.stream()
                .filter(each -> each.number() == number)
                .findFirst()
                .orElse(null);
    }

    /** Null unless the task uses Service Connect. */
    public static @Nullable Revision revisionOf(View view, Task task) {
        ServiceKey service = task.service();
        ServiceConnectMember member = service == null ? null : view.get(TABLE, service);
        return member == null ? null : member.revision(task.deployment());
    }

    /** The ports of all its revisions in a namespace. */
    public Stream<Port> portsIn(String namespaceId) {
        return revisions.stream()
                .filter(each -> each.namespaceId().equals(namespaceId))
                .flatMap(each -> each.ports().stream());
    }

    /** The revisions of all services in a namespace. */
    public static Stream<Revision> revisionsIn(View view, String namespaceId) {
        return view.get(TABLE)
                .values()
                .flatMap(connectMember -> connectMember.revisions().stream())
                .filter(each -> each.namespaceId().equals(namespaceId));
    }
}
