package io.gantry.control.services.rds.controller;

import io.gantry.control.aws.RegionLoop;
import io.gantry.control.aws.content.StoreException;
import io.gantry.control.kernel.resource.Resource;
import io.gantry.control.kernel.state.Command;
import io.gantry.control.kernel.state.Reply;
import io.gantry.control.kernel.state.State;
import io.gantry.control.services.engines.core.Intent;
import io.gantry.control.services.engines.core.ServerView;
import io.gantry.control.services.rds.core.Archive;
import io.gantry.control.services.rds.core.ArchivePlan;
import io.gantry.control.services.rds.core.ArchiveRetention;
import io.gantry.control.services.rds.core.ArchiveState;
import io.gantry.control.services.rds.core.BackupStatus;
import io.gantry.control.services.rds.core.Backups;
import io.gantry.control.services.rds.core.Database;
import io.gantry.control.services.rds.core.RestoreWindows;
import io.gantry.control.services.rds.core.Wal;
import io.gantry.control.services.rds.core.WalMarker;
import java.io.IOException;
import java.util.List;
import org.slf4j.LoggerFactory;

/** Runs one round of a server's archiving. It blocks. */
record Archiver(RegionLoop.Scope scope, WalStore store) {

    private static final String UNKNOWN_FUNCTION = "exit status 127";
    private static final int MAX_ADOPTED = 200;

    /** An idle server writes to the Raft log only in every second round. */
    private static final long MIN_IDLE_MILLIS = 25_000;

    /** Archives the WAL up to a new marker, and returns the number of chunks. */
    int archive(Resource<Database> row, ServerView server, EngineScript script) throws IOException {
        State state = scope.state();
        RestoreWindows windows = RestoreWindows.of(state, row.model(), Backups.automated(state, row));
        Archive archive = windows.archive();
        int epoch = server.server().roles().epoch();
        try {
            WalMarker marker = mark(script, windows.minMarkerMillis());
            ArchivePlan plan = ArchivePlan.continuing(state, archive, marker);
            if (plan == null || !copy(script, epoch, plan)) {
                // Only a new marker is sure to be in a file that still exists.
                marker = mark(script, Long.MAX_VALUE);
                plan = ArchivePlan.beginning(
                        state, archive, marker, scope.node().clock().nowMillis());
                if (!copy(script, epoch, plan)) {
                    throw new IOException("the engine removes its WAL faster than it is archived");
                }
            }
            Archive.Span last = archive.last();
            if (plan.ranges().isEmpty()
                    && last != null
                    && (archive.problem() != null || marker.throughMillis() - last.latestMillis() >= MIN_IDLE_MILLIS)) {
                commit(new ArchiveState.Report(archive.server(), epoch, marker.millis(), marker.throughMillis(), null));
            }
            return plan.ranges().size();
        } catch (IOException failure) {
            String problem = problem(failure);
            if (!problem.equals(archive.problem()) && server.server().status().fault() == null) {
                commit(new ArchiveState.Report(archive.server(), epoch, 0, 0, problem));
            }
            throw failure;
        }
    }

    /** Archives all that users have committed. They go on during a drain, which may not find another worker. */
    void finish(Resource<Database> row, ServerView server, EngineScript script) throws IOException {
        if (server.spec().intent().goal() != Intent.Goal.RUNNING) {
            callIfDefined(script, "close_to_users");
        }
        archive(row, server, script);
    }

    /** The container of an earlier release lacks some functions. */
    private static void callIfDefined(EngineScript script, String function) throws IOException {
        try {
            script.text(new byte[0], function);
        } catch (IOException failure) {
            if (!UNKNOWN_FUNCTION.equals(failure.getMessage())) {
                throw failure;
            }
        }
    }

    private static String problem(IOException failure) {
        if (failure instanceof StoreException) {
            return String.valueOf(failure.getMessage());
        }
        return UNKNOWN_FUNCTION.equals(failure.getMessage())
                ? BackupStatus.NEEDS_REBOOT
                : "The last attempt failed: " + failure.getMessage();
    }

    private static WalMarker mark(EngineScript script, long minMillis) throws IOException {
        WalMarker marker = WalMarker.parse(script.textInSession("mark_wal " + minMillis));
        if (marker == null) {
            throw new IOException("the engine's answer is not valid");
        }
        return marker;
    }

    /** False if the engine no longer has some of it. */
    private boolean copy(EngineScript script, int epoch, ArchivePlan plan) throws IOException {
        for (ArchivePlan.Range range : plan.ranges()) {
            if (!store.transfer(range.end() - range.key().start(), () -> copy(script, epoch, plan, range))) {
                return false;
            }
        }
        return true;
    }

    private boolean copy(EngineScript script, int epoch, ArchivePlan plan, ArchivePlan.Range range) throws IOException {
        long start = range.key().start();
        byte[] wal = script.bytes(
                new byte[0],
                "read_wal",
                Wal.fileName(range.key().timeline(), start),
                start % Wal.SEGMENT_BYTES,
                range.end() - start,
                Wal.format(start));
        if (wal.length == 0) {
            return false;
        }
        if (wal.length != range.end() - start) {
            throw new IOException("the engine's answer is incomplete");
        }
        commit(store.write(epoch, plan.spanBeganMillis(), range, wal));
        return true;
    }

    /** Lets the engine remove its WAL, and deletes the archive unless a restore reads it. */
    void stop(String server, EngineScript script) throws IOException {
        callIfDefined(script, "release_wal");
        if (!ArchiveRetention.isRead(scope.state(), server)) {
            commit(new ArchiveState.Delete(server));
        }
    }

    /** Adds what the history that the control plane has lost had archived. */
    void verify(String server) throws IOException {
        List<ArchiveState.Append> found;
        try {
            found = store.findUnknown(scope.state(), server);
        } catch (IOException failure) {
            LoggerFactory.getLogger(Archiver.class)
                    .atWarn()
                    .setCause(failure)
                    .log("an archive cannot be verified, so no blob is deleted");
            commit(new ArchiveState.Report(server, 0, 0, 0, problem(failure)));
            throw failure;
        }
        for (int from = 0; from < found.size(); from += MAX_ADOPTED) {
            commit(new ArchiveState.Adopt(
                    server, List.copyOf(found.subList(from, Math.min(found.size(), from + MAX_ADOPTED))), false));
        }
        commit(new ArchiveState.Adopt(server, List.of(), true));
    }

    private void commit(Command command) throws IOException {
        var committed = EngineScript.await(scope.node(), scope.commands().submit(command));
        EngineScript.await(scope.node(), scope.node().replica().await(committed.index()));
        if (committed.reply() instanceof Reply.Rejection) {
            throw new IOException("the archive or the primary has changed meanwhile");
        }
    }
}
