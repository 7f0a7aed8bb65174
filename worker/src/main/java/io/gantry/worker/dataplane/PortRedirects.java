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
    private static final Duration LIFETIME = Duration.ofSeconds(6);
    private static final Duration RENEWAL = Duration.ofSeconds(2);

    private final Shell shell;
    private final String table;
    private final String destination;
    private @Nullable List<BoundPort> applied;
    private long renewAtNanos;

    /**
     * Changes nothing yet.
     *
     * @param namespace null for the host's
     * @param address null for all addresses of the namespace
     */
    PortRedirects(@Nullable Path namespace, @Nullable String address) {
        shell = new Shell(namespace);
        table = "gantry_redirects" + (address == null ? "" : '_' + address.replace('.', '_'));
        destination = address == null ? "fib daddr type local" : "ip daddr " + address;
    }

    /** Call it at least once a second for as long as the redirects are needed. */
    void renew(List<BoundPort> ports) throws IOException {
        long now = System.nanoTime();
        if (!ports.equals(applied) || (!ports.isEmpty() && now - renewAtNanos >= 0)) {
            shell.run(render(ports), "nft", "-f", "-");
            applied = ports;
            renewAtNanos = now + RENEWAL.toNanos();
        }
    }

    /**
     * The priority is ahead of the balancers' own table. Only a SYN is redirected: when tracking begins in a namespace,
     * the old process's connections look new too.
     */
    private String render(List<BoundPort> ports) {
        var script = new StringBuilder("""
                        table ip %1$s {
                          set active { type inet_service; flags timeout; }
                        }
                        flush table ip %1$s
                        flush set ip %1$s active
                        table ip %1$s {
                          chain ports { }
                          chain remote { type nat hook prerouting priority -111; %2$s th dport @active jump ports; }
                          chain own { type nat hook output priority -111; %2$s th dport @active jump ports; }
                        }
                        """.formatted(table, destination));
        for (BoundPort port : ports) {
            script.append("add rule ip %s ports %s dport %d dnat to :%d\n"
                    .formatted(
                            table,
                            port.udp() ? "udp" : "tcp flags syn / syn,ack tcp",
                            port.listenerPort(),
                            port.port()));
            script.append("add element ip %s active { %d timeout %ds }\n"
                    .formatted(table, port.listenerPort(), LIFETIME.toSeconds()));
        }
        return script.toString();
    }

    /** Needed only in the host's namespace; another one ends with its task or balancer node. */
    void remove() throws IOException {
        if (applied != null) {
            shell.run("add table ip %1$s\ndelete table ip %1$s\n".formatted(table), "nft", "-f", "-");
        }
    }
}
