package io.gantry.control.services.ecs.core.reconcile;

import io.gantry.common.model.TaskId;
import io.gantry.common.model.WorkerId;
import io.gantry.control.kernel.state.FeatureLevel.Feature;
import io.gantry.control.services.ecs.core.state.ClusterState;
import io.gantry.control.services.ecs.core.state.Deployment;
import io.gantry.control.services.ecs.core.state.Service;
import io.gantry.control.services.ecs.core.state.SuspectedWorker;
import io.gantry.control.services.ecs.core.state.Task;
import io.gantry.control.services.ecs.core.state.Task.Health;
import io.gantry.control.services.ecs.core.state.Task.Status;
import io.gantry.control.services.ecs.core.state.TaskTargets;
import io.gantry.control.services.ecs.core.state.Worker;
import java.util.Comparator;
import java.util.HashSet;
import java.util.List;
import java.util.Set;
import java.util.function.Function;
import java.util.function.Predicate;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/**
 * The live tasks of a service, grouped for reconciliation. Lost tasks count neither as healthy nor towards the maximum.
 *
 * @param current those of the primary deployment, where they may stay
 * @param viable the current ones that have not failed their health checks
 * @param leaving those that have to be replaced: of earlier deployments, or on draining or suspected container
 *     instances
 * @param draining the draining container instances among those of the tasks
 * @param nowMillis the time at which they are counted
 * @param lost those whose worker is lost, and that have not been replaced
 * @param waiting those on draining container instances whose turn to be replaced has not come
 * @param stopping those that were told to stop and have not yet; in no other group
 * @param unreachable those that are replaced because their worker is suspected
 * @param level the feature level, which decides by which rules they are counted
 */
