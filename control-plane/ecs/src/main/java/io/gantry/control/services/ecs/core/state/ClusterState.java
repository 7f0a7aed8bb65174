package io.gantry.control.services.ecs.core.state;

import io.gantry.common.check.Check;
import io.gantry.common.model.TaskId;
import io.gantry.common.model.WorkerId;
import io.gantry.common.table.SortedTable;
import io.gantry.control.kernel.state.AccountRegion;
import io.gantry.control.kernel.state.Deadline;
import io.gantry.control.kernel.state.FeatureLevel.Feature;
import io.gantry.control.kernel.state.InstallationIdentity;
import io.gantry.control.kernel.state.Policy;
import io.gantry.control.kernel.state.Present;
import io.gantry.control.kernel.state.State;
import io.gantry.control.kernel.state.Token;
import java.util.List;
import java.util.Map;
import java.util.function.BooleanSupplier;
import java.util.function.Consumer;
import java.util.function.Predicate;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/** Reads the ECS tables of one account and region in a {@link State}. */
public record ClusterState(State state) {
    /** The state of a new installation. */
    public static final ClusterState EMPTY = of(State.EMPTY);

    public static ClusterState of(State state) {
        return new ClusterState(state);
    }

    /** How many commands have been applied. */
    public long sequence() {
        return state.sequence();
    }

    public long nowMillis() {
        return state.nowMillis();
    }

    public int level() {
        return state.level();
    }

    public boolean has(Feature feature) {
        return state.has(feature);
    }

    /** Null until the installation has been founded. */
    public @Nullable InstallationIdentity realm() {
        return state.realm();
    }

    public Policy policy() {
        return state.policy();
    }

    public SortedTable<String, Cluster> clusters() {
        return state.get(EcsTables.CLUSTERS);
    }

    public SortedTable<String, Family> families() {
        return state.get(EcsTables.FAMILIES);
    }

    public SortedTable<TaskDefinitionKey, TaskDefinitionRow> taskDefinitions() {
        return state.get(EcsTables.TASK_DEFINITIONS);
    }

    public SortedTable<ServiceKey, Service> services() {
        return state.get(EcsTables.SERVICES);
    }

    public SortedTable<WorkerId, Worker> workers() {
        return state.get(EcsTables.WORKERS);
    }

    public SortedTable<TaskId, Task> tasks() {
        return state.get(EcsTables.TASKS);
    }

    public SortedTable<Token, TokenUse> tokens() {
        return state.get(EcsTables.TOKENS);
    }

    public SortedTable<String, CapacityProvider> capacityProviders() {
        return state.get(EcsTables.CAPACITY_PROVIDERS);
    }

    public SortedTable<AccountSetting.Key, AccountSetting> accountSettings() {
        return state.get(EcsTables.ACCOUNT_SETTINGS);
    }

    public SortedTable<TaskOf.Cluster, Present> tasksByCluster() {
        return state.get(EcsTables.TASKS_BY_CLUSTER);
    }

    public SortedTable<TaskOf.Service, Present> tasksByService() {
        return state.get(EcsTables.TASKS_BY_SERVICE);
    }

    public SortedTable<TaskOf.Worker, Present> tasksByWorker() {
        return state.get(EcsTables.TASKS_BY_WORKER);
    }

    public SortedTable<WorkerOf, Present> workersByCluster() {
        return state.get(EcsTables.WORKERS_BY_CLUSTER);
    }

    public SortedTable<ServiceKey, Present> daemons() {
        return state.get(EcsTables.DAEMONS);
    }

    public SortedTable<Deadline, Present> deadlines() {
        return state.get(Deadline.TABLE);
    }

    /** Revisions and deployments of services. */
    public Releases releases() {
        return new Releases(state.get(EcsTables.SERVICE_REVISIONS), state.get(EcsTables.SERVICE_DEPLOYMENTS));
    }

