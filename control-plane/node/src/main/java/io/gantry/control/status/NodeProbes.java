package io.gantry.control.status;

import io.gantry.common.doctor.CheckReport;
import io.gantry.common.doctor.LocalAddresses;
import io.gantry.common.doctor.Probe;
import io.gantry.common.doctor.ProbeResults;
import io.gantry.common.doctor.TcpProbes;
import io.gantry.common.time.Timers;
import io.gantry.control.admin.Peer;
import io.gantry.control.doctor.Findings;
import io.gantry.control.kernel.state.State;
import io.gantry.control.services.ecs.agent.telemetry.ProbePlanner;
import io.gantry.control.services.elb.core.Placement;
import java.util.List;
import java.util.function.Supplier;
import java.util.stream.Stream;

/** Probes the ports of the nodes on other machines, and the balancers on this node's LAN. */
public final class NodeProbes {
    private final Supplier<List<Peer>> peers;
    private final Supplier<State> state;
    private final Timers loop;
    private final TcpProbes probes = new TcpProbes(TcpProbes::connects);
    private volatile CheckReport report = CheckReport.EMPTY;

    /** Schedules the first round on a loop that may block. */
    public NodeProbes(Supplier<List<Peer>> peers, Supplier<State> state, Timers loop) {
        this.peers = peers;
        this.state = state;
        this.loop = loop;
        loop.after(TcpProbes.ROUND, this::round);
    }

    CheckReport report() {
        return report;
    }

    private void round() {
        try {
            State root = state.get();
            ProbeResults results = probes.round(Stream.concat(
                            peers.get().stream().flatMap(NodeProbes::ports),
                            ProbePlanner.onLans(root).flatMap(each -> listeners(root, each)))
                    .limit(ProbePlanner.MAX_PROBES)
                    .toList());
            report = new CheckReport(List.of(), List.of(), results.passed(), results.failed(), List.of());
        } finally {
            loop.after(TcpProbes.ROUND, this::round);
        }
    }

    private static Stream<Probe> ports(Peer peer) {
        if (LocalAddresses.isLocal(peer.host())) {
            return Stream.empty();
        }
        String from = LocalAddresses.sourceFor(peer.host());

        return Stream.of(Probe.Kind.API, Probe.Kind.RAFT, Probe.Kind.HAZELCAST)
                .map(kind -> new Probe(kind, from, peer.host(), peer.basePort() + Findings.portOffset(kind)));
    }

    private static Stream<Probe> listeners(State root, Placement placement) {
        String from = LocalAddresses.onLanOf(placement.address());
        return from == null || LocalAddresses.isLocal(placement.address())
                ? Stream.empty()
                : ProbePlanner.listeners(root, placement, from);
    }
}
