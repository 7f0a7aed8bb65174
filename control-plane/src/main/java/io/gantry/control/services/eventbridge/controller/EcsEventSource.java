package io.gantry.control.services.eventbridge.controller;

import io.gantry.common.check.Check;
import io.gantry.control.aws.NodeContext;
import io.gantry.control.kernel.log.Replica;
import io.gantry.control.kernel.state.AccountRegion;
import io.gantry.control.kernel.state.Changes;
import io.gantry.control.kernel.state.Reply;
import io.gantry.control.kernel.state.State;
import io.gantry.control.services.ecs.api.EventForm;
import io.gantry.control.services.ecs.core.event.EventDeriver;
import io.gantry.control.services.ecs.core.state.ClusterState;
import io.gantry.control.services.eventbridge.controller.EventRouter.Routed;
import io.gantry.control.services.eventbridge.core.EventBridgeState;
import io.gantry.control.services.eventbridge.core.Invocation;
import io.gantry.control.services.eventbridge.core.InvocationQueue;
import io.gantry.control.services.eventbridge.core.RuleRow;
import io.gantry.control.services.eventbridge.pattern.EventJson;
import java.nio.charset.StandardCharsets;
import java.time.Duration;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Deque;
import java.util.List;
import java.util.concurrent.BlockingQueue;
import java.util.concurrent.LinkedBlockingQueue;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.concurrent.atomic.AtomicLong;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Puts the events of ECS on the default bus. Every node derives and matches them, and keeps the
 * resulting invocations until the queue's cursor has passed them. The leader submits them, so a new
 * leader continues where the old one stopped, and an event that matches nothing writes nothing.
 */
public final class EcsEventSource implements Replica.Listener {
    private static final Logger log = LoggerFactory.getLogger(EcsEventSource.class);
    private static final int MAX_STATES = 20_000;
    private static final long MAX_PENDING_BYTES = 32L << 20;
    private static final long MAX_BATCH_BYTES = 256 << 10;
    private static final int STATES_PER_TASK = 50;
    private static final Duration PERIOD = Duration.ofMillis(50);

    private record Step(State before, State after) {}

    /** What one command caused in one account and region. */
    private record Pending(AccountRegion region, long sequence, Routed routed) {
        long bytes() {
            return routed.invocations().stream().mapToLong(Invocation::bytes).sum();
        }
    }

    private final NodeContext node;
    private final EventRouter router;
    private final BlockingQueue<Step> steps = new LinkedBlockingQueue<>(MAX_STATES);
    private final AtomicBoolean scheduled = new AtomicBoolean();
    private final AtomicLong skipped = new AtomicLong();

    // Used only on the leader loop.
    private final Deque<Pending> pending = new ArrayDeque<>();
    private long pendingBytes;
    private boolean submitting;

    public EcsEventSource(NodeContext node, EventRouter router) {
        this.node = node;
        this.router = router;
    }

    @Override
    public void applied(State state, Changes changes) {}

    @Override
    public void restored(State state) {}

    @Override
    public void appliedEach(State before, List<State> after) {
        State previous = before;
        for (State next : after) {
            if (EventBridgeState.hasPatterns(next)
                    || (next.regions().size() > 0
                            && next.regions().values().anyMatch(EventBridgeState::hasPatterns))) {
                if (!steps.offer(new Step(previous, next))) {
                    skipped.incrementAndGet();
                }
                schedule(PERIOD);
            }
            previous = next;
        }
    }

    private void schedule(Duration delay) {
        if (scheduled.compareAndSet(false, true)) {
            node.loops().leader().after(delay, this::run);
        }
    }

    private void run() {
        scheduled.set(false);
        long lost = skipped.getAndSet(0);
        if (lost > 0) {
            log.warn(
                    "matching events is too far behind; the events of {} commands reach no rule",
                    lost);
        }
        var batch = new ArrayList<Step>();
        steps.drainTo(batch, STATES_PER_TASK);
        batch.forEach(this::match);
        State state = node.replica().state();
        while (!pending.isEmpty()
                && pending.getFirst().sequence()
                        <= InvocationQueue.cursor(state.in(pending.getFirst().region()))) {
            pendingBytes -= pending.removeFirst().bytes();
        }
        if (!pending.isEmpty() && !submitting && node.replica().role().leading()) {
            submit();
        }
        if (!steps.isEmpty() || !pending.isEmpty()) {
            schedule(steps.isEmpty() ? PERIOD : Duration.ZERO);
        }
    }

    private void match(Step step) {
        State after = step.after();
        EventDeriver.everywhere(
                ClusterState.of(step.before()),
                ClusterState.of(after),
                (state, events) -> {
                    List<RuleRow> rules =
                            EventBridgeState.patternRules(
                                    state.state(), EventBridgeState.DEFAULT_BUS);
                    if (rules.isEmpty()) {
                        return;
                    }
                    var form = new EventForm(state);
                    Routed routed = Routed.empty();
                    events.forEach(
                            (id, happening) ->
                                    router.route(
                                            rules,
                                            EventJson.parseObject(
                                                    new String(
                                                            form.of(id, happening).json(),
                                                            StandardCharsets.UTF_8)),
                                            after.sequence(),
                                            after.nowMillis(),
                                            routed));
                    add(
                            new Pending(
                                    Check.present(state.realm(), "realm").home(),
                                    after.sequence(),
                                    routed));
                });
    }

    private void add(Pending next) {
        if (!next.routed().invocations().isEmpty() && pendingBytes < MAX_PENDING_BYTES) {
            pending.add(next);
            pendingBytes += next.bytes();
        } else if (node.replica().role().leading()) {
            var metrics = new InvocationMetrics(node, next.region());
            next.routed().report(metrics, Reply.DONE);
            next.routed()
                    .invocations()
                    .forEach(each -> metrics.dropped(each, "too many events are waiting"));
        }
    }

    /** Submits whole commands, in order and one batch at a time, as the cursor requires. */
    private void submit() {
        AccountRegion region = pending.getFirst().region();
        Routed batch = Routed.empty();
        long bytes = 0;
        for (Pending each : pending) {
            if (!each.region().equals(region) || bytes > MAX_BATCH_BYTES) {
                break;
            }
            batch.addAll(each.routed());
            bytes += each.bytes();
        }
        submitting = true;
        var _ =
                node.commands()
                        .within(region)
                        .submit(new InvocationQueue.Enqueue(batch.invocations()))
                        .thenCompose(
                                committed -> {
                                    batch.report(
                                            new InvocationMetrics(node, region), committed.reply());
                                    return node.replica().await(committed.index());
                                })
                        .whenComplete(
                                (_, _) -> node.loops().leader().run(() -> submitting = false));
    }
}
