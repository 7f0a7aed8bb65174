package io.gantry.control.services.iam.api;

import io.gantry.control.aws.policy.PolicyDocument.Kind;
import io.gantry.control.kernel.resource.Resource;
import io.gantry.control.services.iam.core.IamState;
import io.gantry.control.services.iam.core.ManagedPolicy;
import io.gantry.control.services.iam.core.ManagedPolicy.Version;
import java.time.Instant;
import java.util.function.UnaryOperator;
import software.amazon.awssdk.core.SdkPojo;
import software.amazon.awssdk.services.iam.model.CreatePolicyVersionRequest;
import software.amazon.awssdk.services.iam.model.CreatePolicyVersionResponse;
import software.amazon.awssdk.services.iam.model.DeletePolicyVersionRequest;
import software.amazon.awssdk.services.iam.model.DeletePolicyVersionResponse;
import software.amazon.awssdk.services.iam.model.GetPolicyVersionRequest;
import software.amazon.awssdk.services.iam.model.GetPolicyVersionResponse;
import software.amazon.awssdk.services.iam.model.ListPolicyVersionsRequest;
import software.amazon.awssdk.services.iam.model.ListPolicyVersionsResponse;
import software.amazon.awssdk.services.iam.model.PolicyVersion;
import software.amazon.awssdk.services.iam.model.SetDefaultPolicyVersionRequest;
import software.amazon.awssdk.services.iam.model.SetDefaultPolicyVersionResponse;

/** Serves the versions of managed policies. */
final class PolicyVersions {
    private static final int MAX_VERSIONS = 5;
    private static final int MAX_SIZE = 6_144;

    private PolicyVersions() {}

    static void serve(IamOperations operations) {
        operations
                .writes(CreatePolicyVersionRequest.class, PolicyVersions::create)
                .reads(GetPolicyVersionRequest.class, PolicyVersions::get)
                .reads(ListPolicyVersionsRequest.class, PolicyVersions::list)
                .writes(DeletePolicyVersionRequest.class, PolicyVersions::delete)
                .writes(
                        SetDefaultPolicyVersionRequest.class,
                        (iam, request) -> {
                            change(
                                    iam,
                                    request.policyArn(),
                                    policy ->
                                            policy.withDefault(
                                                    version(policy, request.versionId())));
                            return SetDefaultPolicyVersionResponse.builder().build();
                        });
    }

    static void validate(String document) {
        Documents.validate(document, Kind.IDENTITY);
        IamErrors.requireQuota("PolicySize", Documents.size(document), MAX_SIZE);
    }

    private static CreatePolicyVersionResponse create(
            IamCall iam, CreatePolicyVersionRequest request) {
        validate(request.policyDocument());
        ManagedPolicy stored =
                change(
                        iam,
                        request.policyArn(),
                        policy -> {
                            IamErrors.requireQuota(
                                    "VersionsPerPolicy",
                                    policy.versions().size() + 1L,
                                    MAX_VERSIONS);
                            return policy.plusVersion(
                                    request.policyDocument(),
                                    iam.nowMillis(),
                                    Boolean.TRUE.equals(request.setAsDefault()));
                        });
        return CreatePolicyVersionResponse.builder()
                .policyVersion(summary(stored, stored.versions().getLast()).build())
                .build();
    }

    private static GetPolicyVersionResponse get(IamCall iam, GetPolicyVersionRequest request) {
        ManagedPolicy policy = iam.policy(request.policyArn()).model();
        Version version = version(policy, request.versionId());
        return GetPolicyVersionResponse.builder()
                .policyVersion(
                        summary(policy, version)
                                .document(Documents.encode(version.document()))
                                .build())
                .build();
    }

    private static SdkPojo list(IamCall iam, ListPolicyVersionsRequest request) {
        ManagedPolicy policy = iam.policy(request.policyArn()).model();
        // The keys put the newest version first.
        var page =
                iam.page(
                        policy.versions().stream(),
                        version -> String.valueOf(Integer.MAX_VALUE - version.number()),
                        version -> summary(policy, version).build());
        return iam.paged(ListPolicyVersionsResponse.builder().versions(page.rows()), page);
    }

    private static DeletePolicyVersionResponse delete(
            IamCall iam, DeletePolicyVersionRequest request) {
        change(
                iam,
                request.policyArn(),
                policy -> {
                    Version version = version(policy, request.versionId());
                    if (version.number() == policy.defaultVersion()) {
                        throw IamErrors.deleteConflict(
                                "Cannot delete the default version of a policy.");
                    }
                    return policy.minusVersion(version);
                });
        return DeletePolicyVersionResponse.builder().build();
    }

    private static ManagedPolicy change(
            IamCall iam, String arn, UnaryOperator<ManagedPolicy> change) {
        return iam.put(
                        IamState.POLICIES,
                        () -> {
                            Resource<ManagedPolicy> row = iam.ownPolicy(arn);
                            return row.withModel(change.apply(row.model()));
                        })
                .model();
    }

    private static Version version(ManagedPolicy policy, String id) {
        return policy.versions().stream()
                .filter(version -> version.id().equals(id))
                .findFirst()
                .orElseThrow(
                        () ->
                                IamErrors.noSuchEntity(
                                        "Policy %s version %s does not exist."
                                                .formatted(policy.name(), id)));
    }

    private static PolicyVersion.Builder summary(ManagedPolicy policy, Version version) {
        return PolicyVersion.builder()
                .versionId(version.id())
                .isDefaultVersion(version.number() == policy.defaultVersion())
                .createDate(Instant.ofEpochMilli(version.createdAtMillis()));
    }
}
