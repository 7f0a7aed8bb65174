package io.gantry.control.services.eventbridge.controller;

import io.gantry.control.aws.NodeContext;
import io.gantry.control.aws.RegionLoop;
import io.gantry.control.aws.schedule.Schedule;
import io.gantry.control.kernel.leader.Controller;
import io.gantry.control.kernel.resource.Resource;
import io.gantry.control.kernel.resource.ResourceCommands;
import io.gantry.control.kernel.state.Command;
import io.gantry.control.kernel.state.Reply;
import io.gantry.control.services.eventbridge.core.EventBridgeState;
import io.gantry.control.services.eventbridge.core.InvocationQueue;
import io.gantry.control.services.eventbridge.core.RuleRow;
import io.gantry.control.services.eventbridge.pattern.EventJson;
import java.util.List;
import java.util.concurrent.CompletableFuture;

/**
 * Fires scheduled rules. One command advances the rule and adds its invocations; apply validates the rule's version, so
 * an occurrence fires once. Occurrences that were missed fire once in all.
 */
public final class RuleTimer {
    private static final int MAX_RULES_PER_STEP = 200;

    private RuleTimer() {}

    public static Controller controller(NodeContext node) {
        return DueLoop.create(node, EventBridgeState.SCHEDULED_RULES, MAX_RULES_PER_STEP, RuleTimer::fire);
    }

    private static CompletableFuture<?> fire(RegionLoop.Scope scope, Resource<RuleRow> resource, long now) {
        RuleRow row = resource.model();
        long next = Schedule.parse(row.rule().scheduleExpression(), null)
                .next(now, row.dueAtMillis())
                .orElse(0);
        var routed = new Routed(scope.node(), scope.state());
        routed.trigger(
                row,
                EventJson.scheduled(
                        scope.node().ids().uuid(),
                        row.dueAtMillis(),
                        scope.region(),
                        "aws.events",
                        row.rule().arn()),
                now);
        var advance =
                new ResourceCommands.PutResource(resource.withModel(new RuleRow(row.rule(), row.targets(), next)));
        return scope.commands()
                .submit(Command.Atomic.of(List.of(advance, new InvocationQueue.Enqueue(routed.invocations()))))
                .thenAccept(committed -> {
                    if (!(committed.reply() instanceof Reply.Rejection)) {
                        var metrics = new InvocationMetrics(scope.node(), scope.region());
                        routed.report(metrics);
                        metrics.enqueued(routed.invocations(), committed.reply());
                    }
                });
    }
}
