package io.gantry.control.services.rds.controller;

import io.gantry.common.model.TaskId;
import io.gantry.control.aws.NodeContext;
import io.gantry.control.aws.RegionLoop;
import io.gantry.control.kernel.resource.Resource;
import io.gantry.control.kernel.state.State;
import io.gantry.control.services.ecs.core.state.Task;
import io.gantry.control.services.ecs.stream.ExecSession;
import io.gantry.control.services.ecs.stream.TaskCommands;
import io.gantry.control.services.engines.core.ServerView;
import io.gantry.control.services.rds.core.Archive;
import io.gantry.control.services.rds.core.ArchiveState;
import io.gantry.control.services.rds.core.Backups;
import io.gantry.control.services.rds.core.Database;
import io.gantry.control.services.rds.core.DatabaseServers;
import io.gantry.control.services.rds.core.RdsState;
import java.io.IOException;
import java.time.Duration;
import java.util.HashMap;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.Semaphore;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** Starts the rounds that are due for the servers of one account and region. */
public final class ArchiveController implements RegionLoop.Step {

    private static final Logger log = LoggerFactory.getLogger(ArchiveController.class);
    private static final Duration STEADY = Duration.ofSeconds(15);
    private static final Duration EAGER = Duration.ofSeconds(2);

    private final TaskCommands commands;
    private final Semaphore transfers;
    private final FinalArchives finalArchives;
    private final Map<TaskId, ExecSession> sessions = new ConcurrentHashMap<>();

    /** By server, when its next round is due; not complete while one runs. */
    private final Map<String, CompletableFuture<Long>> dueAtNanos = new HashMap<>();

    private interface Round {

        /** Returns the pause before the next one. */
        Duration run() throws IOException;
    }

    public ArchiveController(TaskCommands commands, Semaphore transfers, FinalArchives finalArchives) {
        this.finalArchives = finalArchives;
        this.transfers = transfers;
        this.commands = commands;
    }

    @Override
    public CompletableFuture<?> run(RegionLoop.Scope scope) {
        State state = scope.state();
        var store = new WalStore(scope.node(), scope.region().account(), transfers);
        sessions.values().removeIf(session -> session.closed().isDone());
        var rounds = new HashMap<String, Round>();
        RdsState.DATABASES
                .list(state, "")
                .filter(row -> row.model().data() != null && commands.isBound())
                .forEach(row -> round(scope, store, row)
                        .ifPresent(round -> rounds.put(row.model().serverId(), round)));
        state.get(ArchiveState.ARCHIVES)
                .values()
                .filter(Archive::unverified)
                .forEach(archive -> rounds.put(archive.server(), () -> {
                    new Archiver(scope, store).verify(archive.server());
                    return Duration.ZERO;
                }));
        long now = scope.node().clock().nanoTime();
        dueAtNanos.entrySet().removeIf(each -> each.getValue().isDone() && !rounds.containsKey(each.getKey()));
        rounds.forEach((server, round) -> dueAtNanos.compute(
                server,
                (_, due) ->
                        due == null || (due.isDone() && due.join() <= now) ? start(scope.node(), server, round) : due));
        return CompletableFuture.completedFuture(true);
    }

    private Optional<Round> round(RegionLoop.Scope scope, WalStore store, Resource<Database> row) {
        State state = scope.state();
        Database database = row.model();
        ServerView server = DatabaseServers.of(state, row);
        Task task = server.primary().task();
        if (task == null || !FinalArchives.isReachable(server)) {
            return Optional.empty();
        }
        var script = new EngineScript(scope, commands, task, sessions);
        var archiver = new Archiver(scope, store);
        Database.Recovery recovery = database.recovery(state);
        if (recovery != null) {
            return Optional.of(() -> {
                new WalSupplier(state, store, script, recovery).supply();
                return Duration.ZERO;
            });
        }
        if (finalArchives.isPending(server)) {
            // It does not wait for the pause after an ordinary round.
            dueAtNanos.computeIfPresent(database.serverId(), (_, due) -> due.isDone() ? null : due);
            return Optional.of(() -> {
                boolean succeeded = false;
                try {
                    archiver.finish(row, server, script);
                    succeeded = true;
                } finally {
                    finalArchives.ended(server, task.id(), succeeded);
                }
                return Duration.ZERO;
            });
        }
        if (database.archives(state) && Backups.areTaken(server, database)) {
            // A busy server must not write all that it can keep between two rounds.
            return Optional.of(() -> archiver.archive(row, server, script) > 2 ? EAGER : STEADY);
        }
        return database.archives(state) || state.get(ArchiveState.ARCHIVES, database.serverId()) == null
                ? Optional.empty()
                : Optional.of(() -> {
                    archiver.stop(database.serverId(), script);
                    return STEADY;
                });
    }

    private static CompletableFuture<Long> start(NodeContext node, String server, Round round) {
        return CompletableFuture.supplyAsync(
                () -> {
                    Duration pause = STEADY.dividedBy(3);
                    try {
                        pause = round.run();
                    } catch (IOException failure) {
                        log.atDebug()
                                .setCause(failure)
                                .addKeyValue("server", server)
                                .log("WAL was not moved");
                    } catch (RuntimeException failure) {
                        log.atWarn()
                                .setCause(failure)
                                .addKeyValue("server", server)
                                .log("WAL was not moved");
                    }
                    return node.clock().nanoTime() + pause.toNanos();
                },
                node.storage().executor());
    }
}
