package io.gantry.control.services.cloudformation.api;

import static io.gantry.control.services.cloudformation.api.StackRequests.PAGING;
import static io.gantry.control.services.cloudformation.api.StackRequests.invalid;
import static io.gantry.control.services.cloudformation.api.StackRequests.isSet;
import static io.gantry.control.services.cloudformation.api.StackRequests.require;
import static io.gantry.control.services.cloudformation.api.StackRequests.stack;
import static io.gantry.control.services.cloudformation.api.StackResources.onStack;

import io.gantry.control.aws.ModelCopy;
import io.gantry.control.aws.Pages;
import io.gantry.control.aws.RequestContext;
import io.gantry.control.aws.api.ServiceApi;
import io.gantry.control.kernel.state.State;
import io.gantry.control.services.cloudformation.core.DriftReport;
import io.gantry.control.services.cloudformation.core.EventRow;
import io.gantry.control.services.cloudformation.core.PhysicalResource;
import io.gantry.control.services.cloudformation.core.ResourceRow.Report;
import io.gantry.control.services.cloudformation.core.StackRow;
import io.gantry.control.services.cloudformation.core.StackState;
import io.gantry.control.services.cloudformation.deployment.EventIds;
import java.time.Instant;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.function.Predicate;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;
import software.amazon.awssdk.services.cloudformation.model.DescribeEventsRequest;
import software.amazon.awssdk.services.cloudformation.model.DescribeEventsResponse;
import software.amazon.awssdk.services.cloudformation.model.DescribeStackEventsRequest;
import software.amazon.awssdk.services.cloudformation.model.DescribeStackEventsResponse;
import software.amazon.awssdk.services.cloudformation.model.DescribeStackResourceRequest;
import software.amazon.awssdk.services.cloudformation.model.DescribeStackResourceResponse;
import software.amazon.awssdk.services.cloudformation.model.DescribeStackResourcesRequest;
import software.amazon.awssdk.services.cloudformation.model.DescribeStackResourcesResponse;
import software.amazon.awssdk.services.cloudformation.model.ListStackResourcesRequest;
import software.amazon.awssdk.services.cloudformation.model.ListStackResourcesResponse;
import software.amazon.awssdk.services.cloudformation.model.OperationEvent;
import software.amazon.awssdk.services.cloudformation.model.StackEvent;
import software.amazon.awssdk.services.cloudformation.model.StackResource;
import software.amazon.awssdk.services.cloudformation.model.StackResourceDrift;
import software.amazon.awssdk.services.cloudformation.model.StackResourceDriftInformation;
import software.amazon.awssdk.services.cloudformation.model.StackResourceDriftStatus;
import software.amazon.awssdk.services.cloudformation.model.StackResourceSummary;

/** Serves the operations that describe the resources and events of a stack. */
public final class ResourceReads {
    private ResourceReads() {}

    public static void declare(ServiceApi service) {
        onStack(service.read(DescribeStackResourceRequest.class, ResourceReads::describeOne));
        onStack(service.read(DescribeStackResourcesRequest.class, ResourceReads::describe));
        onStack(service.read(ListStackResourcesRequest.class, ResourceReads::list))
                .validates(PAGING::of);
        onStack(service.read(DescribeStackEventsRequest.class, ResourceReads::stackEvents));
        onStack(service.read(DescribeEventsRequest.class, ResourceReads::operationEvents));
    }

    private static Stream<StackResource> resources(State state, StackRow stack) {
        var detection = DriftReport.TYPE.find(state, stack.key());
        Map<String, StackResourceDrift> drifts = Optional.ofNullable(detection).stream()
                .flatMap(each -> each.model().resources().stream())
                .collect(Collectors.toMap(StackResourceDrift::logicalResourceId, each -> each));
        return StackState.resources(state, stack).stream()
                .filter(row -> row.report() != null)
                .map(row -> {
                    Report report = Objects.requireNonNull(row.report());
                    // After a rollback, the last event may be about an instance that is
                    // gone.
                    PhysicalResource current = row.instances().current();
                    String id = current == null || current.id().isEmpty() ? report.physicalId() : current.id();
                    return StackResource.builder()
                            .stackId(stack.id())
                            .stackName(stack.name())
                            .logicalResourceId(row.logicalId())
                            .physicalResourceId(id.isEmpty() ? null : id)
                            .resourceType(report.type())
                            .resourceStatus(report.status())
                            .resourceStatusReason(report.reason())
                            .timestamp(Instant.ofEpochMilli(report.atMillis()))
                            .driftInformation(drift(drifts.get(row.logicalId())))
                            .build();
                });
    }

    private static StackResourceDriftInformation drift(@Nullable StackResourceDrift last) {
        return StackResourceDriftInformation.builder()
                .stackResourceDriftStatus(
                        last == null ? StackResourceDriftStatus.NOT_CHECKED : last.stackResourceDriftStatus())
                .lastCheckTimestamp(last == null ? null : last.timestamp())
                .build();
    }

