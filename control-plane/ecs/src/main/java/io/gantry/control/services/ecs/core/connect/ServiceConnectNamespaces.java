package io.gantry.control.services.ecs.core.connect;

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
import io.gantry.control.services.ecs.core.connect.ServiceConnectMember.Port;
import io.gantry.control.services.ecs.core.connect.ServiceConnectMember.Revision;
import io.gantry.control.services.ecs.core.connect.ServiceConnectMember.Weights;
import io.gantry.control.services.ecs.core.state.ClusterState;
import io.gantry.control.services.ecs.core.state.ServiceKey;
import io.gantry.control.services.ecs.core.state.Task;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.stream.Stream;

/** Renders the endpoints that the tasks of one worker can call. */
public final class ServiceConnectNamespaces {
    /** Addresses mean nothing outside their VPC, so a client sees only the tasks in its own. */
    private record Scope(String namespaceId, String vpcId) {}

    private record Source(Revision revision, Port port) {}

    private ServiceConnectNamespaces() {}

    @SuppressWarnings("ReferenceEquality") // An unchanged table is the same object.
    public static boolean changed(State before, State after) {
        return before.get(ServiceConnectMember.TABLE) != after.get(ServiceConnectMember.TABLE);
    }

    public static List<ServiceConnectNamespace> of(ClusterState state, WorkerId worker) {
        if (state.state().get(ServiceConnectMember.TABLE).size() == 0) {
            return List.of();
        }
        var clients = new LinkedHashMap<Scope, List<Client>>();
        state.aliveOn(worker).forEach(task -> addClient(state.state(), task, clients));
        return clients.entrySet().stream()
                .map(
                        each ->
                                new ServiceConnectNamespace(
                                        endpoints(state.state(), each.getKey()), each.getValue()))
                .toList();
    }

    private static void addClient(State state, Task task, Map<Scope, List<Client>> clients) {
        ServiceKey service = task.service();
        ServiceConnectMember member =
                service == null ? null : state.get(ServiceConnectMember.TABLE, service);
        Revision revision = member == null ? null : member.revision(task.deployment());
        TaskInterface eni =
                revision == null ? null : TaskInterfaces.of(state, task.id().toString());
        if (revision == null || eni == null) {
            return;
        }
        List<Ingress> ingress =
                revision.ports().stream()
                        .filter(port -> port.ingressPort() != port.containerPort())
                        .map(port -> new Ingress(port.ingressPort(), port.containerPort()))
                        .toList();
        clients.computeIfAbsent(
                        new Scope(revision.namespaceId(), eni.vpcId()), _ -> new ArrayList<>())
                .add(new Client(task.id().toString(), eni.privateIp(), ingress));
    }

    private static List<Endpoint> endpoints(State state, Scope scope) {
        var sources = new LinkedHashMap<Alias, List<Source>>();
        for (Revision revision :
                state.get(ServiceConnectMember.TABLE)
                        .values()
                        .flatMap(member -> member.revisions().stream())
                        .filter(each -> each.namespaceId().equals(scope.namespaceId()))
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
                .map(
                        each ->
                                new Endpoint(
                                        each.getKey(),
                                        each.getValue().getFirst().port().settings(),
                                        pools(each.getValue(), scope)))
                .toList();
    }

    private static List<Pool> pools(List<Source> sources, Scope scope) {
        if (sources.getFirst().revision().weights() == null) {
            return List.of(
                    new Pool(
                            "all",
                            1,
                            1,
                            sources.stream().flatMap(each -> servers(each, scope)).toList()));
        }
        return sources.stream().map(each -> weightedPool(each, scope)).toList();
    }

    private static Pool weightedPool(Source source, Scope scope) {
        Weights weights = Objects.requireNonNullElse(source.revision().weights(), Weights.NONE);
        return new Pool(
                Long.toString(source.revision().number()),
                weights.production(),
                weights.test(),
                servers(source, scope).toList());
    }

    private static Stream<Server> servers(Source source, Scope scope) {
        return source.revision().instances().stream()
                .filter(each -> each.vpcId().equals(scope.vpcId()))
                .map(
                        each ->
                                new Server(
                                        each.task().toString(),
                                        each.address(),
                                        source.port().ingressPort(),
                                        each.ready()));
    }
}
