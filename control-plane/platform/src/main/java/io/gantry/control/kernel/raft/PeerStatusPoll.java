package io.gantry.control.kernel.raft;

import io.gantry.control.kernel.log.LogUnavailable;
import io.gantry.control.kernel.raft.transport.RpcChannels;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.Executor;
import java.util.concurrent.TimeUnit;
import java.util.function.Predicate;
import java.util.function.Supplier;
import org.apache.ratis.protocol.RaftPeer;
import org.apache.ratis.protocol.RaftPeerId;

/** Asks all members how they stand. Needs neither a leader nor a quorum. */
final class PeerStatusPoll {
    private static final long BOUND_MILLIS = 1_000;

    /** Gives the other nodes a moment to answer once a majority has. */
    private static final Executor AFTER_STRAGGLERS =
            CompletableFuture.delayedExecutor(50, TimeUnit.MILLISECONDS, Runnable::run);

    private final Group group;
    private final PeerLink link;
    private final Supplier<PeerStatus> own;

    PeerStatusPoll(Group group, PeerLink link, Supplier<PeerStatus> own) {
        this.group = group;
        this.link = link;
        this.own = own;
    }

    /** Completes within a second with the answers of those that are up, this node included. */
    CompletableFuture<Map<RaftPeerId, PeerStatus>> answers() {
        return poll(link, BOUND_MILLIS, group.members().others(group.self()), _ -> false);
    }

    /** The same without a node that is lost, and without a long wait for more than a majority. */
    CompletableFuture<Map<RaftPeerId, PeerStatus>> without(RaftPeerId lost) {
        return poll(link, BOUND_MILLIS, othersExcept(Set.of(lost)), group.members()::isMajority);
    }

    private List<RaftPeer> othersExcept(Set<RaftPeerId> excluded) {
        return group.members().others(group.self()).stream()
                .filter(peer -> !excluded.contains(peer.getId()))
                .toList();
    }

    private CompletableFuture<Map<RaftPeerId, PeerStatus>> poll(
            PeerLink via, long timeoutMillis, List<RaftPeer> asked, Predicate<Set<RaftPeerId>> suffice) {
        var answers = new ConcurrentHashMap<RaftPeerId, PeerStatus>();
        noteOwn(answers);
        var enough = new CompletableFuture<Boolean>();
        var calls = new ArrayList<CompletableFuture<?>>();
        for (RaftPeer other : asked) {
            calls.add(ask(via, timeoutMillis, other.getId(), answers).thenRun(() -> {
                if (suffice.test(answers.keySet())) {
                    AFTER_STRAGGLERS.execute(() -> enough.complete(true));
                }
            }));
        }
        var all = CompletableFuture.allOf(calls.toArray(CompletableFuture[]::new));
        return CompletableFuture.anyOf(all, enough).thenApply(_ -> Map.copyOf(answers));
    }

    /**
     * Those who are up. Blocks for a second at most.
     *
     * @throws LogUnavailable unless they are a majority: a leader that has lost the others does not know for a while
     *     that it leads no more
     */
    Set<RaftPeerId> majority() {
        return requireMajority(answers().join().keySet());
    }

    /**
     * Like {@link #majority}, but asks those who did not answer again, for three more seconds. The first poll uses the
     * open connections, which need no TLS handshake. The second has its own, because the timeout of a concurrent poll
     * resets the shared ones.
     */
    Set<RaftPeerId> majorityIncludingSlow() {
        var up = new HashSet<>(answers().join().keySet());
        List<RaftPeer> missing = othersExcept(up);
        if (!missing.isEmpty()) {
            PeerLink separate = link.newLink();
            try {
                long timeoutMillis = RpcChannels.RPC_TIMEOUT.toMillis();
                up.addAll(poll(separate, timeoutMillis, missing, _ -> false)
                        .join()
                        .keySet());
            } finally {
                // Closing waits for a connection attempt that is in progress.
                Thread.ofVirtual().start(separate::close);
            }
        }
        return requireMajority(up);
    }

    private Set<RaftPeerId> requireMajority(Set<RaftPeerId> up) {
        RaftMembers members = group.members();
        if (!members.isMajority(up)) {
            throw LogUnavailable.noQuorum("%d of %d nodes answered"
                    .formatted(up.size(), members.current().size()));
        }
        return up;
    }

    /** A node that was removed finds its log closed; it can still ask the others. */
    private void noteOwn(Map<RaftPeerId, PeerStatus> answers) {
        try {
            if (group.division().getInfo().isAlive()) {
                answers.put(group.self(), own.get());
            }
        } catch (IllegalStateException closing) {
            answers.remove(group.self());
        }
    }

    private CompletableFuture<?> ask(
            PeerLink via, long timeoutMillis, RaftPeerId id, Map<RaftPeerId, PeerStatus> answers) {
        return via.send(group.ask(id, PeerStatus.QUESTION))
                .orTimeout(timeoutMillis, TimeUnit.MILLISECONDS)
                .handle((reply, failure) -> {
                    if (failure != null) {
                        via.reset(id);
                    } else if (reply.isSuccess()) {
                        answers.put(id, PeerStatus.of(reply.getMessage()));
                    }
                    return id;
                });
    }
}
