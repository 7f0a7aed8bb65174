package io.gantry.control.services.ecs.core.schedule;

import io.gantry.control.services.ecs.core.command.TaskCommand.Eviction;
import io.gantry.control.services.ecs.core.schedule.Refusal.Reason;
import io.gantry.control.services.ecs.core.state.ClusterState;
import io.gantry.control.services.ecs.core.state.Footprint;
import io.gantry.control.services.ecs.core.state.Priority;
import io.gantry.control.services.ecs.core.state.ServiceKey;
import io.gantry.control.services.ecs.core.state.Task;
import io.gantry.control.services.ecs.core.state.Worker;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.PriorityQueue;
import java.util.SplittableRandom;
import java.util.function.Function;
import java.util.random.RandomGenerator;
import org.jspecify.annotations.Nullable;

/**
 * Plans the eviction of lower-priority tasks for tasks that found no room. On each container instance it evicts as few
 * tasks as it can, of the lowest priority. Only a few instances are examined: those whose services have the lowest
 * priority.
 *
 * @param evictions one for each task that will have room
 * @param waiting how many more tasks have room made for them already
 */
public record Preemption(List<Eviction> evictions, int waiting) {
    /** The limit of evictions per plan, so that a mistake cannot empty a cluster. */
    public static final int MAX_EVICTIONS = 10;

    private static final int MAX_CANDIDATES = 32;

    public static final Preemption NONE = new Preemption(List.of(), 0);

    public Preemption {
        evictions = List.copyOf(evictions);
    }

    /** How many unplaced tasks will get room, and so need no placement failure event. */
    public int coveredTasks() {
        return evictions.size() + waiting;
    }

    /**
     * A proposal for tasks that have found no room, one demand after the other.
     *
     * @param planned where the other tasks of the group are about to start
     * @param soon how many will have room without it, as others of their group are about to stop
     */
    public static Preemption plan(
            ClusterState state,
            List<Demand> shortages,
            List<SplitPlan.Place> planned,
            int soon,
            RandomGenerator random) {
        if (shortages.isEmpty()) {
            return NONE;
        }
        Demand first = shortages.getFirst();
        int waiting = Claims.of(state, first.cluster(), first.group());
        int left = MAX_EVICTIONS;
        var addresses = new AddressBudget(state, first, planned, waiting + left);
        int covered = waiting + soon;
        var evictions = new ArrayList<Eviction>();
        for (Demand demand : shortages) {
            int needed = Math.min(left, demand.count() - covered);
            covered = Math.max(0, covered - demand.count());
            if (needed > 0) {
                List<Eviction> more =
                        new Search(state, demand, addresses, new SplittableRandom(random.nextLong())).find(needed);
                evictions.addAll(more);
                left -= more.size();
            }
        }
        return new Preemption(evictions, waiting);
    }

    /**
     * Whether a task may be stopped to make room for one of a priority: never one that is protected, and never a
     * daemon.
     */
    public static boolean mayGo(ClusterState state, Task task, int priority) {
        ServiceKey service = task.service();
        return task.alive()
                && task.wanted()
                && !task.lost()
                && !task.isProtected(state.nowMillis())
                && (service == null || (!service.isDaemon() && state.daemons().get(service) == null))
                && Priority.of(state, task) < priority;
    }

    /** Whether a task will have room when those that stop, and these, have stopped. */
    public static boolean makesRoom(
            Worker worker, List<Task> alive, List<Task> victims, Footprint footprint, int priority, long nowMillis) {
        FreeCapacity room = FreeCapacity.of(worker, alive, priority, nowMillis);
        victims.forEach(task -> room.release(task.footprint()));
        return room.fits(footprint);
    }

    /** Finds the evictions for one demand. */
    private static final class Search {
        private final ClusterState state;
        private final Demand demand;
        private final Constraints constraints;
        private final SubnetSelector subnets;
        private final AddressBudget addresses;
        private final Function<Worker, @Nullable Reason> volumes;
        private final List<DaemonNeed> daemons;
        private final RandomGenerator random;
        private final Map<String, Integer> priorityByGroup = new HashMap<>();

        Search(ClusterState state, Demand demand, AddressBudget addresses, RandomGenerator random) {
            this.state = state;
            this.demand = demand;
            this.constraints = Constraints.of(demand.constraints());
            this.subnets = SubnetSelector.of(state, demand);
            this.addresses = addresses;
            this.volumes = Filter.volumes(state, demand);
            this.daemons = DaemonNeed.in(state, demand.cluster());
            this.random = random;
        }

        private int priority() {
            return demand.preference().priority();
        }

        private record Ranked(Worker worker, int lowestPriority, double tieBreaker) {}

        List<Eviction> find(int count) {
            var ranked = new ArrayList<Ranked>();
            state.eachWorkerOf(demand.cluster(), worker -> {
                int lowest = lowestPriority(worker);
                if (lowest < priority() && demand.capacity().has(worker) && isEligible(worker)) {
                    ranked.add(new Ranked(worker, lowest, random.nextDouble()));
                }
            });
            ranked.sort(Comparator.comparingInt(Ranked::lowestPriority).thenComparingDouble(Ranked::tieBreaker));
            return choose(
                    ranked.stream().limit(MAX_CANDIDATES).map(Ranked::worker).toList(), count);
        }

