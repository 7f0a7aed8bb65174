package io.gantry.control.kernel.raft;

import io.gantry.common.check.Check;
import io.gantry.common.net.TestPorts;
import io.gantry.common.time.Await;
import io.gantry.common.time.Clock;
import io.gantry.control.kernel.log.ApplyListener;
import io.gantry.control.kernel.log.LogTiming;
import io.gantry.control.kernel.raft.RaftConfig.Limits;
import io.gantry.control.kernel.raft.RaftConfig.Peer;
import io.gantry.control.kernel.raft.codec.Release;
import io.gantry.control.kernel.tls.NodeTls;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import java.util.UUID;
import java.util.concurrent.ConcurrentSkipListMap;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicReference;
import java.util.stream.IntStream;
import org.jspecify.annotations.Nullable;

/** A group in this process. Nodes are numbered from 1. */
public final class Nodes implements AutoCloseable {
    private final Path directory;
    private final List<Peer> peers;
    private final int founders;
    private final Limits limits;
    private final Map<Integer, Release> releases = new ConcurrentSkipListMap<>();
    private final Map<Integer, RaftNode> running = new ConcurrentSkipListMap<>();
    private final Map<Integer, NodeTls> identities = new ConcurrentSkipListMap<>();
    private String listen = "127.0.0.1";
    private LogTiming timing = LogTiming.DEFAULT;

    Nodes(Path directory, int count, Limits limits) {
        this(directory, count, peers(count), limits);
    }

    Nodes(Path directory, int founders, List<Peer> peers, Limits limits) {
        this.directory = directory;
        this.founders = founders;
        this.limits = limits;
        this.peers = peers;
    }

    /** The first few found the group and are started; the others may join it. */
    static Nodes founded(Path directory, int founders, int count, Limits limits) throws IOException {
        var nodes = new Nodes(directory, founders, peers(count), limits);
        for (int number = 1; number <= founders; number++) {
            nodes.start(number);
        }
        return nodes;
    }

    public static Nodes started(Path directory, int count, Limits limits) throws IOException {
        var nodes = new Nodes(directory, count, limits);
        nodes.startAll();
        return nodes;
    }

    static List<Peer> peers(int count) {
        return IntStream.rangeClosed(1, count)
                .mapToObj(number -> new Peer("n" + number, "127.0.0.1", TestPorts.reserve()))
                .toList();
    }

    RaftConfig config(int number) {
        return number <= founders
                ? config(number, peers.subList(0, founders), null)
                : config(number, List.of(peer(number)), Group.FOUNDED.getUuid());
    }

    private RaftConfig config(int number, List<Peer> known, @Nullable UUID joins) {
        return new RaftConfig(
                "n" + number,
                known,
                listen,
                directory(number),
                timing,
                limits,
                Clock.system(),
                joins,
                releases.getOrDefault(number, Release.OWN));
    }

    /** The node's TLS identity, which outlasts its restarts. */
    NodeTls tls(int number) {
        return identities.computeIfAbsent(number, _ -> new NodeTls("n" + number, List.of("127.0.0.1"), Clock.system()));
    }

    Peer peer(int number) {
        return peers.get(number - 1);
    }

    /** Starts a new node that waits to be added to a group. */
    RaftNode join(int number, String group) throws IOException {
        return start(number, config(number, List.of(peer(number)), UUID.fromString(group)));
    }

    /** Its program from the next start on. */
    void release(int number, Release release) {
        releases.put(number, release);
    }

    /** That of nodes which are started from now on. */
    void timing(LogTiming timing) {
        this.timing = timing;
    }

    /** The address to which nodes bind from now on. */
    void listenOn(String address) {
        listen = address;
    }

    Path directory(int number) {
        return directory.resolve("n" + number);
    }

    void startAll() throws IOException {
        for (int number = 1; number <= peers.size(); number++) {
            start(number);
        }
    }

    public RaftNode start(int number) throws IOException {
        return start(number, config(number));
    }

    RaftNode start(int number, RaftConfig config) throws IOException {
        RaftNode node = RaftNode.start(config, ApplyListener.NOBODY, tls(number));
        running.put(number, node);
        return node;
    }

    public RaftNode node(int number) {
        return Check.present(running.get(number), number);
    }

    List<RaftNode> running() {
        return List.copyOf(running.values());
    }

    List<Integer> numbers() {
        return List.copyOf(running.keySet());
    }

    /**
     * Creates clusters one by one, and waits for each snapshot that becomes due. A node begins no snapshot while it
     * writes another, so without the waits their indexes depend on the disk.
     */
    void createClusters(RaftNode leader, int count) throws Exception {
        for (int i = 0; i < count; i++) {
            var created = leader.submit(RandomCommands.createCluster("c" + i));
            long due = created.get(10, TimeUnit.SECONDS).index() - limits.snapshotEntries();
            Await.THREADS.until("due snapshot", () -> leader.stats().snapshotIndex() > due);
        }
    }

    public void crash(int number) {
        Check.present(running.remove(number), number).crash();
        // A process that dies writes no more; this one would, into the files of the next start.
        Path vote = voteUnderWay(number);
        Await.THREADS.until("the vote is written", () -> !Files.isRegularFile(vote));
    }

    /** Where Ratis makes the file with the vote anew. */
    Path voteUnderWay(int number) {
        return LogCheckTest.group(directory(number)).resolve("current/raft-meta.tmp");
    }

    /** Crashes all nodes, the leader first or last as chance has it. */
    void crashAll() {
        numbers().forEach(this::crash);
    }

    /** The leader, once there is one that may serve. */
    public int leader() {
        var seen = new AtomicReference<List<Integer>>();
        try {
            Await.THREADS.until(
                    "a leader is ready", () -> seen.updateAndGet(_ -> leading()).size() == 1);
        } catch (AssertionError late) {
            running.forEach((number, node) -> late.addSuppressed(standing(number, node)));
            throw late;
        }
        return seen.get().getFirst();
    }

    private static Throwable standing(int number, RaftNode node) {
        return new Throwable("n%d: %s, %s".formatted(number, node.role(), node.stats()));
    }

    private List<Integer> leading() {
        return running.entrySet().stream()
                .filter(entry -> entry.getValue().role().leading())
                .map(Map.Entry::getKey)
                .toList();
    }

    int follower() {
        int leader = leader();
        return IntStream.rangeClosed(1, peers.size())
                .filter(number -> number != leader && running.containsKey(number))
                .findFirst()
                .orElseThrow();
    }

    @Override
    public void close() {
        running.values().forEach(RaftNode::crash);
        running.clear();
    }
}
