package io.gantry.control.services.ecs.agent;

import io.gantry.common.check.Check;
import io.gantry.common.model.TaskId;
import io.gantry.common.model.WorkerId;
import io.gantry.common.patch.KeyedList;
import io.gantry.common.traffic.ServiceConnectNamespace;
import io.gantry.common.traffic.ServiceConnectNamespace.Alias;
import io.gantry.common.traffic.ServiceConnectNamespace.Client;
import io.gantry.common.traffic.ServiceConnectNamespace.Endpoint;
import io.gantry.control.kernel.state.AccountRegion;
import io.gantry.control.kernel.state.State;
import io.gantry.control.services.ec2.core.Ec2State;
import io.gantry.control.services.ec2.core.TaskInterface;
import io.gantry.control.services.ec2.core.TaskInterfaces;
import io.gantry.control.services.ec2.core.VpcNetworks;
import io.gantry.control.services.ecs.core.connect.BridgeTasks;
import io.gantry.control.services.ecs.core.connect.IdleServer;
import io.gantry.control.services.ecs.core.connect.ServiceConnectMember;
import io.gantry.control.services.ecs.core.connect.ServiceConnectNamespaces;
import io.gantry.control.services.ecs.core.connect.ServiceConnectNamespaces.Scope;
import io.gantry.control.services.ecs.core.state.ClusterState;
import io.gantry.control.services.ecs.core.state.ServiceKey;
import io.gantry.control.services.ecs.core.state.Task;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/** What a node has derived from the tasks of each worker, and the Service Connect endpoints that they call. */
final class TaskCache {
    /** A scope in an account and region. */
    record ScopeKey(AccountRegion region, Scope scope) {
        /** Short, since each patch has it. A namespace's id is unique. */
        String text() {
            return scope.namespaceId() + ' ' + scope.vpcId() + ' ' + scope.groups() + ' ' + scope.callsFromHost();
        }
    }

    /** The VPCs in which a worker has tasks, and its Service Connect clients. */
    record Hosted(List<VpcCache.Key> vpcs, Map<ScopeKey, List<Client>> clients) {}

    private final Map<WorkerId, Hosted> hosted = new HashMap<>();
    private final Map<ScopeKey, KeyedList<Endpoint>> endpoints = new HashMap<>();
    private final Map<AccountRegion, Map<String, Boolean>> hasHostPorts = new HashMap<>();

    /** The task with a network interface; null if something else has it. */
    static @Nullable Task ownerOf(ClusterState state, String owner) {
        TaskId id = TaskId.find(owner);
        return id == null ? null : state.tasks().get(id);
    }

    void update(RegionChange change) {
        ClusterState before = ClusterState.of(change.before());
        ClusterState after = ClusterState.of(change.after());
        var services = new HashSet<ServiceKey>();
        after.tasks().forEachChange(before.tasks(), (id, now) -> {
            Task task = now == null ? Check.present(before.tasks().get(id), id) : now;
            hosted.remove(task.worker());
            // Its host ports are not in its member's row.
            if (!endpoints.isEmpty() && task.service() != null && BridgeTasks.includes(task)) {
                services.add(task.service());
            }
        });
        change.after()
                .get(IdleServer.TABLE)
                .forEachChange(
                        change.before().get(IdleServer.TABLE),
                        (id, _) ->
                                Stream.ofNullable(after.tasks().get(id)).forEach(task -> hosted.remove(task.worker())));
        after.workers().forEachChange(before.workers(), (id, _) -> hosted.remove(id));
        for (TaskInterface eni : VpcNetworks.changedInterfaces(change.before(), change.after())) {
            Task task = ownerOf(after, eni.owner());
            if (task != null) {
                hosted.remove(task.worker());
            }
        }
        change.after()
                .get(ServiceConnectMember.TABLE)
                .forEachChange(change.before().get(ServiceConnectMember.TABLE), (service, _) -> services.add(service));
        if (VpcNetworks.configChanged(change.before(), change.after())) {
            endpoints.keySet().removeIf(key -> key.region().equals(change.region()));
        }
        if (!services.isEmpty()) {
            updateEndpoints(change, services);
        }
    }

    private void updateEndpoints(RegionChange change, Set<ServiceKey> services) {
        var aliases = new HashMap<String, Set<Alias>>();
        for (ServiceKey service : services) {
            ServiceConnectMember before = change.before().get(ServiceConnectMember.TABLE, service);
            ServiceConnectMember after = change.after().get(ServiceConnectMember.TABLE, service);
            if (ServiceConnectNamespaces.affectsClients(before, after)) {
                hosted.clear();
                hasHostPorts.clear();
            }
            Stream.concat(Stream.ofNullable(before), Stream.ofNullable(after))
                    .flatMap(member -> member.revisions().stream())
                    .forEach(revision -> revision.ports().stream()
                            .flatMap(port -> Stream.ofNullable(port.alias()))
                            .forEach(aliases.computeIfAbsent(revision.namespaceId(), _ -> new HashSet<>())::add));
        }
        var renderer = new ServiceConnectNamespaces(ClusterState.of(change.after()));
        endpoints.replaceAll((key, known) -> {
            Set<Alias> changed = key.region().equals(change.region())
                    ? aliases.get(key.scope().namespaceId())
                    : null;
            return changed == null ? known : renderer.with(known, key.scope(), changed);
        });
    }

    Hosted hostedBy(WorkerStates states) {
        return hosted.computeIfAbsent(states.worker(), worker -> {
            var result = new Hosted(new ArrayList<>(), new HashMap<>());
            String account = RegionChange.regionOf(states.own().state()).account();
            for (ClusterState state : states.all()) {
                AccountRegion region = RegionChange.regionOf(state.state());
                if (state.state().get(Ec2State.INTERFACES.table()).size() > 0) {
                    state.aliveOn(worker)
                            .flatMap(task -> Stream.ofNullable(
                                    TaskInterfaces.of(state.state(), task.id().toString())))
                            .map(TaskInterface::vpcId)
                            .distinct()
                            .sorted()
                            .forEach(vpc -> result.vpcs().add(new VpcCache.Key(region, vpc)));
                }
                var renderer = new ServiceConnectNamespaces(state);
                Map<String, Boolean> known = hasHostPorts.computeIfAbsent(region, _ -> new HashMap<>());
                renderer.clients(
                                worker,
                                !region.account().equals(account),
                                id -> known.computeIfAbsent(id, renderer::hasHostPorts))
                        .forEach((scope, clients) -> result.clients().put(new ScopeKey(region, scope), clients));
            }
            return result;
        });
    }

    List<ServiceConnectNamespace> serviceConnect(State root, Hosted tasks) {
        var namespaces = new HashMap<String, ServiceConnectNamespace>();
        tasks.clients()
                .forEach((key, clients) -> namespaces.put(
                        key.text(),
                        new ServiceConnectNamespace(
                                endpoints.computeIfAbsent(
                                        key,
                                        _ -> new ServiceConnectNamespaces(ClusterState.of(root.in(key.region())))
                                                .endpoints(key.scope())),
                                clients)));
        return KeyedList.of(namespaces);
    }
}
