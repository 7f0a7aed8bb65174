package io.gantry.control.services.ecs.controller;

import io.gantry.common.model.IpRange;
import io.gantry.common.model.VpcNetwork;
import io.gantry.common.model.WorkerId;
import io.gantry.common.table.SortedTable;
import io.gantry.common.traffic.BalancerAddress;
import io.gantry.common.traffic.BalancerNode;
import io.gantry.control.kernel.state.State;
import io.gantry.control.services.ecs.agent.OutdatedWorkers;
import io.gantry.control.services.ecs.core.schedule.HostGuarantees;
import io.gantry.control.services.ecs.core.state.ClusterState;
import io.gantry.control.services.ecs.core.state.FargatePool;
import io.gantry.control.services.ecs.core.state.Worker;
import io.gantry.control.services.elb.core.Placement;
import io.gantry.control.services.elb.core.Placement.Node;
import io.gantry.control.services.elb.core.SharedBalancers;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.TreeMap;
import org.jspecify.annotations.Nullable;

/** Decides which workers can host a balancer. Pure. */
final class BalancerHosts {
    /** How long a balancer node keeps its place while its worker is disconnected. */
    static final long RECONNECT_MILLIS = 30_000;

    private final State root;
    private final long nowMillis;
    private final SortedTable<WorkerId, Worker> workers;
    private final Map<WorkerId, Worker> sharing = new TreeMap<>();

    BalancerHosts(State root, long nowMillis) {
        this.root = root;
        this.nowMillis = nowMillis;
        workers = ClusterState.of(root).workers();
        workers.forEach((id, worker) -> {
            if (worker.status() != Worker.Status.INACTIVE && !FargatePool.isProxy(worker) && hasAddresses(worker)) {
                sharing.put(id, worker);
            }
        });
    }

    /** Whether a worker offers to host balancers, or did before it was deregistered. */
    static boolean offers(Worker worker) {
        return rangeOf(worker) != null || hasAddresses(worker);
    }

    private static boolean hasAddresses(Worker worker) {
        return !BalancerAddress.in(worker.attributes()).isEmpty();
    }

    private static @Nullable IpRange rangeOf(Worker worker) {
        String range = worker.attributes().get(BalancerNode.RANGE_ATTRIBUTE);
        return range == null ? null : IpRange.ipv4Block(range);
    }

    static String tunnelOf(Worker worker) {
        return worker.attributes().getOrDefault(VpcNetwork.TUNNEL_ATTRIBUTE, "");
    }

    /** The workers with {@code balancer-addresses}. */
    List<Worker> sharing() {
        return List.copyOf(sharing.values());
    }

    boolean admits(Worker worker, Placement placement) {
        String account = placement.region().account();
        return account.equals(Objects.requireNonNull(root.realm()).account())
                || FargatePool.admits(root, worker, account);
    }

    /** Whether a worker can serve the balancer's own address. */
    boolean servesOwnAddress(Worker worker, Placement placement) {
        return placement.isIn(worker.attributes().get(BalancerNode.RANGE_ATTRIBUTE)) && admits(worker, placement);
    }

    /** Whether a worker is to serve the balancer on its machine's addresses. */
    boolean shares(Worker worker, Placement placement) {
        return sharing.containsKey(worker.id())
                && root.get(SharedBalancers.TABLE, placement.balancerArn()) != null
                && admits(worker, placement);
    }

    boolean isEligible(Worker worker) {
        return worker.status() == Worker.Status.ACTIVE
                && !(worker.impaired() && OutdatedWorkers.includes(worker))
                && !HostGuarantees.rejectsBalancers(root, worker);
    }

    /** Whether a balancer node is to stay. */
    boolean isWanted(Placement placement, Node balancerNode) {
        Worker worker = workerOf(placement, balancerNode);
        return worker != null
                && !balancerNode.retired()
                && isEligible(worker)
                && (worker.connected() || nowMillis < worker.disconnectedAtMillis() + RECONNECT_MILLIS);
    }

    /** Null if the worker can no longer host the balancer node. */
    @Nullable Worker workerOf(Placement placement, Node balancerNode) {
        Worker worker = workers.get(balancerNode.worker());
        return worker != null
                        && worker.status() != Worker.Status.INACTIVE
                        && (servesOwnAddress(worker, placement) || shares(worker, placement))
                        && tunnelOf(worker).equals(balancerNode.tunnel())
                ? worker
                : null;
    }
}
