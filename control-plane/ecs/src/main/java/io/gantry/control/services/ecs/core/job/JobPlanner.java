package io.gantry.control.services.ecs.core.job;

import io.gantry.common.model.TaskId;
import io.gantry.common.model.WorkerId;
import io.gantry.control.kernel.state.Outcome;
import io.gantry.control.kernel.state.Transitions;
import io.gantry.control.services.ecs.core.command.EcsReply;
import io.gantry.control.services.ecs.core.command.TaskCommand.PlaceJobs;
import io.gantry.control.services.ecs.core.command.TaskCommand.Placing;
import io.gantry.control.services.ecs.core.schedule.Demand;
import io.gantry.control.services.ecs.core.schedule.JobDemand;
import io.gantry.control.services.ecs.core.schedule.Plan;
import io.gantry.control.services.ecs.core.schedule.Planner;
import io.gantry.control.services.ecs.core.state.Cluster;
import io.gantry.control.services.ecs.core.state.ClusterState;
import io.gantry.control.services.ecs.core.state.Job;
import io.gantry.control.services.ecs.core.state.JobTags;
import io.gantry.control.services.ecs.core.state.Jobs;
import io.gantry.control.services.ecs.core.state.Priority;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.random.RandomGenerator;
import org.jspecify.annotations.Nullable;

/**
 * Plans the placement of waiting tasks, by priority and then by age. A task that does not fit lets younger tasks of
 * other kinds pass, but none of its own queue.
 *
 * <p>All container instances are searched only for new tasks and for those that would fit on a changed instance, and
 * only a limited number of times per step. Consecutive equal tasks are planned together.
 */
public final class JobPlanner {
    /** How often all container instances are compared in one step. */
    static final int MAX_PLANS_PER_STEP = 32;

    /** How many tasks are placed in one step. */
    static final int MAX_PLACEMENTS_PER_STEP = 64;

    private final String cluster;
    private final Set<TaskId> changed;
    private final List<WorkerId> changedWorkers;
    private final RandomGenerator random;
    private final Map<Demand, Boolean> fitsByDemand = new HashMap<>();
    private final Set<Demand> full = new HashSet<>();
    private final Set<String> active = new HashSet<>();
    private final Set<String> closed = new HashSet<>();
    private final Map<String, Integer> placed = new HashMap<>();
    private final List<Placing> placings = new ArrayList<>();
    private final Set<TaskId> left = new HashSet<>();
    private final List<Job> batch = new ArrayList<>();
    private ClusterState state;
    private int plans;

    private JobPlanner(
            ClusterState state,
            String cluster,
            Set<TaskId> changed,
            List<WorkerId> changedWorkers,
            RandomGenerator random) {
        this.state = state;
        this.cluster = cluster;
        this.changed = changed;
        this.changedWorkers = changedWorkers;
        this.random = random;
    }

    /**
     * The result of one planning step.
     *
     * @param command null if nothing can be placed
     * @param left tasks to be planned in a later step
     */
    public record Step(@Nullable PlaceJobs command, Set<TaskId> left) {
        public Step {
            left = Set.copyOf(left);
        }
    }

    /**
     * The next step.
     *
     * @param changed tasks that have come to wait, or whose turn may have come
     * @param touched container instances that may have more room than before
     */
    public static Step next(
            ClusterState state, String cluster, Set<TaskId> changed, Set<WorkerId> touched, RandomGenerator random) {
        List<WorkerId> changedWorkers = touched.stream().sorted().toList();
        return new JobPlanner(state, cluster, changed, changedWorkers, random).step();
    }

    private Step step() {
        Jobs jobs = state.jobs();
        jobs.waitingIn(cluster)
                .filter(job -> job.isDue(state.nowMillis()))
                .sorted(byPriority())
                .filter(this::mayBePlaced)
                .forEach(this::consider);
        plan();
        return new Step(placings.isEmpty() ? null : new PlaceJobs(cluster, List.copyOf(placings)), left);
    }

    /** The most important ones first; those alike stay in the order in which they came. */
    private Comparator<Job> byPriority() {
        Cluster row = state.clusters().get(cluster);
        return Comparator.comparingInt(job -> -Priority.of(job.ask().tags(), row));
    }

    /** Whether it may be its turn, and there may be room. */
    private boolean mayBePlaced(Job job) {
        JobTags.Queue queue = job.queue();
        if (queue != null && closed.contains(queue.name())) {
            return false;
        }
        Demand demand = JobDemand.of(state, job, 1);
        boolean worth = hasTurn(queue)
                && !full.contains(demand)
                && (changed.contains(job.id())
                        || (queue != null && active.contains(queue.name()))
                        || fitsByDemand.computeIfAbsent(demand, this::fitsChangedWorker));
        if (queue != null) {
            (worth ? active : closed).add(queue.name());
        }
        return worth;
    }

    private boolean hasTurn(JobTags.@Nullable Queue queue) {
        return queue == null
                || placed.computeIfAbsent(queue.name(), name -> state.jobs().placedOf(cluster, name))
                        < queue.concurrency();
    }

    /** Whether one of the container instances that have changed would do. */
    private boolean fitsChangedWorker(Demand demand) {
        return Planner.hasRoom(state, demand, changedWorkers);
    }

    /** Tasks alike in a row are planned together. */
    private void consider(Job job) {
        if (!batch.isEmpty() && !JobDemand.of(state, batch.getFirst(), 1).equals(JobDemand.of(state, job, 1))) {
            plan();
            if (!mayBePlaced(job)) {
                return;
            }
        }
        if (plans >= MAX_PLANS_PER_STEP || placings.size() + batch.size() >= MAX_PLACEMENTS_PER_STEP) {
            left.add(job.id());
            close(job);
            return;
        }
        batch.add(job);
        JobTags.Queue queue = job.queue();
        if (queue != null) {
            placed.merge(queue.name(), 1, Integer::sum);
        }
    }

    private void plan() {
        if (batch.isEmpty()) {
            return;
        }
        List<Job> jobs = List.copyOf(batch);
        batch.clear();
        plans++;
        Plan plan = Planner.plan(state, JobDemand.of(state, jobs.getFirst(), jobs.size()), random);
        var proposed = new ArrayList<Placing>();
        for (int i = 0; i < plan.places().size(); i++) {
            proposed.add(new Placing(jobs.get(i).id(), plan.places().get(i)));
        }
        List<TaskId> taken = applyToCopy(proposed);
        proposed.stream().filter(each -> taken.contains(each.task())).forEach(placings::add);
        if (taken.size() < jobs.size()) {
            full.add(JobDemand.of(state, jobs.getFirst(), 1));
            jobs.stream().filter(job -> !taken.contains(job.id())).forEach(this::close);
        }
    }

    /** Blocks the later jobs of its queue for this step. */
    private void close(Job job) {
        JobTags.Queue queue = job.queue();
        if (queue != null) {
            closed.add(queue.name());
        }
    }

    /**
     * Applies placements to the planner's copy of the state, so that later plans account for them; returns the accepted
     * tasks.
     */
    private List<TaskId> applyToCopy(List<Placing> proposed) {
        if (proposed.isEmpty()) {
            return List.of();
        }
        Outcome outcome = Transitions.apply(state.state(), new PlaceJobs(cluster, proposed), state.nowMillis());
        state = ClusterState.of(outcome.state());
        return outcome.reply() instanceof EcsReply.Started(List<TaskId> started, var _) ? started : List.of();
    }
}
