package io.gantry.bench;

import java.io.IOException;
import java.net.URI;
import java.nio.charset.StandardCharsets;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.locks.LockSupport;
import java.util.stream.Collectors;
import java.util.stream.IntStream;
import org.jspecify.annotations.Nullable;

/** A group of etcd with its usual settings, each node in a process of its own. */
final class Etcd {
    private static final int NODES = 3;

    private final int clientPort = Scratch.freePorts(2 * NODES);
    private final int peerPort = clientPort + NODES;
    private final Scratch scratch;
    private final List<Process> processes = new ArrayList<>();

    /** Starts a group and waits until it has a leader. */
    Etcd(Scratch scratch) throws IOException {
        this.scratch = scratch;
        for (int i = 0; i < NODES; i++) {
            processes.add(start(i));
        }
        Scratch.await("a leader of etcd", () -> find(true));
    }

    private Process start(int i) throws IOException {
        String cluster = IntStream.range(0, NODES)
                .mapToObj(each -> "e" + each + "=" + url(peerPort + each))
                .collect(Collectors.joining(","));
        String name = "e" + i;
        return scratch.start(
                name,
                List.of(
                        "etcd",
                        "--name=" + name,
                        "--data-dir=" + scratch.file(name),
                        "--listen-client-urls=" + url(clientPort + i),
                        "--advertise-client-urls=" + url(clientPort + i),
                        "--listen-peer-urls=" + url(peerPort + i),
                        "--initial-advertise-peer-urls=" + url(peerPort + i),
                        "--initial-cluster=" + cluster,
                        "--log-level=error"));
    }

    /** Kills the leader, and tells which one that was. */
    int killLeader() {
        int leader = leader();
        processes.get(leader).destroyForcibly().onExit().join();
        return leader;
    }

    void pauseLeader(Duration time) throws IOException {
        String pid = String.valueOf(processes.get(leader()).pid());
        scratch.output(List.of("sh", "-c", "kill -STOP " + pid));
        LockSupport.parkNanos(time.toNanos());
        scratch.output(List.of("sh", "-c", "kill -CONT " + pid));
    }

    private int leader() {
        return Scratch.await("a leader of etcd", () -> find(true)) - clientPort;
    }

    /** Starts a node again that was killed, and waits until it follows a leader. */
    void restart(int node) throws IOException {
        processes.set(node, start(node));
        Scratch.await("a node of etcd", () -> isInGroup(clientPort + node, false) ? node : null);
    }

    /** A client of each node. */
    List<EtcdClient> connectToAll() {
        return IntStream.range(clientPort, peerPort).mapToObj(EtcdClient::new).toList();
    }

    /** The version that is installed. */
    static String version() throws IOException {
        try {
            Process asked = new ProcessBuilder("etcd", "--version").start();
            String said = new String(asked.getInputStream().readAllBytes(), StandardCharsets.UTF_8);
            return said.lines().findFirst().orElse("").replace("etcd Version: ", "etcd ");
        } catch (IOException missing) {
            throw new Unprepared("This compares with etcd, which is not installed. On Debian or Ubuntu, as root:"
                    + " apt-get install etcd-server");
        }
    }

    List<Process> processes() {
        return List.copyOf(processes);
    }

    /** Connects to the leader, or to another node. */
    EtcdClient connect(boolean leader) {
        return new EtcdClient(Scratch.await("etcd", () -> find(leader)));
    }

    private @Nullable Integer find(boolean leader) {
        return IntStream.range(clientPort, peerPort)
                .filter(port -> isInGroup(port, leader))
                .boxed()
                .findFirst()
                .orElse(null);
    }

    private static boolean isInGroup(int port, boolean leader) {
        try (var metrics = URI.create(url(port) + "/metrics").toURL().openStream()) {
            String text = new String(metrics.readAllBytes(), StandardCharsets.UTF_8);
            return text.contains("\netcd_server_has_leader 1\n")
                    && text.contains("\netcd_server_is_leader 1\n") == leader;
        } catch (IOException startingOrDead) {
            return false;
        }
    }

    private static String url(int port) {
        return "http://127.0.0.1:" + port;
    }
}
