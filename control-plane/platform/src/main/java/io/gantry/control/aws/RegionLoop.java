package io.gantry.control.aws;

import io.gantry.common.time.Timers;
import io.gantry.control.kernel.leader.Controller;
import io.gantry.control.kernel.log.CommandLog;
import io.gantry.control.kernel.log.LogUnavailable;
import io.gantry.control.kernel.state.AccountRegion;
import io.gantry.control.kernel.state.Changes;
import io.gantry.control.kernel.state.InstallationIdentity;
import io.gantry.control.kernel.state.State;
import java.time.Duration;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.function.Predicate;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Runs a step on the leader for each account and region that has work: periodically, and soon after each change. A step
 * begins only when the last one has completed.
 */
public final class RegionLoop implements Controller {
    private static final Logger log = LoggerFactory.getLogger(RegionLoop.class);
    private static final Duration BATCH = Duration.ofMillis(100);

    /** One account and region, as a step finds it. */
    public record Scope(NodeContext node, AccountRegion region, State state, CommandLog commands) {}

    /** Reconciles one account and region. It is called on the loop's timers and must not block them. */
    public interface Step {
        CompletableFuture<?> run(Scope scope);
    }

    /**
     * What a loop does.
     *
     * @param active whether the region has work; called on the apply thread, so it takes constant time
     * @param onChange whether a change starts a step before the period has passed
     * @param steps creates the step of a region, once for each term, so a step may keep volatile state
     */
    public record Job(
            Timers timers, Duration period, Predicate<State> active, boolean onChange, Supplier<Step> steps) {}

    private final NodeContext node;
    private final Job job;
    private final @Nullable AccountRegion region;
    private volatile @Nullable Term term;

    public RegionLoop(NodeContext node, Job job) {
        this(node, job, null);
    }

    private RegionLoop(NodeContext node, Job job, @Nullable AccountRegion region) {
        this.node = node;
        this.job = job;
        this.region = region;
    }

    @Override
    public Controller in(AccountRegion other) {
        return new RegionLoop(node, job, other);
    }

    @Override
    public void start() {
        term = new Term();
        resync();
    }

    @Override
    public void stop() {
        term = null;
    }

    @Override
    public void changed(State state, Changes changes) {
        Term current = term;
        if (current != null && (job.onChange() || current.idle) && job.active().test(state)) {
            current.request();
        }
    }

    @Override
    public void resync() {
        Term current = term;
        if (current != null) {
            current.request();
        }
    }

    private final class Term {
        private final Step step = job.steps().get();
        private final AtomicBoolean requested = new AtomicBoolean();
        private volatile boolean idle = true;
        private boolean running;
        private boolean again;
        private Timers.Timer periodic = () -> {};

        void request() {
            if (requested.compareAndSet(false, true)) {
                job.timers().after(BATCH, () -> {
                    requested.set(false);
                    run();
                });
            }
        }

        private void run() {
            again = running;
            if (term != this || running) {
                return;
            }
            periodic.cancel();
            // Set before the state is read, so that no change falls between the two.
            idle = true;
            Scope scope = scope();
            if (scope == null || !job.active().test(scope.state())) {
                return;
            }
            idle = false;
            running = true;
            long begun = node.clock().nanoTime();
            var _ = CompletableFuture.completedFuture(scope)
                    .thenCompose(step::run)
                    .whenComplete((_, failure) -> job.timers().run(() -> completed(begun, failure)));
        }

        private void completed(long begun, @Nullable Throwable failure) {
            if (failure != null && !(failure.getCause() instanceof LogUnavailable)) {
                log.atWarn().setCause(failure).log("a controller's step failed");
            }
            running = false;
            Duration left = job.period().minusNanos(node.clock().nanoTime() - begun);
            periodic = job.timers().after(left.isNegative() ? Duration.ZERO : left, this::run);
            if (again) {
                request();
            }
        }

        private @Nullable Scope scope() {
            State root = node.replica().state();
            InstallationIdentity realm = root.realm();
            if (realm == null) {
                return null;
            }
            return region == null
                    ? new Scope(node, realm.home(), root, node.commands())
                    : new Scope(node, region, root.in(region), node.commands().within(region));
        }
    }
}
