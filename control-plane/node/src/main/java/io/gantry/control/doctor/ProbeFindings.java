package io.gantry.control.doctor;

import io.gantry.common.doctor.Finding;
import io.gantry.common.doctor.HostCheck;
import io.gantry.common.doctor.Probe;
import java.util.SortedSet;
import java.util.stream.Collectors;

/** Words the findings of failed probes. */
final class ProbeFindings {
    private static final int MAX_SOURCES = 3;
    private static final String VRRP = "VRRP (IP protocol 112 to " + Probe.VRRP_GROUP + ")";

    private ProbeFindings() {}

    static HostCheck check(Probe.Kind kind) {
        return switch (kind) {
            case API, RAFT, HAZELCAST -> HostCheck.PORTS;
            case LISTENER -> HostCheck.BALANCER;
            case CREDENTIALS -> HostCheck.CREDENTIALS;
            case VXLAN, WIREGUARD -> HostCheck.TUNNEL;
            case VRRP -> HostCheck.VRRP;
        };
    }

    /** The finding about a destination that these sources do not reach. */
    static Finding blocked(Probe.Kind kind, String to, int port, SortedSet<String> sources) {
        String from = sources.stream().limit(MAX_SOURCES).collect(Collectors.joining(", "))
                + (sources.size() > MAX_SOURCES ? " and %d more".formatted(sources.size() - MAX_SOURCES) : "");
        HostCheck check = check(kind);
        return switch (kind) {
            case API -> nodePort("the API", port, from);
            case RAFT -> nodePort("Raft", port, from);
            case HAZELCAST -> nodePort("Hazelcast", port, from);
            case LISTENER ->
                check.error(
                        "the load balancer at %s:%d is not reachable from %s".formatted(to, port, from),
                        admit("TCP 61000 to 65499, where listeners are bound, for " + to));
            case CREDENTIALS ->
                check.error(
                        "tasks in network mode %s do not reach the credentials endpoint at %s".formatted(from, to),
                        admit(
                                "the worker's metadata-port, by default TCP 51679, from the devices docker0, podman0 and gvpc*"));
            case VXLAN, WIREGUARD ->
                check.error(
                        "UDP %d (%s) from %s does not arrive, and awsvpc traffic needs it"
                                .formatted(port, kind == Probe.Kind.VXLAN ? "VXLAN" : "WireGuard", from),
                        admit("UDP %d from %s".formatted(port, from)));
            case VRRP ->
                check.error(
                        "VRRP from %s does not arrive, so two workers can hold a balancer's address".formatted(from),
                        admit(VRRP + " from " + from));
        };
    }

    private static Finding nodePort(String purpose, int port, String from) {
        return HostCheck.PORTS.error(
                "TCP %d (%s) is not reachable from %s".formatted(port, purpose, from),
                "if the node runs, " + admit("TCP %d from %s".formatted(port, from)));
    }

    static Finding heldTwice(String address) {
        return HostCheck.VRRP.error(
                "more than one worker holds the balancer address " + address, admit(VRRP + " from the other workers"));
    }

    private static String admit(String what) {
        return "run \"gantry join\" again, or admit %s in your firewall".formatted(what);
    }
}
