package io.gantry.control.kernel.raft;

import io.gantry.control.kernel.raft.RaftConfig.Limits;
import io.gantry.control.kernel.raft.election.ElectionTimeouts;
import io.gantry.control.kernel.raft.transport.GatedNetty;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.concurrent.TimeUnit;
import org.apache.ratis.RaftConfigKeys;
import org.apache.ratis.conf.RaftProperties;
import org.apache.ratis.netty.NettyConfigKeys;
import org.apache.ratis.server.RaftServerConfigKeys;
import org.apache.ratis.util.SizeInBytes;
import org.apache.ratis.util.TimeDuration;

/** All settings of the library, each with its reason. */
final class RatisSettings {

    /** Largest entry that the log takes. */
    static final int ENTRY_BYTES = 4 << 20;

    /** More than Ratis writes down with any entry. */
    private static final int FRAME_BYTES = 64 << 10;

    /**
     * What the log takes of the disk in advance, for which writes wait, and also a new leader, as it begins a file: 8
     * MiB took 16 ms where 1 MiB took 2.
     */
    private static final int TAKEN_BYTES = 1 << 20;

    private static final int SNAPSHOT_CHUNK_BYTES = 4 << 20;

    private static final Duration NEWCOMER_SILENCE = Duration.ofSeconds(15);

    /** Entries that a newcomer may be behind when it becomes a member. */
    private static final int NEWCOMER_GAP = 100;

    private static final Duration RETRY_CACHE = Duration.ofSeconds(5);

    private static final Duration NEVER = Duration.ofDays(365);

    private RatisSettings() {}

    static RaftProperties of(RaftConfig config, Path storage) {
        var properties = new RaftProperties();
        transport(properties, config);
        elections(properties);
        log(properties, config.limits());
        snapshots(properties, config.limits());
        RaftServerConfigKeys.setStorageDir(properties, List.of(storage.toFile()));
        return properties;
    }

    private static void transport(RaftProperties properties, RaftConfig config) {
        // Measured at several times the commands per second of the gRPC transport.
        RaftConfigKeys.Rpc.setType(properties, new GatedNetty());
        NettyConfigKeys.Server.setHost(properties, config.bindHost());
        NettyConfigKeys.Server.setPort(properties, config.self().port());
        // A newcomer that is sent a snapshot answers only when a chunk of it is on its disk.
        RaftServerConfigKeys.setStagingTimeout(properties, time(NEWCOMER_SILENCE));
        RaftServerConfigKeys.setStagingCatchupGap(properties, NEWCOMER_GAP);
        // It keeps all replies on the heap. A later retry is appended again, and answered by
        // DeduplicationTable.
        RaftServerConfigKeys.RetryCache.setExpiryTime(properties, time(RETRY_CACHE));
    }

    /** {@link ElectionTimeouts} has the timeouts. */
    private static void elections(RaftProperties properties) {
        // A node that was cut off must not depose a working leader when it comes back.
        RaftServerConfigKeys.LeaderElection.setPreVote(properties, true);
        // The default closes a server for good after its machine slept for a minute. Raft does not
        // need that: whoever slept finds a newer term.
        RaftServerConfigKeys.setCloseThreshold(properties, time(NEVER));
        // A leader that stood still learns from its next heartbeat whether it has been replaced.
        RaftServerConfigKeys.LeaderElection.setLeaderStepDownWaitTime(properties, time(NEVER));
        // Reads go through ReadBarrier. Ratis' own linearizable reads answer without asking anybody
        // when the commit index has been confirmed once, which a deposed leader would do too.
        RaftServerConfigKeys.Read.setOption(properties, RaftServerConfigKeys.Read.Option.DEFAULT);
    }

    private static void log(RaftProperties properties, Limits limits) {
        // What is acknowledged is on the disks of a majority.
        RaftServerConfigKeys.Log.setUnsafeFlushEnabled(properties, false);
        RaftServerConfigKeys.Log.setAsyncFlushEnabled(properties, false);
        // CommitNotices tells followers what is committed, without another entry for each commit.
        RaftServerConfigKeys.Log.setLogMetadataEnabled(properties, false);
        // A damaged log is an error. The alternative drops entries that may have been acknowledged.
        // A last entry cut short by a crash is dropped in either case.
        RaftServerConfigKeys.Log.setCorruptionPolicy(properties, RaftServerConfigKeys.Log.CorruptionPolicy.EXCEPTION);
        var segment = SizeInBytes.valueOf(limits.segmentBytes());
        RaftServerConfigKeys.Log.setSegmentSizeMax(properties, segment);
        RaftServerConfigKeys.Log.setPreallocatedSize(
                properties, SizeInBytes.valueOf(Math.min(limits.segmentBytes(), TAKEN_BYTES)));
        // Bounds an entry and how much is sent to a follower at once.
        RaftServerConfigKeys.Log.Appender.setBufferByteLimit(properties, SizeInBytes.valueOf(ENTRY_BYTES));
        RaftServerConfigKeys.Log.setWriteBufferSize(properties, SizeInBytes.valueOf(ENTRY_BYTES + FRAME_BYTES));
        // Two more files in memory than are written to, for followers a little behind.
        RaftServerConfigKeys.Log.setSegmentCacheNumMax(properties, 2);
    }

    private static void snapshots(RaftProperties properties, Limits limits) {
        RaftServerConfigKeys.Snapshot.setAutoTriggerEnabled(properties, true);
        // Ratis knows entries only; SnapshotTaker is asked after each and knows bytes and time too.
        RaftServerConfigKeys.Snapshot.setAutoTriggerThreshold(properties, 1);
        // Stopping must be quick; the log is there.
        RaftServerConfigKeys.Snapshot.setTriggerWhenStopEnabled(properties, false);
        // A node that is down must not make the log of the others grow without bound: it is sent
        // the state when it comes back.
        RaftServerConfigKeys.Log.setPurgeUptoSnapshotIndex(properties, true);
        RaftServerConfigKeys.Log.setPurgePreservationLogNum(properties, limits.keptEntries());
        // Purging is asked for after a snapshot only; there is nothing to save by doing it seldom.
        RaftServerConfigKeys.Log.setPurgeGap(properties, 1);
        // The leader sends its snapshot in chunks, the one way that the Netty transport has.
        RaftServerConfigKeys.Log.Appender.setInstallSnapshotEnabled(properties, true);
        RaftServerConfigKeys.Log.Appender.setSnapshotChunkSizeMax(
                properties, SizeInBytes.valueOf(SNAPSHOT_CHUNK_BYTES));
    }

    private static TimeDuration time(Duration duration) {
        return TimeDuration.valueOf(duration.toMillis(), TimeUnit.MILLISECONDS);
    }
}