    private static DescribeStackResourceResponse describeOne(
            RequestContext context, DescribeStackResourceRequest request) {
        State state = context.state();
        StackResource found = resources(state, stack(state, request.stackName()))
                .filter(each -> each.logicalResourceId().equals(request.logicalResourceId()))
                .findFirst()
                .orElseThrow(() -> invalid("Resource %s does not exist for stack %s"
                        .formatted(request.logicalResourceId(), request.stackName())));
        return DescribeStackResourceResponse.builder()
                .stackResourceDetail(detail -> detail.stackId(found.stackId())
                        .stackName(found.stackName())
                        .logicalResourceId(found.logicalResourceId())
                        .physicalResourceId(found.physicalResourceId())
                        .resourceType(found.resourceType())
                        .resourceStatus(found.resourceStatusAsString())
                        .resourceStatusReason(found.resourceStatusReason())
                        .driftInformation(found.driftInformation())
                        .lastUpdatedTimestamp(found.timestamp()))
                .build();
    }

    private static DescribeStackResourcesResponse describe(
            RequestContext context, DescribeStackResourcesRequest request) {
        State state = context.state();
        String physicalId = request.physicalResourceId();
        require(
                (physicalId == null) != (request.stackName() == null),
                "Specify exactly one of StackName and PhysicalResourceId.");
        StackRow stack = physicalId == null
                ? stack(state, request.stackName())
                : state.get(StackState.RESOURCES)
                        .values()
                        .filter(row -> row.instances().current() != null
                                && row.instances().current().id().equals(physicalId))
                        .findFirst()
                        .map(row -> state.get(StackState.STACKS, row.stack()))
                        .orElseThrow(() -> invalid("Stack for %s does not exist".formatted(physicalId)));
        return DescribeStackResourcesResponse.builder()
                .stackResources(resources(state, stack)
                        .filter(each -> request.logicalResourceId() == null
                                || each.logicalResourceId().equals(request.logicalResourceId()))
                        .toList())
                .build();
    }

    /** One page holds all that a template may have. */
    private static ListStackResourcesResponse list(RequestContext context, ListStackResourcesRequest request) {
        State state = context.state();
        return ListStackResourcesResponse.builder()
                .stackResourceSummaries(resources(state, stack(state, request.stackName()))
                        .map(ResourceReads::summary)
                        .toList())
                .build();
    }

    private static StackResourceSummary summary(StackResource resource) {
        return StackResourceSummary.builder()
                .logicalResourceId(resource.logicalResourceId())
                .physicalResourceId(resource.physicalResourceId())
                .resourceType(resource.resourceType())
                .resourceStatus(resource.resourceStatusAsString())
                .resourceStatusReason(resource.resourceStatusReason())
                .lastUpdatedTimestamp(resource.timestamp())
                .driftInformation(drift -> ModelCopy.into(drift, resource.driftInformation()))
                .build();
    }

    private static Pages.Page<EventRow> events(State state, StackRow stack, Pages pages, Predicate<EventRow> filter) {
        return pages.cut(
                StackState.rows(state, StackState.EVENTS, stack.key(), pages.last(key -> key))
                        .filter(filter),
                EventRow::key);
    }

    private static DescribeStackEventsResponse stackEvents(RequestContext context, DescribeStackEventsRequest request) {
        State state = context.state();
        StackRow stack = stack(state, request.stackName());
        Pages.Page<EventRow> page = events(state, stack, PAGING.of(request), _ -> true);
        return DescribeStackEventsResponse.builder()
                .nextToken(page.nextToken())
                .stackEvents(page.map(each -> event(stack, each)))
                .build();
    }

    /** The creation of a change set has no events: it fails with an error instead. */
    private static DescribeEventsResponse operationEvents(RequestContext context, DescribeEventsRequest request) {
        State state = context.state();
        if (request.changeSetName() != null) {
            var _ = ChangeSetApi.get(state, request.stackName(), request.changeSetName());
            return DescribeEventsResponse.builder().operationEvents(List.of()).build();
        }
        StackRow stack = stack(state, request.stackName());
        boolean failedOnly = request.filters() != null && isSet(request.filters(), "FailedEvents");
        Pages.Page<EventRow> page = events(
                state,
                stack,
                PAGING.of(request),
                each -> (!failedOnly || each.report().status().endsWith("_FAILED"))
                        && (request.operationId() == null
                                || request.operationId().equals(each.operationId())));
        return DescribeEventsResponse.builder()
                .nextToken(page.nextToken())
                .operationEvents(page.map(each -> ModelCopy.into(OperationEvent.builder(), event(stack, each))
                        .eventType(eventType(stack, each))
                        .build()))
                .build();
    }

    private static StackEvent event(StackRow stack, EventRow row) {
        return StackEvent.builder()
                .eventId(EventIds.of(row))
                .stackId(stack.id())
                .stackName(stack.name())
                .operationId(row.operationId())
                .clientRequestToken(row.clientToken())
                .logicalResourceId(row.logicalId())
                .physicalResourceId(row.report().physicalId())
                .resourceType(row.report().type())
                .resourceStatus(row.report().status())
                .resourceStatusReason(row.report().reason())
                .timestamp(Instant.ofEpochMilli(row.report().atMillis()))
                .build();
    }

    private static String eventType(StackRow stack, EventRow row) {
        if (row.report().physicalId().equals(stack.id())) {
            return "STACK_EVENT";
        }
        return row.report().status().endsWith("_FAILED") ? "PROVISIONING_ERROR" : "PROGRESS_EVENT";
    }
}
