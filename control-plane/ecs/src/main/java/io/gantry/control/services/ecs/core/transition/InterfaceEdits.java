package io.gantry.control.services.ecs.core.transition;

import io.gantry.common.model.VpcNetwork;
import io.gantry.control.services.ec2.core.TaskInterface;
import io.gantry.control.services.ec2.core.TaskInterfaces;
import io.gantry.control.services.ecs.core.capacity.Capacity;
import io.gantry.control.services.ecs.core.command.TaskCommand.Launch;
import io.gantry.control.services.ecs.core.command.TaskCommand.Start;
import io.gantry.control.services.ecs.core.connect.BridgeTasks;
import io.gantry.control.services.ecs.core.schedule.SubnetSelector;
import io.gantry.control.services.ecs.core.state.InterfaceAttachment;
import io.gantry.control.services.ecs.core.state.Task;
import io.gantry.control.services.ecs.core.state.Worker;
import java.util.HashMap;
import java.util.Map;
import org.jspecify.annotations.Nullable;
import software.amazon.awssdk.services.ecs.model.AwsVpcConfiguration;

/** Attaches and releases the network interfaces of tasks. */
final class InterfaceEdits {
    private final Transaction edit;

    /** A command places many tasks of one kind, and a selector scans all workers once. */
    private final Map<Kind, SubnetSelector> selectors = new HashMap<>();

    private record Kind(String cluster, Capacity capacity, AwsVpcConfiguration network) {}

    InterfaceEdits(Transaction edit) {
        this.edit = edit;
    }

    /**
     * Null if the task needs no interface, or if the worker cannot give it one.
     *
     * @param address the one that it must have; null for any
     */
    @Nullable InterfaceAttachment attach(String cluster, Launch launch, Start start, Worker worker, @Nullable String address) {
        AwsVpcConfiguration network = launch.footprint().network();
        if (network == null) {
            return null;
        }
        TaskInterfaces.Request request = SubnetSelector.request(network);
        if (TaskInterfaces.validate(edit.tx, request) != null) {
            return null;
        }
        SubnetSelector selector = selectors.computeIfAbsent(
                new Kind(
                        cluster,
                        Capacity.of(launch.launchType(), start.provided().provider()),
                        network),
                kind -> new SubnetSelector(edit.before, kind.cluster(), kind.capacity(), launch.footprint()));
        if (selector.publicRoom(edit.tx, worker) <= 0) {
            return null;
        }
        String tunnel = worker.attributes().getOrDefault(VpcNetwork.TUNNEL_ATTRIBUTE, "");
        String publicRange = worker.attributes().get(VpcNetwork.PUBLIC_RANGE_ATTRIBUTE);
        for (String subnet :
                selector.subnets(worker, Long.hashCode(start.task().low())).toList()) {
            if (address != null && !TaskInterfaces.offerNext(edit.tx, subnet, address)) {
                continue;
            }
            TaskInterface attached =
                    TaskInterfaces.attach(edit.tx, start.task().toString(), subnet, request, tunnel, publicRange);
            if (attached != null) {
                return new InterfaceAttachment(
                        attached.id(),
                        subnet,
                        attached.subnetCidr(),
                        TaskInterfaces.zoneOf(edit.tx, subnet),
                        attached.mac(),
                        attached.privateIp(),
                        attached.privateDnsName());
            }
        }
        return null;
    }

    /** Does nothing if the task has no interface, or has it no longer. */
    void release(Task task) {
        if (task.attachment() != null || BridgeTasks.includes(task)) {
            TaskInterfaces.release(edit.tx, task.id().toString());
        }
    }
}