    /** Tasks that wait for placement or are supervised while they run. */
    public Jobs jobs() {
        return Jobs.of(state);
    }

    /** Daemons that are not services. */
    public ManagedDaemons managed() {
        return ManagedDaemons.of(state);
    }

    /** Whether the installation was founded with this account and region. */
    public boolean isHome(AccountRegion region) {
        return state.isHome(region);
    }

    /** See {@link State#in}. */
    public ClusterState in(AccountRegion region) {
        return of(state.in(region));
    }

    /** See {@link State#everywhere}. */
    public Stream<ClusterState> everywhere() {
        return state.everywhere().map(ClusterState::of);
    }

    /** The same for planners, with container instances as they are expected to be. */
    public ClusterState planning(SortedTable<WorkerId, Worker> expected) {
        return of(state.with(EcsTables.WORKERS, expected));
    }

    /** A task as it is described, also one that has no place; null if there is none. */
    public @Nullable Task described(TaskId id) {
        Task task = tasks().get(id);
        Job job = task == null ? jobs().rows().get(id) : null;
        return job == null ? task : job.shown();
    }

    /** Tasks of a service: living ones in the order in which they were made, then stopped ones. */
    public Stream<Task> tasksOf(ServiceKey service) {
        return keysOf(service).map(key -> task(key.task()));
    }

    /** Tasks of a service that have not stopped, in the order in which they were made. */
    public Stream<Task> aliveOf(ServiceKey service) {
        return keysOf(service).takeWhile(key -> !key.stopped()).map(key -> task(key.task()));
    }

    private Stream<TaskOf.Service> keysOf(ServiceKey service) {
        return tasksByService()
                .streamFrom(TaskOf.Service.first(service))
                .map(Map.Entry::getKey)
                .takeWhile(key -> key.service().equals(service));
    }

    /** Tasks placed on a worker: living ones in the order of their making, then stopped ones. */
    public Stream<Task> tasksOn(WorkerId worker) {
        return keysOn(worker).map(key -> task(key.task()));
    }

    /** Tasks placed on a worker that have not stopped, in the order in which they were made. */
    public Stream<Task> aliveOn(WorkerId worker) {
        return keysOn(worker).takeWhile(key -> !key.stopped()).map(key -> task(key.task()));
    }

    private Stream<TaskOf.Worker> keysOn(WorkerId worker) {
        return tasksByWorker()
                .streamFrom(TaskOf.Worker.first(worker))
                .map(Map.Entry::getKey)
                .takeWhile(key -> key.worker().equals(worker));
    }

    /** Tasks of a cluster that have not stopped, in the order in which they were made. */
    public Stream<Task> aliveIn(String cluster) {
        return tasksIn(cluster, false, TaskOf.NO_TASK);
    }

    /**
     * Tasks of a cluster from {@code from} (inclusive) on, in the order in which they were made.
     *
     * @param stopped whether those that have stopped are meant, or the others
     */
    public Stream<Task> tasksIn(String cluster, boolean stopped, TaskId from) {
        return tasksByCluster()
                .streamFrom(new TaskOf.Cluster(cluster, stopped, from))
                .map(Map.Entry::getKey)
                .takeWhile(key -> key.cluster().equals(cluster) && key.stopped() == stopped)
                .map(key -> task(key.task()));
    }

    /** The same, shown for as long as more are wanted: three times as fast as a stream. */
    public void visitTasksIn(String cluster, boolean stopped, TaskId from, Predicate<Task> more) {
        var found = tasks().lookup();
        tasksByCluster()
                .visit(
                        new TaskOf.Cluster(cluster, stopped, from),
                        (key, _) -> key.stopped() == stopped
                                && key.cluster().equals(cluster)
                                && more.test(Check.present(found.get(key.task()), key.task())));
    }

    /** Workers of a cluster in the order of their ids, inactive ones included. */
    public Stream<Worker> workersOf(String cluster) {
        return keysOf(cluster).map(key -> worker(key.worker()));
    }

