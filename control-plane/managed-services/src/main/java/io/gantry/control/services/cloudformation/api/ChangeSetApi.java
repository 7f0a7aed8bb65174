package io.gantry.control.services.cloudformation.api;

import static io.gantry.control.services.cloudformation.api.StackRequests.PAGING;
import static io.gantry.control.services.cloudformation.api.StackRequests.failureMode;
import static io.gantry.control.services.cloudformation.api.StackRequests.invalid;
import static io.gantry.control.services.cloudformation.api.StackRequests.newStack;
import static io.gantry.control.services.cloudformation.api.StackRequests.operation;
import static io.gantry.control.services.cloudformation.api.StackRequests.repeated;
import static io.gantry.control.services.cloudformation.api.StackRequests.require;
import static io.gantry.control.services.cloudformation.api.StackRequests.stack;
import static io.gantry.control.services.cloudformation.api.StackRequests.validating;
import static io.gantry.control.services.cloudformation.api.StackResources.onStack;

import io.gantry.control.aws.AwsErrors;
import io.gantry.control.aws.Pages;
import io.gantry.control.aws.RequestContext;
import io.gantry.control.aws.SdkTags;
import io.gantry.control.aws.api.ServiceApi;
import io.gantry.control.kernel.state.Command;
import io.gantry.control.kernel.state.State;
import io.gantry.control.services.cloudformation.api.ChangePreview.Detail;
import io.gantry.control.services.cloudformation.api.ChangePreview.Planned;
import io.gantry.control.services.cloudformation.core.ChangeSetRow;
import io.gantry.control.services.cloudformation.core.Revision;
import io.gantry.control.services.cloudformation.core.StackCommands;
import io.gantry.control.services.cloudformation.core.StackOperation;
import io.gantry.control.services.cloudformation.core.StackRow;
import io.gantry.control.services.cloudformation.core.StackState;
import io.gantry.control.services.cloudformation.core.StackState.Accepted;
import io.gantry.control.services.cloudformation.core.Status;
import io.gantry.control.services.cloudformation.deployment.ParameterValue;
import io.gantry.control.services.cloudformation.deployment.StackCalls;
import io.gantry.control.services.cloudformation.deployment.StackDocuments;
import io.gantry.control.services.cloudformation.resource.ResourceException;
import io.gantry.control.services.cloudformation.template.BoundTemplate;
import io.gantry.control.services.cloudformation.template.Template;
import io.gantry.control.services.cloudformation.template.TemplateException;
import java.time.Instant;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import org.jspecify.annotations.Nullable;
import software.amazon.awssdk.core.SdkPojo;
import software.amazon.awssdk.services.cloudformation.model.Change;
import software.amazon.awssdk.services.cloudformation.model.ChangeSetStatus;
import software.amazon.awssdk.services.cloudformation.model.ChangeSetSummary;
import software.amazon.awssdk.services.cloudformation.model.ChangeSetType;
import software.amazon.awssdk.services.cloudformation.model.ChangeSource;
import software.amazon.awssdk.services.cloudformation.model.ChangeType;
import software.amazon.awssdk.services.cloudformation.model.CreateChangeSetRequest;
import software.amazon.awssdk.services.cloudformation.model.CreateChangeSetResponse;
import software.amazon.awssdk.services.cloudformation.model.DeleteChangeSetRequest;
import software.amazon.awssdk.services.cloudformation.model.DescribeChangeSetRequest;
import software.amazon.awssdk.services.cloudformation.model.DescribeChangeSetResponse;
import software.amazon.awssdk.services.cloudformation.model.EvaluationType;
import software.amazon.awssdk.services.cloudformation.model.ExecuteChangeSetRequest;
import software.amazon.awssdk.services.cloudformation.model.ExecuteChangeSetResponse;
import software.amazon.awssdk.services.cloudformation.model.ExecutionStatus;
import software.amazon.awssdk.services.cloudformation.model.ListChangeSetsRequest;
import software.amazon.awssdk.services.cloudformation.model.ListChangeSetsResponse;
import software.amazon.awssdk.services.cloudformation.model.PolicyAction;
import software.amazon.awssdk.services.cloudformation.model.Replacement;
import software.amazon.awssdk.services.cloudformation.model.RequiresRecreation;
import software.amazon.awssdk.services.cloudformation.model.ResourceAttribute;
import software.amazon.awssdk.services.cloudformation.model.ResourceChange;
import software.amazon.awssdk.services.cloudformation.model.ResourceChangeDetail;
import software.amazon.awssdk.services.cloudformation.model.Tag;

