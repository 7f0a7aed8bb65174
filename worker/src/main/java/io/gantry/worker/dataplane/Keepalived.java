package io.gantry.worker.dataplane;

import io.gantry.common.doctor.Probe;
import io.gantry.worker.network.BalancerFronts;
import io.gantry.worker.network.WiredBalancerNode;
import java.io.Closeable;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.net.InetAddress;
import java.net.NetworkInterface;
import java.net.SocketException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Set;
import java.util.concurrent.TimeUnit;
import java.util.function.ToIntFunction;
import java.util.stream.Collectors;
import org.jspecify.annotations.Nullable;

/**
 * Holds the LAN addresses of balancers by VRRP, which needs no control plane. keepalived ends with the thread that
 * started it, so the address leaves a data plane that has died.
 */
final class Keepalived implements AutoCloseable {
    /** Also lets it install its signal handlers before the first reload. */
    private static final Duration SETTLE = Duration.ofSeconds(1);

    /** How long a keepalived that starts with addresses in place is configured as their master. */
    private static final Duration TAKEOVER = Duration.ofSeconds(5);

    /** With any other priority, keepalived waits for three advertisements before it is master. */
    private static final int OWNER_PRIORITY = 255;

    private final Path directory;
    private final VrrpPriority priority = new VrrpPriority();
    private Set<String> inherited = Set.of();
    private long startedNanos;
    private @Nullable Process process;
    private String applied = "";
    private long nextChangeNanos = System.nanoTime();

    Keepalived(Path directory) {
        this.directory = directory;
    }

    /**
     * The configuration. The router id is the last octet, as a range has at most 256 addresses. The delay keeps the
     * address in place when all balancer nodes lose the control plane at about the same time.
     *
     * @param inherited addresses that a predecessor left in place; as their master, keepalived claims them before the
     *     other balancer node misses it
     */
    static String render(List<WiredBalancerNode> nodes, ToIntFunction<String> priorities, Set<String> inherited) {
        var text =
                new StringBuilder("global_defs {\n  vrrp_version 3\n  vrrp_mcast_group4 " + Probe.VRRP_GROUP + "\n}\n");
        for (WiredBalancerNode wired : nodes) {
            String address = wired.node().address();
            text.append("""
                    vrrp_instance balancer_%1$s {
                      interface %2$s
                      virtual_router_id %3$s
                      priority %4$d
                      advert_int 0.8
                      %5$s
                      virtual_ipaddress {
                        %1$s/32
                      }
                    }
                    """.formatted(
                            address,
                            wired.device(),
                            address.substring(address.lastIndexOf('.') + 1),
                            inherited.contains(address) ? OWNER_PRIORITY : priorities.applyAsInt(address),
                            inherited.contains(address) ? "state MASTER" : "preempt_delay 10"));
        }
        return text.toString();
    }

    /** Starts, reloads or stops keepalived so that it offers the addresses of these balancer nodes. */
    void reconcile(List<WiredBalancerNode> nodes, boolean current) throws IOException, InterruptedException {
        if (nodes.isEmpty()) {
            close();
            return;
        }
        long now = System.nanoTime();
        Process running = process != null && process.isAlive() ? process : null;
        if (running == null) {
            startedNanos = now;
            inherited = nodes.stream()
                    .map(wired -> wired.node().address())
                    .filter(Keepalived::holds)
                    .collect(Collectors.toSet());
        } else if (now - startedNanos >= TAKEOVER.toNanos()) {
            inherited = Set.of();
        }
        priority.observe(current, now);
        String config = render(nodes, address -> priority.of(() -> holds(address)), inherited);
        if ((running != null && config.equals(applied)) || System.nanoTime() - nextChangeNanos < 0) {
            return;
        }
        nextChangeNanos = System.nanoTime() + SETTLE.toNanos();
        Path file = directory.resolve("keepalived.conf");
        Files.writeString(file, config);
        if (running == null) {
            start(file);
        } else {
            signal("HUP", running.pid());
        }
        applied = config;
    }

    private static boolean holds(String address) {
        try {
            return NetworkInterface.getByInetAddress(InetAddress.ofLiteral(address)) != null;
        } catch (SocketException failure) {
            throw new UncheckedIOException(failure);
        }
    }

    /** Whether the data plane with this directory runs a keepalived. */
    static boolean runsIn(Path directory) {
        return !processes(directory).isEmpty();
    }

    /**
     * Suspends another data plane's keepalived, and kills it on close. It then neither hands its addresses to the other
     * balancer node, which would cut their connections, nor is restarted in between.
     */
    static Closeable abandon(Path directory) throws IOException, InterruptedException {
        List<ProcessHandle> running = processes(directory);
        for (ProcessHandle each : running) {
            signal("STOP", each.pid());
        }
        return () -> running.forEach(ProcessHandle::destroyForcibly);
    }

    /** The VRRP process, and then its parent. */
    private static List<ProcessHandle> processes(Path directory) {
        var found = new ArrayList<ProcessHandle>();
        for (String name : List.of("vrrp.pid", "keepalived.pid")) {
            try {
                long pid =
                        Long.parseLong(Files.readString(directory.resolve(name)).strip());
                if (DataPlaneProcess.commandLine(pid)
                        .contains(directory.resolve(name).toString())) {
                    ProcessHandle.of(pid).ifPresent(found::add);
                }
            } catch (IOException | NumberFormatException notRunning) {
                // It has not started, or has removed its file.
            }
        }
        return found;
    }

    private static void signal(String name, long pid) throws IOException, InterruptedException {
        new ProcessBuilder("sh", "-c", "kill -" + name + " " + pid).start().waitFor();
    }

    private void start(Path config) throws IOException {
        // A killed keepalived leaves its files, and a reused process id would keep this one from
        // starting.
        Files.deleteIfExists(directory.resolve("keepalived.pid"));
        Files.deleteIfExists(directory.resolve("vrrp.pid"));
        var command = new ArrayList<>(BalancerFronts.keepalived());
        command.addAll(List.of(
                "--dont-fork",
                "--vrrp",
                "--log-console",
                "--no-syslog",
                "--use-file=" + config,
                "--pid=" + directory.resolve("keepalived.pid"),
                "--vrrp_pid=" + directory.resolve("vrrp.pid")));
        process = new ProcessBuilder(command)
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
