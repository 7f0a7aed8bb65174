package io.gantry.control.services.ecs.core.transition;

import io.gantry.common.check.Check;
import io.gantry.common.model.TaskId;
import io.gantry.common.model.WorkerId;
import io.gantry.common.table.SortedTable;
import io.gantry.control.kernel.state.Deadline;
import io.gantry.control.kernel.state.Policy;
import io.gantry.control.kernel.state.Present;
import io.gantry.control.kernel.state.Reply;
import io.gantry.control.kernel.state.Reply.Cause;
import io.gantry.control.kernel.state.Reply.Refused;
import io.gantry.control.kernel.state.Token;
import io.gantry.control.kernel.state.Tx;
import io.gantry.control.services.ecs.core.state.AccountSetting;
import io.gantry.control.services.ecs.core.state.CapacityProvider;
import io.gantry.control.services.ecs.core.state.Cluster;
import io.gantry.control.services.ecs.core.state.ClusterState;
import io.gantry.control.services.ecs.core.state.DaemonInstanceState;
import io.gantry.control.services.ecs.core.state.EcsDeadline;
import io.gantry.control.services.ecs.core.state.EcsTables;
import io.gantry.control.services.ecs.core.state.Family;
import io.gantry.control.services.ecs.core.state.Job;
import io.gantry.control.services.ecs.core.state.JobOf;
import io.gantry.control.services.ecs.core.state.Jobs;
import io.gantry.control.services.ecs.core.state.ManagedDaemon;
import io.gantry.control.services.ecs.core.state.ManagedDefinition;
import io.gantry.control.services.ecs.core.state.ManagedDeployment;
import io.gantry.control.services.ecs.core.state.ManagedRevision;
import io.gantry.control.services.ecs.core.state.Service;
import io.gantry.control.services.ecs.core.state.ServiceDeployment;
import io.gantry.control.services.ecs.core.state.ServiceKey;
import io.gantry.control.services.ecs.core.state.ServiceRevision;
import io.gantry.control.services.ecs.core.state.Task;
import io.gantry.control.services.ecs.core.state.TaskDefinitionKey;
import io.gantry.control.services.ecs.core.state.TaskDefinitionRow;
import io.gantry.control.services.ecs.core.state.TaskOf;
import io.gantry.control.services.ecs.core.state.TokenUse;
import io.gantry.control.services.ecs.core.state.Worker;
import java.util.Collections;
import java.util.TreeMap;
import java.util.TreeSet;
import org.jspecify.annotations.Nullable;

/** Writes the ECS tables in a {@link Tx}. Reads see the changes already made. */
final class Transaction implements Tx.Participant {
    /** How long clients may repeat a request with a token, as in ECS. */
    static final long TOKEN_KEPT_MILLIS = 24L * 60 * 60 * 1000;

    final Tx tx;
    final ClusterState before;
    final long sequence;
    final long nowMillis;

    private final TreeSet<ServiceKey> touchedServices = new TreeSet<>();
    private final TreeSet<WorkerId> touchedWorkers = new TreeSet<>();
    private final TreeMap<TaskId, WorkerId> touchedTasks = new TreeMap<>();
    private final TreeSet<TaskId> touchedJobs = new TreeSet<>();
    private final TargetEvents targetEvents = new TargetEvents();
    private final ServiceEdits services;
    private final JobEdits jobs;
    private @Nullable DeadlineEdits deadlines;

    private Transaction(Tx tx) {
        this.tx = tx;
        this.before = ClusterState.of(tx.before());
        this.sequence = tx.sequence();
        this.nowMillis = tx.nowMillis();
        this.services = new ServiceEdits(this);
        this.jobs = new JobEdits(this);
    }

    static Transaction of(Tx tx) {
        return tx.participant(Transaction.class, Transaction::new);
    }

    SortedTable.Editor<String, Cluster> clusterRows() {
        return tx.editor(EcsTables.CLUSTERS);
    }

