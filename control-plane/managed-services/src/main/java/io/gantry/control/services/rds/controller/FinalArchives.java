package io.gantry.control.services.rds.controller;

import io.gantry.common.model.TaskId;
import io.gantry.control.services.ecs.core.state.Task;
import io.gantry.control.services.ecs.core.state.Worker;
import io.gantry.control.services.ecs.stream.TaskCommands;
import io.gantry.control.services.engines.core.Intent;
import io.gantry.control.services.engines.core.Roles;
import io.gantry.control.services.engines.core.ServerView;
import io.gantry.control.services.engines.plan.ServerDrains;
import io.gantry.control.services.rds.core.Archive;
import io.gantry.control.services.rds.core.ArchiveState;
import io.gantry.control.services.rds.core.Database;
import io.gantry.control.services.rds.core.RdsState;
import java.util.Map;
import java.util.concurrent.ConcurrentHashMap;

/** Keeps a primary that is to stop or move running until its last WAL is archived. A new leader merely repeats that. */
public final class FinalArchives {
    private static final int MAX_ATTEMPTS = 3;

    private final TaskCommands commands;

    /** By server, the attempts for its primary's task. */
    private final Map<String, Attempts> servers = new ConcurrentHashMap<>();

    private record Attempts(TaskId task, Intent.Goal goal, int left) {
        boolean areFor(TaskId otherTask, ServerView server) {
            return task.equals(otherTask) && goal == server.spec().intent().goal();
        }
    }

    public FinalArchives(TaskCommands commands) {
        this.commands = commands;
    }

    /** Whether the members of a server must keep running. */
    public boolean isPending(ServerView server) {
        String id = server.spec().id();
        Task task = server.primary().task();
        boolean stays = server.spec().intent().goal() == Intent.Goal.RUNNING && !ServerDrains.movesWal(server);
        if (stays || task == null || !task.wanted()) {
            servers.remove(id);
            return false;
        }
        Attempts attempts = servers.get(id);
        Archive archive = server.state().get(ArchiveState.ARCHIVES, id);
        return (attempts == null || !attempts.areFor(task.id(), server) || attempts.left() > 0)
                && commands.isBound()
                && isReachable(server)
                && archive != null
                && !(archive.unverified() && archive.problem() != null)
                && RdsState.DATABASES
                        .list(server.state(), "")
                        .anyMatch(row -> row.model().serverId().equals(id) && keepsArchive(server, row.model()));
    }

    private static boolean keepsArchive(ServerView server, Database database) {
        Database.Deletion deletion = database.deletion();
        return database.archives(server.state()) && (deletion == null || deletion.keepsBackups());
    }

    /** Whether its primary is known, and takes commands. */
    static boolean isReachable(ServerView server) {
        Task task = server.primary().task();
        Worker worker = server.primary().worker();
        return server.server().roles().replication() != Roles.Replication.UNVERIFIED
                && task != null
                && task.last() == Task.Status.RUNNING
                && worker != null
                && worker.connected();
    }

    /** Records an attempt. A store or an engine that stays down must not keep a server from stopping. */
    void ended(ServerView server, TaskId task, boolean succeeded) {
        servers.compute(server.spec().id(), (_, old) -> {
            int left = old == null || !old.areFor(task, server) ? MAX_ATTEMPTS : old.left();
            return new Attempts(task, server.spec().intent().goal(), succeeded ? 0 : left - 1);
        });
    }
}
