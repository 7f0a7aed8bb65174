package io.gantry.control.services.ecr.api;

import static io.gantry.control.services.ecr.api.EcrRequests.INVALID;
import static io.gantry.control.services.ecr.api.EcrRequests.onRepository;

import io.gantry.control.aws.AwsErrors;
import io.gantry.control.aws.RequestContext;
import io.gantry.control.aws.RequestMembers;
import io.gantry.control.aws.api.SdkModels;
import io.gantry.control.aws.api.ServiceApi;
import io.gantry.control.aws.policy.MalformedPolicyException;
import io.gantry.control.aws.policy.PolicyDocument;
import io.gantry.control.services.ecr.core.RepositoryRow;
import io.gantry.control.services.ecr.document.LifecyclePolicy;
import java.util.Map;
import java.util.function.Function;
import org.jspecify.annotations.Nullable;
import software.amazon.awssdk.core.SdkPojo;
import software.amazon.awssdk.services.ecr.model.DeleteLifecyclePolicyRequest;
import software.amazon.awssdk.services.ecr.model.DeleteRepositoryPolicyRequest;
import software.amazon.awssdk.services.ecr.model.GetLifecyclePolicyRequest;
import software.amazon.awssdk.services.ecr.model.GetRepositoryPolicyRequest;
import software.amazon.awssdk.services.ecr.model.PutLifecyclePolicyRequest;
import software.amazon.awssdk.services.ecr.model.SetRepositoryPolicyRequest;

/** Serves the lifecycle policy and the access policy of a repository. */
public record RepositoryPolicyApi(EcrRequests requests) {
    public void declare(ServiceApi service) {
        onRepository(service.write(PutLifecyclePolicyRequest.class, this::putLifecycle));
        onRepository(service.read(GetLifecyclePolicyRequest.class, this::getLifecycle));
        onRepository(service.write(DeleteLifecyclePolicyRequest.class, this::deleteLifecycle));
        onRepository(service.write(SetRepositoryPolicyRequest.class, this::setPolicy))
                .withoutEffect("force");
        onRepository(service.read(GetRepositoryPolicyRequest.class, this::getPolicy));
        onRepository(service.write(DeleteRepositoryPolicyRequest.class, this::deletePolicy));
    }

    private SdkPojo putLifecycle(RequestContext context, PutLifecyclePolicyRequest request) {
        String text = INVALID.parsing(
                "Lifecycle policy validation failure: ",
                () -> LifecyclePolicy.parse(request.lifecyclePolicyText()).text());
        requests.update(context, request, row -> row.withLifecyclePolicy(text));
        return response(context, request, text);
    }

    private SdkPojo getLifecycle(RequestContext context, GetLifecyclePolicyRequest request) {
        RepositoryRow row = requests.open(context, request).row().model();
        return response(context, request, require(row.lifecyclePolicy(), "Lifecycle", request));
    }

    private SdkPojo deleteLifecycle(RequestContext context, DeleteLifecyclePolicyRequest request) {
        String text = recorded(context, request, RepositoryRow::lifecyclePolicy, "Lifecycle");
        requests.update(context, request, row -> row.withLifecyclePolicy(null));
        return response(context, request, text);
    }

    private SdkPojo setPolicy(RequestContext context, SetRepositoryPolicyRequest request) {
        try {
            var _ = PolicyDocument.validate(request.policyText(), PolicyDocument.Kind.RESOURCE);
        } catch (MalformedPolicyException malformed) {
            throw INVALID.apply("Invalid repository policy provided: " + malformed.getMessage());
        }
        requests.update(context, request, row -> row.withPolicy(request.policyText()));
        return response(context, request, request.policyText());
    }

    private SdkPojo getPolicy(RequestContext context, GetRepositoryPolicyRequest request) {
        RepositoryRow row = requests.open(context, request).row().model();
        return response(context, request, require(row.policy(), "Repository", request));
    }

    private SdkPojo deletePolicy(RequestContext context, DeleteRepositoryPolicyRequest request) {
        String text = recorded(context, request, RepositoryRow::policy, "Repository");
        requests.update(context, request, row -> row.withPolicy(null));
        return response(context, request, text);
    }

    /** Reads a policy by committing its row unchanged, so that a retried delete still gets its text. */
    private String recorded(
            RequestContext context, SdkPojo request, Function<RepositoryRow, @Nullable String> policy, String kind) {
        RepositoryRow before = requests.update(context.part("before"), request, row -> {
            require(policy.apply(row), kind, request);
            return row;
        });
        return require(policy.apply(before), kind, request);
    }

    private static String require(@Nullable String policy, String kind, SdkPojo request) {
        if (policy == null) {
            throw AwsErrors.of(
                    kind + "PolicyNotFoundException",
                    "%s policy does not exist for the repository with name '%s'"
                            .formatted(kind, RequestMembers.text(request, "repositoryName")));
        }
        return policy;
    }

    private static SdkPojo response(RequestContext context, SdkPojo request, String policy) {
        var registry = EcrRequests.registry(context, RequestMembers.text(request, "registryId"));
        return SdkModels.response(
                request.getClass(),
                Map.of(
                        "registryId",
                        registry.account(),
                        "repositoryName",
                        RequestMembers.text(request, "repositoryName"),
                        "lifecyclePolicyText",
                        policy,
                        "policyText",
                        policy));
    }
}
