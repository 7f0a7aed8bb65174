package io.gantry.control.services.ecr.api;

import static io.gantry.control.services.ecr.api.EcrRequests.invalid;

import io.gantry.control.aws.AwsErrors;
import io.gantry.control.aws.Operations;
import io.gantry.control.aws.RequestContext;
import io.gantry.control.aws.policy.MalformedPolicyException;
import io.gantry.control.services.ecr.document.LifecyclePolicy;
import io.gantry.control.services.ecr.store.OpenRepository;
import io.gantry.control.services.ecr.store.RepositoryAccess;
import org.jspecify.annotations.Nullable;
import software.amazon.awssdk.services.ecr.model.DeleteLifecyclePolicyRequest;
import software.amazon.awssdk.services.ecr.model.DeleteLifecyclePolicyResponse;
import software.amazon.awssdk.services.ecr.model.DeleteRepositoryPolicyRequest;
import software.amazon.awssdk.services.ecr.model.DeleteRepositoryPolicyResponse;
import software.amazon.awssdk.services.ecr.model.GetLifecyclePolicyRequest;
import software.amazon.awssdk.services.ecr.model.GetLifecyclePolicyResponse;
import software.amazon.awssdk.services.ecr.model.GetRepositoryPolicyRequest;
import software.amazon.awssdk.services.ecr.model.GetRepositoryPolicyResponse;
import software.amazon.awssdk.services.ecr.model.PutLifecyclePolicyRequest;
import software.amazon.awssdk.services.ecr.model.PutLifecyclePolicyResponse;
import software.amazon.awssdk.services.ecr.model.SetRepositoryPolicyRequest;
import software.amazon.awssdk.services.ecr.model.SetRepositoryPolicyResponse;

/** Serves the lifecycle policy and the access policy of a repository. */
public record RepositoryPolicies(EcrRequests requests) {
    public void serve(Operations operations) {
        operations
                .writes(PutLifecyclePolicyRequest.class, this::putLifecycle)
                .reads(
                        GetLifecyclePolicyRequest.class,
                        (context, request) -> {
                            OpenRepository repository = requests.open(context, request);
                            return GetLifecyclePolicyResponse.builder()
                                    .registryId(repository.id().region().account())
                                    .repositoryName(repository.name())
                                    .lifecyclePolicyText(lifecycle(repository))
                                    .build();
                        })
                .writes(
                        DeleteLifecyclePolicyRequest.class,
                        (context, request) -> {
                            String text = lifecycle(requests.openOwn(context, request));
                            requests.update(context, request, row -> row.withLifecyclePolicy(null));
                            return DeleteLifecyclePolicyResponse.builder()
                                    .registryId(context.region().account())
                                    .repositoryName(request.repositoryName())
                                    .lifecyclePolicyText(text)
                                    .build();
                        })
                .writes(SetRepositoryPolicyRequest.class, this::setPolicy)
                .reads(
                        GetRepositoryPolicyRequest.class,
                        (context, request) -> {
                            OpenRepository repository = requests.open(context, request);
                            return GetRepositoryPolicyResponse.builder()
                                    .registryId(repository.id().region().account())
                                    .repositoryName(repository.name())
                                    .policyText(policy(repository))
                                    .build();
                        })
                .writes(
                        DeleteRepositoryPolicyRequest.class,
                        (context, request) -> {
                            String text = policy(requests.openOwn(context, request));
                            requests.update(context, request, row -> row.withPolicy(null));
                            return DeleteRepositoryPolicyResponse.builder()
                                    .registryId(context.region().account())
                                    .repositoryName(request.repositoryName())
                                    .policyText(text)
                                    .build();
                        });
    }

    private PutLifecyclePolicyResponse putLifecycle(
            RequestContext context, PutLifecyclePolicyRequest request) {
        String text;
        try {
            text = LifecyclePolicy.parse(request.lifecyclePolicyText()).text();
        } catch (IllegalArgumentException malformed) {
            throw invalid("Lifecycle policy validation failure: " + malformed.getMessage());
        }
        requests.update(context, request, row -> row.withLifecyclePolicy(text));
        return PutLifecyclePolicyResponse.builder()
                .registryId(context.region().account())
                .repositoryName(request.repositoryName())
                .lifecyclePolicyText(text)
                .build();
    }

    private SetRepositoryPolicyResponse setPolicy(
            RequestContext context, SetRepositoryPolicyRequest request) {
        try {
            var _ = RepositoryAccess.parsePolicy(request.policyText());
        } catch (MalformedPolicyException malformed) {
            throw invalid("Invalid repository policy provided: " + malformed.getMessage());
        }
        requests.update(context, request, row -> row.withPolicy(request.policyText()));
        return SetRepositoryPolicyResponse.builder()
                .registryId(context.region().account())
                .repositoryName(request.repositoryName())
                .policyText(request.policyText())
                .build();
    }

    private static String lifecycle(OpenRepository repository) {
        return require(repository.row().model().lifecyclePolicy(), "Lifecycle", repository);
    }

    private static String policy(OpenRepository repository) {
        return require(repository.row().model().policy(), "Repository", repository);
    }

    private static String require(@Nullable String policy, String kind, OpenRepository repository) {
        if (policy == null) {
            throw AwsErrors.of(
                    kind + "PolicyNotFoundException",
                    "%s policy does not exist for the repository with name '%s'"
                            .formatted(kind, repository.name()));
        }
        return policy;
    }
}
