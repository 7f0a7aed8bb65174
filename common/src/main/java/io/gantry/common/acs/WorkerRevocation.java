package io.gantry.common.acs;

/** The error by which a worker learns that its key was revoked. */
public final class WorkerRevocation {
    /** The message of the error; workers of all releases compare it. */
    public static final String MESSAGE = "The key of this worker was revoked.";

    private WorkerRevocation() {}
}
