package io.gantry.control.services.iam.api;

import static io.gantry.control.services.iam.api.IamResources.INVALID;
import static io.gantry.control.services.iam.api.IamResources.ROLE;
import static io.gantry.control.services.iam.api.IamResources.named;
import static io.gantry.control.services.iam.api.PolicyHolders.ROLES;

import io.gantry.control.aws.policy.PolicyDocument.Kind;
import io.gantry.control.kernel.resource.Resource;
import io.gantry.control.services.iam.core.IamRole;
import io.gantry.control.services.iam.core.IamState;
import java.time.Instant;
import java.util.Objects;
import software.amazon.awssdk.core.SdkPojo;
import software.amazon.awssdk.services.iam.model.AttachRolePolicyRequest;
import software.amazon.awssdk.services.iam.model.CreateRoleRequest;
import software.amazon.awssdk.services.iam.model.CreateRoleResponse;
import software.amazon.awssdk.services.iam.model.DeleteRolePermissionsBoundaryRequest;
import software.amazon.awssdk.services.iam.model.DeleteRolePolicyRequest;
import software.amazon.awssdk.services.iam.model.DeleteRoleRequest;
import software.amazon.awssdk.services.iam.model.DetachRolePolicyRequest;
import software.amazon.awssdk.services.iam.model.GetRolePolicyRequest;
import software.amazon.awssdk.services.iam.model.GetRoleRequest;
import software.amazon.awssdk.services.iam.model.GetRoleResponse;
import software.amazon.awssdk.services.iam.model.ListAttachedRolePoliciesRequest;
import software.amazon.awssdk.services.iam.model.ListRolePoliciesRequest;
import software.amazon.awssdk.services.iam.model.ListRoleTagsRequest;
import software.amazon.awssdk.services.iam.model.ListRolesRequest;
import software.amazon.awssdk.services.iam.model.PutRolePermissionsBoundaryRequest;
import software.amazon.awssdk.services.iam.model.PutRolePolicyRequest;
import software.amazon.awssdk.services.iam.model.Role;
import software.amazon.awssdk.services.iam.model.TagRoleRequest;
import software.amazon.awssdk.services.iam.model.UntagRoleRequest;
import software.amazon.awssdk.services.iam.model.UpdateAssumeRolePolicyRequest;
import software.amazon.awssdk.services.iam.model.UpdateRoleDescriptionRequest;
import software.amazon.awssdk.services.iam.model.UpdateRoleDescriptionResponse;
import software.amazon.awssdk.services.iam.model.UpdateRoleRequest;

/** Serves roles and their trust policies. */
final class Roles {
    private static final int MAX_TRUST_POLICY_SIZE = 4_096;

    private Roles() {}

    static void declare(IamOperations api) {
        api.write(CreateRoleRequest.class, Roles::create)
                .creates(ROLE, named("RoleName"))
                .rejects("MaxSigninSessionDuration");
        api.read(ListRolesRequest.class, Roles::list);
        api.writeVoid(DeleteRoleRequest.class, ROLES::delete).on(ROLE);
        api.writeVoid(PutRolePolicyRequest.class, ROLES::putInline).on(ROLE);
        api.writeVoid(DeleteRolePolicyRequest.class, ROLES::deleteInline).on(ROLE);
        api.read(GetRolePolicyRequest.class, ROLES::getInline).on(ROLE);
        api.read(ListRolePoliciesRequest.class, ROLES::listInline).on(ROLE);
        api.writeVoid(AttachRolePolicyRequest.class, ROLES::attach).on(ROLE);
        api.writeVoid(DetachRolePolicyRequest.class, ROLES::detach).on(ROLE);
        api.read(ListAttachedRolePoliciesRequest.class, ROLES::listAttached).on(ROLE);
        api.writeVoid(PutRolePermissionsBoundaryRequest.class, ROLES::setBoundary)
                .on(ROLE);
        api.writeVoid(DeleteRolePermissionsBoundaryRequest.class, ROLES::setBoundary)
                .on(ROLE);
        api.read(GetRoleRequest.class, Roles::get).on(ROLE);
        api.writeVoid(UpdateRoleRequest.class, Roles::update)
                .on(ROLE)
                .rejects("MaxSigninSessionDuration", "ResetMaxSigninSessionDuration");
        api.write(UpdateRoleDescriptionRequest.class, Roles::updateDescription).on(ROLE);
        api.writeVoid(UpdateAssumeRolePolicyRequest.class, Roles::updateTrustPolicy)
                .on(ROLE);
        api.tags(TagRoleRequest.class, UntagRoleRequest.class, ListRoleTagsRequest.class, ROLE);
    }

    private static SdkPojo get(IamCall iam, GetRoleRequest request) {
        return GetRoleResponse.builder().role(describe(iam, iam.get(ROLE))).build();
    }

    private static SdkPojo list(IamCall iam, ListRolesRequest request) {
        return iam.list(iam.under(IamState.ROLES, request.pathPrefix()), Roles::summary);
    }

    private static SdkPojo create(IamCall iam, CreateRoleRequest request) {
        validateTrustPolicy(request.assumeRolePolicyDocument());
        var role = new IamRole(
                request.roleName(),
                iam.path(),
                iam.newId("AROA"),
                PolicyHolders.initial(iam, request.permissionsBoundary()),
                request.assumeRolePolicyDocument(),
                request.description(),
                Objects.requireNonNullElse(request.maxSessionDuration(), IamRole.DEFAULT_SESSION_SECONDS));
        if (role.serviceLinked()) {
            throw INVALID.apply("Path prefix '%s' can only be used for service-linked roles."
                    .formatted(IamRole.SERVICE_LINKED_PATH));
        }
        return CreateRoleResponse.builder()
                .role(describe(iam, iam.create(IamState.ROLES, role)))
                .build();
    }

    private static void update(IamCall iam, UpdateRoleRequest request) {
        iam.update(ROLE, role -> {
            if (request.maxSessionDuration() != null) {
                IamErrors.requireModifiable(role);
            }
            return role.withSettings(request.description(), request.maxSessionDuration());
        });
    }

    private static SdkPojo updateDescription(IamCall iam, UpdateRoleDescriptionRequest request) {
        Resource<IamRole> row = iam.update(ROLE, role -> role.withSettings(request.description(), null));
        return UpdateRoleDescriptionResponse.builder().role(describe(iam, row)).build();
    }

    private static void updateTrustPolicy(IamCall iam, UpdateAssumeRolePolicyRequest request) {
        validateTrustPolicy(request.policyDocument());
        iam.update(ROLE, role -> {
            IamErrors.requireModifiable(role);
            return role.withTrustPolicy(request.policyDocument());
        });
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
                .tags(IamResources.tagsOf(row))
                .build();
    }
}
