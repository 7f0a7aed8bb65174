package io.gantry.control.services.ecs.core.state;

import io.gantry.common.model.TaskId;
import io.gantry.common.model.WorkerId;
import io.gantry.control.kernel.state.Present;
import io.gantry.control.kernel.state.Schema;
import io.gantry.control.kernel.state.Table;
import io.gantry.control.kernel.state.Token;

/**
 * Declares the tables of ECS. Transitions maintain the indexes by hand, for speed; snapshots rebuild them from these
 * declarations.
 */
public final class EcsTables {
    public static final Table<String, Cluster> CLUSTERS = Table.of("clusters", Cluster.class, Cluster::name);
    public static final Table<String, Family> FAMILIES = Table.of("families", Family.class, Family::name);
    public static final Table<TaskDefinitionKey, TaskDefinitionRow> TASK_DEFINITIONS =
            Table.of("taskDefinitions", TaskDefinitionRow.class, TaskDefinitionRow::key);
    public static final Table<ServiceKey, Service> SERVICES = Table.of("services", Service.class, Service::key);
    public static final Table<WorkerId, Worker> WORKERS = Table.of("workers", Worker.class, Worker::id);
    public static final Table<TaskId, Task> TASKS = Table.of("tasks", Task.class, Task::id);
    public static final Table<Token, TokenUse> TOKENS = Table.of("tokens", TokenUse.class, TokenUse::token);
    public static final Table<ServiceRevision.Key, ServiceRevision> SERVICE_REVISIONS =
            Table.of("serviceRevisions", ServiceRevision.class, ServiceRevision::key);
    public static final Table<ServiceDeployment.Key, ServiceDeployment> SERVICE_DEPLOYMENTS =
            Table.of("serviceDeployments", ServiceDeployment.class, ServiceDeployment::key);
    public static final Table<String, CapacityProvider> CAPACITY_PROVIDERS =
            Table.of("capacityProviders", CapacityProvider.class, CapacityProvider::name);
    public static final Table<AccountSetting.Key, AccountSetting> ACCOUNT_SETTINGS =
            Table.of("accountSettings", AccountSetting.class, AccountSetting::key);
    public static final Table<TaskId, Job> JOBS = Table.of("jobs", Job.class, Job::id);
    public static final Table<TaskDefinitionKey, ManagedDefinition> DAEMON_DEFINITIONS =
            Table.of("daemonTaskDefinitions", ManagedDefinition.class, ManagedDefinition::key);
    public static final Table<ServiceKey, ManagedDaemon> MANAGED_DAEMONS =
            Table.of("managedDaemons", ManagedDaemon.class, ManagedDaemon::key);
    public static final Table<ManagedRevision.Key, ManagedRevision> DAEMON_REVISIONS =
            Table.of("daemonRevisions", ManagedRevision.class, ManagedRevision::key);
    public static final Table<ManagedDeployment.Key, ManagedDeployment> DAEMON_DEPLOYMENTS =
            Table.of("daemonDeployments", ManagedDeployment.class, ManagedDeployment::key);
    public static final Table<DaemonInstanceState.Key, DaemonInstanceState> DAEMON_INSTANCES =
            Table.of("daemonPosts", DaemonInstanceState.class, DaemonInstanceState::key);

    public static final Table<TaskOf.Cluster, Present> TASKS_BY_CLUSTER =
            TASKS.index("tasksByCluster", TaskOf.Cluster::of);
    public static final Table<TaskOf.Service, Present> TASKS_BY_SERVICE = TASKS.index(
            "tasksByService", task -> task.service() == null ? null : TaskOf.Service.of(task.service(), task));
    public static final Table<TaskOf.Worker, Present> TASKS_BY_WORKER =
            TASKS.index("tasksByWorker", task -> TaskOf.Worker.of(task.worker(), task));
    public static final Table<WorkerOf, Present> WORKERS_BY_CLUSTER =
            WORKERS.index("workersByCluster", worker -> new WorkerOf(worker.cluster(), worker.id()));
    static final Table<WorkerInZone, Present> WORKERS_BY_ZONE = WORKERS.index("workersByZone", WorkerInZone::ofCluster);
    static final Table<WorkerInZone, Present> POOL_BY_ZONE = WORKERS.index("poolByZone", WorkerInZone::ofPool);
    public static final Table<ServiceKey, Present> DAEMONS =
            SERVICES.index("daemons", service -> service.active() && service.daemon() ? service.key() : null);
    public static final Table<JobOf.Cluster, Present> JOBS_BY_CLUSTER = JOBS.index("jobsByCluster", JobOf.Cluster::of);
    public static final Table<JobOf.Queue, Present> JOBS_BY_QUEUE = JOBS.index("jobsByQueue", JobOf.Queue::of);

    private EcsTables() {}

    public static void declare(Schema.Builder schema) {
        schema.tables(
                CLUSTERS,
                FAMILIES,
                TASK_DEFINITIONS,
                SERVICES,
                WORKERS,
                TASKS,
                TOKENS,
                SERVICE_REVISIONS,
                SERVICE_DEPLOYMENTS,
                CAPACITY_PROVIDERS,
                ACCOUNT_SETTINGS,
                JOBS,
                DAEMON_DEFINITIONS,
                MANAGED_DAEMONS,
                DAEMON_REVISIONS,
                DAEMON_DEPLOYMENTS,
                DAEMON_INSTANCES,
                LaunchFailures.TABLE);
        schema.quota(CLUSTERS, 10_000, "ClientException")
                .quota(SERVICES, 50_000, "ClientException")
                .quota(WORKERS, 50_000, "ClientException")
                .quota(TASK_DEFINITIONS, 1_000_000, "LimitExceededException")
                .quota(CAPACITY_PROVIDERS, 10_000, "LimitExceededException")
                .quota(ACCOUNT_SETTINGS, 10_000, "ClientException")
                .quota(DAEMON_DEFINITIONS, 1_000_000, "LimitExceededException")
                .quota(MANAGED_DAEMONS, 10_000, "ClientException");
    }
}
