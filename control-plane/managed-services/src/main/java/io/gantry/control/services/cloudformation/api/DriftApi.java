package io.gantry.control.services.cloudformation.api;

import static io.gantry.control.services.cloudformation.api.StackRequests.invalid;
import static io.gantry.control.services.cloudformation.api.StackRequests.require;
import static io.gantry.control.services.cloudformation.api.StackRequests.stack;
import static io.gantry.control.services.cloudformation.api.StackResources.onStack;

import io.gantry.control.aws.RequestContext;
import io.gantry.control.aws.api.Operation;
import io.gantry.control.aws.api.ServiceApi;
import io.gantry.control.kernel.resource.Resource;
import io.gantry.control.services.cloudformation.core.DriftReport;
import io.gantry.control.services.cloudformation.core.StackRow;
import io.gantry.control.services.cloudformation.deployment.StackDocuments;
import io.gantry.control.services.cloudformation.drift.DriftDetector;
import java.time.Duration;
import java.time.Instant;
import java.util.List;
import java.util.Objects;
import java.util.Optional;
import software.amazon.awssdk.core.SdkPojo;
import software.amazon.awssdk.services.cloudformation.model.DescribeStackDriftDetectionStatusRequest;
import software.amazon.awssdk.services.cloudformation.model.DescribeStackDriftDetectionStatusResponse;
import software.amazon.awssdk.services.cloudformation.model.DescribeStackResourceDriftsRequest;
import software.amazon.awssdk.services.cloudformation.model.DescribeStackResourceDriftsResponse;
import software.amazon.awssdk.services.cloudformation.model.DetectStackDriftRequest;
import software.amazon.awssdk.services.cloudformation.model.DetectStackDriftResponse;
import software.amazon.awssdk.services.cloudformation.model.StackResourceDrift;

/** Serves drift detection, which is complete when its request is answered. */
public record DriftApi(StackDocuments documents) {
    private static final Duration RETENTION = Duration.ofDays(7);

    public void declare(ServiceApi service) {
        onStack(service.write(DetectStackDriftRequest.class, this::detect)).level(Operation.Level.READ);
        service.read(DescribeStackDriftDetectionStatusRequest.class, DriftApi::status);
        onStack(service.read(DescribeStackResourceDriftsRequest.class, DriftApi::resources));
    }

    private SdkPojo detect(RequestContext context, DetectStackDriftRequest request) {
        StackRow stack = stack(context.state(), request.stackName());
        require(stack.status().isUpdatable(), "Drift detection is not supported in the status " + stack.statusName());

        List<StackResourceDrift> checked = new DriftDetector(context, documents, stack)
                .detect(id -> request.logicalResourceIds().isEmpty()
                        || request.logicalResourceIds().contains(id));
        var report = new DriftReport(
                context.node().ids().uuid().toString(),
                stack.id(),
                context.node().clock().nowMillis(),
                checked);
        var reports = context.resources(DriftReport.TYPE);
        var stored = reports.put(
                () -> Objects.requireNonNullElse(reports.find(stack.key()), Resource.of(stack.key(), report))
                        .withModel(report)
                        .expiringAt(report.atMillis() + RETENTION.toMillis()));
        return DetectStackDriftResponse.builder()
                .stackDriftDetectionId(stored.model().detectionId())
                .build();
    }

    private static SdkPojo status(RequestContext context, DescribeStackDriftDetectionStatusRequest request) {
        Resource<DriftReport> row = DriftReport.TYPE.findByName(context.state(), request.stackDriftDetectionId());
        if (row == null) {
            throw invalid("The drift detection does not exist. Only a stack's last one is kept.");
        }
        DriftReport report = row.model();
        return DescribeStackDriftDetectionStatusResponse.builder()
                .stackId(report.stackId())
                .stackDriftDetectionId(report.detectionId())
                .detectionStatus("DETECTION_COMPLETE")
                .detectionStatusReason(
                        report.unchecked() == 0
                                ? null
                                : "%d of %d resources were not checked. DescribeStackResourceDrifts says why."
                                        .formatted(
                                                report.unchecked(),
                                                report.resources().size()))
                .stackDriftStatus(report.status())
                .driftedStackResourceCount(report.drifted())
                .timestamp(Instant.ofEpochMilli(report.atMillis()))
                .build();
    }

    private static SdkPojo resources(RequestContext context, DescribeStackResourceDriftsRequest request) {
        var filters = request.stackResourceDriftStatusFilters();
        var rows = Optional.ofNullable(DriftReport.TYPE.find(
                        context.state(),
                        stack(context.state(), request.stackName()).key()))
                .stream()
                .flatMap(row -> row.model().resources().stream())
                .filter(each -> filters.isEmpty() || filters.contains(each.stackResourceDriftStatus()));
        var page = StackRequests.PAGING.page(request, rows, StackResourceDrift::logicalResourceId);
        return DescribeStackResourceDriftsResponse.builder()
                .stackResourceDrifts(page.rows())
                .nextToken(page.nextToken())
                .build();
    }
}
