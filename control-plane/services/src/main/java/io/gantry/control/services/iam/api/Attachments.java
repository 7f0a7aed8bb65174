package io.gantry.control.services.iam.api;

import static io.gantry.control.services.iam.api.PolicyHolders.GROUPS;
import static io.gantry.control.services.iam.api.PolicyHolders.ROLES;
import static io.gantry.control.services.iam.api.PolicyHolders.USERS;

import software.amazon.awssdk.services.iam.model.AttachGroupPolicyRequest;
import software.amazon.awssdk.services.iam.model.AttachGroupPolicyResponse;
import software.amazon.awssdk.services.iam.model.AttachRolePolicyRequest;
import software.amazon.awssdk.services.iam.model.AttachRolePolicyResponse;
import software.amazon.awssdk.services.iam.model.AttachUserPolicyRequest;
import software.amazon.awssdk.services.iam.model.AttachUserPolicyResponse;
import software.amazon.awssdk.services.iam.model.DeleteRolePermissionsBoundaryRequest;
import software.amazon.awssdk.services.iam.model.DeleteRolePermissionsBoundaryResponse;
import software.amazon.awssdk.services.iam.model.DeleteUserPermissionsBoundaryRequest;
import software.amazon.awssdk.services.iam.model.DeleteUserPermissionsBoundaryResponse;
import software.amazon.awssdk.services.iam.model.DetachGroupPolicyRequest;
import software.amazon.awssdk.services.iam.model.DetachGroupPolicyResponse;
import software.amazon.awssdk.services.iam.model.DetachRolePolicyRequest;
import software.amazon.awssdk.services.iam.model.DetachRolePolicyResponse;
import software.amazon.awssdk.services.iam.model.DetachUserPolicyRequest;
import software.amazon.awssdk.services.iam.model.DetachUserPolicyResponse;
import software.amazon.awssdk.services.iam.model.ListAttachedGroupPoliciesRequest;
import software.amazon.awssdk.services.iam.model.ListAttachedGroupPoliciesResponse;
import software.amazon.awssdk.services.iam.model.ListAttachedRolePoliciesRequest;
import software.amazon.awssdk.services.iam.model.ListAttachedRolePoliciesResponse;
import software.amazon.awssdk.services.iam.model.ListAttachedUserPoliciesRequest;
import software.amazon.awssdk.services.iam.model.ListAttachedUserPoliciesResponse;
import software.amazon.awssdk.services.iam.model.PutRolePermissionsBoundaryRequest;
import software.amazon.awssdk.services.iam.model.PutRolePermissionsBoundaryResponse;
import software.amazon.awssdk.services.iam.model.PutUserPermissionsBoundaryRequest;
import software.amazon.awssdk.services.iam.model.PutUserPermissionsBoundaryResponse;

/** Serves the attached policies and permissions boundaries of users, groups and roles. */
final class Attachments {
    private Attachments() {}

    static void serve(IamOperations operations) {
        serveUsers(operations);
        serveGroups(operations);
        serveRoles(operations);
    }

    private static void serveUsers(IamOperations operations) {
        operations
                .writes(
                        AttachUserPolicyRequest.class,
                        (iam, request) -> {
                            USERS.attach(iam, request.userName(), request.policyArn());
                            return AttachUserPolicyResponse.builder().build();
                        })
                .writes(
                        DetachUserPolicyRequest.class,
                        (iam, request) -> {
                            USERS.detach(iam, request.userName(), request.policyArn());
                            return DetachUserPolicyResponse.builder().build();
                        })
                .reads(
                        ListAttachedUserPoliciesRequest.class,
                        (iam, request) -> {
                            var page =
                                    USERS.attached(iam, request.userName(), request.pathPrefix());
                            return iam.paged(
                                    ListAttachedUserPoliciesResponse.builder()
                                            .attachedPolicies(page.rows()),
                                    page);
                        })
                .writes(
                        PutUserPermissionsBoundaryRequest.class,
                        (iam, request) -> {
                            USERS.setBoundary(
                                    iam, request.userName(), request.permissionsBoundary());
                            return PutUserPermissionsBoundaryResponse.builder().build();
                        })
                .writes(
                        DeleteUserPermissionsBoundaryRequest.class,
                        (iam, request) -> {
                            USERS.setBoundary(iam, request.userName(), null);
                            return DeleteUserPermissionsBoundaryResponse.builder().build();
                        });
    }

    private static void serveGroups(IamOperations operations) {
        operations
                .writes(
                        AttachGroupPolicyRequest.class,
                        (iam, request) -> {
                            GROUPS.attach(iam, request.groupName(), request.policyArn());
                            return AttachGroupPolicyResponse.builder().build();
                        })
                .writes(
                        DetachGroupPolicyRequest.class,
                        (iam, request) -> {
                            GROUPS.detach(iam, request.groupName(), request.policyArn());
                            return DetachGroupPolicyResponse.builder().build();
                        })
                .reads(
                        ListAttachedGroupPoliciesRequest.class,
                        (iam, request) -> {
                            var page =
                                    GROUPS.attached(iam, request.groupName(), request.pathPrefix());
                            return iam.paged(
                                    ListAttachedGroupPoliciesResponse.builder()
                                            .attachedPolicies(page.rows()),
                                    page);
                        });
    }

    private static void serveRoles(IamOperations operations) {
        operations
                .writes(
                        AttachRolePolicyRequest.class,
                        (iam, request) -> {
                            ROLES.attach(iam, request.roleName(), request.policyArn());
                            return AttachRolePolicyResponse.builder().build();
                        })
                .writes(
                        DetachRolePolicyRequest.class,
                        (iam, request) -> {
                            ROLES.detach(iam, request.roleName(), request.policyArn());
                            return DetachRolePolicyResponse.builder().build();
                        })
                .reads(
                        ListAttachedRolePoliciesRequest.class,
                        (iam, request) -> {
                            var page =
                                    ROLES.attached(iam, request.roleName(), request.pathPrefix());
                            return iam.paged(
                                    ListAttachedRolePoliciesResponse.builder()
                                            .attachedPolicies(page.rows()),
                                    page);
                        })
                .writes(
                        PutRolePermissionsBoundaryRequest.class,
                        (iam, request) -> {
                            ROLES.setBoundary(
                                    iam, request.roleName(), request.permissionsBoundary());
                            return PutRolePermissionsBoundaryResponse.builder().build();
                        })
                .writes(
                        DeleteRolePermissionsBoundaryRequest.class,
                        (iam, request) -> {
                            ROLES.setBoundary(iam, request.roleName(), null);
                            return DeleteRolePermissionsBoundaryResponse.builder().build();
                        });
    }
}
