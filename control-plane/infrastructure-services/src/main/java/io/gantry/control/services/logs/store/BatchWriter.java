package io.gantry.control.services.logs.store;

import io.gantry.control.aws.NodeContext;
import io.gantry.control.kernel.budget.SharedSlots;
import io.gantry.control.kernel.state.FairShare;
import io.gantry.control.services.logs.core.Extent;
import io.gantry.control.services.logs.core.LogBlobs;
import java.io.ByteArrayOutputStream;
import java.io.IOException;
import java.io.InterruptedIOException;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Queue;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionException;
import java.util.concurrent.ConcurrentLinkedQueue;
import java.util.concurrent.Semaphore;
import java.util.concurrent.TimeUnit;

/** Group commit: the batches that arrive while one blob is written share the next blob. */
public final class BatchWriter {
    private static final int MAX_WAITING = 1_024;
    private static final int TARGET_BLOB_BYTES = 2 << 20;
    private static final Duration MAX_WAIT = Duration.ofSeconds(3);

    private record Pending(SegmentCodec.Encoded events, CompletableFuture<Extent> stored) {}

    private final NodeContext node;
    private final Queue<Pending> queue = new ConcurrentLinkedQueue<>();
    private final SharedSlots waiting = new SharedSlots(MAX_WAITING);
    private final Semaphore writer = new Semaphore(1, true);

    public BatchWriter(NodeContext node) {
        this.node = node;
    }

    /** Blocks until the events are durable. */
    public Extent write(String account, SegmentCodec.Encoded events) throws IOException {
        if (!waiting.tryAcquire(node.replica().state().accounts(), account)) {
            throw new IOException(
                    waiting.hasFree(1)
                            ? FairShare.exceeded(account, "the node's log buffer")
                            : "the object store is overloaded");
        }
        try {
            return write(events);
        } finally {
            waiting.release(account, 1);
        }
    }

    private Extent write(SegmentCodec.Encoded events) throws IOException {
        var pending = new Pending(events, new CompletableFuture<>());
        queue.add(pending);
        if (!awaitTurn()) {
            queue.remove(pending);
            throw new IOException("the object store is overloaded");
        }
        try {
            while (!pending.stored().isDone()) {
                writeBlob();
            }
            return pending.stored().join();
        } catch (CompletionException failed) {
            throw new IOException(String.valueOf(failed.getCause()), failed);
        } finally {
            writer.release();
        }
    }

    private boolean awaitTurn() throws InterruptedIOException {
        try {
            return writer.tryAcquire(MAX_WAIT.toMillis(), TimeUnit.MILLISECONDS);
        } catch (InterruptedException interrupted) {
            Thread.currentThread().interrupt();
            throw new InterruptedIOException("the node is closing");
        }
    }

    private void writeBlob() {
        String id = node.newBlobId(LogBlobs.IDS);
        var blob = new ByteArrayOutputStream();
        List<Pending> batch = new ArrayList<>();
        List<Extent> extents = new ArrayList<>();
        Pending next;
        while (blob.size() < TARGET_BLOB_BYTES && (next = queue.poll()) != null) {
            batch.add(next);
            extents.add(next.events().at(id, blob.size()));
            blob.writeBytes(next.events().bytes());
        }
        try {
            node.storage().blobs().put(id, blob.toByteArray());
            for (int i = 0; i < batch.size(); i++) {
                batch.get(i).stored().complete(extents.get(i));
            }
        } catch (IOException | RuntimeException failed) {
            batch.forEach(pending -> pending.stored().completeExceptionally(failed));
        }
    }
}
