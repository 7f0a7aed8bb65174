package io.gantry.control.services.ecs.core.connect;

import io.gantry.common.model.IpRange;
import io.gantry.common.model.WorkerId;
import io.gantry.common.patch.KeyedList;
import io.gantry.common.traffic.ServiceConnectNamespace;
import io.gantry.common.traffic.ServiceConnectNamespace.Alias;
import io.gantry.common.traffic.ServiceConnectNamespace.Client;
import io.gantry.common.traffic.ServiceConnectNamespace.Endpoint;
import io.gantry.common.traffic.ServiceConnectNamespace.Ingress;
import io.gantry.common.traffic.ServiceConnectNamespace.Pool;
import io.gantry.common.traffic.ServiceConnectNamespace.Server;
import io.gantry.control.kernel.state.State;
import io.gantry.control.services.ec2.core.TaskInterface;
import io.gantry.control.services.ec2.core.TaskInterfaces;
import io.gantry.control.services.ecs.core.connect.ServiceConnectMember.Instance;
import io.gantry.control.services.ecs.core.connect.ServiceConnectMember.Port;
import io.gantry.control.services.ecs.core.connect.ServiceConnectMember.Revision;
import io.gantry.control.services.ecs.core.connect.ServiceConnectMember.Weights;
import io.gantry.control.services.ecs.core.state.ClusterState;
import io.gantry.control.services.ecs.core.state.Task;
import io.gantry.control.services.ecs.core.state.Worker;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import java.util.function.Predicate;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/** Renders the clients of a worker, and the endpoints that they can call. Pure. */
public final class ServiceConnectNamespaces {
    /**
     * Clients that see the same servers. Addresses mean nothing outside their VPC, so a client sees only the awsvpc
     * tasks in its own.
     *
     * @param vpcId empty for bridge tasks without a network interface
     * @param groups the security groups that limit calls to host ports; null if none do
     * @param callsFromHost whether the clients may call the loopback of their worker
     */
    public record Scope(
            String namespaceId, String vpcId, @Nullable List<String> groups, boolean callsFromHost) {}

    private record Source(Revision revision, Port port) {}

    /** What a member's revision contributes to {@link #clients}. */
    private record Shape(long number, String namespaceId, List<Port> ports, boolean hasHostPorts) {}

    private final ClusterState state;

    public ServiceConnectNamespaces(ClusterState state) {
        this.state = state;
    }

    public static boolean changed(State before, State after) {
        return after.differsFrom(before, ServiceConnectMember.TABLE) || after.differsFrom(before, IdleServer.TABLE);
    }

    /** Whether a member's change can affect {@link #clients} whose tasks have not changed. */
    public static boolean affectsClients(@Nullable ServiceConnectMember before, @Nullable ServiceConnectMember after) {
        return !shapes(before).equals(shapes(after));
    }

    private static List<Shape> shapes(@Nullable ServiceConnectMember member) {
        return member == null
                ? List.of()
                : member.revisions().stream()
                        .map(each -> new Shape(each.number(), each.namespaceId(), each.ports(), hasHostPorts(each)))
                        .toList();
    }

    private static boolean hasHostPorts(Revision revision) {
        return revision.instances().stream().anyMatch(Instance::onBridge);
    }

    /** Whether a namespace has servers in network mode bridge; reads all its tasks. */
    public boolean hasHostPorts(String namespaceId) {
        return ServiceConnectMember.revisionsIn(state.state(), namespaceId)
                .anyMatch(ServiceConnectNamespaces::hasHostPorts);
    }

    /**
     * The worker's tasks that use Service Connect.
     *
     * @param foreign whether the state is of another account than the worker
     * @param hasHostPorts the result of {@link #hasHostPorts(String)}
     */
    public Map<Scope, List<Client>> clients(WorkerId worker, boolean foreign, Predicate<String> hasHostPorts) {
        var clients = new HashMap<Scope, List<Client>>();
        if (state.state().get(ServiceConnectMember.TABLE).size() == 0) {
            return clients;
        }
        Worker row = state.workers().get(worker);
        boolean callsFromHost =
                !foreign && row != null && row.attributes().containsKey(ServiceConnectNamespace.BRIDGE_CAPABILITY);
        state.aliveOn(worker).forEach(task -> {
            Revision revision = ServiceConnectMember.revisionOf(state.state(), task);
            if (revision == null) {
                return;
            }
            String id = task.id().toString();
            String namespace = revision.namespaceId();
            List<Integer> draining = IdleServer.drainingPorts(state, task, revision);
            TaskInterface eni = TaskInterfaces.of(state.state(), id);
            if (BridgeTasks.includes(task)) {
                var scope = new Scope(namespace, eni == null ? "" : eni.vpcId(), null, callsFromHost);
                clients.computeIfAbsent(scope, _ -> new ArrayList<>())
                        .add(new Client(id, "", List.of(), foreign, draining));
            } else if (eni != null) {
                var scope = new Scope(
                        namespace, eni.vpcId(), hasHostPorts.test(namespace) ? eni.groups() : null, callsFromHost);
                clients.computeIfAbsent(scope, _ -> new ArrayList<>())
                        .add(new Client(id, eni.privateIp(), ingress(revision), foreign, draining));
            }
        });
        clients.replaceAll((_, each) -> KeyedList.of(each, Client::task));
        return clients;
    }

