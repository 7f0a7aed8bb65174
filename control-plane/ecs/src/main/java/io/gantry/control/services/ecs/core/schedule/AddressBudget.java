package io.gantry.control.services.ecs.core.schedule;

import io.gantry.common.check.Check;
import io.gantry.common.model.VpcNetwork;
import io.gantry.control.services.ec2.core.TaskInterfaces;
import io.gantry.control.services.ecs.core.state.ClusterState;
import io.gantry.control.services.ecs.core.state.Worker;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import software.amazon.awssdk.services.ecs.model.AssignPublicIp;
import software.amazon.awssdk.services.ecs.model.AwsVpcConfiguration;

/**
 * Counts the addresses that are left for awsvpc tasks that are not started yet, so that no task is preempted for one
 * that would get no address.
 */
final class AddressBudget {
    private final ClusterState state;
    private final int limit;
    private final Map<String, Long> freeBySubnet = new HashMap<>();
    private final Map<String, Long> freeByPublicRange = new HashMap<>();

    /**
     * Deducts the addresses of the group's tasks that are planned or have reserved resources.
     *
     * @param more how many further addresses will be asked for at most
     */
    AddressBudget(ClusterState state, Demand demand, List<SplitPlan.Place> planned, int more) {
        this.state = state;
        this.limit = planned.size() + more;
        if (demand.footprint().network() == null) {
            return;
        }
        var subnets = SubnetSelector.of(state, demand);
        for (SplitPlan.Place place : planned) {
            take(demand, subnets, Check.present(state.workers().get(place.worker()), "worker"));
        }
        state.eachWorkerOf(demand.cluster(), worker -> {
            for (int n = Claims.on(worker, demand.group(), state.nowMillis()); n > 0; n--) {
                take(demand, subnets, worker);
            }
        });
    }

    /** Deducts the addresses of one task on a worker; false if they are not there. */
    boolean take(Demand demand, SubnetSelector subnets, Worker worker) {
        AwsVpcConfiguration network = demand.footprint().network();
        if (network == null) {
            return true;
        }
        String subnet =
                subnets.subnets(worker, 0).filter(this::hasPrivate).findFirst().orElse(null);
        String range = network.assignPublicIp() == AssignPublicIp.ENABLED
                ? worker.attributes().get(VpcNetwork.PUBLIC_RANGE_ATTRIBUTE)
                : null;
        if (subnet == null || (range != null && !hasPublic(range, subnets, worker))) {
            return false;
        }
        freeBySubnet.merge(subnet, -1L, Long::sum);
        if (range != null) {
            freeByPublicRange.merge(range, -1L, Long::sum);
        }
        return true;
    }

    private boolean hasPrivate(String subnet) {
        return freeBySubnet.computeIfAbsent(subnet, _ -> TaskInterfaces.countPrivate(state.state(), subnet, limit)) > 0;
    }

    private boolean hasPublic(String range, SubnetSelector subnets, Worker worker) {
        return freeByPublicRange.computeIfAbsent(
                        range,
                        _ -> Math.min(
                                TaskInterfaces.countPublic(state.state(), range, limit),
                                subnets.publicRoom(state.state(), worker)))
                > 0;
    }
}
