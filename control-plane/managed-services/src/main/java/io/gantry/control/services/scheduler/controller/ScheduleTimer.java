package io.gantry.control.services.scheduler.controller;

import io.gantry.control.aws.FieldCipher;
import io.gantry.control.aws.NodeContext;
import io.gantry.control.aws.RegionLoop;
import io.gantry.control.kernel.leader.Controller;
import io.gantry.control.kernel.resource.Resource;
import io.gantry.control.kernel.resource.ResourceCommands;
import io.gantry.control.kernel.state.Command;
import io.gantry.control.services.eventbridge.controller.DueLoop;
import io.gantry.control.services.eventbridge.controller.InvocationMetrics;
import io.gantry.control.services.eventbridge.core.Invocation;
import io.gantry.control.services.eventbridge.core.InvocationQueue;
import io.gantry.control.services.eventbridge.invoke.TargetEncryption;
import io.gantry.control.services.scheduler.core.ScheduleRow;
import io.gantry.control.services.scheduler.core.SchedulerState;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import software.amazon.awssdk.awscore.exception.AwsServiceException;
import software.amazon.awssdk.services.scheduler.model.ActionAfterCompletion;

/**
 * Fires schedules. One command advances the schedule and adds its invocation; apply validates the schedule's version,
 * so an occurrence fires once.
 */
public final class ScheduleTimer {
    private static final int MAX_SCHEDULES_PER_STEP = 500;

    private ScheduleTimer() {}

    public static Controller controller(NodeContext node) {
        return DueLoop.create(node, SchedulerState.DUE, MAX_SCHEDULES_PER_STEP, ScheduleTimer::fire);
    }

    private static CompletableFuture<?> fire(RegionLoop.Scope scope, Resource<ScheduleRow> row, long now) {
        NodeContext node = scope.node();
        ScheduleRow next = row.model().advanced(now, node.random().nextDouble());
        List<Invocation> invocations;
        try {
            invocations = List.of(invocation(scope, row.model(), now));
        } catch (AwsServiceException keyMissing) {
            // The schedule stays due. The node's log reports the missing key.
            return CompletableFuture.completedFuture(row);
        }
        var commands = new ArrayList<Command>();
        commands.add(new ResourceCommands.PutResource(row.withModel(next)));
        if (next.nextMillis() == 0 && next.spec().actionAfterCompletion() == ActionAfterCompletion.DELETE) {
            commands.add(SchedulerState.SCHEDULES.deletion(row.id()));
        }
        commands.add(new InvocationQueue.Enqueue(invocations));
        return scope.commands()
                .submit(Command.Atomic.of(commands))
                .thenAccept(committed ->
                        new InvocationMetrics(node, scope.region()).enqueued(invocations, committed.reply()));
    }

    private static Invocation invocation(RegionLoop.Scope scope, ScheduleRow row, long now) {
        var cipher = new FieldCipher(scope.node().keyring(), scope.state());
        Invocation invocation = ScheduleTargets.invocation(
                new ScheduleEncryption(cipher).decrypt(row),
                scope.region(),
                scope.node().ids().uuid(),
                now);
        return row.encryptedInput() == null ? invocation : new TargetEncryption(cipher).encrypt(invocation);
    }
}