    SortedTable.Editor<String, Family> familyRows() {
        return tx.editor(EcsTables.FAMILIES);
    }

    SortedTable.Editor<TaskDefinitionKey, TaskDefinitionRow> taskDefinitionRows() {
        return tx.editor(EcsTables.TASK_DEFINITIONS);
    }

    SortedTable.Editor<ServiceKey, Service> serviceRows() {
        return tx.editor(EcsTables.SERVICES);
    }

    /** Stores a worker whose status, connection or attributes may have changed, and indexes it. */
    void putWorker(Worker worker) {
        tx.put(EcsTables.WORKERS, worker);
    }

    /** Writes through this editor leave the indexes as they are; see {@link #putWorker}. */
    SortedTable.Editor<WorkerId, Worker> workerRows() {
        return tx.editor(EcsTables.WORKERS);
    }

    SortedTable.Editor<TaskId, Task> taskRows() {
        return tx.editor(EcsTables.TASKS);
    }

    SortedTable.Editor<Token, TokenUse> tokenRows() {
        return tx.editor(EcsTables.TOKENS);
    }

    SortedTable.Editor<ServiceRevision.Key, ServiceRevision> revisionRows() {
        return tx.editor(EcsTables.SERVICE_REVISIONS);
    }

    SortedTable.Editor<ServiceDeployment.Key, ServiceDeployment> serviceDeploymentRows() {
        return tx.editor(EcsTables.SERVICE_DEPLOYMENTS);
    }

    SortedTable.Editor<String, CapacityProvider> capacityProviderRows() {
        return tx.editor(EcsTables.CAPACITY_PROVIDERS);
    }

    SortedTable.Editor<AccountSetting.Key, AccountSetting> accountSettingRows() {
        return tx.editor(EcsTables.ACCOUNT_SETTINGS);
    }

    SortedTable.Editor<TaskId, Job> jobRows() {
        return tx.editor(EcsTables.JOBS);
    }

    SortedTable.Editor<TaskDefinitionKey, ManagedDefinition> daemonDefinitionRows() {
        return tx.editor(EcsTables.DAEMON_DEFINITIONS);
    }

    SortedTable.Editor<ServiceKey, ManagedDaemon> managedDaemonRows() {
        return tx.editor(EcsTables.MANAGED_DAEMONS);
    }

    SortedTable.Editor<ManagedRevision.Key, ManagedRevision> daemonRevisionRows() {
        return tx.editor(EcsTables.DAEMON_REVISIONS);
    }

    SortedTable.Editor<ManagedDeployment.Key, ManagedDeployment> daemonDeploymentRows() {
        return tx.editor(EcsTables.DAEMON_DEPLOYMENTS);
    }

    SortedTable.Editor<DaemonInstanceState.Key, DaemonInstanceState> daemonInstanceRows() {
        return tx.editor(EcsTables.DAEMON_INSTANCES);
    }

    SortedTable.Editor<TaskOf.Cluster, Present> tasksByCluster() {
        return tx.editor(EcsTables.TASKS_BY_CLUSTER);
    }

    SortedTable.Editor<TaskOf.Service, Present> tasksByService() {
        return tx.editor(EcsTables.TASKS_BY_SERVICE);
    }

    SortedTable.Editor<TaskOf.Worker, Present> tasksByWorker() {
        return tx.editor(EcsTables.TASKS_BY_WORKER);
    }

    SortedTable.Editor<ServiceKey, Present> daemons() {
        return tx.editor(EcsTables.DAEMONS);
    }

    SortedTable.Editor<JobOf.Cluster, Present> jobsByCluster() {
        return tx.editor(EcsTables.JOBS_BY_CLUSTER);
    }

    SortedTable.Editor<JobOf.Queue, Present> jobsByQueue() {
        return tx.editor(EcsTables.JOBS_BY_QUEUE);
    }

    ClusterEdits clusters() {
        return new ClusterEdits(this);
    }

