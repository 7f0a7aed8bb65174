package io.gantry.control.services.cloudformation.api;

import static io.gantry.control.services.cloudformation.api.StackRequests.PAGING;
import static io.gantry.control.services.cloudformation.api.StackRequests.remaining;
import static io.gantry.control.services.cloudformation.api.StackRequests.require;
import static io.gantry.control.services.cloudformation.api.StackRequests.stack;
import static io.gantry.control.services.cloudformation.api.StackResources.STACK;
import static io.gantry.control.services.cloudformation.api.StackResources.onStack;

import io.gantry.control.aws.AwsErrors;
import io.gantry.control.aws.Pages;
import io.gantry.control.aws.RequestContext;
import io.gantry.control.aws.SdkTags;
import io.gantry.control.aws.api.ServiceApi;
import io.gantry.control.kernel.state.State;
import io.gantry.control.services.cloudformation.core.DriftReport;
import io.gantry.control.services.cloudformation.core.Exports;
import io.gantry.control.services.cloudformation.core.Revision;
import io.gantry.control.services.cloudformation.core.StackOperation;
import io.gantry.control.services.cloudformation.core.StackRow;
import io.gantry.control.services.cloudformation.core.StackState;
import io.gantry.control.services.cloudformation.core.Status;
import io.gantry.control.services.cloudformation.deployment.OutputValue;
import io.gantry.control.services.cloudformation.deployment.ParameterValue;
import io.gantry.control.services.cloudformation.deployment.StackDocuments;
import java.time.Instant;
import java.util.List;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;
import software.amazon.awssdk.awscore.exception.AwsServiceException;
import software.amazon.awssdk.services.cloudformation.model.DescribeStacksRequest;
import software.amazon.awssdk.services.cloudformation.model.DescribeStacksResponse;
import software.amazon.awssdk.services.cloudformation.model.Export;
import software.amazon.awssdk.services.cloudformation.model.ListExportsRequest;
import software.amazon.awssdk.services.cloudformation.model.ListExportsResponse;
import software.amazon.awssdk.services.cloudformation.model.ListImportsRequest;
import software.amazon.awssdk.services.cloudformation.model.ListImportsResponse;
import software.amazon.awssdk.services.cloudformation.model.ListStacksRequest;
import software.amazon.awssdk.services.cloudformation.model.ListStacksResponse;
import software.amazon.awssdk.services.cloudformation.model.Output;
import software.amazon.awssdk.services.cloudformation.model.Parameter;
import software.amazon.awssdk.services.cloudformation.model.Stack;
import software.amazon.awssdk.services.cloudformation.model.StackDriftInformation;
import software.amazon.awssdk.services.cloudformation.model.StackDriftStatus;
import software.amazon.awssdk.services.cloudformation.model.StackSummary;
import software.amazon.awssdk.services.cloudformation.model.Tag;

/** Serves the operations that describe stacks and exports. */
public record StackReads(StackDocuments documents) {
    public void declare(ServiceApi service) {
        onStack(service.read(DescribeStacksRequest.class, this::describe));
        service.read(ListStacksRequest.class, StackReads::list);
        service.read(ListExportsRequest.class, this::exports);
        service.read(ListImportsRequest.class, StackReads::imports);
    }

    private static ListImportsResponse imports(RequestContext context, ListImportsRequest request) {
        List<String> importers = Exports.importers(context.state(), request.exportName());
        require(!importers.isEmpty(), "Export '%s' is not imported by any stack.".formatted(request.exportName()));
        var page = PAGING.page(request, importers.stream(), name -> name);
        return ListImportsResponse.builder()
                .imports(page.rows())
                .nextToken(page.nextToken())
                .build();
    }

    private DescribeStacksResponse describe(RequestContext context, DescribeStacksRequest request) {
        State state = context.state();
        Pages pages = PAGING.of(request);
        Pages.Page<StackRow> page = pages.cut(
                request.stackName() != null
                        ? Stream.of(stack(state, request.stackName()))
                        : remaining(state, StackState.STACKS, pages)
                                .filter(stack -> stack.status() != Status.DELETE_COMPLETE),
                StackRow::key);
        return DescribeStacksResponse.builder()
                .stacks(page.map(stack -> model(stack, request.stackName() != null)
                        .copy(each -> each.driftInformation(drift(state, stack)))))
                .nextToken(page.nextToken())
                .build();
    }

