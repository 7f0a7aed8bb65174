package io.gantry.control.services.ecs.core.schedule;

import io.gantry.common.model.IpRange;
import io.gantry.common.model.VpcNetwork;
import io.gantry.control.kernel.state.View;
import io.gantry.control.services.ec2.core.AddressPools;
import io.gantry.control.services.ec2.core.TaskInterfaces;
import io.gantry.control.services.ecs.core.capacity.Capacity;
import io.gantry.control.services.ecs.core.schedule.Refusal.Reason;
import io.gantry.control.services.ecs.core.state.ClusterState;
import io.gantry.control.services.ecs.core.state.FargatePool;
import io.gantry.control.services.ecs.core.state.Footprint;
import io.gantry.control.services.ecs.core.state.Worker;
import io.gantry.control.services.ecs.core.state.WorkerInZone;
import java.util.ArrayList;
import java.util.Collections;
import java.util.HashMap;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;
import software.amazon.awssdk.services.ecs.model.AssignPublicIp;
import software.amazon.awssdk.services.ecs.model.AwsVpcConfiguration;

/**
 * Decides in which of a task's subnets a worker can give it an address. A subnet whose zone has workers is served by
 * them, any other subnet by all.
 */
public final class SubnetSelector {
    private final ClusterState state;
    private final String cluster;
    private final Capacity capacity;
    private final TaskInterfaces.@Nullable Request request;
    private final Map<String, String> zoneBySubnet = new LinkedHashMap<>();
    private final Map<Placement, @Nullable Reason> refusals = new HashMap<>();
    private @Nullable Set<String> zonesWithWorkers;

    /** All that the decision needs to know of a worker. */
    private record Placement(
            @Nullable String zone, @Nullable String publicRange) {}

    /** Only workers of {@code capacity} count for a zone, wherever that capacity is limited to. */
    public SubnetSelector(ClusterState state, String cluster, Capacity capacity, Footprint footprint) {
        this.state = state;
        this.cluster = cluster;
        this.capacity = Capacity.of(capacity.launchType(), capacity.provider());
        AwsVpcConfiguration network = footprint.network();
        this.request = network == null ? null : request(network);
        if (request != null) {
            for (String subnet : request.subnets()) {
                zoneBySubnet.put(subnet, TaskInterfaces.zoneOf(state.state(), subnet));
            }
        }
    }

    static SubnetSelector of(ClusterState state, Demand demand) {
        return new SubnetSelector(state, demand.cluster(), demand.capacity(), demand.footprint());
    }

    /** A network configuration as EC2 takes it. */
    public static TaskInterfaces.Request request(AwsVpcConfiguration network) {
        return new TaskInterfaces.Request(
                network.subnets(), network.securityGroups(), network.assignPublicIp() == AssignPublicIp.ENABLED);
    }

    /** Why the worker cannot attach the task's interface; null if it can, or if there is none. */
    public @Nullable Reason refusal(Worker worker) {
        TaskInterfaces.Request wanted = request;
        if (wanted == null) {
            return null;
        }
        var placement = new Placement(zone(worker), worker.attributes().get(VpcNetwork.PUBLIC_RANGE_ATTRIBUTE));
        if (!refusals.containsKey(placement)) {
            refusals.put(placement, refusal(wanted, worker, placement.publicRange()));
        }
        return refusals.get(placement);
    }

    private @Nullable Reason refusal(TaskInterfaces.Request wanted, Worker worker, @Nullable String publicRange) {
        if (TaskInterfaces.validate(state.state(), wanted) != null) {
            return Reason.SUBNET;
        }
        List<String> served = subnets(worker, 0).toList();
        if (served.isEmpty()) {
            return Reason.LOCATION;
        }
        if (served.stream()
                .noneMatch(subnet -> TaskInterfaces.hasAddress(state.state(), subnet, wanted, publicRange))) {
            return Reason.ADDRESS;
        }
        return publicRoom(state.state(), worker) > 0 ? null : Reason.ADDRESS_SHARE;
    }

    /** How many more such tasks fit into the account's share of a worker's public addresses. */
    public long publicRoom(View view, Worker worker) {
        Set<String> accounts = state.state().accounts();
        if (request == null || !request.publicIp() || accounts.size() < 2 || !FargatePool.isShared(worker)) {

            return Long.MAX_VALUE;
        }
        String text = worker.attributes().get(VpcNetwork.PUBLIC_RANGE_ATTRIBUTE);
        IpRange range = text == null ? null : IpRange.ipv4Block(text);
        return range == null ? Long.MAX_VALUE : AddressPools.publicRoom(view, range, accounts);
    }

    /**
     * The subnets that a worker serves, those of its own zone first.
     *
     * @param rotation varies the order, so that tasks spread over the subnets
     */
    public Stream<String> subnets(Worker worker, int rotation) {
        var own = new ArrayList<String>();
        var others = new ArrayList<String>();
        zoneBySubnet.forEach((subnet, zone) -> {
            if (zone.equals(zone(worker))) {
                own.add(subnet);
            } else if (!zonesWithWorkers().contains(zone)) {
                others.add(subnet);
            }
        });
        Collections.rotate(own, rotation);
        Collections.rotate(others, rotation);
        return Stream.concat(own.stream(), others.stream());
    }

    private Set<String> zonesWithWorkers() {
        if (zonesWithWorkers == null) {
            zonesWithWorkers = WorkerInZone.zones(
                    state,
                    cluster,
                    capacity.launchType(),
                    worker -> worker.attributes().containsKey(VpcNetwork.MODE_ATTRIBUTE) && capacity.has(worker));
        }
        return zonesWithWorkers;
    }

    private static @Nullable String zone(Worker worker) {
        return worker.attributes().get(Capacity.ZONE_ATTRIBUTE);
    }
}
