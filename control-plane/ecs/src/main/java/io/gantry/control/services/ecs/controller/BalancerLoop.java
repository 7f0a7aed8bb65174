package io.gantry.control.services.ecs.controller;

import io.gantry.common.time.Clock;
import io.gantry.common.time.Timers;
import io.gantry.control.kernel.leader.Controller;
import io.gantry.control.kernel.log.CommandLog;
import io.gantry.control.kernel.log.Replica;
import io.gantry.control.kernel.state.Changes;
import io.gantry.control.kernel.state.State;
import io.gantry.control.services.acm.core.AcmeDomain;
import io.gantry.control.services.ecs.core.state.EcsTables;
import io.gantry.control.services.ecs.core.state.Worker;
import io.gantry.control.services.ecs.core.transition.DirtyKeys;
import io.gantry.control.services.ecs.stream.TaskCommands;
import io.gantry.control.services.elb.core.BalancerNodes;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.atomic.AtomicBoolean;

/**
 * Runs the {@link BalancerPlanner}, the {@link SharingPlanner} and the {@link TargetHealthPlanner} for the whole
 * installation: after changes, and each second while there are balancers. It has one plan in flight at a time.
 */
public final class BalancerLoop implements Controller {
    private static final Duration BATCH = Duration.ofMillis(100);
    private static final Duration PERIOD = Duration.ofSeconds(1);

    private final Replica replica;
    private final CommandLog commands;
    private final Clock clock;
    private final Timers timers;
    private final TaskCommands workers;
    private final List<AcmeDomain> domains;
    private final AtomicBoolean scheduled = new AtomicBoolean();
    private volatile boolean leading;
    private boolean inFlight;
    private State planned = State.EMPTY;
    private Timers.Timer periodic = () -> {};

    public BalancerLoop(
            Replica replica,
            CommandLog commands,
            Clock clock,
            Timers timers,
            List<AcmeDomain> domains,
            TaskCommands workers) {
        this.workers = workers;
        this.domains = domains;
        this.replica = replica;
        this.commands = commands;
        this.clock = clock;
        this.timers = timers;
    }

    @Override
    public void start() {
        leading = true;
        reconcile();
    }

    @Override
    public void stop() {
        leading = false;
        planned = State.EMPTY;
    }

    @Override
    public void changed(State state, Changes changes) {
        if (leading && (state.get(BalancerNodes.PLACEMENTS).size() > 0 || touchesHost(state, changes))) {
            resync();
        }
    }

    private static boolean touchesHost(State state, Changes changes) {
        return DirtyKeys.of(changes).workers().stream().anyMatch(id -> {
            Worker worker = state.get(EcsTables.WORKERS, id);
            return worker != null && BalancerHosts.offers(worker);
        });
    }

    @Override
    public void resync() {
        if (leading && scheduled.compareAndSet(false, true)) {
            timers.after(BATCH, () -> {
                scheduled.set(false);
                reconcile();
            });
        }
    }

    private void reconcile() {
        if (!leading || inFlight) {
            return;
        }
        State state = replica.state();
        var plan = new ArrayList<>(BalancerPlanner.plan(state, clock.nowMillis()));
        plan.addAll(SharingPlanner.plan(planned, state, domains, clock.nowMillis()));
        plan.addAll(TargetHealthPlanner.plan(planned, state));
        planned = state;
        periodic.cancel();
        if (!plan.isEmpty()) {
            inFlight = true;
            var _ = CompletableFuture.allOf(plan.stream()
                            .map(command ->
                                    ListeningPorts.add(command, state, workers).thenCompose(commands::submit))
                            .toArray(CompletableFuture<?>[]::new))
                    .whenComplete((_, failure) -> timers.run(() -> {
                        if (failure != null) {
                            planned = State.EMPTY;
                        }
                        inFlight = false;
                        resync();
                    }));
        } else if (state.get(BalancerNodes.PLACEMENTS).size() > 0) {
            periodic = timers.after(PERIOD, this::reconcile);
        }
    }
}