/** Serves change sets. One is complete when its creation is answered. */
public record ChangeSetApi(StackDocuments documents, TemplateApi templates) {
    private static final String CLI_PREFIX = "awscli-cloudformation-package-deploy-";
    private static final String NO_CHANGES =
            "The submitted information didn't contain changes. Submit different information to create a change set.";

    public void declare(ServiceApi service) {
        Proposal.declare(service.write(CreateChangeSetRequest.class, validating(this::create)))
                .rejects("DeploymentMode")
                // The CDK bootstraps with ImportExistingResources. A name that is taken still
                // fails.
                .withoutEffect("ImportExistingResources", "IncludeNestedStacks");
        onStack(service.write(ExecuteChangeSetRequest.class, validating(this::execute)));
        onStack(service.writeVoid(DeleteChangeSetRequest.class, ChangeSetApi::delete));
        // One page holds all changes.
        onStack(service.read(DescribeChangeSetRequest.class, this::describe))
                .validates(PAGING::of)
                .withoutEffect("IncludePropertyValues");
        onStack(service.read(ListChangeSetsRequest.class, ChangeSetApi::list));
    }

    private SdkPojo create(RequestContext context, CreateChangeSetRequest request) {
        Accepted accepted = context.earlierReply() instanceof Accepted earlier ? earlier : add(context, request);
        return CreateChangeSetResponse.builder()
                .stackId(accepted.stackId())
                .id(accepted.id())
                .build();
    }

    /** A change set by its ARN, or by its name and stack; null if there is none. */
    static @Nullable ChangeSetRow find(State state, @Nullable String stackName, String name) {
        if (name.startsWith("arn:")) {
            return state.get(StackState.CHANGE_SETS)
                    .values()
                    .filter(row -> row.id().equals(name))
                    .findFirst()
                    .orElse(null);
        }
        require(stackName != null, "StackName must be specified if ChangeSetName is not specified as an ARN.");
        return state.get(StackState.CHANGE_SETS, stack(state, stackName).key() + '/' + name);
    }

    static ChangeSetRow get(State state, @Nullable String stackName, String name) {
        ChangeSetRow row = find(state, stackName, name);
        if (row == null) {
            throw AwsErrors.of(404, "ChangeSetNotFound", "ChangeSet [%s] does not exist".formatted(name));
        }
        return row;
    }

    static StackRow stackOf(State state, ChangeSetRow row) {
        return Objects.requireNonNull(state.get(StackState.STACKS, row.stack()));
    }

    private Accepted add(RequestContext context, CreateChangeSetRequest request) {
        State state = context.state();
        StackRow stack = StackState.find(state, request.stackName());
        ChangeSetRow taken = stack == null ? null : find(state, stack.id(), request.changeSetName());
        if (stack != null
                && taken != null
                && request.clientToken() != null
                && request.clientToken().equals(taken.clientToken())) {
            return new Accepted(stack.id(), taken.id());
        }
        validateType(request, stack);
        StackRow.Header header = stack == null ? newStack(context, request.stackName()) : stack.header();
        StackOperation operation = operation(context, request, stack, null);
        StackCalls calls = StackCalls.of(context.node(), context.region(), header.id(), operation);
        Proposal proposal =
                Proposal.read(context, request, templates, header, stack == null ? null : stack.revision(), calls);
        List<Planned> changes;
        try {
            changes = ChangePreview.of(state, documents, calls, proposal);
        } catch (TemplateException | ResourceException invalid) {
            throw Proposal.masked(invalid, proposal.parameters());
        }
        if (request.changeSetType() == ChangeSetType.IMPORT) {
            changes = Imports.plan(context, request, proposal, calls, changes);
        }
        var row = new ChangeSetRow(
                StackRow.keyOf(header.id()),
                context.arn("cloudformation", "changeSet/" + request.changeSetName() + '/' + operation.id()),
                request.changeSetName(),
                context.node().clock().nowMillis(),
                request.description(),
                proposal.store(documents.ownedBy(context.region().account())),
                documents.ownedBy(context.region().account()).write(changes),
                stack != null && changes.isEmpty() && proposal.isDeployed(stack, documents) ? NO_CHANGES : null,
                operation.roleArn(),
                request.onStackFailureAsString(),
                request.clientToken(),
                false);
        var add = new StackCommands.CreateChangeSet(
                row, stack == null ? 0 : stack.progress().version());
        Command before = stack == null
                ? new StackCommands.Create(header, operation, false, true)
                : taken != null && isReplaceable(taken) ? new StackCommands.DeleteChangeSet(taken.key()) : null;
        return (Accepted) context.commit(before == null ? add : Command.Atomic.of(List.of(before, add)));
    }

