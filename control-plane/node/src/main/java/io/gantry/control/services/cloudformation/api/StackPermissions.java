package io.gantry.control.services.cloudformation.api;

import io.gantry.control.aws.Permissions;
import io.gantry.control.aws.RequestMembers;
import io.gantry.control.aws.Scope;
import io.gantry.control.aws.policy.Permission;
import io.gantry.control.services.cloudformation.core.ChangeSetRow;
import io.gantry.control.services.cloudformation.core.StackRow;
import io.gantry.control.services.cloudformation.core.StackState;
import io.gantry.control.services.cloudformation.deployment.StackCalls;
import java.util.List;
import java.util.Map;
import software.amazon.awssdk.core.SdkPojo;
import software.amazon.awssdk.services.cloudformation.model.CancelUpdateStackRequest;
import software.amazon.awssdk.services.cloudformation.model.ContinueUpdateRollbackRequest;
import software.amazon.awssdk.services.cloudformation.model.CreateChangeSetRequest;
import software.amazon.awssdk.services.cloudformation.model.CreateStackRequest;
import software.amazon.awssdk.services.cloudformation.model.DeleteChangeSetRequest;
import software.amazon.awssdk.services.cloudformation.model.DeleteStackRequest;
import software.amazon.awssdk.services.cloudformation.model.DescribeChangeSetRequest;
import software.amazon.awssdk.services.cloudformation.model.DescribeEventsRequest;
import software.amazon.awssdk.services.cloudformation.model.DescribeStackEventsRequest;
import software.amazon.awssdk.services.cloudformation.model.DescribeStackResourceRequest;
import software.amazon.awssdk.services.cloudformation.model.DescribeStackResourcesRequest;
import software.amazon.awssdk.services.cloudformation.model.DescribeStacksRequest;
import software.amazon.awssdk.services.cloudformation.model.ExecuteChangeSetRequest;
import software.amazon.awssdk.services.cloudformation.model.GetTemplateRequest;
import software.amazon.awssdk.services.cloudformation.model.GetTemplateSummaryRequest;
import software.amazon.awssdk.services.cloudformation.model.ListChangeSetsRequest;
import software.amazon.awssdk.services.cloudformation.model.ListExportsRequest;
import software.amazon.awssdk.services.cloudformation.model.ListImportsRequest;
import software.amazon.awssdk.services.cloudformation.model.ListStackResourcesRequest;
import software.amazon.awssdk.services.cloudformation.model.ListStacksRequest;
import software.amazon.awssdk.services.cloudformation.model.RollbackStackRequest;
import software.amazon.awssdk.services.cloudformation.model.UpdateStackRequest;
import software.amazon.awssdk.services.cloudformation.model.UpdateTerminationProtectionRequest;
import software.amazon.awssdk.services.cloudformation.model.ValidateTemplateRequest;

/** Declares the permissions of CloudFormation's operations. */
public final class StackPermissions {
    private StackPermissions() {}

    public static Permissions declare() {
        Permissions all =
                new Permissions()
                        .withoutResource(
                                ListStacksRequest.class,
                                ListExportsRequest.class,
                                ListImportsRequest.class,
                                ValidateTemplateRequest.class);
        for (var type :
                List.<Class<? extends SdkPojo>>of(
                        CreateStackRequest.class,
                        UpdateStackRequest.class,
                        DeleteStackRequest.class,
                        CancelUpdateStackRequest.class,
                        ContinueUpdateRollbackRequest.class,
                        RollbackStackRequest.class,
                        UpdateTerminationProtectionRequest.class,
                        DescribeStacksRequest.class,
                        DescribeStackEventsRequest.class,
                        DescribeEventsRequest.class,
                        DescribeStackResourceRequest.class,
                        DescribeStackResourcesRequest.class,
                        ListStackResourcesRequest.class,
                        GetTemplateRequest.class,
                        GetTemplateSummaryRequest.class,
                        CreateChangeSetRequest.class,
                        DescribeChangeSetRequest.class,
                        ExecuteChangeSetRequest.class,
                        DeleteChangeSetRequest.class,
                        ListChangeSetsRequest.class)) {
            all.all(type, StackPermissions::needs);
        }
        return all;
    }

    private static List<Permission> needs(Scope scope, SdkPojo request) {
        Permission own = RequestMembers.withTagsOf(request, onStack(scope, request));
        String changeSet = RequestMembers.text(request, "ChangeSetName");
        own = changeSet.isEmpty() ? own : own.with("cloudformation:ChangeSetName", changeSet);
        String role = RequestMembers.text(request, "RoleARN");
        return role.isEmpty()
                ? List.of(own)
                : List.of(
                        own.with("cloudformation:RoleArn", role),
                        Permission.of("iam:PassRole", role)
                                .with("iam:PassedToService", StackCalls.SERVICE));
    }

    /** The ARN of a change set decides the stack, whatever StackName says. */
    private static Permission onStack(Scope scope, SdkPojo request) {
        String name = RequestMembers.text(request, "StackName");
        String changeSetName = RequestMembers.text(request, "ChangeSetName");
        ChangeSetRow changeSet =
                changeSetName.startsWith("arn:")
                        ? ChangeSetApi.find(scope.state(), null, changeSetName)
                        : null;
        StackRow stack =
                changeSet == null
                        ? StackState.find(scope.state(), name)
                        : scope.state().get(StackState.STACKS, changeSet.stack());
        if (stack != null) {
            return scope.on(stack.id())
                    .withResourceTags(
                            stack.revision() == null ? Map.of() : stack.revision().tags());
        }
        return scope.on(
                name.isEmpty()
                        ? Permission.ANY_RESOURCE
                        : name.startsWith("arn:")
                                ? name
                                : scope.arn("cloudformation", "stack/" + name + "/*"));
    }
}
