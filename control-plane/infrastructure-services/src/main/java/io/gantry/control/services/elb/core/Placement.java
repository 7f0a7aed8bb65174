package io.gantry.control.services.elb.core;

import io.gantry.common.model.IpRange;
import io.gantry.common.model.WorkerId;
import io.gantry.control.kernel.state.AccountRegion;
import io.gantry.control.kernel.state.FairShare;
import java.util.List;
import org.jspecify.annotations.Nullable;

/**
 * The address of a balancer and the workers that serve it.
 *
 * @param address empty if it has only the addresses of {@link SharedBalancers}
 */
public record Placement(String balancerArn, AccountRegion region, String address, List<Node> nodes)
        implements FairShare.Owned {
    @Override
    public String account() {
        return region.account();
    }

    /**
     * A balancer on one worker.
     *
     * @param id also the owner of its network interface
     * @param tunnel the worker's VXLAN endpoint
     * @param retiredAtMillis since when it accepts no connections; 0 if it does
     */
    public record Node(String id, WorkerId worker, String tunnel, long retiredAtMillis) {
        public boolean retired() {
            return retiredAtMillis != 0;
        }
    }

    public boolean hasAddress() {
        return !address.isEmpty();
    }

    /** Whether a worker's {@code balancer-range} has its address. */
    public boolean isIn(@Nullable String range) {
        IpRange block = range == null ? null : IpRange.ipv4Block(range);
        return block != null && hasAddress() && block.contains(IpRange.ipv4(address));
    }

    public @Nullable Node nodeOn(WorkerId worker) {
        return nodes.stream()
                .filter(node -> node.worker().equals(worker))
                .findFirst()
                .orElse(null);
    }
}
