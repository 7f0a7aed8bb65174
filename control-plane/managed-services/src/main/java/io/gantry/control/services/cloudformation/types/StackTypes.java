package io.gantry.control.services.cloudformation.types;

import io.gantry.control.services.cloudformation.core.NestedStacks;
import io.gantry.control.services.cloudformation.resource.Properties;
import io.gantry.control.services.cloudformation.resource.ResourceContext;
import io.gantry.control.services.cloudformation.resource.ResourceException;
import io.gantry.control.services.cloudformation.resource.ResourceHandler;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import software.amazon.awssdk.awscore.exception.AwsServiceException;
import software.amazon.awssdk.services.cloudformation.model.ContinueUpdateRollbackRequest;
import software.amazon.awssdk.services.cloudformation.model.CreateStackRequest;
import software.amazon.awssdk.services.cloudformation.model.CreateStackResponse;
import software.amazon.awssdk.services.cloudformation.model.DeleteStackRequest;
import software.amazon.awssdk.services.cloudformation.model.DescribeStackEventsRequest;
import software.amazon.awssdk.services.cloudformation.model.DescribeStackEventsResponse;
import software.amazon.awssdk.services.cloudformation.model.DescribeStacksRequest;
import software.amazon.awssdk.services.cloudformation.model.DescribeStacksResponse;
import software.amazon.awssdk.services.cloudformation.model.Stack;
import software.amazon.awssdk.services.cloudformation.model.StackStatus;
import software.amazon.awssdk.services.cloudformation.model.UpdateStackRequest;

/** Nested stacks. */
final class StackTypes {
    private static final int MAX_PREFIX_LENGTH = 115;

    /** The attribute that is set from the start of an update until it has succeeded. */
    private static final String UPDATING = "Updating";

    private StackTypes() {}

    static List<ResourceHandler> all() {
        return List.of(ResourceHandler.of("AWS::CloudFormation::Stack")
                .properties("NotificationARNs", "Parameters", "TemplateURL", "TimeoutInMinutes")
                .required("TemplateURL")
                .tags("Tags")
                .attributes("Outputs.*", "StackId")
                .create(StackTypes::create)
                .configure(StackTypes::update)
                .stable(StackTypes::isStable)
                .delete(context -> context.call(DeleteStackRequest.builder().stackName(context.id())))
                .deleted(StackTypes::isDeleted)
                .build());
    }

    private static String create(ResourceContext context) {
        String prefix = context.stack().name() + '-' + context.stack().logicalId();
        String suffix = context.token().substring(context.token().length() - 12).toUpperCase(Locale.ROOT);
        return context.call(
                        options(context)
                                .into(CreateStackRequest.builder())
                                .stackName(prefix.substring(0, Math.min(prefix.length(), MAX_PREFIX_LENGTH))
                                        + '-'
                                        + suffix),
                        CreateStackResponse.class)
                .stackId();
    }

    /** Parameters are a list in the API, and an absent list would keep the earlier values. */
    private static Properties options(ResourceContext context) {
        Properties properties = context.properties();
        return properties
                .with(
                        "Parameters",
                        properties.map("Parameters").entrySet().stream()
                                .map(each -> Map.of("ParameterKey", each.getKey(), "ParameterValue", each.getValue()))
                                .toList())
                .with("Tags", properties.map("Tags"))
                .with("NotificationARNs", properties.texts("NotificationARNs"));
    }

    private static void update(ResourceContext context) {
        if (!context.isUpdate()) {
            return;
        }
        boolean failed = context.attributes().remove(UPDATING) != null;
        if (describe(context, context.stack().id()).stackStatus() == StackStatus.UPDATE_ROLLBACK_IN_PROGRESS) {
            StackStatus status = describe(context, context.id()).stackStatus();
            if (status == StackStatus.UPDATE_ROLLBACK_FAILED) {
                context.call(ContinueUpdateRollbackRequest.builder().stackName(context.id()));
            }
            // A nested stack rolls itself back, after its own failure or its parent's.
            if (failed || status.name().startsWith("UPDATE_ROLLBACK_")) {
                return;
            }
        }
        context.setAttribute(UPDATING, true);
        try {
            context.call(options(context).into(UpdateStackRequest.builder()).stackName(context.id()));
        } catch (AwsServiceException error) {
            if (!String.valueOf(error.awsErrorDetails().errorMessage()).startsWith("No updates are to be performed")) {
                throw error;
            }
            context.attributes().remove(UPDATING);
        }
    }

    private static boolean isStable(ResourceContext context) {
        Stack stack = describe(context, context.id());
        StackStatus status = NestedStacks.WAITING.equals(stack.stackStatusReason())
                ? StackStatus.fromValue(stack.stackStatusAsString().replace("_CLEANUP_IN_PROGRESS", ""))
                : stack.stackStatus();
        if (status.name().endsWith("_IN_PROGRESS")) {
            return context.until(false, () -> waitReason(stack));
        }
        if (status != StackStatus.CREATE_COMPLETE
                && status != StackStatus.UPDATE_COMPLETE
                && (status != StackStatus.UPDATE_ROLLBACK_COMPLETE
                        || context.attributes().has(UPDATING))) {
            throw failure(context, stack, context.isUpdate() ? "updated" : "created");
        }
        context.attributes().removeAll();
        context.setAttribute("StackId", stack.stackId());
        stack.outputs().forEach(output -> context.setAttribute("Outputs." + output.outputKey(), output.outputValue()));
        return true;
    }

    private static boolean isDeleted(ResourceContext context) {
        Stack stack;
        try {
            stack = describe(context, context.id());
        } catch (AwsServiceException error) {
            if (String.valueOf(error.awsErrorDetails().errorMessage()).endsWith("does not exist")) {
                return true;
            }
            throw error;
        }
        if (stack.stackStatus() == StackStatus.DELETE_FAILED) {
            throw failure(context, stack, "deleted");
        }
        return context.until(stack.stackStatus() == StackStatus.DELETE_COMPLETE, () -> waitReason(stack));
    }

    private static String waitReason(Stack stack) {
        return "Waiting for the nested stack %s, whose events say more.".formatted(stack.stackName());
    }

    /** Has the reason of the first resource that failed in the stack's latest operation. */
    private static ResourceException failure(ResourceContext context, Stack stack, String verb) {
        String reason = context
                .call(
                        DescribeStackEventsRequest.builder().stackName(stack.stackId()),
                        DescribeStackEventsResponse.class)
                .stackEvents()
                .stream()
                .takeWhile(event -> !"User Initiated".equals(event.resourceStatusReason()))
                .filter(event -> event.resourceStatusAsString().endsWith("_FAILED"))
                .reduce((_, earlier) -> earlier)
                .map(event -> event.logicalResourceId() + ": " + event.resourceStatusReason())
                .orElse("its status is " + stack.stackStatusAsString());
        return new ResourceException(
                "Embedded stack %s was not successfully %s: %s".formatted(stack.stackId(), verb, reason));
    }

    /** An import counts as an update. */
    private static Stack describe(ResourceContext context, String id) {
        Stack stack = context.call(DescribeStacksRequest.builder().stackName(id), DescribeStacksResponse.class)
                .stacks()
                .getFirst();
        return stack.toBuilder()
                .stackStatus(stack.stackStatusAsString().replace("IMPORT_", "UPDATE_"))
                .build();
    }
}
