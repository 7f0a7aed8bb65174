package io.gantry.control.kernel.leader;

import io.gantry.common.check.Check;
import io.gantry.common.table.SortedTable;
import io.gantry.common.time.Timers;
import io.gantry.common.time.Timers.Timer;
import io.gantry.control.kernel.log.Replica;
import io.gantry.control.kernel.state.AccountRegion;
import io.gantry.control.kernel.state.Changes;
import io.gantry.control.kernel.state.FeatureLevel;
import io.gantry.control.kernel.state.State;
import java.time.Duration;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.concurrent.ConcurrentHashMap;
import java.util.function.Consumer;

/**
 * Starts the controllers when this node is elected and stops them at the end of its term. A new leader loads nothing,
 * because everything it needs is in the state. A new installation, or the data of an older release, first has its
 * feature level raised: no controller plans below {@link FeatureLevel#MINIMUM}.
 */
public final class ControllerRunner implements Replica.Listener {
    private static final Duration TICK = Duration.ofMillis(100);
    private static final Duration FOUNDING = Duration.ofSeconds(5);
    private static final Duration POLICY = Duration.ofSeconds(5);

    /** New commands are unavailable until the level is raised, so this is short. */
    private static final Duration LEVEL = Duration.ofMillis(500);

    /** The controllers of one account and region. */
    private record ControllerSet(DeadlineClock deadlines, List<Controller> controllers) {
        ControllerSet in(AccountRegion region) {
            var regional = new ArrayList<Controller>();
            for (Controller controller : controllers) {
                Controller own = controller.in(region);
                if (own != null) {
                    regional.add(own);
                }
            }
            return new ControllerSet(deadlines.in(region), List.copyOf(regional));
        }

        void start() {
            controllers.forEach(Controller::start);
        }

        void stop() {
            controllers.forEach(Controller::stop);
        }

        void changed(State state, Changes changes) {
            controllers.forEach(controller -> controller.changed(state, changes));
        }

        void resync() {
            controllers.forEach(Controller::resync);
        }
    }

    private final Replica replica;
    private final Timers timers;
    private final Founding founding;
    private final PolicyKeeper policy;
    private final LevelKeeper level;
    private final LogTimeKeeper time;
    private final ControllerSet home;
    private final Map<AccountRegion, ControllerSet> elsewhere = new ConcurrentHashMap<>();
    private final Map<String, Timer> periodic = new HashMap<>();
    private boolean leading;
    private long term;

    /** Whether this node leads, but has not started the controllers yet. */
    private volatile boolean awaitsLevel;

    public ControllerRunner(
            Replica replica,
            Timers timers,
            Founding founding,
            DeadlineClock deadlines,
            PolicyKeeper policy,
            LevelKeeper level,
            LogTimeKeeper time,
            List<Controller> controllers) {
        this.replica = replica;
        this.timers = timers;
        this.founding = founding;
        this.policy = policy;
        this.level = level;
        this.time = time;
        this.home = new ControllerSet(deadlines, List.copyOf(controllers));
    }

    /** Begins to follow the node's role; call once. */
    public void start() {
        replica.addListener(this);
        replica.addRoleListener(_ -> timers.run(this::follow));
        timers.run(this::follow);
    }

    /** Reads the latest role, because the announced one may be outdated. */
    private void follow() {
        Replica.Role role = replica.role();
        boolean begins = role.leading() && (!leading || role.term() != term);
        if (leading && (!role.leading() || begins)) {
            leading = false;
            if (!awaitsLevel) {
                home.stop();
            }
            awaitsLevel = false;
            elsewhere.values().forEach(ControllerSet::stop);
            elsewhere.clear();
            periodic.values().forEach(Timer::cancel);
            time.stop();
        }
        if (begins) {
            leading = true;
            term = role.term();
            awaitsLevel = true;
            repeat("level", Duration.ZERO, LEVEL, level::raiseIfAllKnowMore);
        }
        if (awaitsLevel && FeatureLevel.MINIMUM.isIn(replica.state().level())) {
            awaitsLevel = false;
            home.start();
            repeat("tick", Duration.ZERO, TICK, this::tick);
            repeat("time", Duration.ZERO, LogTimeKeeper.PERIOD, time::check);
            repeat("founding", Duration.ZERO, FOUNDING, founding::foundIfNew);
            repeat("policy", Duration.ZERO, POLICY, policy::proposeIfOther);
        }
    }

    /** Runs each job in its own task, so that a failure does not affect the others. */
    private void repeat(String name, Duration delay, Duration period, Consumer<State> job) {
        Runnable task = () -> {
            if (leading) {
                repeat(name, period, period, job);
                job.accept(replica.state());
            }
        };
        periodic.put(name, timers.after(delay, task));
    }

    private void tick(State state) {
        home.deadlines().check(state);
        followRegions(state.regions());
        elsewhere.forEach((region, set) -> set.deadlines().check(state.in(region)));
    }

    /** An account and region has controllers from its first row to its last. */
    private void followRegions(SortedTable<AccountRegion, State> known) {
        known.forEach((region, _) -> {
            if (!elsewhere.containsKey(region)) {
                ControllerSet set = home.in(region);
                elsewhere.put(region, set);
                set.start();
            }
        });
        if (elsewhere.size() > known.size()) {
            for (AccountRegion gone : List.copyOf(elsewhere.keySet())) {
                if (known.get(gone) == null) {
                    Check.present(elsewhere.remove(gone), gone).stop();
                }
            }
        }
    }

    @Override
    public void applied(State state, Changes changes) {
        if (awaitsLevel) {
            timers.run(this::follow);
        }
        home.changed(state, changes);
        changes.elsewhere().forEach((region, there) -> {
            ControllerSet set = elsewhere.get(region);
            if (set != null) {
                set.changed(state.in(region), there);
            }
        });
    }

    @Override
    public void restored(State state) {
        home.resync();
        elsewhere.values().forEach(ControllerSet::resync);
    }
}
