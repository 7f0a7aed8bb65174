package io.gantry.control.services.logs.api;

import static io.gantry.control.services.logs.api.LogRequests.INVALID;
import static io.gantry.control.services.logs.api.LogRequests.PAGING;
import static io.gantry.control.services.logs.core.LogsState.POLICIES;

import io.gantry.control.aws.Headroom;
import io.gantry.control.aws.RequestContext;
import io.gantry.control.aws.api.ServiceApi;
import io.gantry.control.aws.policy.MalformedPolicyException;
import io.gantry.control.aws.policy.PolicyDocument;
import io.gantry.control.aws.policy.Statement;
import io.gantry.control.kernel.resource.Resource;
import io.gantry.control.kernel.state.State;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;
import software.amazon.awssdk.core.SdkPojo;
import software.amazon.awssdk.services.cloudwatchlogs.model.DeleteResourcePolicyRequest;
import software.amazon.awssdk.services.cloudwatchlogs.model.DescribeResourcePoliciesRequest;
import software.amazon.awssdk.services.cloudwatchlogs.model.DescribeResourcePoliciesResponse;
import software.amazon.awssdk.services.cloudwatchlogs.model.PolicyScope;
import software.amazon.awssdk.services.cloudwatchlogs.model.PutResourcePolicyRequest;
import software.amazon.awssdk.services.cloudwatchlogs.model.PutResourcePolicyResponse;
import software.amazon.awssdk.services.cloudwatchlogs.model.ResourcePolicy;

/** Stores an account's resource policies. In AWS they let other AWS services write logs. */
public final class ResourcePolicies {
    /** An Allow of an account leaves the decision to its IAM policies. */
    private static final String ANYONE_OR_ACCOUNT = "\\*|AWS:(\\d{12}|arn:[^:]+:iam::\\d{12}:root)";

    private static final int MAX_NAME_LENGTH = 512;

    private ResourcePolicies() {}

    public static void declare(ServiceApi service) {
        service.write(PutResourcePolicyRequest.class, ResourcePolicies::put)
                .rejects("resourceArn", "expectedRevisionId");
        service.writeVoid(DeleteResourcePolicyRequest.class, ResourcePolicies::delete)
                .rejects("resourceArn", "expectedRevisionId");
        service.read(DescribeResourcePoliciesRequest.class, ResourcePolicies::describe);
    }

    private static SdkPojo put(RequestContext context, PutResourcePolicyRequest request) {
        String name = name(request.policyName());
        try {
            validate(LogRequests.orEmpty(request.policyDocument()));
        } catch (MalformedPolicyException malformed) {
            throw INVALID.apply("Invalid policyDocument: " + malformed.getMessage());
        }
        var policy = ResourcePolicy.builder()
                .policyName(name)
                .policyDocument(request.policyDocument())
                .policyScope(PolicyScope.ACCOUNT)
                .lastUpdatedTime(context.node().clock().nowMillis())
                .build();
        var policies = context.resources(POLICIES);
        var stored = policies.put(() -> {
            var old = policies.find(name);
            return old == null ? Resource.of(name, policy) : old.withModel(policy);
        });
        return PutResourcePolicyResponse.builder()
                .resourcePolicy(stored.model())
                .build();
    }

    /** Warns of the policies that an earlier release stored, and that are not accepted any more. */
    public static Stream<Headroom> rejected(State root) {
        return io.gantry.control.aws.ResourcePolicies.rejected(
                root, POLICIES, ResourcePolicy::policyDocument, ResourcePolicies::validate);
    }

    /** The policies decide only what services write, so a statement about other callers would have no effect. */
    private static void validate(String text) {
        for (Statement statement :
                PolicyDocument.validate(text, PolicyDocument.Kind.RESOURCE).statements()) {
            boolean ofServices = !statement.hasNotPrincipal()
                    && statement.principals().stream()
                            .allMatch(name -> name.startsWith("Service:")
                                    || (statement.allows() && name.matches(ANYONE_OR_ACCOUNT)));
            if (!statement.allows() && statement.principals().contains("Service:delivery.logs.amazonaws.com")) {
                throw new MalformedPolicyException(
                        "Gantry cannot deny a delivery of access logs. Delete the delivery instead.");
            }
            if (!ofServices) {
                throw new MalformedPolicyException(
                        "Statement %s must name services. Gantry controls users and roles only by their IAM policies."
                                .formatted(statement.id()));
            }
        }
    }

    private static void delete(RequestContext context, DeleteResourcePolicyRequest request) {
        context.resources(POLICIES).delete(name(request.policyName()));
    }

    private static String name(@Nullable String name) {
        if (name == null || name.isEmpty() || name.length() > MAX_NAME_LENGTH) {
            throw INVALID.apply("policyName must have 1 to " + MAX_NAME_LENGTH + " characters.");
        }
        return name;
    }

    private static SdkPojo describe(RequestContext context, DescribeResourcePoliciesRequest request) {
        boolean ofAccount = request.resourceArn() == null && request.policyScope() != PolicyScope.RESOURCE;
        var page = PAGING.page(request, POLICIES.list(context.state(), "").filter(_ -> ofAccount));
        return DescribeResourcePoliciesResponse.builder()
                .resourcePolicies(page.rows().stream().map(Resource::model).toList())
                .nextToken(page.nextToken())
                .build();
    }
}
