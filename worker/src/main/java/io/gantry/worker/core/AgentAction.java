package io.gantry.worker.core;

import io.gantry.common.acs.AcsContainer;
import io.gantry.common.acs.AcsTask;
import io.gantry.worker.core.AgentEvent.Stage;
import java.util.List;

/** A side effect that the worker must execute. Its result returns as an {@link AgentEvent}. */
public sealed interface AgentAction {

    /** Bring the image here. */
    record Pull(ContainerKey key, AcsTask task, AcsContainer container) implements AgentAction {}

    /** Make the container; the same order twice must yield one container. */
    record Create(ContainerKey key, AcsTask task, AcsContainer container) implements AgentAction {}

    /** Let it run. */
    record Start(ContainerKey key, String runtimeId) implements AgentAction {}

    /** Cancel a queued create or start and confirm it by an event; one that has begun completes. */
    record Cancel(ContainerKey key, Stage stage) implements AgentAction {}

    /** Send the stop signal, and kill it after the timeout. */
    record Stop(ContainerKey key, String runtimeId, long timeoutMillis) implements AgentAction {}

    /** Remove what a stopped task left on the machine. */
    record RemoveTask(AcsTask task, List<String> runtimeIds) implements AgentAction {
        public RemoveTask {
            runtimeIds = List.copyOf(runtimeIds);
        }
    }

    /** Remove a container of ours that no task accounts for. */
    record RemoveStray(ContainerKey key, String runtimeId) implements AgentAction {}

    /** Publish what the health checks of a task say now. */
    record PublishHealth(String taskArn) implements AgentAction {}

    /** Submit the report until the control plane acknowledges it. */
    record Report(TaskReport report) implements AgentAction {}

    /** All containers of the task have ended: release the resources that they shared. */
    record Release(AcsTask task) implements AgentAction {}
}
