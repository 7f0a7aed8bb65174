package io.gantry.control.services.ecs.core.reconcile;

import io.gantry.common.model.IdSource;
import io.gantry.common.model.TaskId;
import io.gantry.control.services.ecs.core.capacity.Capacity;
import io.gantry.control.services.ecs.core.capacity.Split;
import io.gantry.control.services.ecs.core.command.ServiceCommand.CommitPlan;
import io.gantry.control.services.ecs.core.command.TaskCommand.Launch;
import io.gantry.control.services.ecs.core.command.TaskCommand.Start;
import io.gantry.control.services.ecs.core.reconcile.ZoneBalance.Move;
import io.gantry.control.services.ecs.core.schedule.Constraints;
import io.gantry.control.services.ecs.core.schedule.Demand;
import io.gantry.control.services.ecs.core.schedule.Preemption;
import io.gantry.control.services.ecs.core.schedule.Preference;
import io.gantry.control.services.ecs.core.schedule.SplitPlan;
import io.gantry.control.services.ecs.core.state.ClusterState;
import io.gantry.control.services.ecs.core.state.Service;
import io.gantry.control.services.ecs.core.state.Task;
import io.gantry.control.services.ecs.core.state.TaskDefinitionRow;
import io.gantry.control.services.ecs.core.state.TaskVolume;
import io.gantry.control.services.ecs.core.volume.VolumeSelector;
import java.util.ArrayList;
import java.util.Collections;
import java.util.Iterator;
import java.util.List;
import java.util.random.RandomGenerator;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;
import software.amazon.awssdk.services.ecs.model.CapacityProviderStrategyItem;

/** Compares a service's desired and actual tasks, and proposes the next step. */
public final class Reconciler {
    /**
     * The limit of starts per step: large enough to keep scans of all container instances rare, small enough for one
     * log entry that does not delay other commands.
     */
    static final int MAX_STARTS = 1_000;

    private final ClusterState state;
    private final Service service;
    private final ServiceTasks serviceTasks;
    private final @Nullable SourceRevision source;
    private final IdSource ids;
    private final RandomGenerator random;
    private final PullWait pulls;

    /**
     * The result of reconciling a service.
     *
     * @param plan its next step, null if there is nothing to do now
     * @param missing tasks that it lacks and that cannot be started now; 0 with a next step
     */
    public record Result(@Nullable CommitPlan plan, int missing) {
        private static final Result NOTHING = new Result(null, 0);
    }

    private Reconciler(ClusterState state, Service service, IdSource ids, RandomGenerator random, PullWait pulls) {
        this.pulls = pulls;
        this.state = state;
        this.service = service;
        this.serviceTasks = ServiceTasks.of(state, service);
        this.source = SourceRevision.of(serviceTasks);
        this.ids = ids;
        this.random = random;
    }

    /**
     * The next step of a service's roll-out, or null when there is nothing to do now. The rule is that of ECS's rolling
     * update: start up to maximumPercent, stop down to minimumHealthyPercent.
     */
    public static @Nullable CommitPlan next(ClusterState state, Service service, IdSource ids, RandomGenerator random) {
        return reconcile(state, service, ids, random, PullWait.NONE).plan();
    }

    /** Like {@link #next}, but may wait for pulls, and also reports how many tasks are missing. */
    public static Result reconcile(
            ClusterState state, Service service, IdSource ids, RandomGenerator random, PullWait pulls) {
        if (!service.active()) {
            return Result.NOTHING;
        }
        if (service.daemon()) {
            CommitPlan plan = DaemonPlan.next(state, service, ids);
            return plan == null
                    ? new Result(null, new Reconciler(state, service, ids, random, pulls).missing())
                    : new Result(plan, 0);
        }
        List<Service> lanes = new ArrayList<>(Lanes.of(service));
        if (lanes.size() > 1) {
            // One that keeps planning must not keep the others waiting.
            Collections.rotate(lanes, random.nextInt(lanes.size()));
        }
        int missing = 0;
        for (Service lane : lanes) {
            var reconciler = new Reconciler(state, lane, ids, random, pulls);
            CommitPlan plan = reconciler.next();
            if (plan != null) {
                return new Result(plan, 0);
            }
            missing += reconciler.missing();
        }
        return new Result(null, missing);
    }

