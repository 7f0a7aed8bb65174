package io.gantry.control.services.ecs.core.state;

import io.gantry.control.kernel.state.Deadline;

/** The deadlines of ECS. Their order is part of the stored format, so append new ones. */
public enum EcsDeadline implements Deadline.Kind {
    /** Reconcile the service {@code cluster/name} again. */
    LOOK_AT_SERVICE,
    /** Forget a stopped task, by its id. */
    FORGET_TASK,
    /** Forget an inactive service, {@code cluster/name}. */
    FORGET_SERVICE,
    /** Forget an inactive cluster, by its name. */
    FORGET_CLUSTER,
    /** Forget an inactive container instance, by its id. */
    FORGET_WORKER,
    /** Forget a client token, {@code scope value} separated by a space. */
    FORGET_TOKEN,
    /** The protection of a task, by its id, is over. */
    END_PROTECTION,
    /** Forget a service deployment, {@code cluster/name id}. */
    FORGET_SERVICE_DEPLOYMENT,
    /** Forget a deleted capacity provider, by its name. */
    FORGET_CAPACITY_PROVIDER,
    /** Reconcile the balance of a cluster's services, by its name, after its container instances changed. */
    LOOK_AT_ZONES,
    /** The capacity of a container instance, by its id, is taken back. */
    INTERRUPT_WORKER,
    /** Forget a deleted task definition, {@code family:revision}, once nothing needs it. */
    FORGET_TASK_DEFINITION,
    /** A task, by its id, has waited for a place for long enough. */
    END_WAIT,
    /** A task, by its id, has run for long enough. */
    END_RUN,
    /** A task, by its id, that was held back may be placed. */
    LOOK_AT_JOB,
    /** Forget a deployment of a managed daemon, {@code cluster/name id}. */
    FORGET_DAEMON_DEPLOYMENT,
    /** The time to empty a container instance, by its id, is over. */
    END_DRAIN,
    /** More tasks of a container instance, by its id, may be moved. */
    LOOK_AT_DRAIN,
    /** A task, by its id, left Cloud Map long enough ago to be stopped. */
    END_DEREGISTRATION,
    /** A task, by its id, has had the time to finish its Service Connect requests. */
    END_SERVICE_CONNECT_DRAIN,
    /** A container instance, by its id, has been impaired for too long to keep its pending tasks. */
    STOP_PENDING_TASKS,
    /** A failing container instance, by its id, may get a trial task. */
    END_EXCLUSION,
    /** Forget {@link LaunchFailures}, by their key. */
    FORGET_LAUNCH_FAILURES;

    @Override
    @SuppressWarnings("EnumOrdinal") // Feature level 1 sorts by it.
    public int order() {
        return ordinal();
    }
}
