package io.gantry.control.services.cloudformation.core;

import io.gantry.control.kernel.resource.ResourceType;
import java.util.List;
import software.amazon.awssdk.services.cloudformation.model.StackDriftStatus;
import software.amazon.awssdk.services.cloudformation.model.StackResourceDrift;
import software.amazon.awssdk.services.cloudformation.model.StackResourceDriftStatus;

/** The last drift detection of a stack, with the resources that were checked. */
public record DriftReport(String detectionId, String stackId, long atMillis, List<StackResourceDrift> resources) {

    /** By the stack's key. */
    public static final ResourceType<DriftReport> TYPE = ResourceType.of(
                    "cloudformation.driftReports", DriftReport.class, "Drift report", "AlreadyExistsException")
            .uniqueName(DriftReport::detectionId)
            .build();

    public int drifted() {
        return (int) resources.stream()
                .filter(each -> each.stackResourceDriftStatus() != StackResourceDriftStatus.IN_SYNC)
                .count();
    }

    public StackDriftStatus status() {
        return drifted() > 0
                ? StackDriftStatus.DRIFTED
                : resources.isEmpty() ? StackDriftStatus.NOT_CHECKED : StackDriftStatus.IN_SYNC;
    }
}
