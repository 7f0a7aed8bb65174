package io.gantry.control.services.ecs.core.transition;

import io.gantry.common.model.VpcNetwork;
import io.gantry.control.services.ec2.core.TaskInterface;
import io.gantry.control.services.ec2.core.TaskInterfaces;
import io.gantry.control.services.ecs.core.connect.BridgeTasks;
import io.gantry.control.services.ecs.core.connect.InstanceSecurityGroups;
import io.gantry.control.services.ecs.core.connect.ServiceConnectMember;
import io.gantry.control.services.ecs.core.connect.ServiceConnectMember.Revision;
import io.gantry.control.services.ecs.core.state.EcsDeadline;
import io.gantry.control.services.ecs.core.state.Service;
import io.gantry.control.services.ecs.core.state.Task;
import io.gantry.control.services.ecs.core.state.Worker;
import java.util.HashMap;
import java.util.HashSet;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.function.Function;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/**
 * Gives a Service Connect task in network mode bridge a network interface for as long as its namespace has servers in a
 * VPC. Its proxy calls them from there.
 */
final class BridgeInterfaceEdits {
    private static final long RETRY_MILLIS = 10_000;

    private final Transaction edit;
    private final Function<Service, Stream<Task>> tasksOf;
    private final Map<String, List<TaskInterface>> serversByNamespace = new HashMap<>();

    BridgeInterfaceEdits(Transaction edit, Function<Service, Stream<Task>> tasksOf) {
        this.edit = edit;
        this.tasksOf = tasksOf;
    }

    /**
     * Reconciles a Service Connect member's own tasks, or those of all Service Connect members if it has entered or
     * left a VPC.
     */
    void reconcile(@Nullable ServiceConnectMember before, ServiceConnectMember after) {
        if (servedVpcs(after).equals(before == null ? Set.of() : servedVpcs(before))) {
            reconcileTasks(after);
        } else {
            edit.tx.get(ServiceConnectMember.TABLE).values().forEach(this::reconcileTasks);
        }
    }

    /** Pairs of a namespace and a VPC. */
    private static Set<List<String>> servedVpcs(ServiceConnectMember connectMember) {
        var pairs = new HashSet<List<String>>();
        for (Revision revision : connectMember.revisions()) {
            revision.instances().forEach(each -> pairs.add(List.of(revision.namespaceId(), each.vpcId())));
        }
        return pairs;
    }

    private void reconcileTasks(ServiceConnectMember connectMember) {
        for (Task task : tasksOf.apply(edit.service(connectMember.service()))
                .filter(BridgeTasks::includes)
                .toList()) {
            Revision revision = connectMember.revision(task.deployment());
            if (revision != null
                    && !reconcileTask(
                            task, serversByNamespace.computeIfAbsent(revision.namespaceId(), this::servers))) {
                // Aligned, so that all failures of a service share one deadline.
                edit.due(
                        RETRY_MILLIS - edit.nowMillis % RETRY_MILLIS,
                        EcsDeadline.LOOK_AT_SERVICE,
                        connectMember.service());
            }
        }
    }

    /** The interface of one server in each subnet. */
    private List<TaskInterface> servers(String namespaceId) {
        var bySubnet = new LinkedHashMap<String, TaskInterface>();
        ServiceConnectMember.revisionsIn(edit.tx, namespaceId)
                .flatMap(revision -> revision.instances().stream())
                .filter(each -> !each.onBridge())
                .flatMap(each ->
                        Stream.ofNullable(TaskInterfaces.of(edit.tx, each.task().toString())))
                .forEach(eni -> bySubnet.putIfAbsent(eni.subnetId(), eni));
        return List.copyOf(bySubnet.values());
    }

    /** False if the task needs an interface and every server's subnet is full. */
    private boolean reconcileTask(Task task, List<TaskInterface> servers) {
        String id = task.id().toString();
        TaskInterface own = TaskInterfaces.of(edit.tx, id);
        if (own != null && servers.stream().anyMatch(each -> each.vpcId().equals(own.vpcId()))) {
            return true;
        }
        TaskInterfaces.release(edit.tx, id);
        for (TaskInterface server : servers) {
            Worker worker = edit.worker(task.worker());
            String tunnel = worker.attributes().getOrDefault(VpcNetwork.TUNNEL_ATTRIBUTE, "");
            var request = new TaskInterfaces.Request(
                    List.of(server.subnetId()), InstanceSecurityGroups.of(edit.tx, worker, server.vpcId()), false);
            if (TaskInterfaces.attach(edit.tx, id, server.subnetId(), request, tunnel, null) != null) {
                return true;
            }
        }
        return servers.isEmpty();
    }
}
