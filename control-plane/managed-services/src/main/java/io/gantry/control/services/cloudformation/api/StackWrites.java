package io.gantry.control.services.cloudformation.api;

import static io.gantry.control.services.cloudformation.api.StackRequests.isSet;
import static io.gantry.control.services.cloudformation.api.StackRequests.newStack;
import static io.gantry.control.services.cloudformation.api.StackRequests.operation;
import static io.gantry.control.services.cloudformation.api.StackRequests.repeated;
import static io.gantry.control.services.cloudformation.api.StackRequests.require;
import static io.gantry.control.services.cloudformation.api.StackRequests.stack;
import static io.gantry.control.services.cloudformation.api.StackRequests.text;
import static io.gantry.control.services.cloudformation.api.StackRequests.validating;
import static io.gantry.control.services.cloudformation.api.StackResources.STACK;
import static io.gantry.control.services.cloudformation.api.StackResources.onStack;

import io.gantry.control.aws.AwsErrors;
import io.gantry.control.aws.RequestContext;
import io.gantry.control.aws.SdkTags;
import io.gantry.control.aws.api.ServiceApi;
import io.gantry.control.aws.api.TagCalls;
import io.gantry.control.kernel.resource.Resource;
import io.gantry.control.kernel.state.Command;
import io.gantry.control.kernel.state.State;
import io.gantry.control.services.cloudformation.core.ResourceRow;
import io.gantry.control.services.cloudformation.core.Revision;
import io.gantry.control.services.cloudformation.core.StackCommands;
import io.gantry.control.services.cloudformation.core.StackCommands.Verb;
import io.gantry.control.services.cloudformation.core.StackOperation;
import io.gantry.control.services.cloudformation.core.StackRow;
import io.gantry.control.services.cloudformation.core.StackState;
import io.gantry.control.services.cloudformation.core.StackState.Accepted;
import io.gantry.control.services.cloudformation.deployment.ParameterValue;
import io.gantry.control.services.cloudformation.deployment.StackCalls;
import io.gantry.control.services.cloudformation.deployment.StackDocuments;
import java.util.List;
import software.amazon.awssdk.core.SdkPojo;
import software.amazon.awssdk.services.cloudformation.model.CancelUpdateStackRequest;
import software.amazon.awssdk.services.cloudformation.model.ContinueUpdateRollbackRequest;
import software.amazon.awssdk.services.cloudformation.model.CreateStackRequest;
import software.amazon.awssdk.services.cloudformation.model.CreateStackResponse;
import software.amazon.awssdk.services.cloudformation.model.DeleteStackRequest;
import software.amazon.awssdk.services.cloudformation.model.DeletionMode;
import software.amazon.awssdk.services.cloudformation.model.DescribeStacksRequest;
import software.amazon.awssdk.services.cloudformation.model.Parameter;
import software.amazon.awssdk.services.cloudformation.model.RollbackStackRequest;
import software.amazon.awssdk.services.cloudformation.model.RollbackStackResponse;
import software.amazon.awssdk.services.cloudformation.model.Tag;
import software.amazon.awssdk.services.cloudformation.model.UpdateStackRequest;
import software.amazon.awssdk.services.cloudformation.model.UpdateStackResponse;
import software.amazon.awssdk.services.cloudformation.model.UpdateTerminationProtectionRequest;
import software.amazon.awssdk.services.cloudformation.model.UpdateTerminationProtectionResponse;

/** Serves the operations that change a stack. */
public record StackWrites(StackDocuments documents, TemplateApi templates) {
    public void declare(ServiceApi service) {
        Proposal.declare(service.write(CreateStackRequest.class, validating(this::create)))
                .rejects("StackPolicyBody", "StackPolicyURL");
        Proposal.declare(service.write(UpdateStackRequest.class, validating(this::update)))
                .rejects("StackPolicyBody", "StackPolicyURL")
                .withoutEffect("StackPolicyDuringUpdateBody", "StackPolicyDuringUpdateURL");
        onStack(service.writeVoid(DeleteStackRequest.class, StackWrites::delete))
                .withoutEffect("DeploymentConfig.Mode");
        onStack(service.writeVoid(CancelUpdateStackRequest.class, StackWrites::cancel))
                .idempotentBy("ClientRequestToken");
        onStack(service.writeVoid(ContinueUpdateRollbackRequest.class, StackWrites::continueRollback))
                .idempotentBy("ClientRequestToken")
                .withoutEffect("ForceRollback");
        onStack(service.write(RollbackStackRequest.class, StackWrites::rollBack))
                .idempotentBy("ClientRequestToken")
                .withoutEffect("DeploymentConfig.Mode");
        onStack(service.write(UpdateTerminationProtectionRequest.class, StackWrites::protect));
        service.taggedWith(new TagCalls<>(
                STACK,
                (_, row, tags) -> tagRequest(row.plusTags(tags)),
                (_, row, keys) -> tagRequest(row.minusTags(keys))));
    }

