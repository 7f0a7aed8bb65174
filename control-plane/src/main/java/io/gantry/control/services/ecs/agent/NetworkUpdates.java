package io.gantry.control.services.ecs.agent;

import io.gantry.common.acs.AcsMessage;
import io.gantry.common.model.VpcNetwork;
import io.gantry.control.kernel.state.State;
import io.gantry.control.services.ec2.core.TaskInterface;
import io.gantry.control.services.ec2.core.TaskInterfaces;
import io.gantry.control.services.ecs.core.state.ClusterState;
import io.gantry.control.services.ecs.core.state.Worker;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/** Tells a worker the desired state of the VPCs that it has tasks in, whenever that changes. */
final class NetworkUpdates {
    private List<ClusterState> seen = List.of();
    private @Nullable List<VpcNetwork> sent;

    /** Whether the network of any account and region differs between two root states. */
    static boolean changed(State before, State after) {
        if (TaskInterfaces.changed(before, after)) {
            return true;
        } else if (after.regions().equals(before.regions())) {
            return false;
        }
        var changed = new AtomicBoolean();
        after.regions()
                .forEachChange(
                        before.regions(),
                        (region, now) -> {
                            State old = before.regions().get(region);
                            if (old == null || now == null || TaskInterfaces.changed(old, now)) {
                                changed.set(true);
                            }
                        });
        return changed.get();
    }

    /** The message to send; null if the worker is up to date or has no awsvpc. */
    @Nullable AcsMessage next(WorkerStates states, Worker row) {
        if (!row.attributes().containsKey(VpcNetwork.MODE_ATTRIBUTE) || isUnchanged(states.all())) {
            return null;
        }
        seen = states.all();
        var networks = new ArrayList<VpcNetwork>();
        for (ClusterState state : seen) {
            state.aliveOn(row.id())
                    .flatMap(
                            task ->
                                    Stream.ofNullable(
                                            TaskInterfaces.of(state.state(), task.id().toString())))
                    .map(TaskInterface::vpcId)
                    .distinct()
                    .sorted()
                    .forEach(vpc -> networks.add(TaskInterfaces.network(state.state(), vpc)));
        }
        if (networks.equals(sent)) {
            return null;
        }
        sent = networks;
        return new AcsMessage.GantryNetworkMessage(networks);
    }

    private boolean isUnchanged(List<ClusterState> states) {
        return states.size() == seen.size()
                && IntStream.range(0, states.size())
                        .noneMatch(
                                i ->
                                        TaskInterfaces.changed(
                                                seen.get(i).state(), states.get(i).state()));
    }
}