    /**
     * The AWS CLI's {@code deploy} names a change set after the current second and leaves an empty one behind. Unlike
     * AWS, Gantry answers soon enough for the next one to get the same name.
     */
    private static boolean isReplaceable(ChangeSetRow row) {
        return NO_CHANGES.equals(row.failure()) && row.name().startsWith(CLI_PREFIX);
    }

    private static void validateType(CreateChangeSetRequest request, @Nullable StackRow stack) {
        StackOperation.FailureMode onFailure = failureMode(request.onStackFailureAsString());
        boolean imports = request.changeSetType() == ChangeSetType.IMPORT;
        require(imports || request.resourcesToImport().isEmpty(), "ResourcesToImport needs the ChangeSetType IMPORT.");
        if (request.changeSetType() == ChangeSetType.CREATE
                || (imports && (stack == null || stack.status() == Status.REVIEW_IN_PROGRESS))) {
            require(
                    stack == null || stack.status() == Status.REVIEW_IN_PROGRESS,
                    "Stack [%s] already exists and cannot be created again with the changeSet [%s]."
                            .formatted(request.stackName(), request.changeSetName()));
            return;
        }
        require(
                request.changeSetType() != ChangeSetType.UNKNOWN_TO_SDK_VERSION,
                "ChangeSetType must be CREATE, UPDATE or IMPORT.");
        require(
                onFailure != StackOperation.FailureMode.DELETE,
                "OnStackFailure can be DELETE only if ChangeSetType is CREATE.");
        if (stack == null || stack.status() == Status.REVIEW_IN_PROGRESS) {
            throw invalid("Stack [%s] does not exist".formatted(request.stackName()));
        }
        if (!stack.status().isUpdatable()) {
            throw AwsErrors.of(StackCommands.notUpdatable(stack));
        }
    }

    private ExecuteChangeSetResponse execute(RequestContext context, ExecuteChangeSetRequest request) {
        State state = context.state();
        ChangeSetRow row = get(state, request.stackName(), request.changeSetName());
        StackRow stack = stackOf(state, row);
        if (!row.executed() || repeated(context, request, stack) == null) {
            ExecutionStatus status = executionStatus(row, stack);
            if (status != ExecutionStatus.AVAILABLE) {
                throw AwsErrors.of(
                        "InvalidChangeSetStatus",
                        "ChangeSet [%s] cannot be executed in its current status of [%s]"
                                .formatted(row.id(), row.failure() == null ? status : "FAILED"));
            }
            Revision revision = row.revision();
            BoundTemplate template = ParameterValue.bind(
                    Template.parse(documents.readText(revision.template())),
                    stack.header(),
                    revision.notificationArns(),
                    documents.readList(revision.parameters(), ParameterValue.class));
            Map<String, String> imported = Imports.of(documents.readList(row.changes(), Planned.class));
            StackOperation operation = operation(context, request, stack, row);
            context.commit(new StackCommands.Deploy(
                    stack.key(),
                    stack.progress().version(),
                    revision,
                    Proposal.declarations(template, imported),
                    imported.isEmpty() ? operation : operation.importing()));
        }
        return ExecuteChangeSetResponse.builder().build();
    }

    private static void delete(RequestContext context, DeleteChangeSetRequest request) {
        State state = context.state();
        ChangeSetRow row = find(state, request.stackName(), request.changeSetName());
        if (row != null) {
            if (executionStatus(row, stackOf(state, row)) == ExecutionStatus.EXECUTE_IN_PROGRESS) {
                throw AwsErrors.of(
                        "InvalidChangeSetStatus", "Cannot delete ChangeSet in execution status EXECUTE_IN_PROGRESS");
            }
            context.commit(new StackCommands.DeleteChangeSet(row.key()));
        }
    }

    private static ExecutionStatus executionStatus(ChangeSetRow row, StackRow stack) {
        if (row.failure() != null) {
            return ExecutionStatus.UNAVAILABLE;
        }
        if (!row.executed()) {
            return stack.status() == Status.REVIEW_IN_PROGRESS || stack.status().isUpdatable()
                    ? ExecutionStatus.AVAILABLE
                    : ExecutionStatus.OBSOLETE;
        }
        return stack.status().phase() != Status.Phase.IDLE
                ? ExecutionStatus.EXECUTE_IN_PROGRESS
                : row.revision().equals(stack.committed())
                        ? ExecutionStatus.EXECUTE_COMPLETE
                        : ExecutionStatus.EXECUTE_FAILED;
    }

