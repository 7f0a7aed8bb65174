package io.gantry.worker.dataplane;

import io.gantry.worker.balancer.BalancerServer.BoundPort;
import io.gantry.worker.network.Shell;
import java.io.IOException;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import org.jspecify.annotations.Nullable;

/**
 * Sends new connections for listeners' ports to other ports, past the process that has bound them. The redirects expire
 * unless they are renewed, so they end with the process that made them. The rules stay, because connection tracking
 * translates the established connections only while one exists.
 */
final class PortRedirects {
    /** Of the renewal interval. */
    private static final int LIFETIME_FACTOR = 3;

    private final Duration renewal;
    private final Shell shell;
    private final String table;
    private final String destination;
    private final boolean hidesTargets;
    private @Nullable List<BoundPort> applied;
    private long renewAtNanos;

    /**
     * Changes nothing yet.
     *
     * @param namespace null for the host's
     * @param address null for all addresses of the namespace
     */
    PortRedirects(@Nullable Path namespace, @Nullable String address) {
        this(namespace, address, Duration.ofSeconds(2));
    }

    PortRedirects(@Nullable Path namespace, @Nullable String address, Duration renewal) {
        this.renewal = renewal;
        hidesTargets = address != null;
        String family = address != null && address.contains(":") ? "ip6" : "ip";
        shell = new Shell(namespace);
        table = family + " gantry_redirects" + (address == null ? "" : '_' + address.replaceAll("[.:]", "_"));
        destination = address == null ? "fib daddr type local" : family + " daddr " + address;
    }

    /** Call it at least once a second for as long as the redirects are needed. */
    void renew(List<BoundPort> ports) throws IOException {
        long now = System.nanoTime();
        if (!ports.equals(applied) || (!ports.isEmpty() && now - renewAtNanos >= 0)) {
            shell.run(render(ports), "nft", "-f", "-");
            applied = ports;
            renewAtNanos = now + renewal.toNanos();
        }
    }

    /**
     * The priority is ahead of the balancers' own table. Only a SYN is redirected: when tracking begins in a namespace,
     * the old process's connections look new too.
     */
    private String render(List<BoundPort> ports) {
        var script = new StringBuilder("""
                        table %1$s {
                          set active { type inet_service; flags timeout; }
                        }
                        flush table %1$s
                        flush set %1$s active
                        table %1$s {
                          chain ports { }
                          chain remote { type nat hook prerouting priority -111; %2$s th dport @active jump ports; }
                          chain own { type nat hook output priority -111; %2$s th dport @active jump ports; }
                        }
                        """.formatted(table, destination));
        if (hidesTargets) {
            script.append("add chain %s direct { type filter hook input priority -10; }\n".formatted(table));
            // Other machines call the listener's own port.
            ports.forEach(port -> script.append(
                    "add rule %s direct iif != lo %s %s dport %d ct state new ct status & dnat == 0 drop\n"
                            .formatted(
                                    table,
                                    destination,
                                    port.udp() ? "udp" : "tcp flags syn / syn,ack tcp",
                                    port.port())));
        }
        for (BoundPort port : ports) {
            script.append("add rule %s ports %s dport %d dnat to :%d\n"
                    .formatted(
                            table,
                            port.udp() ? "udp" : "tcp flags syn / syn,ack tcp",
                            port.listenerPort(),
                            port.port()));
            script.append("add element %s active { %d timeout %ds }\n"
                    .formatted(table, port.listenerPort(), LIFETIME_FACTOR * renewal.toSeconds()));
        }
        return script.toString();
    }

    /** Needed only in the host's namespace; another one ends with its task or balancer node. */
    void remove() throws IOException {
        if (applied != null) {
            shell.run("add table %1$s\ndelete table %1$s\n".formatted(table), "nft", "-f", "-");
        }
    }
}