    /**
     * A stack with lost documents is an error only where a caller may rely on its outputs. Listing stacks and waiting
     * for a deletion still work.
     */
    private Stack model(StackRow stack, boolean named) {
        StackSummary summary = summary(stack);
        Stack.Builder model = Stack.builder()
                .stackId(stack.id())
                .stackName(stack.name())
                .description(summary.templateDescription())
                .stackStatus(summary.stackStatusAsString())
                .stackStatusReason(summary.stackStatusReason())
                .creationTime(summary.creationTime())
                .lastUpdatedTime(summary.lastUpdatedTime())
                .deletionTime(summary.deletionTime())
                .parentId(summary.parentId())
                .rootId(summary.rootId())
                .roleARN(stack.operation().roleArn())
                .changeSetId(stack.operation().changeSetId())
                .disableRollback(stack.operation().onFailure() == StackOperation.FailureMode.DO_NOTHING)
                .timeoutInMinutes(stack.operation().timeoutMinutes())
                .enableTerminationProtection(stack.terminationProtection())
                .tags(List.of())
                .notificationARNs(List.of());
        Revision revision = stack.revision();
        if (revision != null) {
            model.tags(SdkTags.of(revision.tags(), Tag::builder))
                    .capabilitiesWithStrings(revision.capabilities().isEmpty() ? null : revision.capabilities())
                    .notificationARNs(revision.notificationArns());
        }
        try {
            addDocuments(stack, model);
        } catch (AwsServiceException failure) {
            if (!AwsErrors.isDataLost(failure)
                    || (named && !stack.status().name().startsWith("DELETE_"))) {
                throw failure;
            }
            model.stackStatusReason(failure.awsErrorDetails().errorMessage());
        }
        return model.build();
    }

    private void addDocuments(StackRow stack, Stack.Builder model) {
        Revision revision = stack.revision();
        if (revision != null) {
            model.parameters(parameters(documents, revision));
        }
        if (stack.outputs() != null) {
            model.outputs(documents.readList(stack.outputs(), OutputValue.class).stream()
                    .map(each -> Output.builder()
                            .outputKey(each.key())
                            .outputValue(each.value())
                            .description(each.description())
                            .exportName(each.exportName())
                            .build())
                    .toList());
        }
    }

    /** Null if there are none. */
    static @Nullable List<Parameter> parameters(StackDocuments documents, Revision revision) {
        List<Parameter> parameters = documents.readList(revision.parameters(), ParameterValue.class).stream()
                .map(each -> Parameter.builder()
                        .parameterKey(each.key())
                        .parameterValue(each.noEcho() ? "****" : each.value())
                        .resolvedValue(each.noEcho() ? null : each.resolved())
                        .build())
                .toList();
        return parameters.isEmpty() ? null : parameters;
    }

    private static ListStacksResponse list(RequestContext context, ListStacksRequest request) {
        List<String> statuses = request.stackStatusFiltersAsStrings();
        Pages pages = PAGING.of(request);
        Pages.Page<StackSummary> page = pages.cut(
                remaining(context.state(), StackState.STACKS, pages)
                        .map(StackReads::summary)
                        .filter(each -> statuses.isEmpty() || statuses.contains(each.stackStatusAsString())),
                each -> StackRow.keyOf(each.stackId()));
        return ListStacksResponse.builder()
                .stackSummaries(page.rows())
                .nextToken(page.nextToken())
                .build();
    }

    private static StackSummary summary(StackRow stack) {
        StackRow.Progress progress = stack.progress();
        // A deletion first waits for the calls that the creation has begun.
        boolean deleting =
                progress.cancellation() != null && stack.operation().onFailure() == StackOperation.FailureMode.DELETE;
        return StackSummary.builder()
                .stackId(stack.id())
                .stackName(stack.name())
                .templateDescription(
                        stack.revision() == null ? null : stack.revision().description())
                .stackStatus(deleting ? Status.DELETE_IN_PROGRESS.name() : stack.statusName())
                .stackStatusReason(progress.reason())
                .creationTime(Instant.ofEpochMilli(stack.header().createdAtMillis()))
                .lastUpdatedTime(
                        progress.updatedAtMillis() == 0 ? null : Instant.ofEpochMilli(progress.updatedAtMillis()))
                .deletionTime(
                        stack.status() == Status.DELETE_COMPLETE ? Instant.ofEpochMilli(progress.sinceMillis()) : null)
                .parentId(stack.header().parentId())
                .rootId(stack.header().rootId())
                .build();
    }

    private ListExportsResponse exports(RequestContext context, ListExportsRequest request) {
        State state = context.state();
        Pages pages = PAGING.of(request);
        Pages.Page<Exports.ExportRow> page =
                pages.cut(remaining(state, Exports.EXPORTS, pages), Exports.ExportRow::name);
        return ListExportsResponse.builder()
                .nextToken(page.nextToken())
                .exports(page.map(each -> Export.builder()
                        .name(each.name())
                        .exportingStackId(STACK.arn(context.region(), each.stack()))
                        .value(OutputValue.exported(state, documents, each.name()))
                        .build()))
                .build();
    }

    private static StackDriftInformation drift(State state, StackRow stack) {
        var row = DriftReport.TYPE.find(state, stack.key());
        return StackDriftInformation.builder()
                .stackDriftStatus(
                        row == null ? StackDriftStatus.NOT_CHECKED : row.model().status())
                .lastCheckTimestamp(
                        row == null ? null : Instant.ofEpochMilli(row.model().atMillis()))
                .build();
    }
}
