package io.gantry.control.kernel.raft;

import io.gantry.common.time.Clock;
import io.gantry.control.kernel.log.CommandLog;
import io.gantry.control.kernel.log.LogTiming;
import io.gantry.control.kernel.raft.codec.Release;
import io.gantry.control.kernel.raft.snapshot.SnapshotTaker;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.UUID;
import org.jspecify.annotations.Nullable;

/**
 * What a node of the group needs to know.
 *
 * @param id of this node, one of the peers'
 * @param peers who founds the group, this node included; later the group's log says who is in it
 * @param bindHost address to listen on; {@code 0.0.0.0} for all. Unless TLS is required, anyone who reaches it can
 *     write to the log.
 * @param dataDirectory where log and snapshots are, of this node alone
 * @param clock of this machine
 * @param joins the group that a new node waits to be added to, instead of founding one
 * @param release what this node's program is
 */
public record RaftConfig(
        String id,
        List<Peer> peers,
        String bindHost,
        Path dataDirectory,
        LogTiming timing,
        Limits limits,
        Clock clock,
        @Nullable UUID joins,
        Release release) {

    public RaftConfig {
        peers = List.copyOf(peers);
        String self = id;
        if (peers.stream().noneMatch(peer -> peer.id().equals(self))) {
            throw new IllegalArgumentException("node " + id + " is not one of the peers " + peers);
        }
        if (peers.stream().map(Peer::id).distinct().count() < peers.size()) {
            throw new IllegalArgumentException("two peers have the same id: " + peers);
        }
    }

    /** A node that founds its group with the others, unless its directory knows of one. */
    public RaftConfig(
            String id,
            List<Peer> peers,
            String bindHost,
            Path dataDirectory,
            LogTiming timing,
            Limits limits,
            Clock clock) {
        this(id, peers, bindHost, dataDirectory, timing, limits, clock, null, Release.OWN);
    }

    /** A node with usual timing and limits that listens on all addresses. */
    public static RaftConfig of(String id, List<Peer> peers, Path dataDirectory) {
        return new RaftConfig(id, peers, "0.0.0.0", dataDirectory, LogTiming.DEFAULT, Limits.USUAL, Clock.system());
    }

    Peer self() {
        return peers.stream().filter(peer -> peer.id().equals(id)).findFirst().orElseThrow();
    }

    /** A node of the group and where it listens. */
    public record Peer(String id, String host, int port) {

        public String address() {
            return host + ':' + port;
        }
    }

    /**
     * How much of what.
     *
     * @param queuedCommands commands that may wait on this node; more are refused at once
     * @param queuedBytes their bytes, encoded
     * @param batchCommands most commands in one entry
     * @param batchBytes an entry is closed once it has as many bytes
     * @param snapshotEntries entries after which a snapshot is taken
     * @param keptEntries entries that stay in the log behind a snapshot, so that a node that was away for a moment need
     *     not be sent the whole state
     * @param segmentBytes size of the log's files; only whole ones are deleted
     * @param snapshotBytes of the log after which a snapshot is taken, however few entries they are; if the last one
     *     was larger than this, the log must have grown by as much as that was, or writes must have nearly ceased
     * @param snapshotAge after which one is taken if anything has been applied since the last
     * @param freeBytes of the disk, without which a node does not start; below it a leader hands over, and below a
     *     quarter of it a node stops
     */
    public record Limits(
            int queuedCommands,
            int queuedBytes,
            int batchCommands,
            int batchBytes,
            int snapshotEntries,
            int keptEntries,
            int segmentBytes,
            long snapshotBytes,
            Duration snapshotAge,
            long freeBytes) {
        private static final int MIB = 1 << 20;
        private static final long USUAL_BYTES = 64L * MIB;
        private static final Duration USUAL_AGE = Duration.ofHours(1);

        public SnapshotTaker.Thresholds snapshotThresholds() {
            return new SnapshotTaker.Thresholds(snapshotEntries, snapshotBytes, snapshotAge);
        }

        /** With usual bounds of what a snapshot leaves to the log. */
        public Limits(
                int queuedCommands,
                int queuedBytes,
                int batchCommands,
                int batchBytes,
                int snapshotEntries,
                int keptEntries,
                int segmentBytes) {
            this(
                    queuedCommands,
                    queuedBytes,
                    batchCommands,
                    batchBytes,
                    snapshotEntries,
                    keptEntries,
                    segmentBytes,
                    USUAL_BYTES,
                    USUAL_AGE,
                    CommandLog.DEFAULT_MIN_FREE_BYTES);
        }

        public Limits withFreeBytes(long bytes) {
            return new Limits(
                    queuedCommands,
                    queuedBytes,
                    batchCommands,
                    batchBytes,
                    snapshotEntries,
                    keptEntries,
                    segmentBytes,
                    snapshotBytes,
                    snapshotAge,
                    bytes);
        }

        public static final Limits USUAL = new Limits(50_000, 64 * MIB, 1_000, MIB / 2, 20_000, 5_000, 8 * MIB);
    }
}