        /** Whether nothing but room speaks against a container instance, and it is large enough. */
        boolean isEligible(Worker worker) {
            Reason unfit = Fit.unfit(worker, demand.footprint());
            return unfit == null
                    && !worker.excluded(state.nowMillis())
                    && subnets.refusal(worker) == null
                    && volumes.apply(worker) == null
                    && HostGuarantees.of(state, demand).refusal(worker) == null
                    && NetworkGuarantees.refusal(state.state(), demand.footprint(), worker) == null
                    && constraints.refusal(worker, demand.group()) == null
                    && demand.footprint().resources().fitsIn(worker.total())
                    && demand.footprint().gpus() <= worker.gpus().size();
        }

        /** The lowest priority that a task of the container instance may have, by their groups alone. */
        private int lowestPriority(Worker worker) {
            int lowest = Integer.MAX_VALUE;
            for (String group : worker.groups().wanted().keySet()) {
                lowest = Math.min(lowest, priorityByGroup.computeIfAbsent(group, this::priorityOf));
            }
            return lowest;
        }

        /** A group without a service counts as 0, as only its tasks' own tags give their priorities. */
        private int priorityOf(String group) {
            ServiceKey key = ServiceKey.ofGroup(demand.cluster(), group);
            if (key == null) {
                return 0;
            }
            var service = state.services().get(key);
            return service == null || service.daemon() ? Integer.MAX_VALUE : Priority.of(state, service);
        }

        List<Eviction> choose(List<Worker> workers, int count) {
            var selectors = new PriorityQueue<VictimSelector>();
            for (Worker worker : workers) {
                var selector = new VictimSelector(this, DaemonNeed.kept(state, daemons, worker));
                if (selector.selectVictims()) {
                    selectors.add(selector);
                }
            }
            var evictions = new ArrayList<Eviction>();
            while (evictions.size() < count && !selectors.isEmpty()) {
                VictimSelector best = selectors.remove();
                if (!addresses.take(demand, subnets, best.worker)) {
                    continue;
                }
                evictions.add(best.evict());
                if (best.selectVictims()) {
                    selectors.add(best);
                }
            }
            return evictions;
        }
    }

    /** Selects the tasks to evict on one container instance, accounting for earlier evictions there. */
    private static final class VictimSelector implements Comparable<VictimSelector> {
        private static final Comparator<VictimSelector> ORDER = Comparator.comparingInt(
                        (VictimSelector selector) -> selector.highest)
                .thenComparingInt(selector -> selector.victims.size())
                .thenComparing(selector -> selector.worker.id());

        private final Search search;
        private final Worker worker;
        private final FreeCapacity room;
        private final List<Task> movable;
        private int taken;
        private List<Task> victims = List.of();
        private int highest;

        VictimSelector(Search search, Worker worker) {
            this.search = search;
            this.worker = worker;
            int priority = search.priority();
            List<Task> alive = search.state.aliveOn(worker.id()).toList();
            this.room = FreeCapacity.of(worker, alive, priority, search.state.nowMillis());
            this.movable = new ArrayList<>(alive.stream()
                    .filter(task -> mayGo(search.state, task, priority))
                    .sorted(spared(search.state, worker))
                    .toList());
        }

        /** Those that would best be spared first: important ones, then small ones, then old ones. */
        private static Comparator<Task> spared(ClusterState state, Worker worker) {
            return Comparator.comparingInt((Task task) -> -Priority.of(state, task))
                    .thenComparingDouble(task -> share(task, worker))
                    .thenComparing(Task::id);
        }

        private static double share(Task task, Worker worker) {
            var wanted = task.footprint().resources();
            return Math.max(
                    wanted.cpuUnits() / (double) Math.max(1, worker.total().cpuUnits()),
                    wanted.memoryMib() / (double) Math.max(1, worker.total().memoryMib()));
        }

        /** Selects the victims for one more task; returns false if evictions cannot make it fit. */
        boolean selectVictims() {
            // Without a lower-priority task here, no capacity is reserved.
            if (movable.isEmpty() && taken == 0) {
                return false;
            }
            Footprint footprint = search.demand.footprint();
            if (taken > 0 && search.constraints.distinctInstance()) {
                return false;
            }
            movable.forEach(task -> room.release(task.footprint()));
            if (!room.fits(footprint)) {
                return false;
            }
            var chosen = new ArrayList<Task>();
            for (Task task : movable) {
                room.take(task.footprint());
                if (!room.fits(footprint)) {
                    room.release(task.footprint());
                    chosen.add(task);
                }
            }
            chosen.forEach(task -> room.take(task.footprint()));
            victims = chosen;
            highest = chosen.stream()
                    .mapToInt(task -> Priority.of(search.state, task))
                    .max()
                    .orElse(0);
            return true;
        }

        Eviction evict() {
            victims.forEach(task -> room.release(task.footprint()));
            movable.removeAll(victims);
            room.take(search.demand.footprint());
            taken++;
            return new Eviction(worker.id(), victims.stream().map(Task::id).toList());
        }

        @Override
        public int compareTo(VictimSelector other) {
            return ORDER.compare(this, other);
        }
    }
}
