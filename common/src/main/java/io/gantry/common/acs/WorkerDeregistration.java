package io.gantry.common.acs;

/**
 * How a worker learns that it was deregistered. The error codes are the same for a worker that the nodes do not know,
 * as after restoring an older backup, and that one must keep its tasks running.
 */
public final class WorkerDeregistration {
    /** Part of the error's message; workers of all releases look for it. */
    public static final String NOTICE = "It was deregistered.";

    private WorkerDeregistration() {}
}
