package io.gantry.control.kernel.state;

/**
 * The versions of the replicated state: which commands may enter the log, and by which rules they are applied.
 *
 * <p>An installation's level is part of its state, and the leader raises it once all nodes know a higher one. An entry
 * is applied by the rules of the level at which it was written, so all nodes compute the same state, and an old log
 * keeps its meaning. Nodes serve and plan only from {@link #MINIMUM} on, so nothing but apply tests for a lower level.
 */
public enum FeatureLevel {
    V1(1, "0.1.0"),
    V2(2, "0.2.0"),
    V3(3, "0.3.0"),
    V4(4, "0.4.0"),
    V5(5, "0.5.0");

    /** The level of the previous release, which is the only one that runs beside this one. */
    public static final FeatureLevel MINIMUM = V4;

    /** The level of this release. */
    public static final FeatureLevel LATEST = V5;

    /** What each level changes in apply. A constant guards one place in the code, and is never removed. */
    public enum Feature {
        /** The writes of a rejected command are discarded. */
        DISCARD_REJECTED_WRITES(V2),
        /** Quotas are validated. */
        QUOTAS(V2),
        /** Workers that offer Fargate run the tasks of all clusters. */
        FARGATE_POOL(V2),
        /** Task definitions that were stored without their host access requirements get them. */
        HOST_ACCESS_REQUIREMENTS(V2),
        /** A container instance is drained before it is interrupted. */
        DRAIN_BEFORE_INTERRUPTION(V2),
        /** The tasks of a service are registered with its target groups. */
        TARGET_REGISTRATION(V2),
        /** A deployment monitors its alarms. */
        DEPLOYMENT_ALARMS(V2),
        /** A task that exits before it is healthy counts as failed. */
        CRASH_COUNTING(V2),
        /** A service that allows no extra task starts one only when another has stopped. */
        EXCLUSIVE_REPLACEMENT(V2),
        /** A task that is to be replaced counts towards the healthy minimum only if it is healthy. */
        LEAVING_TASK_HEALTH(V2),
        /** The healthy minimum is at most the desired count. */
        CAPPED_HEALTHY_MINIMUM(V2),
        /** A rolling deployment maintains the tasks of the revision that it replaces. */
        SOURCE_REVISION(V2),
        /** A superseded deployment that has never worked wants no tasks. */
        ABANDON_FAILED_DEPLOYMENT(V2),
        /** A service is reconciled again when its tasks would be reported as slow. */
        SLOW_TASK_REPORTS(V2),
        /** A staged deployment starts from the revision that serves, not from the last completed one. */
        SERVING_REVISION_AS_BLUE(V2),
        /** A plan cannot stop the tasks of a removed revision that the healthy minimum needs. */
        HEALTHY_MINIMUM_ACROSS_REVISIONS(V2),
        /** A staged deployment does not wait for the end of tasks that the healthy minimum needs. */
        STAGES_KEEP_NEEDED_TASKS(V2),
        /** A service event names each lifecycle hook that a deployment waits for. */
        HOOK_EVENTS(V2),

