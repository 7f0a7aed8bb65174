package io.gantry.control.services.iam.api;

import io.gantry.control.aws.policy.PolicyDocument.Kind;
import io.gantry.control.kernel.resource.Resource;
import io.gantry.control.services.iam.core.IamRole;
import io.gantry.control.services.iam.core.IamState;
import java.time.Instant;
import java.util.Objects;
import software.amazon.awssdk.services.iam.model.CreateRoleRequest;
import software.amazon.awssdk.services.iam.model.CreateRoleResponse;
import software.amazon.awssdk.services.iam.model.DeleteRoleRequest;
import software.amazon.awssdk.services.iam.model.DeleteRoleResponse;
import software.amazon.awssdk.services.iam.model.GetRoleRequest;
import software.amazon.awssdk.services.iam.model.GetRoleResponse;
import software.amazon.awssdk.services.iam.model.ListRolesRequest;
import software.amazon.awssdk.services.iam.model.ListRolesResponse;
import software.amazon.awssdk.services.iam.model.Role;
import software.amazon.awssdk.services.iam.model.UpdateAssumeRolePolicyRequest;
import software.amazon.awssdk.services.iam.model.UpdateAssumeRolePolicyResponse;
import software.amazon.awssdk.services.iam.model.UpdateRoleDescriptionRequest;
import software.amazon.awssdk.services.iam.model.UpdateRoleDescriptionResponse;
import software.amazon.awssdk.services.iam.model.UpdateRoleRequest;
import software.amazon.awssdk.services.iam.model.UpdateRoleResponse;

/** Serves roles and their trust policies. */
final class Roles {
    private static final int MAX_TRUST_POLICY_SIZE = 4_096;

    private Roles() {}

    static void serve(IamOperations operations) {
        operations
                .writes(CreateRoleRequest.class, Roles::create)
                .reads(
                        GetRoleRequest.class,
                        (iam, request) ->
                                GetRoleResponse.builder()
                                        .role(
                                                describe(
                                                        iam,
                                                        iam.get(
                                                                IamState.ROLES,
                                                                request.roleName())))
                                        .build())
                .reads(
                        ListRolesRequest.class,
                        (iam, request) -> {
                            var page =
                                    iam.page(
                                            iam.under(IamState.ROLES, request.pathPrefix()),
                                            Resource::id,
                                            row -> summary(iam, row));
                            return iam.paged(ListRolesResponse.builder().roles(page.rows()), page);
                        })
                .writes(UpdateRoleRequest.class, Roles::update)
                .writes(UpdateRoleDescriptionRequest.class, Roles::updateDescription)
                .writes(UpdateAssumeRolePolicyRequest.class, Roles::updateTrustPolicy)
                .writes(
                        DeleteRoleRequest.class,
                        (iam, request) -> {
                            PolicyHolders.ROLES.delete(iam, request.roleName());
                            return DeleteRoleResponse.builder().build();
                        });
    }

    private static CreateRoleResponse create(IamCall iam, CreateRoleRequest request) {
        validateTrustPolicy(request.assumeRolePolicyDocument());
        var role =
                new IamRole(
                        request.roleName(),
                        iam.path(),
                        iam.newId("AROA"),
                        PolicyHolders.initial(iam, request.permissionsBoundary()),
                        request.assumeRolePolicyDocument(),
                        request.description(),
                        Objects.requireNonNullElse(
                                request.maxSessionDuration(), IamRole.DEFAULT_SESSION_SECONDS));
        if (role.serviceLinked()) {
            throw IamErrors.invalid(
                    "Path prefix '%s' can only be used for service-linked roles."
                            .formatted(IamRole.SERVICE_LINKED_PATH));
        }
        return CreateRoleResponse.builder()
                .role(describe(iam, iam.create(IamState.ROLES, role)))
                .build();
    }

    private static UpdateRoleResponse update(IamCall iam, UpdateRoleRequest request) {
        iam.update(
                IamState.ROLES,
                request.roleName(),
                role -> {
                    if (request.maxSessionDuration() != null) {
                        IamErrors.requireModifiable(role);
                    }
                    return role.withSettings(request.description(), request.maxSessionDuration());
                });
        return UpdateRoleResponse.builder().build();
    }

    private static UpdateRoleDescriptionResponse updateDescription(
            IamCall iam, UpdateRoleDescriptionRequest request) {
        Resource<IamRole> row =
                iam.update(
                        IamState.ROLES,
                        request.roleName(),
                        role -> role.withSettings(request.description(), null));
        return UpdateRoleDescriptionResponse.builder().role(describe(iam, row)).build();
    }

    private static UpdateAssumeRolePolicyResponse updateTrustPolicy(
            IamCall iam, UpdateAssumeRolePolicyRequest request) {
        validateTrustPolicy(request.policyDocument());
        iam.update(
                IamState.ROLES,
                request.roleName(),
                role -> {
                    IamErrors.requireModifiable(role);
                    return role.withTrustPolicy(request.policyDocument());
                });
        return UpdateAssumeRolePolicyResponse.builder().build();
    }

    private static void validateTrustPolicy(String document) {
        Documents.validate(document, Kind.TRUST);
        IamErrors.requireQuota("ACLSizePerRole", Documents.size(document), MAX_TRUST_POLICY_SIZE);
    }

    /** As in listings: without tags and boundary. */
    static Role summary(IamCall iam, Resource<IamRole> row) {
        IamRole role = row.model();
        return Role.builder()
                .roleName(role.name())
                .path(role.path())
                .roleId(role.uniqueId())
                .arn(role.arn(iam.account()))
                .createDate(Instant.ofEpochMilli(row.createdAtMillis()))
                .assumeRolePolicyDocument(Documents.encode(role.trustPolicy()))
                .description(role.description())
                .maxSessionDuration(role.maxSessionSeconds())
                .build();
    }

    private static Role describe(IamCall iam, Resource<IamRole> row) {
        return summary(iam, row).toBuilder()
                .permissionsBoundary(PolicyHolders.describeBoundary(row.model()))
                .tags(IamTags.describe(row))
                .build();
    }
}
