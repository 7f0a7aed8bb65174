package io.gantry.simulator.blob;

import io.gantry.control.operator.OperatorRefused;
import io.gantry.control.peer.DataHandoff;
import io.gantry.control.peer.DataSync.Progress;
import io.gantry.simulator.net.Network;
import io.gantry.simulator.rule.InvariantViolation;
import io.gantry.simulator.time.Coroutines;
import io.gantry.simulator.time.EventQueue;
import io.gantry.simulator.time.Program;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Collection;
import java.util.List;
import java.util.Map;
import java.util.SplittableRandom;
import java.util.TreeMap;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.TimeoutException;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/**
 * Writes blobs while an operator replaces, adds and removes nodes as fast as {@code gantry members} allows, and while
 * nodes are killed, cut off or lose their disks. No acknowledged blob may be lost while a node that holds it survives.
 */
public final class NodeReplacementSimulation {
    public static final Duration LENGTH = Duration.ofMinutes(1);
    private static final Duration LIMIT = Duration.ofMinutes(10);
    private static final int MAX_MEMBERS = 5;

    private final SplittableRandom random;
    private final EventQueue events = new EventQueue();
    private final Coroutines coroutines = new Coroutines(events);
    private final Network network;
    private final List<BlobNode> members = new ArrayList<>();
    private final BlobNode.Cluster cluster;
    private final List<String> acknowledged = new ArrayList<>();
    private @Nullable BlobNode withoutDisk;
    private @Nullable Throwable failure;
    private boolean ended;
    private int nodes;
    private int departures;

    public NodeReplacementSimulation(long seed) {
        random = new SplittableRandom(seed);
        network = new Network(events, random.split());
        cluster = new BlobNode.Cluster(
                events, coroutines, network, random.split(), members, bug -> failure = failure == null ? bug : failure);
    }

    /** Returns how many nodes have left, or throws {@link InvariantViolation}. */
    public int run() {
        network.conditions(new Network.Conditions(random.nextLong(1_000_000, 30_000_000), 0.01, 0.01, 0));
        for (int i = random.nextInt(MAX_MEMBERS); i >= 0; i--) {
            members.add(newNode());
        }
        Program operator = cluster.newProgram("operator");
        repeat(Duration.ofMillis(800), this::write);
        repeat(Duration.ofSeconds(6), this::injectFault);
        coroutines.begin(operator, this::operate);
        while (failure == null && !ended && events.next(LIMIT.toNanos())) {
            // The events do the work.
        }
        Throwable first = failure;
        operator.kill();
        members.forEach(BlobNode::kill);
        if (first != null) {
            throw first instanceof RuntimeException unchecked ? unchecked : new IllegalStateException(first);
        }
        check(ended, "the operator's command does not end");
        return departures;
    }

    private BlobNode newNode() {
        return new BlobNode("n" + ++nodes, cluster);
    }

    private BlobNode anyMember() {
        return members.get(random.nextInt(members.size()));
    }

    private void repeat(Duration averagePause, Runnable task) {
        events.after(random.nextLong(2 * averagePause.toNanos()), () -> {
            if (events.nowNanos() < LENGTH.toNanos()) {
                task.run();
                repeat(averagePause, task);
            }
        });
    }

    private void write() {
        List<BlobNode> before = List.copyOf(members);
        var _ = anyMember().put("blob-" + events.nowNanos()).thenAccept(blob -> {
            long copies = before.stream().filter(node -> node.holds(blob)).count();
            if (2 * copies <= before.size()) {
                cluster.bugs()
                        .accept(violation(
                                "%s is acknowledged with %d of %d copies".formatted(blob, copies, before.size())));
            }
            acknowledged.add(blob);
        });
    }

    private void injectFault() {
        BlobNode node = anyMember();
        long nanos = random.nextLong(Duration.ofSeconds(8).toNanos());
        int kind = random.nextInt(5);
        if (kind == 0 && withoutDisk == null && members.size() >= 3) {
            withoutDisk = node;
            node.kill();
            acknowledged.removeIf(blob -> node.holds(blob) && !isHeldBesides(node, blob));
        } else if (kind < 3) {
            node.kill();
            events.after(nanos, () -> {
                if (members.contains(node) && !node.equals(withoutDisk)) {
                    node.start();
                }
            });
        } else {
            String other = anyMember().id();
            network.cut(node.id(), other);
            events.after(nanos, () -> network.heal(node.id(), other));
        }
    }

    private boolean isHeldBesides(BlobNode node, String blob) {
        return members.stream()
                .anyMatch(other -> !other.equals(node) && !other.equals(withoutDisk) && other.holds(blob));
    }