    /** A deployment that has failed wants no more tasks. */
    private int missing() {
        return (service.primary().stalled() ? 0 : serviceTasks.missing()) + replacements();
    }

    private int replacements() {
        return source == null ? 0 : source.startable();
    }

    private @Nullable CommitPlan next() {
        CommitPlan replacing = source == null ? null : replace(source);
        if (replacing != null && source != null && source.hasPriority()) {
            return replacing;
        }
        CommitPlan plan = advance();
        return plan == null ? replacing : plan;
    }

    /** Starts the tasks that an earlier revision has lost. */
    private @Nullable CommitPlan replace(SourceRevision from) {
        int count = from.startable();
        TaskDefinitionRow definition =
                state.taskDefinitions().get(from.deployment().taskDefinition());
        if (count == 0 || definition == null) {
            return null;
        }
        Service earlier = from.asService(state);
        long number = from.deployment().number();
        List<Task> own =
                serviceTasks.all().filter(task -> task.deployment() == number).toList();
        SplitPlan plan = SplitPlan.of(state, demand(state, earlier, definition, count), split(earlier, own), random);
        String eventMessage = plan.unplaced() > 0 ? unplaced(earlier, plan) : null;
        if (plan.places().isEmpty()
                && (eventMessage == null || service.hasRecentEvent(eventMessage, state.nowMillis()))) {
            return null;
        }
        return new CommitPlan(
                service.key(),
                service.version(),
                Launches.of(state, earlier, definition),
                starts(earlier, plan, definition, false),
                List.of(),
                eventMessage,
                number,
                List.of(),
                plan.unplaced() > 0 ? plan.reasonCode(state, Launches.launchType(earlier.spec())) : null,
                null);
    }

    /** The next step of the primary deployment. */
    private @Nullable CommitPlan advance() {
        TaskDefinitionRow definition =
                state.taskDefinitions().get(service.primary().taskDefinition());
        if (definition == null) {
            return null;
        }
        Launch launch = Launches.of(state, service, definition);
        int count = Math.max(0, startsNow());
        Stops chosen = Stops.of(state, serviceTasks, stopCandidates().toList(), count > 0, random);
        List<TaskId> stops = chosen.tasks();
        SplitPlan moved = count > 0 || !stops.isEmpty() ? null : moved(definition);
        SplitPlan plan = moved == null
                ? SplitPlan.of(
                        state, demand(state, service, definition, count), split(service, serviceTasks.viable()), random)
                : moved;
        List<Start> starts = starts(service, plan, definition, moved != null);
        Preemption preemption = moved == null ? preemption(plan) : Preemption.NONE;
        String eventMessage =
                chosen.obstacle() != null ? chosen.obstacle() : eventMessage(plan, stops, preemption.coveredTasks());
        boolean isRecent = eventMessage != null && service.hasRecentEvent(eventMessage, state.nowMillis());
        if (starts.isEmpty()
                && stops.isEmpty()
                && preemption.evictions().isEmpty()
                // Any plan gives up the lost tasks that the service no longer needs.
                && serviceTasks.lost().size() <= serviceTasks.missing()
                && (eventMessage == null || isRecent)) {
            return null;
        }
        return new CommitPlan(
                service.key(),
                service.version(),
                launch,
                starts,
                stops,
                eventMessage,
                Lanes.number(service),
                preemption.evictions(),
                plan.unplaced() > preemption.coveredTasks()
                        ? plan.reasonCode(state, Launches.launchType(service.spec()))
                        : null,
                chosen.reservation());
    }

    private Preemption preemption(SplitPlan plan) {
        if (plan.shortages().isEmpty()) {
            return Preemption.NONE;
        }
        long soon = state.aliveOf(service.key()).filter(task -> !task.wanted()).count();
        return Preemption.plan(state, plan.shortages(), plan.places(), Math.toIntExact(soon), random);
    }

    private List<Start> starts(Service service, SplitPlan plan, TaskDefinitionRow definition, boolean balancing) {
        Iterator<TaskId> tasks = ids.tasks(plan.places().size()).iterator();
        return plan.places().stream()
                .map(place -> new Start(
                        tasks.next(),
                        place.worker(),
                        Launches.containers(definition, ids),
                        Launches.provision(service, place.provider(), balancing)))
                .toList();
    }

