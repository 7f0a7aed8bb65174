package io.gantry.control.services.eventbridge.controller;

import io.gantry.common.check.Check;
import io.gantry.control.aws.NodeContext;
import io.gantry.control.aws.ServiceEvents;
import io.gantry.control.kernel.log.CommandLog;
import io.gantry.control.kernel.state.Command;
import io.gantry.control.kernel.state.Token;
import io.gantry.control.services.eventbridge.core.EventBridgeState;
import io.gantry.control.services.eventbridge.core.InvocationQueue.Enqueue;
import io.gantry.control.services.eventbridge.core.RuleRow;
import io.gantry.control.services.eventbridge.pattern.EventJson;
import io.gantry.control.services.eventbridge.pattern.EventPattern;
import java.nio.charset.StandardCharsets;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.UUID;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentHashMap;
import java.util.function.Supplier;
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
        var metrics = new InvocationMetrics(node, event.region());
        batches(event, node.ids()::uuid, metrics).forEach(batch -> submit(metrics, batch, 1));
    }

    /** See {@link ServiceEvents#publishOnce}. Tokens reject the late proposals of a former leader. */
    public CompletableFuture<CommandLog.Committed> publishOnce(
            ServiceEvents.Event event, String key, CommandLog commands, Command completion) {
        String name = String.join(" ", event.region().account(), event.region().region(), event.source(), key);
        UUID id = UUID.nameUUIDFromBytes(name.getBytes(StandardCharsets.UTF_8));
        var metrics = new InvocationMetrics(node, event.region());
        List<Enqueue> batches = batches(event, () -> id, metrics);
        if (batches.isEmpty()) {
            return commands.submit(completion);
        }
        CompletableFuture<CommandLog.Committed> last = null;
        for (int i = 0; i < batches.size(); i++) {
            Enqueue batch = batches.get(i);
            var command = new Command.Idempotent(
                    new Token("event/" + i, id.toString()),
                    i < batches.size() - 1 ? batch : Command.Atomic.of(List.of(completion, batch)));
            last = (last == null ? commands.submit(command) : last.thenCompose(_ -> commands.submit(command)))
                    .thenApply(committed -> {
                        metrics.enqueued(batch.invocations(), committed.reply());
                        return committed;
                    });
        }
        return Check.present(last, key);
    }

    private List<Enqueue> batches(ServiceEvents.Event event, Supplier<UUID> id, InvocationMetrics metrics) {
        List<RuleRow> rules =
                EventBridgeState.patternRules(node.replica().state().in(event.region()), EventBridgeState.DEFAULT_BUS);
        if (rules.isEmpty()) {
            return List.of();
        }
        long now = node.clock().nowMillis();
        var routed = new Routed(node, node.replica().state().in(event.region()));
        route(rules, EventJson.envelope(id.get(), now, event), now, routed);
        routed.report(metrics);
        return Enqueue.batches(routed.invocations());
    }

    private void submit(InvocationMetrics metrics, Enqueue batch, int attempt) {
        var _ = node.commands().within(metrics.region()).submit(batch).whenComplete((committed, failure) -> {
            if (failure == null) {
                metrics.enqueued(batch.invocations(), committed.reply());
            } else if (attempt < MAX_PUBLISH_ATTEMPTS) {
                node.loops().leader().after(Duration.ofSeconds(attempt), () -> submit(metrics, batch, attempt + 1));
            } else {
                batch.invocations().forEach(each -> metrics.dropped(each, "there is no quorum"));
            }
        });
    }
}
