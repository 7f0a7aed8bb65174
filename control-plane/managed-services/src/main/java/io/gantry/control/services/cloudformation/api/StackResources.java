package io.gantry.control.services.cloudformation.api;

import static io.gantry.control.services.cloudformation.api.StackRequests.text;

import io.gantry.control.aws.AwsErrors;
import io.gantry.control.aws.RequestMembers;
import io.gantry.control.aws.Scope;
import io.gantry.control.aws.api.ApiResource;
import io.gantry.control.aws.api.Operation;
import io.gantry.control.aws.policy.Permission;
import io.gantry.control.kernel.resource.Resource;
import io.gantry.control.services.cloudformation.core.ChangeSetRow;
import io.gantry.control.services.cloudformation.core.StackRow;
import io.gantry.control.services.cloudformation.core.StackState;
import io.gantry.control.services.cloudformation.core.Status;
import io.gantry.control.services.cloudformation.deployment.StackCalls;
import java.util.List;
import java.util.Map;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;
import software.amazon.awssdk.core.SdkPojo;

/** Declares the stack, on which IAM also authorizes the operations of its change sets. */
final class StackResources {
    static final ApiResource<StackRow> STACK = new ApiResource<StackRow>(
                    "cloudformation:stack",
                    "stack/",
                    StackResources::find,
                    StackResources::list,
                    name -> AwsErrors.of(StackState.notFound(name)))
            .resolvedBy(StackResources::find, Resource::id)
            // A stack that does not exist has no UUID yet.
            .normalizedBy(name -> name + "/*")
            .namedBy("StackName");

    private StackResources() {}

    /** Authorizes an operation on the request's stack, or on {@code *} if it names none. */
    static <Q extends SdkPojo> Operation<Q> onStack(Operation<Q> operation) {
        return operation
                .on(STACK, StackResources::names)
                .permissions((scope, request) ->
                        names(scope, request).isEmpty() ? List.of(scope.on(Permission.ANY_RESOURCE)) : List.of())
                .condition("cloudformation:ChangeSetName", request -> text(request, "ChangeSetName"))
                .condition("cloudformation:RoleArn", request -> text(request, "RoleARN"))
                .passesRoles(StackCalls.SERVICE);
    }

    /** The ARN of a change set decides the stack, whatever StackName says. */
    private static List<String> names(Scope scope, SdkPojo request) {
        String name = RequestMembers.text(request, "ChangeSetName");
        ChangeSetRow changeSet = name.startsWith("arn:") ? ChangeSetApi.find(scope.state(), null, name) : null;
        String stack = changeSet == null
                ? text(request, "StackName")
                : ChangeSetApi.stackOf(scope.state(), changeSet).id();
        return stack == null ? List.of() : List.of(stack);
    }

    private static @Nullable Resource<StackRow> find(Scope scope, String nameOrId) {
        StackRow stack = StackState.find(scope.state(), nameOrId);
        return stack == null ? null : resource(stack);
    }

    private static Stream<Resource<StackRow>> list(Scope scope) {
        return scope.state()
                .get(StackState.STACKS)
                .values()
                .filter(stack -> stack.status() != Status.DELETE_COMPLETE)
                .map(StackResources::resource);
    }

    private static Resource<StackRow> resource(StackRow stack) {
        return Resource.of(stack.id(), stack)
                .withTags(stack.revision() == null ? Map.of() : stack.revision().tags());
    }
}
