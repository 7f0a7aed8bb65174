package io.gantry.control.services.ecs.core.schedule;

import io.gantry.common.model.HostAccess;
import io.gantry.common.model.HostGuarantee;
import io.gantry.common.model.HostPortAccess;
import io.gantry.common.model.VpcNetwork;
import io.gantry.control.aws.core.Waivers;
import io.gantry.control.kernel.state.State;
import io.gantry.control.services.ecs.core.schedule.Refusal.Reason;
import io.gantry.control.services.ecs.core.state.Footprint;
import io.gantry.control.services.ecs.core.state.Worker;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/**
 * Keeps tasks and balancers off workers that cannot protect their traffic. Only planning applies these rules, so they
 * do not change the meaning of a log.
 */
public final class NetworkGuarantees {

    /** The waiver that admits workers without WireGuard. */
    public static final String ENCRYPTION_WAIVER = HostGuarantee.TRAFFIC_ENCRYPTION.id();

    /** Marks the footprint of a task that publishes ports. No worker has the attribute. */
    public static final String USES_HOST_PORTS = "gantry.host-ports=used";

    private NetworkGuarantees() {}

    /** Why a worker takes no such task; null if it does. */
    public static @Nullable Reason refusal(State state, Footprint footprint, Worker worker) {
        if (footprint.network() != null) {
            return awsvpcRefusal(state, worker);
        }
        return worker.attributes().containsKey(HostPortAccess.LACKS_ATTRIBUTE) && usesHostPorts(footprint)
                ? Reason.HOST_PORT_FILTER
                : null;
    }

    /** A task definition that was registered before 0.5.0 has no mark; its worker fails a start with dynamic ports. */
    private static boolean usesHostPorts(Footprint footprint) {
        return !footprint.ports().isEmpty()
                || Stream.of(
                                USES_HOST_PORTS,
                                HostAccess.HOST_NETWORK.requirement(),
                                HostAccess.HOST_PROCESSES.requirement())
                        .anyMatch(footprint.attributes()::contains);
    }

    /** Why a worker takes no network interface, of a task or a balancer; null if it does. */
    public static @Nullable Reason awsvpcRefusal(State state, Worker worker) {
        if (worker.attributes().containsKey(VpcNetwork.LACKS_ATTRIBUTE)) {
            return Reason.SECURITY_GROUPS;
        }
        return sendsPlainTraffic(state, worker) && !Waivers.has(state, ENCRYPTION_WAIVER) ? Reason.WIREGUARD : null;
    }

    /** Whether traffic that is to be encrypted would leave the worker's machine as it is. */
    public static boolean sendsPlainTraffic(State state, Worker worker) {
        return state.policy().encryptsTraffic()
                && !worker.attributes().containsKey(HostGuarantee.TRAFFIC_ENCRYPTION.capability())
                && !worker.attributes()
                        .getOrDefault(VpcNetwork.TUNNEL_ATTRIBUTE, "127.")
                        .startsWith("127.");
    }

    /** What the worker itself says that it lacks, for a refusal of this class. */
    public static String explain(Reason reason, Worker worker) {
        String attribute =
                reason == Reason.SECURITY_GROUPS ? VpcNetwork.LACKS_ATTRIBUTE : HostPortAccess.LACKS_ATTRIBUTE;
        String lacks = reason == Reason.WIREGUARD ? null : worker.attributes().get(attribute);
        return lacks == null ? reason.sentence() : "lacks %s, and so %s".formatted(lacks, reason.sentence());
    }
}