        /** An account cannot take the share of a quota that is reserved for others. */
        QUOTA_SHARES(V3),
        /** The same holds for the addresses of load balancers. */
        BALANCER_ADDRESS_SHARES(V3),
        /** A public address stores the account that uses it, and so counts against that account's share. */
        PUBLIC_ADDRESS_OWNERS(V3),
        /** The bytes of each log group are counted. */
        LOG_GROUP_USAGE(V3),
        /** One log group cannot fill the log quota. */
        LOG_GROUP_SHARES(V3),
        /** A log stream that its task never wrote to is deleted. */
        ABANDONED_LOG_STREAMS(V3),
        /** A new copy of an encrypted volume is encrypted. */
        VOLUME_ENCRYPTION(V3),
        /** A task's new volume is in the zone of its network interface. */
        VOLUME_IN_TASK_ZONE(V3),
        /** Only the new tasks of services that must not run twice are fenced. */
        SELECTIVE_FENCING(V3),
        /** A running task gains or loses its lease when the rules for it change. */
        FENCING_UPDATES(V3),
        /** Tags can turn off the fencing of a task that is retried. */
        SELECTIVE_JOB_FENCING(V3),
        /** A lost task that is told to stop is stopped at once. */
        STOP_LOST_TASKS(V3),
        /** A lost task keeps its address until its worker returns. */
        LOST_TASK_ADDRESSES(V3),
        /** A forced deregistration of a lost worker frees the addresses of its tasks. */
        FORCED_ADDRESS_RELEASE(V3),
        /** A lost worker's row outlasts its deregistration. */
        LOST_WORKER_RETENTION(V3),
        /** A worker that announces its restart has longer to return. */
        ANNOUNCED_RESTARTS(V3),
        /** Failed launches are counted against the worker where they fail. */
        LAUNCH_FAILURES(V3),
        /** The client token of a deregistered container instance registers no new one. */
        SINGLE_USE_REGISTRATION_TOKENS(V3),
        /** A registration with a worker's key keeps its client token. */
        WORKER_KEY_TOKENS(V3),
        /** Two workers cannot have the same tunnel key. */
        UNIQUE_TUNNEL_KEYS(V3),
        /** The revoked keys of terminated machines are deleted. */
        MACHINE_KEY_PRUNING(V3),
        /** A task stores the status that it has reached, which never goes back. */
        MONOTONIC_TASK_STATUS(V3),
        /** A container stores that it was started from a cached image because the pull failed. */
        IMAGE_FALLBACKS(V3),
        /** A task that exceeded its ephemeral storage stops with that reason. */
        STORAGE_STOP_REASON(V3),
        /** A strategy can name a Fargate capacity provider that its cluster does not have. */
        FARGATE_STRATEGY_WITHOUT_ASSOCIATION(V3),
        /** A service's first revision leaves listener rules alone that already serve it. */
        FIRST_REVISION_KEEPS_RULES(V3),
        /** A deployment of CodeDeploy stores its launching principal. */
        CODE_DEPLOY_LAUNCHER(V3),

        /** A task can be placed by a Fargate capacity provider that its cluster does not have. */
        FARGATE_PLACEMENT_WITHOUT_ASSOCIATION(V4),
        /** A task that finds no Fargate worker says why. */
        FARGATE_UNAVAILABLE_REASON(V4),
        /** A service event is repeated if its cause returns after a steady state. */
        REPEATED_CAUSE_EVENTS(V4),
        /** A service event says why a task did not start. */
        START_FAILURE_EVENTS(V4),
        /** A service event reports a task that exits during a deployment. */
        DEPLOYMENT_EXIT_EVENTS(V4),
        /** A staged deployment that supersedes another starts from the revision with the traffic. */
        TRAFFIC_REVISION_AS_BLUE(V4),
        /** A deployment of CodeDeploy starts from the task set with the traffic. */
        TRAFFIC_TASK_SET_AS_ORIGINAL(V4),
        /** A volume can be in Ceph. */
        CEPH_VOLUMES(V4),
        /** A user's task gets no volume or snapshot of a managed service. */
        HIDDEN_VOLUMES(V4),

        /** A quota admits the rows that record a deletion. */
        TOMBSTONES_ABOVE_QUOTA(V5),
        /** A deleted role is recorded, and policies follow a user or role that is deleted or moved. */
        PRINCIPAL_TRACKING(V5),
        /** A volume that must be encrypted gets no copy on a worker that cannot encrypt it. */
        REQUIRED_VOLUME_ENCRYPTION(V5),
        /** An idle target ends its drain, and a deployment that has completed early can still be rolled back. */
        EARLY_COMPLETION(V5);

        private final FeatureLevel since;

        Feature(FeatureLevel since) {
            this.since = since;
        }

        public FeatureLevel since() {
            return since;
        }

        /** Whether an installation at this level applies the rule. */
        public boolean isIn(int level) {
            return since.isIn(level);
        }
    }

    private final int number;
    private final String release;

    FeatureLevel(int number, String release) {
        this.number = number;
        this.release = release;
    }

    /** The release that introduced this level. */
    public String release() {
        return release;
    }

    /** The stored form. A log or a node can name a higher number than this release knows. */
    public int number() {
        return number;
    }

    /** Whether an installation at {@code level} has reached this one. */
    public boolean isIn(int level) {
        return level >= number;
    }
}
