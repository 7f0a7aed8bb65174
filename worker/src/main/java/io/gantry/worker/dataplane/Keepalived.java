package io.gantry.worker.dataplane;

import io.gantry.worker.network.BalancerFronts;
import io.gantry.worker.network.WiredNode;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.TimeUnit;
import org.jspecify.annotations.Nullable;

/**
 * Holds the LAN addresses of balancers by VRRP, which needs no control plane. keepalived ends with
 * the thread that started it, so the address leaves a data plane that has died.
 */
final class Keepalived implements AutoCloseable {
    /** Not VRRP's standard group, where other routers of the LAN may use the same ids. */
    private static final String MULTICAST_GROUP = "224.0.0.178";

    /** Also lets it install its signal handlers before the first reload. */
    private static final Duration SETTLE = Duration.ofSeconds(1);

    private final Path directory;
    private @Nullable Process process;
    private String applied = "";
    private long nextChangeNanos = System.nanoTime();

    Keepalived(Path directory) {
        this.directory = directory;
    }

    /**
     * The configuration. The router id is the last octet, as a range has at most 256 addresses. The
     * delay keeps the address in place when all nodes lose the control plane at about the same
     * time.
     *
     * @param current whether the worker is connected to the control plane
     */
    static String render(List<WiredNode> nodes, boolean current) {
        var text =
                new StringBuilder(
                        "global_defs {\n  vrrp_version 3\n  vrrp_mcast_group4 "
                                + MULTICAST_GROUP
                                + "\n}\n");
        for (WiredNode wired : nodes) {
            String address = wired.node().address();
            text.append(
                    """
                    vrrp_instance balancer_%1$s {
                      interface %2$s
                      virtual_router_id %3$s
                      priority %4$d
                      advert_int 0.8
                      preempt_delay 10
                      virtual_ipaddress {
                        %1$s/32
                      }
                    }
                    """
                            .formatted(
                                    address,
                                    wired.device(),
                                    address.substring(address.lastIndexOf('.') + 1),
                                    current ? 150 : 100));
        }
        return text.toString();
    }

    /** Starts, reloads or stops keepalived so that it offers the addresses of these nodes. */
    void reconcile(List<WiredNode> nodes, boolean current)
            throws IOException, InterruptedException {
        if (nodes.isEmpty()) {
            close();
            return;
        }
        String config = render(nodes, current);
        Process running = process != null && process.isAlive() ? process : null;
        if ((running != null && config.equals(applied))
                || System.nanoTime() - nextChangeNanos < 0) {
            return;
        }
        nextChangeNanos = System.nanoTime() + SETTLE.toNanos();
        Path file = directory.resolve("keepalived.conf");
        Files.writeString(file, config);
        if (running == null) {
            start(file);
        } else {
            new ProcessBuilder("sh", "-c", "kill -HUP " + running.pid()).start().waitFor();
        }
        applied = config;
    }

    private void start(Path config) throws IOException {
        var command = new ArrayList<>(BalancerFronts.keepalived());
        command.addAll(
                List.of(
                        "--dont-fork",
                        "--vrrp",
                        "--log-console",
                        "--no-syslog",
                        "--use-file=" + config,
                        "--pid=" + directory.resolve("keepalived.pid"),
                        "--vrrp_pid=" + directory.resolve("vrrp.pid")));
        process =
                new ProcessBuilder(command)
                        .redirectErrorStream(true)
                        .redirectOutput(directory.resolve("keepalived.log").toFile())
                        .start();
    }

    /** Why the addresses are not offered; null if they are, or if there are none. */
    @Nullable String error() {
        return process == null || process.isAlive()
                ? null
                : "keepalived exited; see " + directory.resolve("keepalived.log");
    }

    /** keepalived hands its addresses over and removes them. */
    @Override
    public void close() {
        Process running = process;
        process = null;
        if (running != null) {
            running.destroy();
            running.onExit().completeOnTimeout(running, 3, TimeUnit.SECONDS).join();
        }
    }
}
