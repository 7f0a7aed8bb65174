package io.gantry.common.acs;

/** How a worker tells the nodes that its process restarts while its tasks keep running. */
public final class WorkerRestart {
    /** The old process registers with this attribute, and the new one without it. */
    public static final String ATTRIBUTE = "gantry.restarting";

    private WorkerRestart() {}
}
