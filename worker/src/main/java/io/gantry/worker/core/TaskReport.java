package io.gantry.worker.core;

import io.gantry.common.model.ImageFallback;
import java.util.List;
import org.jspecify.annotations.Nullable;

/**
 * A state change of a task, as reported to the control plane.
 *
 * @param number grows with each report of the task
 * @param containers those that changed since the last report
 */
public record TaskReport(
        String taskArn,
        long number,
        TaskStatus status,
        @Nullable String reason,
        List<ContainerReport> containers,
        @Nullable Long pullStartedAtMillis,
        @Nullable Long pullStoppedAtMillis,
        @Nullable Long executionStoppedAtMillis) {

    public TaskReport {
        containers = List.copyOf(containers);
    }

    /** Whether the task has stopped with an error, of its own or of a container. */
    public boolean isFailure() {
        return status == TaskStatus.STOPPED
                && (reason != null || containers.stream().anyMatch(TaskReport::hasError));
    }

    private static boolean hasError(ContainerReport container) {
        return container.reason() != null && ImageFallback.ofAttribute(container.reason()) == null;
    }

    /** One container of a report. */
    public record ContainerReport(
            String containerName,
            @Nullable String runtimeId,
            TaskStatus status,
            @Nullable Integer exitCode,
            @Nullable String reason,
            @Nullable String imageDigest,
            List<PortBinding> networkBindings) {
        public ContainerReport {
            networkBindings = List.copyOf(networkBindings);
        }
    }
}
