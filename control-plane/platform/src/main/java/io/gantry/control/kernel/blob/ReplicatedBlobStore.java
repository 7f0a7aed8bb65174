package io.gantry.control.kernel.blob;

import io.gantry.common.time.Waiting;
import java.io.IOException;
import java.io.InterruptedIOException;
import java.nio.file.NoSuchFileException;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.TimeoutException;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.function.Predicate;
import java.util.function.Supplier;

/** Keeps a copy of each blob on each node. A write succeeds once a majority has fsynced it. */
public final class ReplicatedBlobStore implements BlobStore {
    private static final Duration WRITE_TIMEOUT = Duration.ofSeconds(4);
    private static final int MAX_PROBES = 32;

    /** Another member of the control plane. */
    public interface Peer {
        /** Asks the peer to copy a blob from this node; completes when the peer has fsynced it. */
        CompletableFuture<?> replicate(String id);

        /** Reads the peer's own copy; {@link NoSuchFileException} if it answers that it has none. */
        byte[] fetch(String id) throws IOException;

        /** The same, but the result may be empty. */
        default byte[] probe(String id) throws IOException {
            return fetch(id);
        }
    }

    private interface Request {
        byte[] sendTo(Peer peer) throws IOException;
    }

    private final LocalBlobStore local;
    private final Waiting waiting;
    private final Supplier<List<Peer>> peers;

    /** Index of the peer that answered last, so that reads do not keep waiting for a dead one. */
    private volatile int preferred;

    public ReplicatedBlobStore(LocalBlobStore local, Supplier<List<Peer>> peers) {
        this(local, peers, Waiting.BLOCKING);
    }

    public ReplicatedBlobStore(LocalBlobStore local, Supplier<List<Peer>> peers, Waiting waiting) {
        this.waiting = waiting;
        this.local = local;
        this.peers = peers;
    }

    @Override
    public void put(String id, byte[] content) throws IOException {
        local.put(id, content);
        try {
            awaitMajority(id, peers.get());
        } catch (IOException failed) {
            local.delete(id);
            throw failed;
        }
    }

    private void awaitMajority(String id, List<Peer> others) throws IOException {
        if (others.isEmpty()) {
            return;
        }
        int needed = (others.size() + 1) / 2;
        var copies = new AtomicInteger();
        var failures = new AtomicInteger();
        var majority = new CompletableFuture<Boolean>();
        for (Peer peer : others) {
            var _ = peer.replicate(id).whenComplete((_, failure) -> {
                if (failure == null && copies.incrementAndGet() == needed) {
                    majority.complete(true);
                } else if (failure != null && failures.incrementAndGet() > others.size() - needed) {
                    majority.completeExceptionally(failure);
                }
            });
        }
        try {
            waiting.await(majority, WRITE_TIMEOUT.toMillis(), TimeUnit.MILLISECONDS);
        } catch (ExecutionException | TimeoutException failed) {
            throw new IOException("no majority of the nodes stored the blob", failed);
        } catch (InterruptedException interrupted) {
            Thread.currentThread().interrupt();
            throw new InterruptedIOException("interrupted while replicating " + id);
        }
    }

    @Override
    public byte[] read(String id, int position, int length) throws IOException {
        if (local.contains(id)) {
            return local.read(id, position, length);
        }
        // Not stored here, so that a node with a full disk can still read; repair stores it.
        return MemoryBlobStore.slice(id, fetch(id), position, length);
    }

    @Override
    public void requirePresent(String id) throws IOException {
        if (!local.contains(id)) {
            var _ = askAny(id, peer -> peer.probe(id), _ -> true);
        }
    }

    /**
     * Asks for the last one and an even sample of the others, because a node that has just joined lacks all the blobs
     * of a large object.
     */
    @Override
    public void requireAllPresent(List<String> ids) throws IOException {
        var absent = new ArrayList<String>();
        for (String id : ids) {
            if (!local.contains(id)) {
                absent.add(id);
            }
        }
        int step = Math.ceilDiv(absent.size(), MAX_PROBES);
        for (int index = absent.size() - 1; index >= 0; index -= step) {
            requirePresent(absent.get(index));
        }
    }

    @Override
    public void repair(String id) throws IOException {
        if (!local.contains(id)) {
            local.put(id, fetch(id));
        }
    }

    @Override
    public boolean replaceDamaged(String id, Predicate<byte[]> isIntact) throws IOException {
        byte[] content;
        try {
            content = askAny(id, peer -> peer.fetch(id), isIntact);
        } catch (IOException none) {
            return false;
        }
        local.put(id, content);
        return true;
    }

    private byte[] fetch(String id) throws IOException {
        return askAny(id, peer -> peer.fetch(id), _ -> true);
    }

    private byte[] askAny(String id, Request request, Predicate<byte[]> isIntact) throws IOException {
        var missing = new IOException("no reachable node has blob " + id);
        List<Peer> others = peers.get();
        int first = preferred;
        int lacking = 0;
        for (int i = 0; i < others.size(); i++) {
            int index = (first + i) % others.size();
            try {
                byte[] content = request.sendTo(others.get(index));
                if (isIntact.test(content)) {
                    preferred = index;
                    return content;
                }
            } catch (NoSuchFileException none) {
                lacking++;
            } catch (IOException failed) {
                missing.addSuppressed(failed);
            }
        }
        throw lacking == others.size() ? new LostBlobException(id) : missing;
    }

    @Override
    public List<String> list(String prefix) throws IOException {
        return local.list(prefix);
    }

    @Override
    public Map<String, Long> sizes() throws IOException {
        return local.sizes();
    }

    @Override
    public void delete(String id) throws IOException {
        local.delete(id);
    }
}