    /** Only an update changes a stack's tags, and it fails if it has nothing to change. */
    private SdkPojo tagRequest(Resource<StackRow> tagged) {
        Revision revision = tagged.model().revision();
        var update = UpdateStackRequest.builder().stackName(tagged.id()).usePreviousTemplate(true);
        if (revision == null) {
            return update.build();
        }
        if (revision.tags().equals(tagged.tags())) {
            return DescribeStacksRequest.builder().stackName(tagged.id()).build();
        }
        var previous = Parameter.builder().usePreviousValue(true);
        return update.tags(SdkTags.of(tagged.tags(), Tag::builder))
                .capabilitiesWithStrings(revision.capabilities())
                .parameters(documents.readList(revision.parameters(), ParameterValue.class).stream()
                        .map(each -> previous.parameterKey(each.key()).build())
                        .toList())
                .build();
    }

    private static void cancel(RequestContext context, SdkPojo request) {
        control(context, request, Verb.CANCEL_UPDATE);
    }

    private static void continueRollback(RequestContext context, SdkPojo request) {
        control(context, request, Verb.CONTINUE_ROLLBACK);
    }

    private static SdkPojo rollBack(RequestContext context, SdkPojo request) {
        Accepted accepted = control(context, request, Verb.ROLL_BACK);
        return RollbackStackResponse.builder()
                .stackId(accepted.stackId())
                .operationId(accepted.id())
                .build();
    }

    private static SdkPojo protect(RequestContext context, UpdateTerminationProtectionRequest request) {
        StackRow stack = STACK.get(context, request).model();
        context.commit(new StackCommands.Protect(stack.key(), request.enableTerminationProtection()));
        return UpdateTerminationProtectionResponse.builder().stackId(stack.id()).build();
    }

    private CreateStackResponse create(RequestContext context, CreateStackRequest request) {
        Accepted accepted = repeated(context, request, StackState.find(context.state(), request.stackName()));
        if (accepted == null) {
            StackRow.Header header = newStack(context, request.stackName());
            StackOperation operation = operation(context, request, null, null);
            Proposal proposal = Proposal.read(
                    context,
                    request,
                    templates,
                    header,
                    null,
                    StackCalls.of(context.node(), context.region(), header.id(), operation));
            accepted = (Accepted) context.commit(Command.Atomic.of(List.of(
                    new StackCommands.Create(header, operation, isSet(request, "EnableTerminationProtection"), false),
                    new StackCommands.Deploy(
                            StackRow.keyOf(header.id()),
                            0,
                            proposal.store(documents.ownedBy(context.region().account())),
                            Proposal.declarations(proposal.template()),
                            operation))));
        }
        return CreateStackResponse.builder()
                .stackId(accepted.stackId())
                .operationId(accepted.id())
                .build();
    }

    private UpdateStackResponse update(RequestContext context, UpdateStackRequest request) {
        State state = context.state();
        StackRow stack = stack(state, request.stackName());
        Accepted accepted = repeated(context, request, stack);
        if (accepted == null) {
            if (!stack.status().isUpdatable()) {
                throw AwsErrors.of(StackCommands.notUpdatable(stack));
            }
            StackOperation operation = operation(context, request, stack, null);
            StackCalls calls = StackCalls.of(context.node(), context.region(), stack.id(), operation);
            Proposal proposal = Proposal.read(context, request, templates, stack.header(), stack.revision(), calls);
            require(
                    !proposal.isDeployed(stack, documents)
                            || !ChangePreview.of(state, documents, calls, proposal)
                                    .isEmpty(),
                    "No updates are to be performed.");
            accepted = (Accepted) context.commit(new StackCommands.Deploy(
                    stack.key(),
                    stack.progress().version(),
                    proposal.store(documents.ownedBy(context.region().account())),
                    Proposal.declarations(proposal.template()),
                    operation));
        }
        return UpdateStackResponse.builder()
                .stackId(accepted.stackId())
                .operationId(accepted.id())
                .build();
    }

    private static void delete(RequestContext context, DeleteStackRequest request) {
        State state = context.state();
        StackRow stack = StackState.find(state, request.stackName());
        if (stack != null) {
            StackRow root = stack.header().rootId() == null
                    ? null
                    : StackState.find(state, stack.header().rootId());
            require(
                    root == null
                            || !root.terminationProtection()
                            || StackCalls.callingStack(context.caller(), state) != null,
                    "Stack [%s] cannot be deleted while TerminationProtection is enabled".formatted(stack.name()));
            DeleteStackRequest effective = request.deletionMode() != DeletionMode.FORCE_DELETE_STACK
                    ? request
                    : request.toBuilder()
                            .retainResources(StackState.resources(state, stack).stream()
                                    .filter(row -> row.report() != null
                                            && row.report().status().equals("DELETE_FAILED"))
                                    .map(ResourceRow::logicalId)
                                    .toList())
                            .build();
            context.commit(
                    new StackCommands.Control(stack.key(), Verb.DELETE, withValidRole(context, effective, stack)));
        }
    }

    private static Accepted control(RequestContext context, SdkPojo request, Verb verb) {
        StackRow stack = stack(context.state(), text(request, "StackName"));
        return (Accepted)
                context.commit(new StackCommands.Control(stack.key(), verb, withValidRole(context, request, stack)));
    }

    private static StackOperation withValidRole(RequestContext context, SdkPojo request, StackRow stack) {
        StackOperation operation = operation(context, request, stack, null);
        var _ = StackCalls.of(context.node(), context.region(), stack.id(), operation);
        return operation;
    }
}
