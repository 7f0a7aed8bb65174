package io.gantry.control.services.cloudformation.api;

import static io.gantry.control.services.cloudformation.api.StackRequests.invalid;
import static io.gantry.control.services.cloudformation.api.StackRequests.require;
import static io.gantry.control.services.cloudformation.api.StackRequests.stack;
import static io.gantry.control.services.cloudformation.api.StackResources.onStack;

import io.gantry.control.aws.RequestContext;
import io.gantry.control.aws.RequestMembers;
import io.gantry.control.aws.api.Operation;
import io.gantry.control.aws.api.ServiceApi;
import io.gantry.control.kernel.resource.Resource;
import io.gantry.control.services.cloudformation.core.DriftReport;
import io.gantry.control.services.cloudformation.core.PhysicalResource;
import io.gantry.control.services.cloudformation.core.ResourceRow;
import io.gantry.control.services.cloudformation.core.StackRow;
import io.gantry.control.services.cloudformation.core.StackState;
import io.gantry.control.services.cloudformation.deployment.ResourceInput;
import io.gantry.control.services.cloudformation.deployment.StackDocuments;
import io.gantry.control.services.cloudformation.resource.ResourceHandler;
import io.gantry.control.services.cloudformation.resource.SkippedResource;
import io.gantry.control.services.cloudformation.types.ResourceReader;
import io.gantry.control.services.cloudformation.types.ResourceTypes;
import java.time.Duration;
import java.time.Instant;
import java.util.ArrayList;
import java.util.List;
import java.util.Objects;
import java.util.Optional;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;
import software.amazon.awssdk.core.SdkPojo;
import software.amazon.awssdk.services.cloudformation.model.DescribeStackDriftDetectionStatusRequest;
import software.amazon.awssdk.services.cloudformation.model.DescribeStackDriftDetectionStatusResponse;
import software.amazon.awssdk.services.cloudformation.model.DescribeStackResourceDriftsRequest;
import software.amazon.awssdk.services.cloudformation.model.DescribeStackResourceDriftsResponse;
import software.amazon.awssdk.services.cloudformation.model.DetectStackDriftRequest;
import software.amazon.awssdk.services.cloudformation.model.DetectStackDriftResponse;
import software.amazon.awssdk.services.cloudformation.model.PropertyDifference;
import software.amazon.awssdk.services.cloudformation.model.StackResourceDrift;
import tools.jackson.databind.node.ObjectNode;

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

        List<StackResourceDrift> checked = StackState.resources(context.state(), stack).stream()
                .filter(row -> request.logicalResourceIds().isEmpty()
                        || request.logicalResourceIds().contains(row.logicalId()))
                .flatMap(row -> Stream.ofNullable(check(context, stack, row)))
                .toList();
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

    /** Null if the resource cannot be checked. */
    private @Nullable StackResourceDrift check(RequestContext context, StackRow stack, ResourceRow row) {
        PhysicalResource current = row.instances().current();
        ResourceReader reader = current == null ? null : ResourceReader.find(current.type());
        if (current == null || reader == null || documents.attributes(current).has(SkippedResource.REASON)) {
            return null;
        }
        var drift = StackResourceDrift.builder()
                .stackId(stack.id())
                .logicalResourceId(row.logicalId())
                .physicalResourceId(current.id())
                .resourceType(current.type())
                .timestamp(context.node().clock().now());
        var found = reader.read(
                request -> context.forward(row.logicalId(), request),
                context.region().region(),
                documents.attributes(current).path("GroupId").asString(current.id()));
        return (found == null
                        ? drift.stackResourceDriftStatus("DELETED")
                        : compare(
                                drift,
                                Objects.requireNonNull(ResourceTypes.find(current.type())),
                                documents.read(current.properties(), ResourceInput.class),
                                found.model()))
                .build();
    }

    /** Compares the texts, numbers and flags that the model has under a property's name, unless they hold a secret. */
    private static StackResourceDrift.Builder compare(
            StackResourceDrift.Builder drift, ResourceHandler handler, ResourceInput input, SdkPojo model) {
        ObjectNode expected = input.resolved().objectNode();
        ObjectNode actual = expected.objectNode();
        var differences = new ArrayList<PropertyDifference>();
        for (var property : input.resolved().properties()) {
            String name = property.getKey();
            String wanted = property.getValue().asString("");
            if (wanted.isEmpty()
                    || name.matches(".*Document|LaunchConfigurationName")
                    || handler.isWithoutEffect(name)
                    || input.secrets().anyMatch(wanted::contains)
                    || model.sdkFields().stream()
                            .noneMatch(field -> field.memberName().equalsIgnoreCase(name))) {
                continue;
            }
            String value = Objects.toString(RequestMembers.valueOf(model, name), "");
            expected.put(name, wanted);
            actual.put(name, value);
            // An API may answer a name with its ARN.
            if (!value.equals(wanted) && !(value.startsWith("arn:") && (value + ':').contains('/' + wanted + ':'))) {
                differences.add(PropertyDifference.builder()
                        .propertyPath('/' + name)
                        .expectedValue(wanted)
                        .actualValue(value)
                        .differenceType(value.isEmpty() ? "REMOVE" : "NOT_EQUAL")
                        .build());
            }
        }
        return drift.expectedProperties(expected.toString())
                .actualProperties(actual.toString())
                .propertyDifferences(differences)
                .stackResourceDriftStatus(differences.isEmpty() ? "IN_SYNC" : "MODIFIED");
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