    private static List<Ingress> ingress(Revision revision) {
        return revision.ports().stream()
                .filter(port -> port.ingressPort() != port.containerPort())
                .map(port -> new Ingress(port.ingressPort(), port.containerPort()))
                .toList();
    }

    /** The endpoints of a scope, by alias. */
    public KeyedList<Endpoint> endpoints(Scope scope) {
        return KeyedList.of(endpoints(scope, _ -> true), each -> each.alias().toString());
    }

    /** Endpoints of an earlier state, with those of some aliases as they are in this one. */
    public KeyedList<Endpoint> with(KeyedList<Endpoint> endpoints, Scope scope, Set<Alias> aliases) {
        KeyedList<Endpoint> updated = endpoints;
        for (Alias alias : aliases) {
            updated = updated.without(alias.toString());
        }
        for (Endpoint endpoint : endpoints(scope, aliases::contains)) {
            updated = updated.with(endpoint.alias().toString(), endpoint);
        }
        return updated;
    }

    private List<Endpoint> endpoints(Scope scope, Predicate<Alias> selected) {
        var sources = new LinkedHashMap<Alias, List<Source>>();
        for (Revision revision : ServiceConnectMember.revisionsIn(state.state(), scope.namespaceId())
                .toList()) {
            for (Port port : revision.ports()) {
                if (port.alias() != null && selected.test(port.alias())) {
                    sources.computeIfAbsent(port.alias(), _ -> new ArrayList<>())
                            .add(new Source(revision, port));
                }
            }
        }
        // The newest revision's settings apply.
        return sources.entrySet().stream()
                .map(each -> new Endpoint(
                        each.getKey(), each.getValue().getFirst().port().settings(), pools(each.getValue(), scope)))
                .toList();
    }

    /** The newest revision comes first. */
    private List<Pool> pools(List<Source> sources, Scope scope) {
        if (sources.getFirst().revision().weights() == null) {
            return KeyedList.of(List.of(new Pool("all", 1, 1, servers(sources, scope))), Pool::id);
        }
        var pools = new HashMap<String, Pool>();
        for (Source source : sources) {
            long number = source.revision().number();
            Weights weights = Objects.requireNonNullElse(source.revision().weights(), Weights.NONE);
            pools.put(
                    "%04d".formatted(pools.size()),
                    new Pool(
                            Long.toString(number),
                            weights.production(),
                            weights.test(),
                            servers(List.of(source), scope)));
        }
        return KeyedList.of(pools);
    }

    private List<Server> servers(List<Source> sources, Scope scope) {
        return KeyedList.of(
                sources.stream()
                        .flatMap(source -> source.revision().instances().stream()
                                .flatMap(each -> Stream.ofNullable(server(each, source.port(), scope))))
                        .toList(),
                Server::task);
    }

    /** Null if the scope's clients cannot call it. */
    private @Nullable Server server(Instance instance, Port port, Scope scope) {
        String id = instance.task().toString();
        if (!instance.onBridge()) {
            return instance.vpcId().equals(scope.vpcId())
                    ? new Server(id, instance.address(), port.ingressPort(), instance.ready())
                    : null;
        }
        Task task = state.tasks().get(instance.task());
        Worker host = task == null ? null : state.workers().get(task.worker());
        Integer hostPort = task == null ? null : BridgeTasks.hostPort(state, task, port);

        if (host == null || hostPort == null || !isCallable(instance.address(), scope)) {
            return null;
        }
        var server = new Server(id, instance.address(), hostPort, instance.ready(), true);
        List<String> groups = scope.groups();
        return groups == null || InstanceSecurityGroups.allowEgress(state.state(), scope.vpcId(), groups, host, server)
                ? server
                : null;
    }

    /** In a task's own network namespace, a loopback address would be the task itself. */
    private static boolean isCallable(String address, Scope scope) {
        IpRange ip = IpRange.ipv4Block(address + "/32");
        return ip != null && (address.startsWith("127.") ? scope.callsFromHost() : !ip.isReserved());
    }
}
