package io.gantry.control.services.iam.api;

import static io.gantry.control.services.iam.api.IamResources.POLICY;

import io.gantry.control.aws.policy.PolicyDocument.Kind;
import io.gantry.control.services.iam.core.ManagedPolicy;
import io.gantry.control.services.iam.core.ManagedPolicy.Version;
import java.time.Instant;
import software.amazon.awssdk.core.SdkPojo;
import software.amazon.awssdk.services.iam.model.CreatePolicyVersionRequest;
import software.amazon.awssdk.services.iam.model.CreatePolicyVersionResponse;
import software.amazon.awssdk.services.iam.model.DeletePolicyVersionRequest;
import software.amazon.awssdk.services.iam.model.GetPolicyVersionRequest;
import software.amazon.awssdk.services.iam.model.GetPolicyVersionResponse;
import software.amazon.awssdk.services.iam.model.ListPolicyVersionsRequest;
import software.amazon.awssdk.services.iam.model.PolicyVersion;
import software.amazon.awssdk.services.iam.model.SetDefaultPolicyVersionRequest;

/** Serves the versions of managed policies. */
final class PolicyVersions {
    private static final int MAX_VERSIONS = 5;
    private static final int MAX_SIZE = 6_144;

    private PolicyVersions() {}

    static void declare(IamOperations api) {
        api.write(CreatePolicyVersionRequest.class, PolicyVersions::create)
                .on(POLICY)
                .validates(Policies::requireOwn);
        api.read(GetPolicyVersionRequest.class, PolicyVersions::get).on(POLICY);
        api.read(ListPolicyVersionsRequest.class, PolicyVersions::list).on(POLICY);
        api.writeVoid(DeletePolicyVersionRequest.class, PolicyVersions::delete)
                .on(POLICY)
                .validates(Policies::requireOwn);
        api.writeVoid(SetDefaultPolicyVersionRequest.class, PolicyVersions::setDefault)
                .on(POLICY)
                .validates(Policies::requireOwn);
    }

    static void validate(String document) {
        Documents.validate(document, Kind.IDENTITY);
        IamErrors.requireQuota("PolicySize", Documents.size(document), MAX_SIZE);
    }

    private static SdkPojo create(IamCall iam, CreatePolicyVersionRequest request) {
        validate(request.policyDocument());
        var row = iam.update(POLICY, policy -> {
            IamErrors.requireQuota("VersionsPerPolicy", policy.versions().size() + 1L, MAX_VERSIONS);
            return policy.plusVersion(
                    request.policyDocument(), iam.nowMillis(), Boolean.TRUE.equals(request.setAsDefault()));
        });
        ManagedPolicy stored = row.model();
        return CreatePolicyVersionResponse.builder()
                .policyVersion(summary(stored, stored.versions().getLast()).build())
                .build();
    }

    private static SdkPojo get(IamCall iam, GetPolicyVersionRequest request) {
        ManagedPolicy policy = iam.get(POLICY).model();
        Version version = version(policy, request.versionId());
        return GetPolicyVersionResponse.builder()
                .policyVersion(summary(policy, version)
                        .document(Documents.encode(version.document()))
                        .build())
                .build();
    }

    private static SdkPojo list(IamCall iam, ListPolicyVersionsRequest request) {
        ManagedPolicy policy = iam.get(POLICY).model();
        // The keys put the newest version first.
        return iam.list(
                policy.versions().stream(),
                version -> String.valueOf(Integer.MAX_VALUE - version.number()),
                version -> summary(policy, version).build());
    }

    private static void delete(IamCall iam, DeletePolicyVersionRequest request) {
        iam.update(POLICY, policy -> {
            Version version = version(policy, request.versionId());
            if (version.number() == policy.defaultVersion()) {
                throw IamErrors.deleteConflict("Cannot delete the default version of a policy.");
            }
            return policy.minusVersion(version);
        });
    }

    private static void setDefault(IamCall iam, SetDefaultPolicyVersionRequest request) {
        iam.update(POLICY, policy -> policy.withDefault(version(policy, request.versionId())));
    }

    private static Version version(ManagedPolicy policy, String id) {
        return policy.versions().stream()
                .filter(version -> version.id().equals(id))
                .findFirst()
                .orElseThrow(() ->
                        IamErrors.noSuchEntity("Policy %s version %s does not exist.".formatted(policy.name(), id)));
    }

    private static PolicyVersion.Builder summary(ManagedPolicy policy, Version version) {
        return PolicyVersion.builder()
                .versionId(version.id())
                .isDefaultVersion(version.number() == policy.defaultVersion())
                .createDate(Instant.ofEpochMilli(version.createdAtMillis()));
    }
}