    InterruptionEdits interruptions() {
        return new InterruptionEdits(this);
    }

    DrainEdits drains() {
        return new DrainEdits(this);
    }

    FleetEdits fleet() {
        return new FleetEdits(this);
    }

    CapacityEdits capacity() {
        return new CapacityEdits(this);
    }

    ManagedEdits managed() {
        return new ManagedEdits(this);
    }

    ManagedDefinitionEdits managedDefinitions() {
        return new ManagedDefinitionEdits(this);
    }

    TaskDefinitionEdits taskDefinitions() {
        return new TaskDefinitionEdits(this);
    }

    ServiceEdits services() {
        return services;
    }

    JobEdits jobs() {
        return jobs;
    }

    /** Jobs with the changes already made. */
    Jobs jobsSoFar() {
        return Jobs.of(tx);
    }

    TaskEdits tasks() {
        return new TaskEdits(this);
    }

    TargetEdits targets() {
        return new TargetEdits(this, targetEvents);
    }

    ObservationEdits observations() {
        return new ObservationEdits(this);
    }

    WorkerEdits workers() {
        return new WorkerEdits(this);
    }

    ProtectionEdits protections() {
        return new ProtectionEdits(this);
    }

    DeadlineEdits deadlines() {
        if (deadlines == null) {
            deadlines = new DeadlineEdits(this);
        }
        return deadlines;
    }

    Policy policy() {
        return tx.policy();
    }

    void touch(ServiceKey service) {
        touchedServices.add(service);
    }

    void touch(WorkerId worker) {
        touchedWorkers.add(worker);
    }

    /** The task's agent may have to be told of it, or of the room that it leaves. */
    void touch(Task task) {
        touchedTasks.put(task.id(), task.worker());
        touchedWorkers.add(task.worker());
    }

    void touchJob(TaskId job) {
        touchedJobs.add(job);
    }

    /** The cluster if it is there and not deleted, else null. */
    @Nullable Cluster activeCluster(String name) {
        Cluster cluster = clusterRows().get(name);
        return cluster == null || !cluster.active() ? null : cluster;
    }

    Cluster cluster(String name) {
        return Check.present(clusterRows().get(name), name);
    }

    Service service(ServiceKey key) {
        return Check.present(serviceRows().get(key), key);
    }

    Worker worker(WorkerId id) {
        return Check.present(workerRows().get(id), id);
    }

    Task task(TaskId id) {
        return Check.present(taskRows().get(id), id);
    }

    void due(long inMillis, Deadline.Kind kind, Object subject) {
        tx.schedule(nowMillis + inMillis, kind, subject.toString());
    }

    /** Remembers what a token was used for; what is remembered already keeps its end. */
    void remember(TokenUse use, long forMillis) {
        Token token = use.token();
        if (tokenRows().get(token) == null) {
            due(forMillis, EcsDeadline.FORGET_TOKEN, token);
        }
        tokenRows().put(token, use);
    }

    static Reply done() {
        return Reply.DONE;
    }

    static Refused refused(Cause cause, String message) {
        return new Refused(cause, message);
    }

    static Refused noCluster() {
        return refused(Cause.CLUSTER_NOT_FOUND, "Cluster not found.");
    }

    private void updateStatus(ServiceKey key) {
        if (key.isDaemon()) {
            managed().finishDeletion(key);
        } else {
            services.updateStatus(key);
        }
    }

    /** Updates the status of the services that were touched, and announces the dirty keys. */
    @Override
    public void beforeCommit() {
        targetEvents.flush(services.events());
        touchedServices.forEach(this::updateStatus);
        var dirty = new DirtyKeys(
                Collections.unmodifiableSet(touchedServices),
                Collections.unmodifiableSet(touchedWorkers),
                Collections.unmodifiableMap(touchedTasks),
                Collections.unmodifiableSet(touchedJobs));
        if (!dirty.isNothing()) {
            tx.announce(dirty);
        }
    }
}
