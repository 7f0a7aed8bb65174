package io.gantry.common.doctor;

import java.util.Locale;

/** A check of a machine. Its {@link #id} is part of the JSON that commands print. */
public enum HostCheck {
    KERNEL,
    CGROUPS,
    ENGINE,
    REGISTRY,
    TOOLS,
    CLOCK,
    DISK,
    FSYNC,
    /** Whether this machine reaches the nodes. */
    NODES,
    /** Whether other machines reach a node's ports. */
    PORTS,
    /** Whether a worker can listen on the addresses of its machine. */
    LISTENERS,
    BALANCER,
    TUNNEL,
    VRRP,
    CREDENTIALS,
    /** What the worker finds while it keeps its networks in place, and cannot repair. */
    NETWORK,
    GUARANTEES,
    CEPH;

    public String id() {
        return name().toLowerCase(Locale.ROOT);
    }

    /** The finding about a worker that does not reach one of its endpoints. */
    public static Finding unreachable(Probe endpoint) {
        return NODES.error(
                "the node at %s:%d is not reachable".formatted(endpoint.to(), endpoint.port()),
                "start that node, or on its machine run \"gantry join\" again or admit TCP %d from %s in the firewall"
                        .formatted(endpoint.port(), endpoint.from()));
    }

    public Finding error(String message, String remedy) {
        return finding(Finding.Severity.ERROR, message, remedy);
    }

    public Finding warning(String message, String remedy) {
        return finding(Finding.Severity.WARNING, message, remedy);
    }

    public Finding finding(Finding.Severity severity, String message, String remedy) {
        return new Finding(id(), severity, message, remedy);
    }

    /** Only the nodes can find this. */
    public static Finding disconnected() {
        return NODES.warning(
                "the worker is not connected, so it gets no tasks and no machine probes it",
                "run \"systemctl start gantry-worker\", and read its log");
    }
}
