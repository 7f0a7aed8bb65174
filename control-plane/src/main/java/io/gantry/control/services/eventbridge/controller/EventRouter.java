package io.gantry.control.services.eventbridge.controller;

import io.gantry.control.aws.NodeContext;
import io.gantry.control.aws.ServiceEvents;
import io.gantry.control.services.eventbridge.core.EventBridgeState;
import io.gantry.control.services.eventbridge.core.InvocationQueue.Enqueue;
import io.gantry.control.services.eventbridge.core.RuleRow;
import io.gantry.control.services.eventbridge.pattern.EventJson;
import io.gantry.control.services.eventbridge.pattern.EventPattern;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.concurrent.ConcurrentHashMap;
import tools.jackson.databind.node.ObjectNode;

/** Matches events with rules. Any thread may call it. */
public final class EventRouter {
    private static final int MAX_CACHED_PATTERNS = 10_000;
    private static final int MAX_PUBLISH_ATTEMPTS = 10;

    private final NodeContext node;
    private final Map<String, EventPattern> patterns = new ConcurrentHashMap<>();

    public EventRouter(NodeContext node) {
        this.node = node;
    }

    /** Triggers the rules whose patterns match an event. */
    public void route(List<RuleRow> rules, ObjectNode event, long nowMillis, Routed routed) {
        if (patterns.size() > MAX_CACHED_PATTERNS) {
            patterns.clear();
        }
        for (RuleRow row : rules) {
            if (patterns.computeIfAbsent(row.rule().eventPattern(), EventPattern::parse)
                    .matches(event)) {
                routed.trigger(row, event, nowMillis);
            }
        }
    }

    /** Puts a service's event on the default bus. */
    public void publish(ServiceEvents.Event event) {
        List<RuleRow> rules =
                EventBridgeState.patternRules(
                        node.replica().state().in(event.region()), EventBridgeState.DEFAULT_BUS);
        if (!rules.isEmpty()) {
            long now = node.clock().nowMillis();
            var routed = new Routed();
            route(rules, EventJson.envelope(node.ids().uuid(), now, event), now, routed);
            var metrics = new InvocationMetrics(node, event.region());
            routed.report(metrics);
            Enqueue.batches(routed.invocations()).forEach(batch -> submit(metrics, batch, 1));
        }
    }

    private void submit(InvocationMetrics metrics, Enqueue batch, int attempt) {
        var _ =
                node.commands()
                        .within(metrics.region())
                        .submit(batch)
                        .whenComplete(
                                (committed, failure) -> {
                                    if (failure == null) {
                                        metrics.enqueued(batch.invocations(), committed.reply());
                                    } else if (attempt < MAX_PUBLISH_ATTEMPTS) {
                                        node.loops()
                                                .leader()
                                                .after(
                                                        Duration.ofSeconds(attempt),
                                                        () -> submit(metrics, batch, attempt + 1));
                                    } else {
                                        batch.invocations()
                                                .forEach(
                                                        each ->
                                                                metrics.dropped(
                                                                        each,
                                                                        "there is no quorum"));
                                    }
                                });
    }
}
