package io.gantry.control.services.ecs.core.reconcile;

import io.gantry.common.check.Check;
import io.gantry.common.model.WorkerId;
import io.gantry.control.services.ecs.core.capacity.Capacity;
import io.gantry.control.services.ecs.core.capacity.Split;
import io.gantry.control.services.ecs.core.schedule.Demand;
import io.gantry.control.services.ecs.core.schedule.SplitPlan;
import io.gantry.control.services.ecs.core.schedule.SpreadBalance;
import io.gantry.control.services.ecs.core.state.Cluster;
import io.gantry.control.services.ecs.core.state.ClusterState;
import io.gantry.control.services.ecs.core.state.GantryTag;
import io.gantry.control.services.ecs.core.state.LaunchFailures;
import io.gantry.control.services.ecs.core.state.Rate;
import io.gantry.control.services.ecs.core.state.Service;
import io.gantry.control.services.ecs.core.state.Task;
import io.gantry.control.services.ecs.core.state.Worker;
import java.util.ArrayList;
import java.util.List;
import java.util.TreeSet;
import java.util.random.RandomGenerator;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/**
 * Moves a service's tasks from crowded container instances to emptier ones, for example after instances were added. In
 * a steady state it starts one extra task; once that is healthy, the worst-placed task is stopped. A move must improve
 * the spread by the service's own strategies, and moves are limited to the configured rate.
 */
public final class Rebalance {
    private final ClusterState state;
    private final ServiceTasks serviceTasks;
    private final RandomGenerator random;

    private Rebalance(ClusterState state, ServiceTasks serviceTasks, RandomGenerator random) {
        this.state = state;
        this.serviceTasks = serviceTasks;
        this.random = random;
    }

    /** How many tasks of a service may be moved in which time; null for none at all. */
    public static @Nullable Rate budget(Service service, @Nullable Cluster cluster) {
        String value = service.daemon() ? null : GantryTag.REBALANCE.in(service.tags(), cluster);
        return value == null ? null : Rate.parse(value);
    }

    /** How many tasks may be started now so that others can go. */
    public static int movesLeft(ServiceTasks serviceTasks, @Nullable Rate budget) {
        if (budget == null || !ZoneBalance.isSteady(serviceTasks)) {
            return 0;
        }
        long since = serviceTasks.nowMillis() - budget.perMillis();
        long lately = serviceTasks.current().stream()
                .filter(task -> task.provision().balancing())
                .filter(task -> task.times().createdAt() > since)
                .count();
        return Math.toIntExact(Math.max(0, budget.count() - lately));
    }

    /** A place for the next task that moves; null if none should. */
    static @Nullable SplitPlan next(
            ClusterState state, ServiceTasks serviceTasks, Demand demand, RandomGenerator random) {
        Service service = serviceTasks.service();
        Rate budget = budget(service, state.clusters().get(service.key().cluster()));
        boolean allowed = movesLeft(serviceTasks, budget) > 0
                && service.maximum() > serviceTasks.alive()
                && state.nowMillis() >= service.primary().notBeforeMillis();
        return allowed ? new Rebalance(state, serviceTasks, random).next(demand) : null;
    }

    private @Nullable SplitPlan next(Demand demand) {
        for (Capacity part : ZoneBalance.parts(serviceTasks.service())) {
            for (Capacity candidate : candidates(part)) {
                SplitPlan plan = SplitPlan.of(state, demand.on(candidate), random);
                if (!plan.places().isEmpty()
                        && isBetter(plan.places().getFirst().worker(), part)) {
                    return plan;
                }
            }
        }
        return null;
    }

    /** The whole capacity first, then each of its zones. */
    private List<Capacity> candidates(Capacity part) {
        var zones = new TreeSet<String>();
        state.workersOf(serviceTasks.service().key().cluster())
                .filter(part::has)
                .flatMap(worker -> Stream.ofNullable(worker.attributes().get(Capacity.ZONE_ATTRIBUTE)))
                .forEach(zones::add);
        var candidates = new ArrayList<Capacity>(List.of(part));
        zones.forEach(zone -> candidates.add(part.in(zone)));
        return candidates;
    }

    /** Whether starting a task on {@code to} and stopping the worst-placed one improves the spread. */
    private boolean isBetter(WorkerId to, Capacity part) {
        Service service = serviceTasks.service();
        Worker target = Check.present(state.workers().get(to), to);
        if (target.excluded(state.nowMillis())
                || LaunchFailures.workersOf(
                                state, service.key().cluster(), service.key().group())
                        .contains(to)) {
            return false;
        }
        Task like = serviceTasks.viable().stream()
                .filter(task -> Capacity.of(task).equals(part) && serviceTasks.healthy(task))
                .findFirst()
                .orElse(null);
        if (like == null) {
            return false;
        }
        Task more = like.on(to);
        var living = new ArrayList<>(serviceTasks.viable());
        living.add(more);
        var order = new StopOrder(state, serviceTasks, random);
        List<Task> stopOrder =
                ZoneBalance.mostCrowdedFirst(state, service, order.among(living).toList(), living);
        Task gone = Split.surplus(service.spec().capacityProviderStrategy(), stopOrder, living, 1).stream()
                .findFirst()
                .orElse(null);
        return gone != null
                && !gone.equals(more)
                && SpreadBalance.improves(
                        state,
                        serviceTasks.viable(),
                        gone.worker(),
                        to,
                        service.spec().placementStrategy(),
                        order.avoid());
    }
}
