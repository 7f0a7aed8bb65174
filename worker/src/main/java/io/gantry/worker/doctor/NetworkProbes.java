package io.gantry.worker.doctor;

import io.gantry.common.doctor.CheckReport;
import io.gantry.common.doctor.Finding;
import io.gantry.common.doctor.HostCheck;
import io.gantry.common.doctor.LocalAddresses;
import io.gantry.common.doctor.Probe;
import io.gantry.common.doctor.ProbeResults;
import io.gantry.common.doctor.Streaks;
import io.gantry.common.doctor.TcpProbes;
import io.gantry.worker.network.DatagramProbes;
import io.gantry.worker.network.NetworkSettings;
import io.gantry.worker.network.Shell;
import java.io.IOException;
import java.util.ArrayList;
import java.util.List;
import java.util.function.Predicate;
import java.util.stream.Stream;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** Runs a worker's part of the probes, one round at a time. Not thread-safe. */
final class NetworkProbes implements AutoCloseable {
    private static final Logger log = LoggerFactory.getLogger(NetworkProbes.class);

    /** The sender's rounds are not in step with ours, and can be slower. */
    private static final int MAX_MISSES = 5;

    /** By then the receiver has reported that they arrive. */
    private static final int ROUNDS_UNTIL_SENT = 4;

    private final NetworkSettings settings;
    private final TcpProbes tcp;
    private final DatagramProbes datagrams;
    private final ProbeResults received = new ProbeResults(MAX_MISSES);
    private final Streaks<Probe> sending = new Streaks<>(ROUNDS_UNTIL_SENT);
    private final Streaks<String> holding = new Streaks<>(ROUNDS_UNTIL_SENT);

    NetworkProbes(NetworkSettings settings, Predicate<Probe> connects) {
        this.settings = settings;
        tcp = new TcpProbes(connects);
        datagrams = new DatagramProbes(new Shell(null), settings.tunnelPort());
    }

    /** Runs a round. Its findings say why it could not probe, and are not confirmed. */
    CheckReport round(List<Probe> plan) {
        var findings = new ArrayList<Finding>();
        List<Probe> planned = plan.stream().filter(this::isDatagram).toList();
        List<Probe> sent = send(planned.stream().filter(this::isOwn).toList(), findings);
        count(planned.stream().filter(probe -> !isOwn(probe)).toList(), findings);

        List<String> held = LocalAddresses.held(
                plan.stream().filter(NetworkProbes::isListener).map(Probe::to).toList());
        holding.observe(held);
        ProbeResults connected = tcp.round(plan.stream()
                .filter(probe -> probe.kind().usesTcp())
                .filter(probe -> !isListener(probe) || !held.contains(probe.to()))
                .toList());
        return new CheckReport(
                findings,
                sent,
                Stream.concat(received.passed().stream(), connected.passed().stream())
                        .toList(),
                Stream.concat(received.failed().stream(), connected.failed().stream())
                        .toList(),
                held.stream().filter(holding::isConfirmed).toList());
    }

    private static boolean isListener(Probe probe) {
        return probe.kind() == Probe.Kind.LISTENER;
    }

    private boolean isOwn(Probe probe) {
        return probe.from().equals(settings.tunnelAddress());
    }

    /** Workers know each other by their tunnels, so VRRP on another network is not probed. */
    private boolean isDatagram(Probe probe) {
        String range = settings.balancerRange();
        return probe.kind() == Probe.Kind.VRRP
                ? range != null
                        && settings.tunnelAddress().equals(LocalAddresses.onLanOf(range.replaceFirst("/.*", "")))
                : !probe.kind().usesTcp();
    }

    private List<Probe> send(List<Probe> probes, List<Finding> findings) {
        var sent = new ArrayList<Probe>();
        for (Probe probe : probes) {
            try {
                DatagramProbes.send(probe);
                sent.add(probe);
            } catch (IOException failure) {
                boolean vrrp = probe.kind() == Probe.Kind.VRRP;
                String what = (vrrp ? "VRRP (IP protocol 112)" : "UDP " + probe.port()) + " to " + probe.to();
                findings.add((vrrp ? HostCheck.VRRP : HostCheck.TUNNEL)
                        .error(
                                "cannot send %s: %s".formatted(what, failure.getMessage()),
                                "admit outgoing %s in your firewall, and check the routes".formatted(what)));
            }
        }
        sending.observe(sent);
        return sent.stream().filter(sending::isConfirmed).toList();
    }

    private void count(List<Probe> expected, List<Finding> findings) {
        try {
            List<Probe> missed = datagrams.missed(expected, settings.tunnelAddress());
            if (missed != null) {
                received.record(expected, missed);
            }
        } catch (IOException failure) {
            received.record(List.of(), List.of());
            findings.add(HostCheck.TUNNEL.warning(
                    "cannot count the other workers' probes: " + failure.getMessage(),
                    "check nftables, and the setting tunnel-address"));
        }
    }

    @Override
    public void close() {
        try {
            datagrams.close();
        } catch (IOException failure) {
            log.atWarn().addKeyValue("error", failure.getMessage()).log("the table that counts probes is not removed");
        }
    }
}
