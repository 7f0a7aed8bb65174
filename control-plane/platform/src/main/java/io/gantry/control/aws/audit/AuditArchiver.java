package io.gantry.control.aws.audit;

import io.gantry.control.aws.Headroom;
import io.gantry.control.aws.Headroom.Kind;
import io.gantry.control.aws.Headroom.Unit;
import io.gantry.control.aws.NodeContext;
import io.gantry.control.aws.api.ServiceModule;
import io.gantry.control.aws.blob.BlobSweeper;
import io.gantry.control.aws.core.AuditSegments;
import io.gantry.control.aws.core.AuditSegments.Segment;
import io.gantry.control.kernel.log.CommandLog;
import io.gantry.control.kernel.state.Command;
import io.gantry.control.kernel.state.FeatureLevel;
import io.gantry.control.kernel.state.Reply;
import io.gantry.control.kernel.state.State;
import java.io.IOException;
import java.nio.channels.FileChannel;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.time.LocalDate;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.UUID;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.TimeoutException;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Copies this node's audit files to the object store, and applies the retention there. The state says how much of a
 * file is stored, so the node also copies what a restored state lacks. A file's last segment is replaced until it is
 * full.
 */
public final class AuditArchiver implements ServiceModule, AutoCloseable {
    private static final Logger log = LoggerFactory.getLogger(AuditArchiver.class);
    private static final Duration PERIOD = Duration.ofSeconds(5);
    private static final int PERIODS_PER_SWEEP = 6;
    private static final int TIMEOUT_SECONDS = 10;
    private static final int LOG_BYTES_PER_AUDIT_BYTE = 4;

    /** A change of leader fails one attempt, and is worth no alert. */
    private static final int FAILURES_BEFORE_ALERT = 3;

    private static final String REMEDY = "shorten audit-retention or raise log-quota";
    private static final Kind QUOTA = new Kind("audit_quota", Unit.BYTES, "the quota of audit records", REMEDY);

    private final NodeContext node;
    private final AuditFiles files;
    private final BlobSweeper sweeper;
    private final Thread thread = Thread.ofVirtual().name("audit-archiver").unstarted(this::run);

    /** The size of each file when it was last copied in full. */
    private final Map<Path, Long> copied = new HashMap<>();

    private int failures;
    private volatile @Nullable String problem;

    public AuditArchiver(NodeContext node, Path directory, Duration retention) {
        this.node = node;
        files = new AuditFiles(directory, retention);
        sweeper = new BlobSweeper(node, AuditSegments.BLOBS, AuditSegments::blobs);
    }

    public void start() {
        thread.start();
    }

    private void run() {
        try {
            for (long period = 1; ; period++) {
                Thread.sleep(PERIOD);
                archive();
                if (period % PERIODS_PER_SWEEP == 0) {
                    try {
                        sweep();
                    } catch (IOException | RuntimeException failed) {
                        log.atWarn().setCause(failed).log("sweeping audit records failed and will be retried");
                    }
                }
            }
        } catch (InterruptedException closing) {
            Thread.currentThread().interrupt();
        }
    }

    /** Copies the records that the store lacks. After a failure they wait in their files. */
    void archive() throws InterruptedException {
        if (!FeatureLevel.V5.isIn(node.replica().state().level())) {
            return;
        }
        try {
            List<Path> kept = files.from(firstKeptDay());
            copied.keySet().retainAll(kept);
            for (Path file : kept.reversed()) {
                long size = Files.size(file);
                if (!Objects.equals(copied.get(file), size)) {
                    copy(file, size);
                    copied.put(file, size);
                }
            }
            failures = 0;
            problem = null;
        } catch (IOException | RuntimeException failed) {
            if (++failures >= FAILURES_BEFORE_ALERT) {
                if (problem == null) {
                    log.atError().setCause(failed).log("audit records cannot be copied to the object store");
                }
                problem = Objects.requireNonNullElse(failed.getMessage(), failed.toString());
            }
        }
    }

    private void copy(Path path, long size) throws IOException, InterruptedException {
        String day = String.valueOf(AuditFiles.date(path));
        String firstLine = AuditFiles.firstRecord(path);
        if (firstLine == null) {
            return;
        }
        // A record has a random id.
        String id = UUID.nameUUIDFromBytes(firstLine.getBytes(StandardCharsets.UTF_8))
                .toString();
        try (FileChannel file = FileChannel.open(path)) {
            Segment last = AuditSegments.from(node.replica().state(), day + '/' + id)
                    .takeWhile(segment -> segment.file().equals(id))
                    .reduce((_, later) -> later)
                    .orElse(null);
            long start = last == null ? 0 : last.start();
            long end = last == null ? 0 : last.end();
            while (end < size) {
                start = end - start >= AuditSlice.FULL_BYTES ? end : start;
                AuditSlice slice = AuditSlice.read(file, start);
                if (slice.end() <= end) {
                    return;
                }
                // After a loss of power, other records must not take the offsets of stored ones.
                file.force(false);
                end = slice.end();
                byte[] blob = slice.compress();
                String blobId = node.newBlobId(AuditSegments.BLOBS);
                store(new Segment(day, id, node.node(), start, end, blobId, blob.length, slice.latestMillis()), blob);
            }
        }
    }

    private void store(Segment segment, byte[] blob) throws IOException, InterruptedException {
        if (AuditSegments.storedBytes(node.replica().state()) + blob.length > quotaBytes()) {
            throw new IOException("the quota of audit records is full; " + REMEDY);
        }
        node.storage().blobs().put(segment.blob(), blob);
        commit(new AuditSegments.Put(segment));
    }

    /** Reconciles this node's blobs with the state; on the leader, also applies the retention. */
    void sweep() throws IOException, InterruptedException {
        sweeper.sweep();
        String day = firstKeptDay().toString();
        if (node.replica().role().leading()
                && AuditSegments.before(node.replica().state(), day).findAny().isPresent()) {
            commit(new AuditSegments.Expire(day));
        }
    }

    private LocalDate firstKeptDay() {
        return files.firstKeptDay(node.clock().now());
    }

    private void commit(Command command) throws IOException, InterruptedException {
        try {
            CommandLog.Committed committed =
                    node.waiting().await(node.commands().submit(command), TIMEOUT_SECONDS, TimeUnit.SECONDS);
            switch (committed.reply()) {
                case Reply.Rejected rejected -> throw new IOException(rejected.message());
                case Reply.Refused refused -> throw new IOException(refused.message());
                default -> {}
            }
        } catch (ExecutionException | TimeoutException failed) {
            throw new IOException("the control plane has no quorum", failed);
        }
    }

    private long quotaBytes() {
        return node.storage().logQuotaBytes() / LOG_BYTES_PER_AUDIT_BYTE;
    }

    @Override
    public Stream<Headroom> headroom(State root) {
        return Stream.of(Headroom.ofLimit(QUOTA, "", AuditSegments.storedBytes(root), quotaBytes()));
    }

    @Override
    public Stream<Headroom> ownHeadroom() {
        return Stream.ofNullable(problem)
                .map(cause -> new Kind(
                        "audit_copies",
                        Unit.COPIES,
                        "the audit log of node",
                        "its latest records are not in the object store: " + cause))
                .map(kind -> new Headroom(kind, node.node(), null, 1, 2));
    }

    @Override
    public void close() {
        thread.interrupt();
    }
}
