package io.gantry.control.kernel.state;

/** The result of a command. Each service declares further replies in the {@link Schema}. */
public interface Reply {
    /** Shared, because recent replies are kept for retries. */
    Reply DONE = new Done();

    /** The command was applied. */
    record Done() implements Reply {}

    /** The command was rejected, and its writes are discarded. */
    interface Rejection extends Reply {}

    /**
     * A rejection with the error that the client gets.
     *
     * @param code the AWS error code, such as {@code InvalidVpcID.NotFound}
     */
    record Rejected(String code, String message) implements Rejection {}

    /** A rejection in the stored form of feature level 1. New services use {@link Rejected}. */
    record Refused(Cause cause, String message) implements Rejection {}

    /** Why a command was refused. */
    enum Cause {
        CLUSTER_NOT_FOUND,
        CLUSTER_CONTAINS_SERVICES,
        CLUSTER_CONTAINS_INSTANCES,
        CLUSTER_CONTAINS_TASKS,
        SERVICE_NOT_FOUND,
        SERVICE_NOT_ACTIVE,
        TASK_DEFINITION,
        INVALID_PARAMETER,
        WORKER_INACTIVE,
        SERVICE_DEPLOYMENT_NOT_FOUND,
        CONFLICT,
        ATTRIBUTE_LIMIT,
        TARGET_NOT_FOUND,
        CAPACITY_PROVIDER,
        RESOURCE_IN_USE,
        TASK_SET_NOT_FOUND,
        RESOURCE_NOT_FOUND,
        LIMIT_EXCEEDED,
        /** As many tasks wait for a place as may. */
        PROVISIONING_LIMIT,
        DAEMON_NOT_FOUND,
        DAEMON_NOT_ACTIVE,
        /** The state has moved on since the command was made; make it anew. */
        STALE
    }
}
