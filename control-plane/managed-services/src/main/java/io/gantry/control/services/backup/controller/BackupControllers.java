package io.gantry.control.services.backup.controller;

import io.gantry.control.aws.NodeContext;
import io.gantry.control.aws.RegionLoop;
import io.gantry.control.aws.RegionLoop.Scope;
import io.gantry.control.kernel.leader.Controller;
import io.gantry.control.kernel.state.State;
import io.gantry.control.services.backup.core.AwsBackupState;
import io.gantry.control.services.backup.core.DirectoryJobs;
import io.gantry.control.services.backup.resource.DirectoryJobAssigner;
import io.gantry.control.services.backup.resource.ResourceDrivers;
import io.gantry.control.services.efs.core.EfsState;
import java.time.Duration;
import java.time.Instant;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.function.Predicate;

/** The loops of AWS Backup. */
public final class BackupControllers {
    private BackupControllers() {}

    public static List<Controller> create(NodeContext node, ResourceDrivers drivers) {
        return List.of(
                loop(node, Duration.ofSeconds(1), BackupControllers::hasWork, scope -> step(scope, drivers)),
                loop(
                        node,
                        Duration.ofMinutes(1),
                        state -> state.get(EfsState.FILE_SYSTEMS.table()).size() > 0,
                        AutomaticEfsBackups::run));
    }

    private static Controller loop(NodeContext node, Duration period, Predicate<State> active, RegionLoop.Step step) {
        return new RegionLoop(node, new RegionLoop.Job(node.loops().leader(), period, active, false, () -> step));
    }

    private static boolean hasWork(State state) {
        return !AwsBackupState.DUE_PLANS.isEmpty(state)
                || !AwsBackupState.UNFINISHED_BACKUPS.isEmpty(state)
                || !AwsBackupState.UNFINISHED_RESTORES.isEmpty(state)
                || !AwsBackupState.DUE_DELETIONS.isEmpty(state)
                || state.get(DirectoryJobs.TYPE.table()).size() > 0;
    }

    private static CompletableFuture<?> step(Scope scope, ResourceDrivers drivers) {
        Instant now = scope.node().clock().now();
        var steps = new ArrayList<>(new JobScheduler(scope, drivers, now).run());
        steps.addAll(new BackupJobRunner(scope, drivers, now).run());
        steps.addAll(new RestoreJobRunner(scope, drivers, now).run());
        steps.addAll(new RecoveryPointDeleter(scope, drivers, now).run());
        DirectoryJobAssigner.reconcile(scope)
                .forEach(command -> steps.add(scope.commands().submit(command)));
        return CompletableFuture.allOf(steps.toArray(CompletableFuture<?>[]::new));
    }
}
