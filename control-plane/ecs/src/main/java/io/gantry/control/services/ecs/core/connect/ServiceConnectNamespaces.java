package io.gantry.control.services.ecs.core.connect;

import io.gantry.common.model.IpRange;
import io.gantry.common.model.WorkerId;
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
import io.gantry.control.services.ecs.core.state.ServiceKey;
import io.gantry.control.services.ecs.core.state.Task;
import io.gantry.control.services.ecs.core.state.Worker;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/** Renders the endpoints that the tasks of one worker can call. */
public final class ServiceConnectNamespaces {
    /**
     * Clients that see the same servers. Addresses mean nothing outside their VPC, so a client sees only the awsvpc
     * tasks in its own.
     *
     * @param vpcId empty for bridge tasks without a network interface
     * @param groups the security groups that limit calls to host ports; null if none do
     */
    private record Scope(
            String namespaceId, String vpcId, @Nullable List<String> groups) {}

    private record Source(Revision revision, Port port) {}

    private final ClusterState state;
    private final boolean foreign;
    private final boolean callsFromHost;
    private final Map<String, Boolean> hasHostPorts = new HashMap<>();

    private ServiceConnectNamespaces(ClusterState state, @Nullable Worker worker, boolean foreign) {
        this.state = state;
        this.foreign = foreign;
        callsFromHost = !foreign
                && worker != null
                && worker.attributes().containsKey(ServiceConnectNamespace.BRIDGE_CAPABILITY);
    }

    @SuppressWarnings("ReferenceEquality") // An unchanged table is the same object.
    public static boolean changed(State before, State after) {
        return before.get(ServiceConnectMember.TABLE) != after.get(ServiceConnectMember.TABLE);
    }

    /** The state is foreign if it is of another account than the worker. */
    public static List<ServiceConnectNamespace> of(ClusterState state, WorkerId worker, boolean foreign) {
        if (state.state().get(ServiceConnectMember.TABLE).size() == 0) {
            return List.of();
        }
        var renderer = new ServiceConnectNamespaces(state, state.workers().get(worker), foreign);
        var clients = new LinkedHashMap<Scope, List<Client>>();
        state.aliveOn(worker).forEach(task -> renderer.addClient(task, clients));
        return clients.entrySet().stream()
                .map(each -> new ServiceConnectNamespace(renderer.endpoints(each.getKey()), each.getValue()))
                .toList();
    }

    private void addClient(Task task, Map<Scope, List<Client>> clients) {
        ServiceKey service = task.service();
        ServiceConnectMember connectMember =
                service == null ? null : state.state().get(ServiceConnectMember.TABLE, service);
        Revision revision = connectMember == null ? null : connectMember.revision(task.deployment());
        if (revision == null) {
            return;
        }
        String id = task.id().toString();
        String namespace = revision.namespaceId();
        TaskInterface eni = TaskInterfaces.of(state.state(), id);
        if (BridgeTasks.includes(task)) {
            var scope = new Scope(namespace, eni == null ? "" : eni.vpcId(), null);
            clients.computeIfAbsent(scope, _ -> new ArrayList<>()).add(new Client(id, "", List.of(), foreign));
        } else if (eni != null) {
            var scope = new Scope(namespace, eni.vpcId(), hasHostPorts(namespace) ? eni.groups() : null);
            clients.computeIfAbsent(scope, _ -> new ArrayList<>())
                    .add(new Client(id, eni.privateIp(), ingress(revision), foreign));
        }
    }

    private boolean hasHostPorts(String namespaceId) {
        return hasHostPorts.computeIfAbsent(
                namespaceId,
                id -> ServiceConnectMember.revisionsIn(state.state(), id)
                        .flatMap(each -> each.instances().stream())
                        .anyMatch(Instance::onBridge));
    }

    private static List<Ingress> ingress(Revision revision) {
        return revision.ports().stream()
                .filter(port -> port.ingressPort() != port.containerPort())
                .map(port -> new Ingress(port.ingressPort(), port.containerPort()))
                .toList();
    }

    private List<Endpoint> endpoints(Scope scope) {
        var sources = new LinkedHashMap<Alias, List<Source>>();
        for (Revision revision : ServiceConnectMember.revisionsIn(state.state(), scope.namespaceId())
                .toList()) {
            for (Port port : revision.ports()) {
                if (port.alias() != null) {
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

    private List<Pool> pools(List<Source> sources, Scope scope) {
        if (sources.getFirst().revision().weights() == null) {
            return List.of(new Pool(
                    "all",
                    1,
                    1,
                    sources.stream().flatMap(each -> servers(each, scope)).toList()));
        }
        return sources.stream().map(each -> weightedPool(each, scope)).toList();
    }

    private Pool weightedPool(Source source, Scope scope) {
        Weights weights = Objects.requireNonNullElse(source.revision().weights(), Weights.NONE);
        return new Pool(
                Long.toString(source.revision().number()),
                weights.production(),
                weights.test(),
                servers(source, scope).toList());
    }

    private Stream<Server> servers(Source source, Scope scope) {
        return source.revision().instances().stream()
                .flatMap(each -> Stream.ofNullable(server(each, source.port(), scope)));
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

        if (host == null || hostPort == null || !isCallable(instance.address())) {
            return null;
        }
        var server = new Server(id, instance.address(), hostPort, instance.ready(), true);
        List<String> groups = scope.groups();
        return groups == null || InstanceSecurityGroups.allowEgress(state.state(), scope.vpcId(), groups, host, server)
                ? server
                : null;
    }

    /** In a task's own network namespace, a loopback address would be the task itself. */
    private boolean isCallable(String address) {
        IpRange ip = IpRange.ipv4Block(address + "/32");
        return ip != null && (address.startsWith("127.") ? callsFromHost : !ip.isReserved());
    }
}
