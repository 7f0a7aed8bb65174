package io.gantry.control.services.cloudformation.core;

import io.gantry.control.kernel.resource.ResourceType;
import java.util.List;
import software.amazon.awssdk.services.cloudformation.model.StackDriftStatus;
import software.amazon.awssdk.services.cloudformation.model.StackResourceDrift;
import software.amazon.awssdk.services.cloudformation.model.StackResourceDriftStatus;

/** The last drift detection of a stack. */
public record DriftReport(String detectionId, String stackId, long atMillis, List<StackResourceDrift> resources) {

    /** By the stack's key. */
    public static final ResourceType<DriftReport> TYPE = ResourceType.of(
                    "cloudformation.driftReports", DriftReport.class, "Drift report", "AlreadyExistsException")
            .uniqueName(DriftReport::detectionId)
            .build();

    public int drifted() {
        return count(StackResourceDriftStatus.MODIFIED) + count(StackResourceDriftStatus.DELETED);
    }

    public int unchecked() {
        return count(StackResourceDriftStatus.NOT_CHECKED);
    }

    private int count(StackResourceDriftStatus status) {
        return (int) resources.stream()
                .filter(each -> each.stackResourceDriftStatus() == status)
                .count();
    }

    /** A stack is in sync only if all its resources are. */
    public StackDriftStatus status() {
        return drifted() > 0
                ? StackDriftStatus.DRIFTED
                : resources.isEmpty() || unchecked() > 0 ? StackDriftStatus.NOT_CHECKED : StackDriftStatus.IN_SYNC;
    }
}
