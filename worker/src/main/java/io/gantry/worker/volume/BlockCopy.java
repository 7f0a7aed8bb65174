package io.gantry.worker.volume;

import static java.nio.file.StandardOpenOption.CREATE_NEW;
import static java.nio.file.StandardOpenOption.WRITE;

import io.gantry.worker.linux.Syscalls;
import io.gantry.worker.linux.Syscalls.Extent;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.channels.FileChannel;
import java.nio.file.Path;
import java.time.Duration;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Copies an image on a file system without reflinks. A mounted image is copied while it is in use, and frozen only for
 * the blocks that were written meanwhile.
 */
final class BlockCopy {
    private static final Logger log = LoggerFactory.getLogger(BlockCopy.class);

    /** So little is not worth another pass before the freeze. */
    private static final long SMALL_BACKLOG_BYTES = 16 << 20;

    /** How long one freeze copies at most. */
    private static final Duration SLICE = Duration.ofSeconds(1);

    private static final Duration UNLIMITED = Duration.ofNanos(Long.MAX_VALUE);

    /** After so many bytes, the free space is checked and the copy is flushed. */
    private static final long BATCH_BYTES = 32 << 20;

    private final Path image;
    private final FileChannel from;
    private final FileChannel to;
    private final DirtyBlocks dirty;
    private final Operations.Operation spaceCheck;
    private long batchBytes;
    private boolean complete;

    private interface Procedure {
        void run(BlockCopy copy) throws IOException, InterruptedException;
    }

    private BlockCopy(Path image, FileChannel from, FileChannel to, Operations.Operation spaceCheck)
            throws IOException {
        this.image = image;
        this.from = from;
        this.to = to;
        this.spaceCheck = spaceCheck;
        dirty = new DirtyBlocks(from.size());
    }

    /** Copies an image that has no loop device. {@code spaceCheck} throws if the copy must not grow. */
    static void ofUnused(Path image, Path target, Operations.Operation spaceCheck)
            throws IOException, InterruptedException {
        run(image, target, spaceCheck, copy -> {
            copy.addData();
            copy.pass(UNLIMITED, true);
        });
    }

    /** Copies a mounted image. {@code onComplete} runs while the image is frozen in the state that the copy has. */
    static void ofMounted(
            Path image, Path target, Operations.Operation spaceCheck, Freeze freeze, Operations.Operation onComplete)
            throws IOException, InterruptedException {
        run(image, target, spaceCheck, copy -> copy.copyMounted(freeze, onComplete));
    }

    private static void run(Path image, Path target, Operations.Operation spaceCheck, Procedure procedure)
            throws IOException, InterruptedException {
        try (var from = FileChannel.open(image);
                var to = FileChannel.open(target, CREATE_NEW, WRITE)) {
            VolumeStore.extend(target, from.size());
            procedure.run(new BlockCopy(image, from, to, spaceCheck));
        }
    }

    private void copyMounted(Freeze freeze, Operations.Operation onComplete) throws IOException, InterruptedException {
        freeze.flush();
        WriteTrace trace;
        try {
            trace = WriteTrace.start(BlockDevice.of(freeze.point()), dirty::add);
        } catch (IOException unsupported) {
            log.atWarn()
                    .addKeyValue("error", unsupported.toString())
                    .log("cannot trace the writes to a volume, so it stays frozen while it is copied");
            copyFrozen(freeze, onComplete);
            return;
        }
        try (trace) {
            addData();
            copyWhileBacklogShrinks(trace, freeze);
            finish(trace, freeze, onComplete);
        }
    }

    /** The first copy is only a trial, so that a volume which is too large is not frozen in vain. */
    private void copyFrozen(Freeze freeze, Operations.Operation onComplete) throws IOException, InterruptedException {
        copyWithinLimitOf(freeze);
        // The second copy skips the holes that the image gets meanwhile.
        to.truncate(0);
        to.write(ByteBuffer.allocate(1), from.size() - 1);
        freeze.during(() -> {
            copyWithinLimitOf(freeze);
            onComplete.run();
        });
    }

    private void copyWithinLimitOf(Freeze freeze) throws IOException, InterruptedException {
        addData();
        pass(freeze.limit(), false);
        if (dirty.bytes() > 0) {
            throw freeze.timedOut("; raise it, let the worker use tracefs, or put volume-dir on XFS or Btrfs");
        }
    }

    private void copyWhileBacklogShrinks(WriteTrace trace, Freeze freeze) throws IOException, InterruptedException {
        long before;
        do {
            before = dirty.bytes();
            pass(UNLIMITED, true);
            freeze.flush();
            trace.catchUp();
        } while (dirty.bytes() > SMALL_BACKLOG_BYTES && dirty.bytes() < before / 4 * 3);
    }

    /** Needs several freezes only for a task that writes about as fast as this copies. That task is slowed down. */
    private void finish(WriteTrace trace, Freeze freeze, Operations.Operation onComplete)
            throws IOException, InterruptedException {
        Duration slice = freeze.limit().compareTo(SLICE.multipliedBy(2)) < 0
                ? freeze.limit().dividedBy(2)
                : SLICE;
        Duration thawed = SLICE;
        for (long before = Long.MAX_VALUE; ; ) {
            freeze.during(() -> {
                trace.catchUp();
                pass(slice, false);
                trace.catchUp();
                complete = dirty.bytes() == 0;
                if (complete) {
                    onComplete.run();
                }
            });
            if (complete) {
                return;
            }
            if (dirty.bytes() >= before) {
                thawed = thawed.dividedBy(4);
            }
            before = dirty.bytes();
            // A flush could take any time, in which the task would get ahead again.
            pass(thawed, false);
        }
    }

    private void addData() throws IOException {
        Syscalls.dataExtents(image).forEach(dirty::add);
    }

    /**
     * Copies the dirty blocks in their order. A block counts as clean before it is read, so a write during the read
     * makes it dirty again.
     *
     * @param flush whether to keep the copy from piling up in the page cache, where it would delay the volume's fsyncs
     */
    private void pass(Duration limit, boolean flush) throws IOException, InterruptedException {
        long start = System.nanoTime();
        Extent extent;
        for (long offset = 0;
                System.nanoTime() - start < limit.toNanos() && (extent = dirty.take(offset)) != null;
                offset = extent.end()) {
            transfer(extent);
            batchBytes += extent.end() - extent.start();
            if (batchBytes >= BATCH_BYTES) {
                batchBytes = 0;
                spaceCheck.run();
                if (flush) {
                    to.force(false);
                }
            }
        }
    }

    private void transfer(Extent extent) throws IOException {
        to.position(extent.start());
        for (long at = extent.start(); at < extent.end(); ) {
            long count = from.transferTo(at, extent.end() - at, to);
            if (count == 0) {
                throw new VolumeException(image + " has become shorter");
            }
            at += count;
        }
    }
}