    private void operate() {
        try {
            while (events.nowNanos() < LENGTH.toNanos()) {
                pause(Duration.ofMillis(1 + random.nextInt(random.nextBoolean() ? 100 : 10_000)));
                changeMembers();
            }
            pause(Duration.ofSeconds(20));
            network.conditions(Network.Conditions.NORMAL);
            readAll();
            ended = true;
        } catch (InterruptedException over) {
            Thread.currentThread().interrupt();
        }
    }

    /** Follows the launcher's {@code Membership}. */
    private void changeMembers() throws InterruptedException {
        BlobNode leaving = withoutDisk == null ? anyMember() : withoutDisk;
        int kind = random.nextInt(4);
        if (kind == 0 && members.size() > 1) {
            leave(leaving, null);
        } else if (kind == 1 && members.size() < MAX_MEMBERS) {
            join();
        } else if (members.size() >= 3) {
            leave(leaving, newNode());
        } else if (join()) {
            leave(leaving, null);
        }
    }

    private boolean join() throws InterruptedException {
        if (!hasQuorum(members)) {
            return false;
        }
        members.add(newNode());
        syncAll();
        return true;
    }

    private void leave(BlobNode leaving, @Nullable BlobNode newcomer) throws InterruptedException {
        var after = new ArrayList<>(members);
        after.remove(leaving);
        Map<String, CompletableFuture<Progress>> passes = sync(after);
        Stream.ofNullable(newcomer).forEach(after::add);
        if (!awaitHandoff(leaving, after.size(), passes)) {
            return;
        }
        pause(Duration.ofMillis(1 + random.nextInt(1_000)));
        if (!hasQuorum(members) || !hasQuorum(after)) {
            return;
        }
        for (String blob : acknowledged) {
            check(
                    leaving.equals(withoutDisk) || !leaving.holds(blob) || isHeldBesides(leaving, blob),
                    "%s leaves with the only copy of %s".formatted(leaving.id(), blob));
        }
        members.clear();
        members.addAll(after);
        leaving.kill();
        withoutDisk = leaving.equals(withoutDisk) ? null : withoutDisk;
        departures++;
        if (newcomer != null) {
            syncAll();
        }
    }

    /** Returns whether the node may leave. The operator adds {@code --force} only for one whose disk is lost. */
    private boolean awaitHandoff(BlobNode leaving, int membersAfter, Map<String, CompletableFuture<Progress>> passes)
            throws InterruptedException {
        while (true) {
            var progress = new TreeMap<String, Progress>();
            passes.forEach((id, pass) -> progress.put(id, pass.getNow(new Progress(false, 1, null, 0, List.of()))));
            try {
                if (DataHandoff.mayLeave(leaving.id(), membersAfter, leaving.equals(withoutDisk), progress)) {
                    return true;
                }
            } catch (OperatorRefused refused) {
                return false;
            }
            pause(Duration.ofMillis(100));
        }
    }

    private Map<String, CompletableFuture<Progress>> sync(List<BlobNode> some) {
        List<String> used = List.copyOf(acknowledged);
        var passes = new TreeMap<String, CompletableFuture<Progress>>();
        some.forEach(node -> passes.put(node.id(), node.sync(used)));
        return passes;
    }

    private void syncAll() throws InterruptedException {
        Collection<CompletableFuture<Progress>> passes = sync(members).values();
        while (!passes.stream().allMatch(CompletableFuture::isDone)) {
            pause(Duration.ofMillis(100));
        }
    }

    private static boolean hasQuorum(List<BlobNode> group) {
        return 2 * group.stream().filter(BlobNode::runs).count() > group.size();
    }

    private void readAll() throws InterruptedException {
        var reads = new TreeMap<String, CompletableFuture<byte[]>>();
        members.stream()
                .filter(BlobNode::runs)
                .forEach(node -> acknowledged.forEach(blob -> reads.put(blob + " on " + node.id(), node.read(blob))));
        pause(Duration.ofSeconds(30));
        reads.forEach(
                (what, read) -> check(read.isDone() && !read.isCompletedExceptionally(), what + " cannot be read"));
    }

    private void pause(Duration length) throws InterruptedException {
        try {
            coroutines.await(new CompletableFuture<>(), length.toMillis(), TimeUnit.MILLISECONDS);
        } catch (TimeoutException | ExecutionException elapsed) {
            // Nothing completes the future.
        }
    }

    private static void check(boolean holds, String what) {
        if (!holds) {
            throw violation(what);
        }
    }

    private static InvariantViolation violation(String what) {
        return new InvariantViolation(what).named("BlobsAreKept");
    }
}