    private Stream<WorkerOf> keysOf(String cluster) {
        return workersByCluster()
                .streamFrom(WorkerOf.first(cluster))
                .map(Map.Entry::getKey)
                .takeWhile(key -> key.cluster().equals(cluster));
    }

    /** Active services of a cluster that want a task on each container instance, in the order of their names. */
    public Stream<Service> daemonsOf(String cluster) {
        return daemons()
                .streamFrom(new ServiceKey(cluster, ""))
                .map(Map.Entry::getKey)
                .takeWhile(key -> key.cluster().equals(cluster))
                .map(key -> Check.present(services().get(key), key));
    }

    /**
     * Like {@link #workersOf}, but faster for a cluster with a large share of all workers, for which it scans the table
     * instead of the index.
     */
    public void eachWorkerOf(String cluster, Consumer<Worker> action) {
        eachWorkerOf(cluster, () -> true, action);
    }

    /**
     * The same for some of them.
     *
     * @param choice asked for each, also for some of other clusters
     */
    public void eachWorkerOf(String cluster, BooleanSupplier choice, Consumer<Worker> action) {
        Cluster row = clusters().get(cluster);
        if (row == null || row.instances() < workers().size() / 4) {
            keysOf(cluster).filter(_ -> choice.getAsBoolean()).forEach(key -> action.accept(worker(key.worker())));
            return;
        }
        workers().forEach((id, worker) -> {
            if (choice.getAsBoolean() && worker.cluster().equals(cluster)) {
                action.accept(worker);
            }
        });
    }

    /** Whether a worker may run tasks of a cluster: it is the cluster's, or of the Fargate pool. */
    public boolean serves(Worker worker, String cluster, String launchType) {
        return worker.cluster().equals(cluster)
                || (launchType.equals("FARGATE") && FargatePool.contains(state, worker));
    }

    /** Visits the workers that {@linkplain #serves serve} a cluster. */
    public void eachWorkerFor(String cluster, String launchType, Consumer<Worker> action) {
        if (launchType.equals("FARGATE")) {
            workers().forEach((_, worker) -> {
                if (serves(worker, cluster, launchType)) {
                    action.accept(worker);
                }
            });
        } else {
            eachWorkerOf(cluster, action);
        }
    }

    /** Services of a cluster in the order of their names, inactive ones included. */
    public Stream<Service> servicesOf(String cluster) {
        return services()
                .streamFrom(new ServiceKey(cluster, ""))
                .takeWhile(entry -> entry.getKey().cluster().equals(cluster))
                .map(Map.Entry::getValue);
    }

    /** The revisions of a family in ascending order, inactive ones included. */
    public List<TaskDefinitionRow> revisionsOf(String family) {
        return taskDefinitions()
                .streamFrom(new TaskDefinitionKey(family, 0))
                .takeWhile(entry -> entry.getKey().family().equals(family))
                .map(Map.Entry::getValue)
                .toList();
    }

    /**
     * The contents to which the images of a task's containers are pinned, by the name of the container; empty for a
     * task without service.
     */
    public Map<String, String> imageDigests(Task task) {
        ServiceKey key = task.service();
        if (key != null && key.isDaemon()) {
            ManagedRevision revision = managed().revision(key, task.deployment());
            return revision == null ? Map.of() : revision.imageDigests();
        }
        Service service = key == null ? null : services().get(key);
        Deployment deployment = service == null ? null : service.deployment(task.deployment());
        return deployment == null ? Map.of() : deployment.imageDigests();
    }

    private Task task(TaskId id) {
        Task task = tasks().get(id);
        if (task == null) {
            throw new AssertionError("index names a task that is not there: " + id);
        }
        return task;
    }

    private Worker worker(WorkerId id) {
        Worker worker = workers().get(id);
        if (worker == null) {
            throw new AssertionError("index names a worker that is not there: " + id);
        }
        return worker;
    }
}
