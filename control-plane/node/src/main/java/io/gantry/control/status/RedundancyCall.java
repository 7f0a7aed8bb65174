package io.gantry.control.status;

import io.gantry.control.admin.Peer;
import io.gantry.control.aws.NodeContext;
import io.gantry.control.aws.blob.DeletionGuard;
import io.gantry.control.aws.core.BackupState;
import io.gantry.control.kernel.state.State;
import io.gantry.control.operator.OperatorCall;
import io.gantry.control.operator.OperatorRefused;
import io.gantry.control.peer.BlobLists;
import io.gantry.control.peer.PeerCalls;
import java.io.IOException;
import java.time.Duration;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionException;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.TimeoutException;
import java.util.function.Function;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;
import tools.jackson.databind.JsonNode;
import tools.jackson.databind.json.JsonMapper;

/**
 * The operator call that counts the copies of the blobs. Its answer is empty if the store is external. Callers share
 * one count; if that takes long, they are told so, and a later call gets its result.
 */
public final class RedundancyCall implements OperatorCall {
    private static final Duration MAX_WAIT = Duration.ofSeconds(5);
    private static final Duration MAX_RESULT_AGE = Duration.ofSeconds(30);

    private record Count(List<Peer> members, JsonNode result, long endedAtNanos) {}

    private final NodeContext node;
    private final PeerCalls peers;
    private final Function<State, Stream<String>> used;
    private final DeletionGuard backups;

    /** Null once a caller has had its result. */
    private @Nullable CompletableFuture<Count> count;

    /** {@code used} gives the blobs that a state refers to. */
    public RedundancyCall(NodeContext node, PeerCalls peers, Function<State, Stream<String>> used) {
        this.node = node;
        this.peers = peers;
        this.used = used;
        backups = new DeletionGuard(node.storage().blobs(), "");
    }

    @Override
    public JsonNode answer(JsonNode request) {
        if (node.storage().blobs().isShared()) {
            return JsonMapper.shared().createObjectNode();
        }
        CompletableFuture<Count> shared = current();
        try {
            Count done = shared.copy()
                    .orTimeout(MAX_WAIT.toMillis(), TimeUnit.MILLISECONDS)
                    .join();
            forgetResult();
            // A node may have gone since the count began.
            boolean outdated = done.result().path("safeToLoseNode").asBoolean()
                    && !(done.members().equals(peers.members())
                            && new BlobLists(node.storage().blobs(), peers).allAnswer());
            return outdated ? counting() : done.result();
        } catch (CompletionException failed) {
            if (failed.getCause() instanceof TimeoutException) {
                return counting();
            }
            throw failed.getCause() instanceof OperatorRefused refused ? refused : failed;
        }
    }

    private static JsonNode counting() {
        return JsonMapper.shared().createObjectNode().put("counting", true).put("safeToLoseNode", false);
    }

    private synchronized CompletableFuture<Count> current() {
        CompletableFuture<Count> last = count;
        if (last != null
                && (!last.isDone()
                        || (!last.isCompletedExceptionally()
                                && node.clock().nanoTime() - last.join().endedAtNanos() < MAX_RESULT_AGE.toNanos()))) {
            return last;
        }
        CompletableFuture<Count> next = CompletableFuture.supplyAsync(
                () -> new Count(peers.members(), count(), node.clock().nanoTime()), Thread::startVirtualThread);
        count = next;
        return next;
    }

    private synchronized void forgetResult() {
        if (count != null && count.isDone()) {
            count = null;
        }
    }

    private JsonNode count() {
        try {
            // Read before the lists, so that each blob that it refers to has been written.
            State state = node.replica().state();
            var counter = new Redundancy.Counter(
                    peers.members().stream().map(Peer::id).toList(),
                    Stream.of(
                                    used.apply(state),
                                    BackupState.items(state).flatMap(backup -> backup.blobs().stream()),
                                    backups.references(state).stream())
                            .flatMap(ids -> ids));
            var lists = new BlobLists(node.storage().blobs(), peers);
            lists.own().forEach(id -> counter.add(node.node(), id));
            return JsonMapper.shared().valueToTree(counter.result(lists.ofOthers(BlobLists.TIMEOUT, counter::add)));
        } catch (IOException failed) {
            throw OperatorRefused.conflict("The copies of the blobs cannot be counted: " + failed.getMessage());
        }
    }
}
