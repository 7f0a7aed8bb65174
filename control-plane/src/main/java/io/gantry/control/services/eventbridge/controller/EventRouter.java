package io.gantry.control.services.eventbridge.controller;

import io.gantry.control.aws.NodeContext;
import io.gantry.control.aws.ServiceEvents;
import io.gantry.control.kernel.state.AccountRegion;
import io.gantry.control.kernel.state.Reply;
import io.gantry.control.services.eventbridge.core.EventBridgeState;
import io.gantry.control.services.eventbridge.core.Invocation;
import io.gantry.control.services.eventbridge.core.InvocationQueue;
import io.gantry.control.services.eventbridge.core.RuleRow;
import io.gantry.control.services.eventbridge.pattern.EventJson;
import io.gantry.control.services.eventbridge.pattern.EventPattern;
import io.gantry.control.services.eventbridge.pattern.TargetInput;
import java.nio.charset.StandardCharsets;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.UUID;
import java.util.concurrent.ConcurrentHashMap;
import software.amazon.awssdk.services.eventbridge.model.Target;
import tools.jackson.databind.node.ObjectNode;

/** Finds the invocations that an event causes. Any thread may call it. */
public final class EventRouter {
    private static final int MAX_CACHED_PATTERNS = 10_000;
    private static final int MAX_PUBLISH_ATTEMPTS = 10;

    /**
     * What an event causes.
     *
     * @param rules the ARNs of the rules that it triggers
     * @param failures the targets whose input could not be derived
     */
    public record Routed(
            List<String> rules, List<Invocation> invocations, List<InputFailure> failures) {
        /** Nothing yet. */
        public static Routed empty() {
            return new Routed(new ArrayList<>(), new ArrayList<>(), new ArrayList<>());
        }

        void addAll(Routed other) {
            rules.addAll(other.rules);
            invocations.addAll(other.invocations);
            failures.addAll(other.failures);
        }

        /** Records the metrics, given the reply to the command that added the invocations. */
        public List<Invocation> report(InvocationMetrics metrics, Reply reply) {
            rules.forEach(
                    arn -> {
                        metrics.count(arn, "MatchedEvents");
                        metrics.count(arn, "TriggeredRules");
                    });
            failures.forEach(each -> metrics.dropped(each.rule(), each.target(), each.reason()));
            return metrics.enqueued(invocations, reply);
        }
    }

    /** A target whose input could not be derived. */
    public record InputFailure(String rule, String target, String reason) {}

    private final NodeContext node;
    private final Map<String, EventPattern> patterns = new ConcurrentHashMap<>();

    public EventRouter(NodeContext node) {
        this.node = node;
    }

    /** Adds what an event causes among rules that have patterns. */
    public void route(
            List<RuleRow> rules, ObjectNode event, long sequence, long nowMillis, Routed routed) {
        if (patterns.size() > MAX_CACHED_PATTERNS) {
            patterns.clear();
        }
        for (RuleRow row : rules) {
            if (patterns.computeIfAbsent(row.rule().eventPattern(), EventPattern::parse)
                    .matches(event)) {
                trigger(row, event, sequence, nowMillis, routed);
            }
        }
    }

    /** Adds an invocation for each target. Its id is the same on all nodes. */
    static void trigger(
            RuleRow row, ObjectNode event, long sequence, long nowMillis, Routed routed) {
        String arn = row.rule().arn();
        routed.rules().add(arn);
        for (RuleRow.RuleTarget each : row.targets()) {
            Target target = each.target();
            String name = event.path("id").asString() + ' ' + arn + ' ' + target.id();
            try {
                routed.invocations()
                        .add(
                                new Invocation(
                                        UUID.nameUUIDFromBytes(
                                                        name.getBytes(StandardCharsets.UTF_8))
                                                .toString(),
                                        arn,
                                        TargetInput.withParameters(target, event),
                                        each.configuredBy(),
                                        TargetInput.of(target, row.rule(), event, nowMillis),
                                        sequence,
                                        nowMillis,
                                        nowMillis,
                                        0));
            } catch (IllegalArgumentException e) {
                routed.failures()
                        .add(new InputFailure(arn, target.arn(), String.valueOf(e.getMessage())));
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
            Routed routed = Routed.empty();
            route(rules, EventJson.envelope(node.ids().uuid(), now, event), 0, now, routed);
            submit(event.region(), routed, 1);
        }
    }

    private void submit(AccountRegion region, Routed routed, int attempt) {
        var metrics = new InvocationMetrics(node, region);
        if (routed.invocations().isEmpty()) {
            routed.report(metrics, Reply.DONE);
            return;
        }
        var _ =
                node.commands()
                        .within(region)
                        .submit(new InvocationQueue.Enqueue(routed.invocations()))
                        .whenComplete(
                                (committed, failure) -> {
                                    if (failure == null) {
                                        routed.report(metrics, committed.reply());
                                    } else if (attempt < MAX_PUBLISH_ATTEMPTS) {
                                        node.loops()
                                                .leader()
                                                .after(
                                                        Duration.ofSeconds(attempt),
                                                        () -> submit(region, routed, attempt + 1));
                                    } else {
                                        routed.invocations()
                                                .forEach(
                                                        each ->
                                                                metrics.dropped(
                                                                        each,
                                                                        "there is no quorum"));
                                    }
                                });
    }
}
