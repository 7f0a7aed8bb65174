package io.gantry.control.services.logs.api;

import static io.gantry.control.services.logs.core.LogsState.POLICIES;

import io.gantry.control.aws.Operations;
import io.gantry.control.aws.RequestContext;
import io.gantry.control.kernel.resource.Resource;
import org.jspecify.annotations.Nullable;
import software.amazon.awssdk.services.cloudwatchlogs.model.DeleteResourcePolicyRequest;
import software.amazon.awssdk.services.cloudwatchlogs.model.DeleteResourcePolicyResponse;
import software.amazon.awssdk.services.cloudwatchlogs.model.DescribeResourcePoliciesRequest;
import software.amazon.awssdk.services.cloudwatchlogs.model.DescribeResourcePoliciesResponse;
import software.amazon.awssdk.services.cloudwatchlogs.model.PolicyScope;
import software.amazon.awssdk.services.cloudwatchlogs.model.PutResourcePolicyRequest;
import software.amazon.awssdk.services.cloudwatchlogs.model.PutResourcePolicyResponse;
import software.amazon.awssdk.services.cloudwatchlogs.model.ResourcePolicy;
import tools.jackson.core.JacksonException;
import tools.jackson.databind.json.JsonMapper;

/** Stores an account's resource policies. In AWS they let other AWS services write logs. */
public final class ResourcePolicies {
    private static final int MAX_NAME_LENGTH = 512;

    private ResourcePolicies() {}

    public static void serve(Operations operations) {
        operations
                .writes(PutResourcePolicyRequest.class, ResourcePolicies::put)
                .writes(DeleteResourcePolicyRequest.class, ResourcePolicies::delete)
                .reads(DescribeResourcePoliciesRequest.class, ResourcePolicies::describe);
    }

    private static PutResourcePolicyResponse put(
            RequestContext context, PutResourcePolicyRequest request) {
        String name = name(request.policyName(), request.resourceArn());
        LogRequests.rejectIfSet(request.expectedRevisionId(), "expectedRevisionId");
        if (!isJsonObject(LogRequests.orEmpty(request.policyDocument()))) {
            throw LogRequests.invalid("policyDocument must be a JSON object.");
        }
        var policy =
                ResourcePolicy.builder()
                        .policyName(name)
                        .policyDocument(request.policyDocument())
                        .policyScope(PolicyScope.ACCOUNT)
                        .lastUpdatedTime(context.node().clock().nowMillis())
                        .build();
        var policies = context.resources(POLICIES);
        var stored =
                policies.put(
                        () -> {
                            var old = policies.find(name);
                            return old == null ? Resource.of(name, policy) : old.withModel(policy);
                        });
        return PutResourcePolicyResponse.builder().resourcePolicy(stored.model()).build();
    }

    private static boolean isJsonObject(String text) {
        try {
            return JsonMapper.shared().readTree(text).isObject();
        } catch (JacksonException malformed) {
            return false;
        }
    }

    private static DeleteResourcePolicyResponse delete(
            RequestContext context, DeleteResourcePolicyRequest request) {
        LogRequests.rejectIfSet(request.expectedRevisionId(), "expectedRevisionId");
        context.resources(POLICIES).delete(name(request.policyName(), request.resourceArn()));
        return DeleteResourcePolicyResponse.builder().build();
    }

    private static String name(@Nullable String name, @Nullable String resourceArn) {
        LogRequests.rejectIfSet(resourceArn, "resourceArn");
        if (name == null || name.isEmpty() || name.length() > MAX_NAME_LENGTH) {
            throw LogRequests.invalid(
                    "policyName must have 1 to " + MAX_NAME_LENGTH + " characters.");
        }
        return name;
    }

    private static DescribeResourcePoliciesResponse describe(
            RequestContext context, DescribeResourcePoliciesRequest request) {
        boolean ofAccount =
                request.resourceArn() == null && request.policyScope() != PolicyScope.RESOURCE;
        var pages = LogRequests.pages(request.limit(), request.nextToken());
        String last = pages.last(name -> name);
        var page =
                pages.cut(
                        context.resources(POLICIES)
                                .list("")
                                .filter(
                                        row ->
                                                ofAccount
                                                        && (last == null
                                                                || row.id().compareTo(last) > 0)),
                        Resource::id);
        return DescribeResourcePoliciesResponse.builder()
                .resourcePolicies(page.rows().stream().map(Resource::model).toList())
                .nextToken(page.nextToken())
                .build();
    }
}