    static Demand demand(ClusterState state, Service service, TaskDefinitionRow definition, int count) {
        return new Demand(
                service.key().cluster(),
                Launches.footprint(state, service, definition),
                count,
                service.key().group(),
                Constraints.all(definition.definition(), service.spec().placementConstraints()),
                service.spec().placementStrategy(),
                Capacity.of(Launches.launchType(service.spec()), null),
                Preference.of(service.tags(), state.clusters().get(service.key().cluster())));
    }

    /** Places beyond the desired count, so that others can go: of zones first, then of container instances. */
    private @Nullable SplitPlan moved(TaskDefinitionRow definition) {
        Move move = ZoneBalance.next(state, serviceTasks, definition);
        return move == null
                ? Rebalance.next(state, serviceTasks, demand(state, service, definition, 1), random)
                : SplitPlan.of(
                        state, demand(state, service, definition, move.count()).on(move.capacity()), random);
    }

    /** The tasks of one deployment count, so that it keeps the ratio by itself. */
    static @Nullable Split split(Service service, List<Task> tasks) {
        List<CapacityProviderStrategyItem> strategy = service.spec().capacityProviderStrategy();
        return strategy.isEmpty() ? null : Split.of(strategy, tasks);
    }

    /** Unhealthy tasks are replaced before they are stopped, as far as the maximum lets us. */
    private int startsNow() {
        if (service.primary().stalled() || state.nowMillis() < service.primary().notBeforeMillis()) {
            return 0;
        }
        return Math.min(
                Math.min(MAX_STARTS, serviceTasks.startable()),
                Math.min(serviceTasks.missing(), serviceTasks.room() - replacements()));
    }

    /**
     * Surplus tasks first, then unhealthy ones (one at a time if there is no room for replacements), then those that
     * have to be replaced.
     */
    private Stream<Task> stopCandidates() {
        boolean lacks =
                service.primary().stalled() ? source != null && source.missing() > 0 : serviceTasks.missing() > 0;
        boolean stuck = lacks && service.maximum() <= serviceTasks.alive();
        int maxUnhealthy = stuck ? Math.max(1, serviceTasks.replaced()) : serviceTasks.replaced();
        var order = new StopOrder(state, serviceTasks, random);
        Stream<Task> surplus = serviceTasks.excess() == 0 ? Stream.of() : surplus(order);
        Stream<Task> unhealthy = maxUnhealthy == 0 ? Stream.of() : order.unhealthy();
        Stream<Task> leaving =
                serviceTasks.leaving().isEmpty() ? Stream.of() : pulls.stoppable(serviceTasks, order.leaving());
        return Stream.of(surplus, unhealthy.limit(maxUnhealthy), leaving).flatMap(tasks -> tasks);
    }

    /** By capacity providers, then by zones if they are to be even, then as strategies say. */
    private Stream<Task> surplus(StopOrder order) {
        List<Task> stopOrder =
                ZoneBalance.mostCrowdedFirst(state, service, order.surplus().toList(), serviceTasks.viable());
        return Split.surplus(
                service.spec().capacityProviderStrategy(), stopOrder, serviceTasks.viable(), serviceTasks.excess())
                .stream();
    }

    private @Nullable String eventMessage(SplitPlan plan, List<TaskId> stops, int helped) {
        if (plan.unplaced() > helped) {
            return unplaced(service, plan);
        }
        String aboutPulls = pulls.event();
        if (aboutPulls != null && !service.hasRecentEvent(aboutPulls, state.nowMillis())) {
            return aboutPulls;
        }
        return !stops.isEmpty() || !plan.places().isEmpty() || helped > 0
                ? null
                : RolloutBlockers.unreported(state, serviceTasks);
    }

    private String unplaced(Service service, SplitPlan plan) {
        TaskDefinitionRow definition =
                state.taskDefinitions().get(service.primary().taskDefinition());
        TaskVolume volume = definition == null
                ? null
                : Launches.footprint(state, service, definition).volume();
        List<String> obstacles = volume == null ? List.of() : new VolumeSelector(state.state(), volume).obstacles();
        if (!obstacles.isEmpty()) {
            return obstacles.getFirst();
        }
        return "was unable to place a task because no container instance met all of its"
                + " requirements. Reason: "
                + plan.reason(state, Launches.launchType(service.spec()));
    }
}
