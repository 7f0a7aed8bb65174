package io.gantry.control.services.acm.controller;

import io.gantry.common.traffic.BalancerAddress;
import io.gantry.control.aws.NodeCalls;
import io.gantry.control.aws.NodeContext;
import io.gantry.control.aws.RegionLoop;
import io.gantry.control.kernel.leader.Controller;
import io.gantry.control.kernel.resource.Resource;
import io.gantry.control.kernel.state.State;
import io.gantry.control.services.acm.acme.AcmeSettings;
import io.gantry.control.services.acm.core.AcmState;
import io.gantry.control.services.acm.core.AcmeOrder;
import java.net.URL;
import java.time.Duration;
import java.util.Comparator;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.atomic.AtomicReference;
import java.util.function.Function;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Starts the due steps of the ACME orders of one account and region, in parallel and off the leader's loop. Its fields
 * are used only on that loop, and last for one term.
 */
public final class OrderLoop implements RegionLoop.Step {
    private static final Logger log = LoggerFactory.getLogger(OrderLoop.class);
    private static final Duration PERIOD = Duration.ofSeconds(1);
    private static final long MAX_POLL_MILLIS = 60_000;
    private static final int MAX_STEPS = 4;

    /** An order that makes no progress is polled less and less often, without an entry in the log. */
    private record Wait(long sinceMillis, long untilMillis) {}

    private final OrderStep.Environment environment;
    private final Map<String, Wait> waits = new HashMap<>();
    private final Set<String> running = new HashSet<>();

    private OrderLoop(OrderStep.Environment environment) {
        this.environment = environment;
    }

    /** Takes the addresses on which workers serve HTTP challenges. */
    public static Controller controller(
            NodeContext node, @Nullable AcmeSettings settings, Function<State, List<BalancerAddress>> workers) {
        var environment = new OrderStep.Environment(
                node, settings, workers, new AtomicReference<@Nullable URL>(), new OrderBudget());
        return new RegionLoop(
                node,
                new RegionLoop.Job(
                        node.loops().leader(),
                        PERIOD,
                        state -> !AcmState.DUE_ORDERS.isEmpty(state),
                        false,
                        () -> new OrderLoop(environment)));
    }

    @Override
    public CompletableFuture<?> run(RegionLoop.Scope scope) {
        long now = scope.node().clock().nowMillis();
        waits.keySet().removeIf(arn -> AcmState.ORDERS.find(scope.state(), arn) == null);
        AcmState.DUE_ORDERS
                .due(scope.state(), now)
                .filter(row -> !running.contains(row.id()) && waitsUntil(row) <= now)
                .sorted(Comparator.comparingLong(this::waitsUntil))
                .limit(MAX_STEPS - running.size())
                .toList()
                .forEach(row -> start(scope, row));
        return CompletableFuture.completedFuture(null);
    }

    private long waitsUntil(Resource<AcmeOrder> row) {
        Wait wait = waits.get(row.id());
        return wait == null ? 0 : wait.untilMillis();
    }

    private void start(RegionLoop.Scope scope, Resource<AcmeOrder> row) {
        running.add(row.id());
        var step = new OrderStep(environment, scope, row);
        var _ = CompletableFuture.supplyAsync(step::run, scope.node().storage().executor())
                .whenComplete((progressed, failure) -> scope.node()
                        .loops()
                        .leader()
                        .run(() -> completed(row.id(), failure == null && progressed, failure)));
    }

    private void completed(String arn, boolean progressed, @Nullable Throwable failure) {
        running.remove(arn);
        if (failure != null) {
            log.atWarn()
                    .addKeyValue("certificate", arn)
                    .addKeyValue(
                            "cause", NodeCalls.error(failure).awsErrorDetails().errorMessage())
                    .log("a step of an ACME order failed and will be retried");
        }
        Wait last = waits.remove(arn);
        if (!progressed) {
            long now = environment.node().clock().nowMillis();
            long since = last == null ? now : last.sinceMillis();
            waits.put(arn, new Wait(since, now + Math.min((now - since) / 5, MAX_POLL_MILLIS)));
        }
    }
}
