package io.gantry.control.admin;

import io.gantry.control.aws.NodeContext;
import io.gantry.control.kernel.raft.RaftNode;
import io.gantry.control.kernel.raft.RaftStats;
import io.gantry.control.kernel.raft.snapshot.SnapshotStats;
import io.gantry.control.live.LiveStore;
import io.gantry.control.metrics.Metrics.Gauge;
import io.gantry.control.services.ecs.agent.Sessions;
import io.gantry.control.services.logs.core.LogsState;
import java.util.List;
import java.util.function.Function;
import java.util.stream.Stream;

/** How this node's log and connections do, for the metrics. */
public final class NodeGauges {
    private static final double MILLIS_PER_SECOND = 1e3;
    private static final double NANOS_PER_SECOND = 1e9;

    private NodeGauges() {}

    public static List<Gauge> of(RaftNode raft, Sessions sessions, LiveStore live, NodeContext.Storage storage) {
        return Stream.of(replication(raft, sessions, live), storage(raft, storage))
                .flatMap(List::stream)
                .toList();
    }

    private static List<Gauge> replication(RaftNode raft, Sessions sessions, LiveStore live) {
        return List.of(
                raft(raft, "gantry_raft_term", "Current term.", RaftStats::term),
                raft(
                        raft,
                        "gantry_raft_leader",
                        "1 on the node that leads.",
                        stats -> stats.role().equals("LEADER") ? 1 : 0),
                raft(raft, "gantry_raft_commit_index", "Last committed entry.", RaftStats::commitIndex),
                raft(raft, "gantry_raft_applied_index", "Last applied entry.", RaftStats::appliedIndex),
                raft(raft, "gantry_raft_snapshot_index", "Last entry in a snapshot.", RaftStats::snapshotIndex),
                new Gauge(
                        "gantry_feature_level",
                        "Feature level of the installation.",
                        () -> raft.state().level()),
                raft(
                        raft,
                        "gantry_raft_queued_commands",
                        "Commands that wait on this node.",
                        RaftStats::queuedCommands),
                raft(
                        raft,
                        "gantry_raft_entries_applied_total",
                        "Entries applied since the node started.",
                        RaftStats::entriesApplied),
                raft(
                        raft,
                        "gantry_raft_commands_applied_total",
                        "Commands applied since the node started.",
                        RaftStats::commandsApplied),
                raft(
                        raft,
                        "gantry_raft_apply_seconds_total",
                        "Time spent applying entries.",
                        stats -> stats.applyNanos() / NANOS_PER_SECOND),
                new Gauge("gantry_worker_connections", "Agents connected to this node.", sessions::connections),
                new Gauge("gantry_live_nodes", "Nodes that share the live store.", live::nodes),
                new Gauge(
                        "gantry_clock_ahead_seconds",
                        "How far the log's time is ahead of this node's clock.",
                        () -> Math.max(0, raft.state().nowMillis() - System.currentTimeMillis()) / 1000.0));
    }

    private static List<Gauge> storage(RaftNode raft, NodeContext.Storage storage) {
        return List.of(
                snapshot(
                        raft,
                        "gantry_snapshot_age_seconds",
                        "Time since the latest snapshot on this node's disk; -1 without one.",
                        NodeGauges::age),
                snapshot(
                        raft,
                        "gantry_snapshot_bytes",
                        "Size of the latest snapshot on this node's disk.",
                        SnapshotStats::bytes),
                snapshot(
                        raft,
                        "gantry_snapshot_duration_seconds",
                        "Time it took to write the latest snapshot here; 0 if it was sent here.",
                        stats -> stats.tookMillis() / MILLIS_PER_SECOND),
                snapshot(
                        raft,
                        "gantry_snapshot_failures_total",
                        "Snapshots that could not be written since the node started.",
                        SnapshotStats::failures),
                new Gauge(
                        "gantry_disk_free_bytes",
                        "What this node may still write to the disk of its data directory.",
                        raft::freeBytes),
                new Gauge(
                        "gantry_log_stored_bytes",
                        "Compressed log events of all accounts.",
                        () -> LogsState.storedBytes(raft.state())),
                new Gauge("gantry_log_quota_bytes", "The most that log events may take.", storage::logQuotaBytes),
                new Gauge(
                        "gantry_object_stored_bytes",
                        "Images, S3 objects and volume snapshots of all accounts.",
                        storage.limits()::usedBytes),
                new Gauge(
                        "gantry_object_quota_bytes",
                        "The most that images, S3 objects and volume snapshots may take.",
                        storage.limits()::quotaBytes));
    }

    private static double age(SnapshotStats stats) {
        return stats.takenAtMillis() == 0
                ? -1
                : Math.max(0, System.currentTimeMillis() - stats.takenAtMillis()) / MILLIS_PER_SECOND;
    }

    private static Gauge snapshot(RaftNode raft, String name, String help, Function<SnapshotStats, Number> value) {
        return raft(raft, name, help, stats -> value.apply(stats.snapshot()));
    }

    private static Gauge raft(RaftNode raft, String name, String help, Function<RaftStats, Number> value) {
        return new Gauge(name, help, () -> value.apply(raft.stats()));
    }
}
