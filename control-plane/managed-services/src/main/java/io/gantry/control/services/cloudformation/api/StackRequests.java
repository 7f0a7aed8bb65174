package io.gantry.control.services.cloudformation.api;

import static io.gantry.control.services.cloudformation.api.StackResources.STACK;

import io.gantry.common.model.Arn;
import io.gantry.control.aws.AwsErrors;
import io.gantry.control.aws.ErrorType;
import io.gantry.control.aws.LaunchingPrincipals;
import io.gantry.control.aws.Pages;
import io.gantry.control.aws.RequestContext;
import io.gantry.control.aws.RequestMembers;
import io.gantry.control.aws.api.Paging;
import io.gantry.control.kernel.state.State;
import io.gantry.control.kernel.state.Table;
import io.gantry.control.services.cloudformation.core.ChangeSetRow;
import io.gantry.control.services.cloudformation.core.StackOperation;
import io.gantry.control.services.cloudformation.core.StackOperation.FailureMode;
import io.gantry.control.services.cloudformation.core.StackRow;
import io.gantry.control.services.cloudformation.core.StackState;
import io.gantry.control.services.cloudformation.deployment.StackCalls;
import io.gantry.control.services.cloudformation.resource.ResourceException;
import io.gantry.control.services.cloudformation.template.TemplateException;
import java.util.Arrays;
import java.util.Map;
import java.util.Objects;
import java.util.function.BiFunction;
import java.util.regex.Pattern;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;
import software.amazon.awssdk.awscore.exception.AwsServiceException;
import software.amazon.awssdk.core.SdkPojo;

/** Reads the members that CloudFormation's requests share. */
final class StackRequests {
    static final ErrorType INVALID = new ErrorType(StackState.VALIDATION_ERROR);
    static final Paging PAGING = new Paging(1000, INVALID);
    private static final int MAX_NESTING = 10;
    private static final Pattern NAME = Pattern.compile("[a-zA-Z][-a-zA-Z0-9]{0,127}");

    private StackRequests() {}

    static AwsServiceException invalid(String message) {
        return INVALID.apply(message);
    }

    static void require(boolean condition, String message) {
        INVALID.unless(condition, message);
    }

    /** Answers what is wrong with a template as a ValidationError. */
    static <Q, R> BiFunction<RequestContext, Q, R> validating(BiFunction<RequestContext, Q, R> handler) {
        return (context, request) -> {
            try {
                return handler.apply(context, request);
            } catch (TemplateException | ResourceException rejected) {
                throw invalid(String.valueOf(rejected.getMessage()));
            }
        };
    }

    static StackRow stack(State state, @Nullable String nameOrId) {
        if (nameOrId == null) {
            throw invalid("StackName must be specified.");
        }
        StackRow stack = StackState.find(state, nameOrId);
        if (stack == null) {
            throw AwsErrors.of(StackState.notFound(nameOrId));
        }
        return stack;
    }

    /** A stack that a resource of another one creates is nested in it. */
    static StackRow.Header newStack(RequestContext context, String name) {
        require(
                NAME.matcher(name).matches(),
                "StackName must start with a letter, and have at most 128 letters, digits and hyphens.");
        StackRow parent = StackCalls.callingStack(context.caller(), context.state());
        State state = context.state();
        require(
                nestingDepth(parent, state) <= MAX_NESTING,
                "Stacks can be nested %d levels deep.".formatted(MAX_NESTING));
        return new StackRow.Header(
                STACK.arn(context.region(), name + '/' + context.node().ids().uuid()),
                name,
                context.node().clock().nowMillis(),
                parent == null ? null : parent.id(),
                parent == null
                        ? null
                        : Objects.requireNonNullElse(parent.header().rootId(), parent.id()));
    }

    private static long nestingDepth(@Nullable StackRow parent, State state) {
        return Stream.iterate(parent, Objects::nonNull, each -> parentOf(state, each))
                .count();
    }

    private static @Nullable StackRow parentOf(State state, StackRow stack) {
        return StackState.find(state, Objects.requireNonNullElse(stack.header().parentId(), ""));
    }

    /** The options of a request. A stack keeps its role, and a nested stack has its parent's. */
    static StackOperation operation(
            RequestContext context, SdkPojo request, @Nullable StackRow stack, @Nullable ChangeSetRow changeSet) {
        StackRow parent = StackCalls.callingStack(context.caller(), context.state());
        String role = Stream.of(
                        text(request, "RoleARN"),
                        changeSet == null ? null : changeSet.roleArn(),
                        parent == null ? null : parent.operation().roleArn(),
                        stack == null ? null : stack.operation().roleArn())
                .filter(Objects::nonNull)
                .findFirst()
                .orElse(null);
        Arn arn = role == null ? null : Arn.parse(role);
        require(
                role == null
                        || (arn != null
                                && arn.service().equals("iam")
                                && arn.resourceType().equals("role")),
                "RoleARN is not the ARN of a role.");
        String onFailure = changeSet == null ? text(request, "OnFailure") : changeSet.onStackFailure();
        boolean disabled = isSet(request, "DisableRollback")
                || (RequestMembers.valueOf(request, "DeploymentConfig") instanceof SdkPojo config
                        && isSet(config, "DisableRollback"));
        require(
                onFailure == null || onFailure.equals("DO_NOTHING") || !disabled,
                "You cannot specify both DisableRollback and OnFailure.");
        return new StackOperation(
                context.node().ids().uuid().toString(),
                text(request, "ClientRequestToken"),
                parent == null
                        ? LaunchingPrincipals.encode(context.caller().identity())
                        : parent.operation().principal(),
                role,
                disabled ? FailureMode.DO_NOTHING : failureMode(onFailure),
                RequestMembers.valueOf(request, "TimeoutInMinutes") instanceof Integer minutes ? minutes : null,
                isSet(request, "RetainExceptOnCreate"),
                RequestMembers.texts(request, "RetainResources", "ResourcesToSkip"),
                changeSet == null ? null : changeSet.id(),
                false);
    }

    static FailureMode failureMode(@Nullable String text) {
        return text == null
                ? FailureMode.ROLLBACK
                : Arrays.stream(FailureMode.values())
                        .filter(mode -> mode.name().equals(text))
                        .findFirst()
                        .orElseThrow(() -> invalid("OnFailure must be ROLLBACK, DO_NOTHING or DELETE."));
    }

    /** What an SDK's earlier attempt, or a request with the same client token, began; or null. */
    static StackState.@Nullable Accepted repeated(RequestContext context, SdkPojo request, @Nullable StackRow stack) {
        if (context.earlierReply() instanceof StackState.Accepted accepted) {
            return accepted;
        }
        String token = text(request, "ClientRequestToken");
        return stack != null && token != null && token.equals(stack.operation().clientToken())
                ? new StackState.Accepted(stack.id(), stack.operation().id())
                : null;
    }

    static @Nullable String text(SdkPojo request, String member) {
        return RequestMembers.valueOf(request, member) instanceof String text && !text.isEmpty() ? text : null;
    }

    static boolean isSet(SdkPojo request, String member) {
        return Boolean.TRUE.equals(RequestMembers.valueOf(request, member));
    }

    /** The rows of a table from where the last page ended. */
    static <V> Stream<V> remaining(State state, Table<String, V> table, Pages pages) {
        String last = pages.last(key -> key);
        return state.get(table).streamFrom(last == null ? "" : last + '\0').map(Map.Entry::getValue);
    }
}