public record ServiceTasks(
        Service service,
        List<Task> current,
        List<Task> viable,
        List<Task> leaving,
        Set<WorkerId> draining,
        long nowMillis,
        List<Task> lost,
        Set<TaskId> waiting,
        List<Task> stopping,
        Set<TaskId> unreachable,
        int level) {
    /**
     * A task without health checks counts as healthy so long after it reached RUNNING.
     *
     * @see <a
     *     href="https://docs.aws.amazon.com/AmazonECS/latest/APIReference/API_DeploymentConfiguration.html">minimumHealthyPercent</a>
     */
    public static final long UNCHECKED_HEALTHY_MILLIS = 40_000;

    /** Longer than the longest stop timeout of a Fargate task. */
    public static final long OVERDUE_STOP_MILLIS = 150_000;

    public ServiceTasks {
        current = List.copyOf(current);
        viable = List.copyOf(viable);
        leaving = List.copyOf(leaving);
        draining = Set.copyOf(draining);
        lost = List.copyOf(lost);
        waiting = Set.copyOf(waiting);
        stopping = List.copyOf(stopping);
        unreachable = Set.copyOf(unreachable);
    }

    /** Counts the tasks of a service in a state. */
    public static ServiceTasks of(ClusterState state, Service service) {
        return of(state, service, state.aliveOf(service.key()), state.workers()::get, state.nowMillis());
    }

    /**
     * Counts {@code tasks}, which may hold stopped ones.
     *
     * @param state tells what else runs on their container instances
     * @param workers their container instances as they are by now
     */
    public static ServiceTasks of(
            ClusterState state,
            Service service,
            Stream<Task> tasks,
            Function<WorkerId, @Nullable Worker> workers,
            long nowMillis) {
        List<Task> alive =
                tasks.filter(task -> task.alive() && isOf(service, task)).toList();
        List<Task> all = alive.stream().filter(Task::wanted).toList();
        List<Task> wanted = all.stream().filter(task -> !task.lost()).toList();
        var draining = new HashSet<WorkerId>();
        var waiting = new HashSet<TaskId>();
        wanted.stream()
                .map(Task::worker)
                .distinct()
                .flatMap(id -> Stream.ofNullable(workers.apply(id)))
                .filter(worker -> worker.status() == Worker.Status.DRAINING)
                .forEach(worker -> {
                    draining.add(worker.id());
                    waiting.addAll(Drains.waiting(state, worker, nowMillis));
                });
        Set<TaskId> unreachable = wanted.stream()
                .filter(task -> isUnreachable(state, task))
                .map(Task::id)
                .collect(Collectors.toSet());
        Predicate<Task> stays = task -> isStaying(
                task,
                service,
                (draining.contains(task.worker()) && !waiting.contains(task.id())) || unreachable.contains(task.id()));
        List<Task> current = wanted.stream().filter(stays).toList();

        return new ServiceTasks(
                service,
                current,
                current.stream()
                        .filter(task -> !isFailing(task, service, nowMillis))
                        .toList(),
                wanted.stream().filter(stays.negate()).toList(),
                draining,
                nowMillis,
                all.stream().filter(Task::lost).toList(),
                waiting,
                alive.stream()
                        .filter(task -> !task.wanted() && !task.lost())
                        .filter(task -> !isAbandoned(task, service, workers.apply(task.worker()), nowMillis))
                        .toList(),
                unreachable,
                state.level());
    }

    private static boolean isUnreachable(ClusterState state, Task task) {
        SuspectedWorker suspected = state.state().get(SuspectedWorker.TABLE, task.worker());
        return suspected != null && suspected.replaced().contains(task.id());
    }

    /** An impaired worker may never confirm a stop. Only a task that must not overlap its replacement is waited for. */
    private static boolean isAbandoned(Task task, Service service, @Nullable Worker worker, long nowMillis) {
        return worker != null
                && worker.impaired()
                && (task.last() == Status.PENDING || nowMillis - task.times().stoppingAt() >= OVERDUE_STOP_MILLIS)
                && service.maximum() > 1
                && (task.loss() == null || !task.loss().wantsLease())
                && task.footprint().volume() == null;
    }

    /** Side by side, each revision or task set counts its own tasks alone. */
    private static boolean isOf(Service service, Task task) {
        return !service.byLanes()
                || service.deployments().stream().anyMatch(each -> each.number() == task.deployment());
    }

    /**
     * Whether a task is one that the service wants where it is, or else has to be replaced. When the primary deployment
     * has failed for good, all that still runs stays.
     */
    boolean stays(Task task) {
        return isStaying(task, service, isDrained(task) || unreachable.contains(task.id()));
    }

    /** Whether it is the task's turn to leave a draining container instance. */
    boolean isDrained(Task task) {
        return draining.contains(task.worker()) && !waiting.contains(task.id());
    }

    /** Tasks that should run, of all revisions. */
    Stream<Task> all() {
        return Stream.concat(current.stream(), leaving.stream());
    }

    private static boolean isStaying(Task task, Service service, boolean driven) {
        return !service.deployments().isEmpty()
                && (task.deployment() == service.primary().number()
                        || service.primary().stalled())
                && !driven;
    }

    /** Tasks that are running or pending and not about to stop. */
    public int alive() {
        return current.size() + leaving.size();
    }

    public boolean has(Feature feature) {
        return feature.isIn(level);
    }

    /** Whether the maximum allows no extra task, so that one starts only when another has stopped. */
    public boolean isExclusive() {
        return has(Feature.EXCLUSIVE_REPLACEMENT) && service.maximum() <= service.desiredCount();
    }

    /** How many more tasks the maximum allows. */
    public int room() {
        return service.maximum() - alive() - (isExclusive() ? stopping.size() : 0);
    }

    /** Tasks that count towards the healthy minimum. */
    public int healthy() {
        return Math.toIntExact(all().filter(this::healthy).count());
    }

    /** Whether a task counts towards the healthy minimum. */
    public boolean healthy(Task task) {
        return (has(Feature.LEAVING_TASK_HEALTH) || stays(task)) ? TaskHealth.isHealthy(task, nowMillis) : runs(task);
    }

    /** Healthy tasks of one deployment. */
    public long healthyOf(Deployment deployment) {
        return all().filter(task -> task.deployment() == deployment.number() && healthy(task))
                .count();
    }

    /** Ranks deployments by their healthy tasks; among equals, the completed one is highest. */
    public Comparator<Deployment> byHealthyTasks() {
        return Comparator.comparingLong(this::healthyOf)
                .thenComparing(each -> each.number() == service.course().completed())
                .thenComparingInt(Deployment::running);
    }

    int presumedHealthy() {
        return Math.toIntExact(all().filter(this::presumedHealthy).count());
    }

    /**
     * Whether a task is healthy, or is leaving and too young to tell while its revision is not known to be broken. Such
     * a task is kept until a healthy one replaces it, but makes up for none.
     */
    boolean presumedHealthy(Task task) {
        if (healthy(task)) {
            return true;
        }
        Deployment deployment = service.deployment(task.deployment());
        return !stays(task) && runs(task) && deployment != null && SourceRevision.isEligible(deployment);
    }

    static boolean runs(Task task) {
        return task.last() == Status.RUNNING && !isUnhealthy(task);
    }

    /**
     * Tasks that the scheduler must leave running. Where a deployment goes a few tasks at a time, no more of the
     * earlier ones than those few may be gone.
     */
    public int minimumHealthy() {
        // Above the desired count, the last old tasks could never stop.
        int share = has(Feature.CAPPED_HEALTHY_MINIMUM)
                ? Math.min(service.minimumHealthy(), service.desiredCount())
                : service.minimumHealthy();
        Integer most = maxParallel();
        return most == null ? share : Math.max(share, service.desiredCount() - most);
    }

    /** How many tasks may be started before those that were started have proved healthy. */
    public int startable() {
        Integer max = maxParallel();
        if (max == null) {
            return Integer.MAX_VALUE;
        }
        long beginning = viable().stream().filter(task -> !healthy(task)).count();
        return Math.toIntExact(Math.max(0, max - beginning));
    }

    /** How many tasks a deployment that is under way may start at a time; null for any number. */
    private @Nullable Integer maxParallel() {
        return !service.deployments().isEmpty() && service.primary().rollout() == Deployment.Rollout.IN_PROGRESS
                ? service.maxParallel()
                : null;
    }

    /** Tasks that the primary deployment lacks; unhealthy and leaving ones count as missing. */
    public int missing() {
        return Math.max(0, service.desiredCount() - viable().size());
    }

    /** Tasks beyond the desired count that have to prove healthy before others go for them. */
    private int unproved() {
        long unproved = viable().stream()
                .filter(task -> task.provision().balancing() && !healthy(task))
                .count();
        return Math.clamp(service.maximum() - service.desiredCount(), 0, (int) unproved);
    }

    /** Viable tasks beyond the desired count; unhealthy ones are not surplus, but are replaced. */
    public int excess() {
        return Math.max(0, viable().size() - unproved() - service.desiredCount());
    }

    /** Whether it has to be replaced as its health checks say that it does not work. */
    public boolean failing(Task task) {
        return isFailing(task, service, nowMillis);
    }

    private static boolean isFailing(Task task, Service service, long nowMillis) {
        return isUnhealthy(task) && nowMillis - task.times().startedAt() >= service.graceMillis();
    }

    /** Whether its health checks say that it does not work. */
    public static boolean isUnhealthy(Task task) {
        return task.last() == Status.RUNNING
                && (task.health() == Health.UNHEALTHY || task.hasTargets(TaskTargets.State.UNHEALTHY));
    }

    /** Whether the scheduler has to leave a task alone; failed health checks end any protection. */
    boolean isProtected(Task task) {
        return task.isProtected(nowMillis) && !failing(task);
    }

    /**
     * How many unhealthy tasks of the primary deployment may go because others have proved healthy in their place, or
     * because their replacements have turned out unhealthy as well.
     *
     * @see <a href="https://docs.aws.amazon.com/AmazonECS/latest/developerguide/ecs_services.html">How ECS replaces
     *     unhealthy tasks</a>
     */
    public int replaced() {
        int proved = Math.toIntExact(current.stream().filter(this::healthy).count());
        int unhealthy = current.size() - viable().size();
        return Math.clamp(proved + unhealthy - service.desiredCount(), 0, unhealthy);
    }
}
