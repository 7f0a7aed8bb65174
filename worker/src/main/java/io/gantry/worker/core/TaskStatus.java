package io.gantry.worker.core;

/** The status of a task or container, as reported to the control plane. */
public enum TaskStatus {
    PENDING,
    RUNNING,
    STOPPED
}
