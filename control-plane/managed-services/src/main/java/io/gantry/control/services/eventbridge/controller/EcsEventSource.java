package io.gantry.control.services.eventbridge.controller;

import io.gantry.common.check.Check;
import io.gantry.common.model.ManagedTasks;
import io.gantry.control.aws.NodeContext;
import io.gantry.control.kernel.log.Replica;
import io.gantry.control.kernel.state.AccountRegion;
import io.gantry.control.kernel.state.Changes;
import io.gantry.control.kernel.state.FairShare;
import io.gantry.control.kernel.state.State;
import io.gantry.control.services.ecs.api.EventForm;
import io.gantry.control.services.ecs.core.event.EventDeriver;
import io.gantry.control.services.ecs.core.state.ClusterState;
import io.gantry.control.services.eventbridge.core.EventBridgeState;
import io.gantry.control.services.eventbridge.core.Invocation;
import io.gantry.control.services.eventbridge.core.InvocationQueue;
import io.gantry.control.services.eventbridge.core.InvocationQueue.Enqueue;
import io.gantry.control.services.eventbridge.core.RuleRow;
import io.gantry.control.services.eventbridge.pattern.EventJson;
import java.nio.charset.StandardCharsets;
import java.time.Duration;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Deque;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.concurrent.BlockingQueue;
import java.util.concurrent.LinkedBlockingQueue;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.concurrent.atomic.AtomicLong;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Puts the events of ECS on the default bus. Every node derives and matches them, and keeps the resulting invocations
 * until the queue's cursor has passed them. The leader submits them, so a new leader continues where the old one
 * stopped, and an event that matches nothing writes nothing.
 */
public final class EcsEventSource implements Replica.Listener {
    private static final Logger log = LoggerFactory.getLogger(EcsEventSource.class);
    private static final int MAX_STATES = 20_000;
    private static final long MAX_PENDING_BYTES = 32L << 20;

    private static final int STATES_PER_TASK = 50;
    private static final Duration PERIOD = Duration.ofMillis(50);

    private record Step(State before, State after) {}

    private record Pending(AccountRegion region, Invocation invocation) {}

    private final NodeContext node;
    private final EventRouter router;
    private final BlockingQueue<Step> steps = new LinkedBlockingQueue<>(MAX_STATES);
    private final AtomicBoolean scheduled = new AtomicBoolean();
    private final AtomicLong skipped = new AtomicLong();

    // Used only on the leader loop.
    private final Deque<Pending> pending = new ArrayDeque<>();
    private final Map<String, Long> pendingBytes = new HashMap<>();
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
                    || (next.regions().size() > 0 && next.regions().values().anyMatch(EventBridgeState::hasPatterns))) {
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
            log.warn("matching events is too far behind; the events of {} commands reach no rule", lost);
        }
        var batch = new ArrayList<Step>();
        steps.drainTo(batch, STATES_PER_TASK);
        batch.forEach(this::match);
        advance();
        if (!steps.isEmpty() || !pending.isEmpty()) {
            schedule(steps.isEmpty() ? PERIOD : Duration.ZERO);
        }
    }

    /** Forgets what is in the queue and, on the leader, submits more. */
    private void advance() {
        State state = node.replica().state();
        while (!pending.isEmpty()
                && InvocationQueue.wasAdded(
                        state.in(pending.getFirst().region()),
                        pending.getFirst().invocation())) {
            Pending added = pending.removeFirst();
            pendingBytes.merge(added.region().account(), -added.invocation().bytes(), Long::sum);
        }
        if (!pending.isEmpty() && !submitting && node.replica().role().leading()) {
            submit();
        }
    }

    private void match(Step step) {
        State after = step.after();
        EventDeriver.everywhere(ClusterState.of(step.before()), ClusterState.of(after), (state, events) -> {
            List<RuleRow> rules = EventBridgeState.patternRules(state.state(), EventBridgeState.DEFAULT_BUS);
            if (rules.isEmpty()) {
                return;
            }
            var form = new EventForm(state);
            var routed = new Routed(node, state.state());
            events.forEach((id, happening) -> {
                var event = form.of(id, happening);
                if (!ManagedTasks.owns(event.cluster())) {
                    router.route(
                            rules,
                            EventJson.parseObject(new String(event.json(), StandardCharsets.UTF_8)),
                            after.nowMillis(),
                            routed);
                }
            });
            add(Check.present(state.realm(), "realm").home(), after.sequence(), routed);
        });
    }

    private void add(AccountRegion region, long sequence, Routed routed) {
        var metrics = new InvocationMetrics(node, region);
        boolean leading = node.replica().role().leading();
        if (leading) {
            routed.report(metrics);
        }
        var share = new FairShare(MAX_PENDING_BYTES, node.replica().state().accounts());
        int index = 0;
        for (Invocation each : routed.invocations()) {
            var position = new Invocation.Position(sequence, index++);
            if (share.room(region.account(), pendingBytes) > 0) {
                pending.add(new Pending(region, each.at(position)));
                pendingBytes.merge(region.account(), each.bytes(), Long::sum);
            } else if (leading) {
                metrics.dropped(each, "too many events are waiting in the account's share of the buffer");
            }
        }
    }

    /** Submits in order and one batch at a time, as the cursor requires. */
    private void submit() {
        AccountRegion region = pending.getFirst().region();
        Enqueue batch = Enqueue.first(pending.stream()
                .filter(each -> each.region().equals(region))
                .map(Pending::invocation)
                .iterator());
        submitting = true;
        var _ = node.commands()
                .within(region)
                .submit(batch)
                .thenCompose(committed -> {
                    new InvocationMetrics(node, region).enqueued(batch.invocations(), committed.reply());
                    return node.replica().await(committed.index());
                })
                .whenComplete(
                        (_, failure) -> node.loops().leader().after(failure == null ? Duration.ZERO : PERIOD, () -> {
                            submitting = false;
                            advance();
                        }));
    }
}
