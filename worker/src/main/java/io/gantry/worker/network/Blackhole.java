package io.gantry.worker.network;

import io.gantry.common.model.IpRange;
import java.util.List;

/**
 * A fault that drops a task's packets for one destination port.
 *
 * @param exempt peers whose packets pass
 */
public record Blackhole(boolean egress, boolean tcp, int port, List<IpRange> exempt) {
    /** Identifies the fault within its task. */
    public String name() {
        return (egress ? "egress" : "ingress") + (tcp ? "_tcp_" : "_udp_") + port;
    }
}
