package io.gantry.control.peer;

import io.gantry.control.admin.Peer;
import io.gantry.control.admin.PeerClient;
import io.gantry.control.aws.NodeContext;
import io.gantry.control.aws.core.EncryptedValues;
import io.gantry.control.aws.crypto.KeyUnavailableException;
import io.gantry.control.kernel.blob.BlobStore;
import io.gantry.control.kernel.log.LogUnavailable;
import io.gantry.control.kernel.state.State;
import io.gantry.control.operator.OperatorCall;
import java.io.IOException;
import java.net.http.HttpResponse.BodyHandlers;
import java.time.Duration;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionException;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.function.Consumer;
import java.util.function.Function;
import java.util.function.Supplier;
import java.util.stream.Gatherers;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;
import tools.jackson.databind.JsonNode;
import tools.jackson.databind.json.JsonMapper;

/**
 * Copies to this node, on request, what the log does not replicate: the other members' blobs and encryption keys. It
 * copies what they have, not only what the state refers to, because an upload in progress has no row yet.
 *
 * <p>A pass has a token, by which its caller asks for the progress. A new token starts a new pass.
 */
public final class DataSync {
    private static final String SYNC = "sync-data";

    private static final Duration WAIT = Duration.ofSeconds(2);
    private static final Duration TIMEOUT = Duration.ofSeconds(10);
    private static final Duration RETENTION = Duration.ofMinutes(5);
    private static final int MAX_CONCURRENT_COPIES = 4;
    private static final int MAX_CATCH_UP_ATTEMPTS = 20;

    /**
     * The state of one node's pass.
     *
     * @param remaining the blobs that it has yet to copy
     * @param error why it lacks something that another node has; null if it lacks nothing
     * @param unavailable the blobs and keys in use that no node has, apart perhaps from the silent ones
     * @param silent the members that did not list their blobs
     */
    public record Progress(
            boolean finished, int remaining, @Nullable String error, int unavailable, List<String> silent) {
        public static Progress failed(String error) {
            return new Progress(true, 0, error, 0, List.of());
        }
    }

    private record Pass(AtomicInteger remaining, CompletableFuture<Progress> result) {}

    private final NodeContext node;
    private final BlobStore blobs;
    private final PeerCalls peers;
    private final BlobLists lists;
    private final Function<State, Stream<String>> used;
    private final Map<String, Pass> passes = new ConcurrentHashMap<>();

    /** @param used the blobs that a state refers to */
    public DataSync(NodeContext node, PeerCalls peers, Function<State, Stream<String>> used) {
        this.node = node;
        this.blobs = node.storage().blobs();
        this.peers = peers;
        this.lists = new BlobLists(blobs, peers);
        this.used = used;
    }

    /** The calls that this node answers for the others. */
    public Map<String, OperatorCall> byName() {
        return Map.of(SYNC, peers.restrictCall(this::answer));
    }

    /** Starts or follows a pass on each of some members, and returns their progress by id. */
    public Map<String, Progress> on(List<Peer> members, String token) {
        var answers = new HashMap<String, CompletableFuture<byte[]>>();
        members.forEach(member -> answers.put(member.id(), post(member, SYNC, Map.of("token", token))));
        var all = new HashMap<String, Progress>();
        answers.forEach((id, answer) -> {
            try {
                all.put(id, read(answer, Progress.class));
            } catch (IOException failed) {
                all.put(id, Progress.failed("it does not answer, or runs an earlier release: " + failed.getMessage()));
            }
        });
        return all;
    }

    private JsonNode answer(JsonNode request) {
        Pass pass = passes.computeIfAbsent(request.path("token").asString(""), this::start);
        Progress progress = pass.result()
                .copy()
                .orTimeout(WAIT.toMillis(), TimeUnit.MILLISECONDS)
                .exceptionally(_ -> new Progress(false, pass.remaining().get(), null, 0, List.of()))
                .join();
        return JsonMapper.shared().valueToTree(progress);
    }

    private Pass start(String token) {
        var remaining = new AtomicInteger();
        var result = CompletableFuture.supplyAsync(() -> run(remaining), Thread::startVirtualThread);
        var _ = result.thenRunAsync(
                () -> passes.remove(token), CompletableFuture.delayedExecutor(RETENTION.toSeconds(), TimeUnit.SECONDS));
        return new Pass(remaining, result);
    }

    private Progress run(AtomicInteger remaining) {
        try {
            catchUp(node.replica()::catchUp);
            // Read before the listings, so that each blob that it refers to is in one of them.
            State state = node.replica().state();
            var copy = new BlobCopy(blobs, this::listOthers);
            if (node.keyring().copyFromPeers() > copy.silentMembers()) {
                return Progress.failed("a node did not send its encryption keys");
            }
            return copy.run(
                    used.apply(state), hasKeyInUse(state) ? 0 : 1, (ids, each) -> concurrently(ids, each, remaining));
        } catch (IOException | RuntimeException failed) {
            return Progress.failed(String.valueOf(failed.getMessage()));
        }
    }

    /** A node that has just joined, or is overloaded, needs longer for the log than one read waits. */
    static void catchUp(Supplier<? extends CompletableFuture<?>> read) {
        for (int attempt = 1; ; attempt++) {
            try {
                read.get().join();
                return;
            } catch (CompletionException failed) {
                if (attempt == MAX_CATCH_UP_ATTEMPTS || !(failed.getCause() instanceof LogUnavailable)) {
                    throw failed;
                }
            }
        }
    }

    private boolean hasKeyInUse(State state) {
        String fingerprint = EncryptedValues.fingerprintInUse(state);
        try {
            return fingerprint == null || node.keyring().require(fingerprint) != null;
        } catch (KeyUnavailableException missing) {
            return false;
        }
    }

    private static void concurrently(Set<String> ids, Consumer<String> copy, AtomicInteger remaining) {
        remaining.set(ids.size());
        ids.stream()
                .gather(Gatherers.mapConcurrent(MAX_CONCURRENT_COPIES, id -> {
                    copy.accept(id);
                    return id;
                }))
                .forEach(_ -> remaining.decrementAndGet());
    }

    private Set<String> listOthers(List<String> silent) {
        var ids = new HashSet<String>();
        silent.addAll(lists.ofOthers(TIMEOUT, (_, id) -> ids.add(id)));
        return ids;
    }

    private CompletableFuture<byte[]> post(Peer peer, String call, Map<String, String> request) {
        return peers.post(peer, call, request, TIMEOUT, BodyHandlers.ofByteArray());
    }

    private static <T> T read(CompletableFuture<byte[]> answer, Class<T> type) throws IOException {
        return JsonMapper.shared().readValue(PeerClient.await(answer, TIMEOUT), type);
    }
}
