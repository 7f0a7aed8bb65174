package io.gantry.control.services.cloudformation.controller;

import io.gantry.control.aws.NodeContext;
import io.gantry.control.aws.RegionLoop;
import io.gantry.control.kernel.leader.Controller;
import io.gantry.control.kernel.log.Replica;
import io.gantry.control.kernel.state.State;
import io.gantry.control.services.cloudformation.core.NestedStacks;
import io.gantry.control.services.cloudformation.core.ResourceRow;
import io.gantry.control.services.cloudformation.core.StackPlanner;
import io.gantry.control.services.cloudformation.core.StackRow;
import io.gantry.control.services.cloudformation.core.StackState;
import io.gantry.control.services.cloudformation.deployment.StackDocuments;
import io.gantry.control.services.cloudformation.provider.WebhookProviders;
import io.gantry.control.services.cloudformation.types.SkipRules;
import java.time.Duration;
import java.util.HashMap;
import java.util.HashSet;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.function.BooleanSupplier;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;
import software.amazon.awssdk.awscore.exception.AwsServiceException;

/**
 * Starts the steps that the planner allows for the stacks of one account and region, in parallel and off the leader's
 * loop. Its fields are used only on that loop, and last for one term.
 */
public final class StackController implements RegionLoop.Step {
    private static final Logger log = LoggerFactory.getLogger(StackController.class);
    private static final Duration PERIOD = Duration.ofMillis(250);
    private static final long MAX_POLL_MILLIS = 2_000;
    private static final int MAX_STEPS_PER_STACK = 16;
    private static final int MAX_STEPS = 64;

    /** A resource that is not ready, or whose step failed for now. */
    private record Wait(long sinceMillis, long untilMillis) {}

    /** What is kept for one version of a stack. */
    private static final class Work {
        final PhaseRun run;
        final Map<String, Wait> waits = new HashMap<>();
        int running;

        Work(PhaseRun run) {
            this.run = run;
        }
    }

    private final NodeContext node;
    private final StackDocuments documents;
    private final SkipRules skips;
    private final WebhookProviders providers;
    private final Replica.Role role;
    private final Map<String, Work> stacks = new HashMap<>();
    private final Set<String> running = new HashSet<>();
    private boolean requested;

    private StackController(NodeContext node, StackDocuments documents, SkipRules skips, WebhookProviders providers) {
        this.node = node;
        this.documents = documents;
        this.skips = skips;
        this.providers = providers;
        this.role = node.replica().role();
    }

    public static Controller controller(
            NodeContext node, StackDocuments documents, SkipRules skips, WebhookProviders providers) {
        return new RegionLoop(
                node,
                new RegionLoop.Job(
                        node.loops().leader(),
                        PERIOD,
                        state -> state.get(StackState.ACTIVE).size() > 0,
                        true,
                        () -> new StackController(node, documents, skips, providers)));
    }

    @Override
    public CompletableFuture<?> run(RegionLoop.Scope scope) {
        reconcile(scope);
        return CompletableFuture.completedFuture(null);
    }

    private void reconcile(RegionLoop.Scope scope) {
        if (!isLeading()) {
            return;
        }
        State state = node.replica().state().in(scope.region());
        stacks.keySet().removeIf(key -> state.get(StackState.ACTIVE, key) == null);
        for (String key : state.get(StackState.ACTIVE).keys("", _ -> true)) {
            StackRow stack = Objects.requireNonNull(state.get(StackState.STACKS, key));
            Work work = stacks.compute(
                    key,
                    (_, known) -> known != null
                                    && known.run.stack().progress().version()
                                            == stack.progress().version()
                            ? known
                            : newWork(scope, stack));
            if (work.running >= MAX_STEPS_PER_STACK || running.size() >= MAX_STEPS) {
                continue;
            }
            StackPlanner.Plan plan = StackPlanner.plan(stack, StackState.resources(state, stack));
            if (plan.ready().isEmpty() && !NestedStacks.mustWait(state, stack)) {
                start(scope, work, key, () -> new PhaseFinisher(work.run).finish());
            }
            for (ResourceRow row : plan.ready()) {
                start(scope, work, row.key(), () -> new ResourceRunner(work.run, plan.cancelled()).advance(row));
            }
        }
    }

    private Work newWork(RegionLoop.Scope scope, StackRow stack) {
        return new Work(new PhaseRun(
                node,
                scope.region(),
                documents.ownedBy(scope.region().account()),
                skips,
                providers,
                stack,
                this::isLeading));
    }

    private boolean isLeading() {
        Replica.Role now = node.replica().role();
        return now.leading() && now.term() == role.term();
    }

    /** The task returns false if it must wait before it runs again. */
    private void start(RegionLoop.Scope scope, Work work, String key, BooleanSupplier task) {
        Wait wait = work.waits.get(key);
        if (work.running >= MAX_STEPS_PER_STACK
                || running.size() >= MAX_STEPS
                || (wait != null && node.clock().nowMillis() < wait.untilMillis())
                || !running.add(key)) {
            return;
        }
        work.running++;
        var _ = CompletableFuture.supplyAsync(task::getAsBoolean, node.storage().executor())
                .whenComplete((progressed, failure) -> {
                    if (failure != null && (wait == null || !(failure.getCause() instanceof AwsServiceException))) {
                        log.atWarn()
                                .setCause(failure)
                                .addKeyValue("stack", key)
                                .log("a stack's step failed and will be retried");
                    }
                    node.loops().leader().run(() -> completed(scope, work, key, failure == null && progressed));
                });
    }

    private void completed(RegionLoop.Scope scope, Work work, String key, boolean progressed) {
        running.remove(key);
        work.running--;
        Wait last = work.waits.remove(key);
        if (!progressed) {
            long now = node.clock().nowMillis();
            long since = last == null ? now : last.sinceMillis();
            // A little less than the period, so that the next tick finds it due.
            work.waits.put(
                    key,
                    new Wait(since, now + Math.clamp((now - since) / 20, PERIOD.toMillis() * 3 / 4, MAX_POLL_MILLIS)));
        }
        if (!requested) {
            requested = true;
            node.loops().leader().run(() -> {
                requested = false;
                reconcile(scope);
            });
        }
    }
}