    private static ChangeSetStatus status(ChangeSetRow row) {
        return row.failure() == null ? ChangeSetStatus.CREATE_COMPLETE : ChangeSetStatus.FAILED;
    }

    private DescribeChangeSetResponse describe(RequestContext context, DescribeChangeSetRequest request) {
        State state = context.state();
        ChangeSetRow row = get(state, request.stackName(), request.changeSetName());
        StackRow stack = stackOf(state, row);
        Revision revision = row.revision();
        return DescribeChangeSetResponse.builder()
                .changeSetId(row.id())
                .changeSetName(row.name())
                .stackId(stack.id())
                .stackName(stack.name())
                .description(row.description())
                .creationTime(Instant.ofEpochMilli(row.createdAtMillis()))
                .status(status(row))
                .statusReason(row.failure())
                .executionStatus(executionStatus(row, stack))
                .onStackFailure(row.onStackFailure())
                .includeNestedStacks(false)
                .parameters(StackReads.parameters(documents, revision))
                .tags(SdkTags.of(revision.tags(), Tag::builder))
                .capabilitiesWithStrings(revision.capabilities())
                .notificationARNs(revision.notificationArns())
                .changes(documents.readList(row.changes(), Planned.class).stream()
                        .map(ChangeSetApi::model)
                        .toList())
                .build();
    }

    private static Change model(Planned planned) {
        List<ResourceChangeDetail> details =
                planned.details().stream().map(ChangeSetApi::model).toList();
        ResourceChange.Builder change = ResourceChange.builder()
                .action(planned.action())
                .logicalResourceId(planned.logicalId())
                .physicalResourceId(planned.physicalId())
                .resourceType(planned.type())
                .details(details)
                .scope(details.stream()
                        .map(each -> each.target().attribute())
                        .distinct()
                        .toList());
        if (planned.action().equals("Remove")) {
            change.policyAction(planned.retained() ? PolicyAction.RETAIN : PolicyAction.DELETE);
        } else if (planned.replaces()) {
            change.policyAction(planned.retained() ? PolicyAction.REPLACE_AND_RETAIN : PolicyAction.REPLACE_AND_DELETE)
                    .replacement(
                            planned.details().stream().anyMatch(each -> each.replaces() && !each.dynamic())
                                    ? Replacement.TRUE
                                    : Replacement.CONDITIONAL);
        } else if (planned.action().equals("Modify")) {
            change.replacement(Replacement.FALSE);
        }
        return Change.builder()
                .type(ChangeType.RESOURCE)
                .resourceChange(change.build())
                .build();
    }

    private static ResourceChangeDetail model(Detail detail) {
        return ResourceChangeDetail.builder()
                .evaluation(detail.dynamic() ? EvaluationType.DYNAMIC : EvaluationType.STATIC)
                .changeSource(detail.dynamic() ? ChangeSource.RESOURCE_REFERENCE : ChangeSource.DIRECT_MODIFICATION)
                .target(target -> target.attribute(
                                detail.property() == null ? ResourceAttribute.TAGS : ResourceAttribute.PROPERTIES)
                        .name(detail.property())
                        .requiresRecreation(detail.replaces() ? RequiresRecreation.ALWAYS : RequiresRecreation.NEVER))
                .build();
    }

    private static ListChangeSetsResponse list(RequestContext context, ListChangeSetsRequest request) {
        State state = context.state();
        StackRow stack = stack(state, request.stackName());
        Pages pages = PAGING.of(request);
        Pages.Page<ChangeSetRow> page = pages.cut(
                StackState.rows(state, StackState.CHANGE_SETS, stack.key(), pages.last(key -> key))
                        .filter(row -> executionStatus(row, stack) != ExecutionStatus.EXECUTE_COMPLETE),
                ChangeSetRow::key);
        return ListChangeSetsResponse.builder()
                .nextToken(page.nextToken())
                .summaries(page.map(row -> ChangeSetSummary.builder()
                        .changeSetId(row.id())
                        .changeSetName(row.name())
                        .stackId(stack.id())
                        .stackName(stack.name())
                        .description(row.description())
                        .creationTime(Instant.ofEpochMilli(row.createdAtMillis()))
                        .status(status(row))
                        .statusReason(row.failure())
                        .executionStatus(executionStatus(row, stack))
                        .build()))
                .build();
    }
}
