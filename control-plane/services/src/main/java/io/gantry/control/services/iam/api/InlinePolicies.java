package io.gantry.control.services.iam.api;

import static io.gantry.control.services.iam.api.PolicyHolders.GROUPS;
import static io.gantry.control.services.iam.api.PolicyHolders.ROLES;
import static io.gantry.control.services.iam.api.PolicyHolders.USERS;

import software.amazon.awssdk.services.iam.model.DeleteGroupPolicyRequest;
import software.amazon.awssdk.services.iam.model.DeleteGroupPolicyResponse;
import software.amazon.awssdk.services.iam.model.DeleteRolePolicyRequest;
import software.amazon.awssdk.services.iam.model.DeleteRolePolicyResponse;
import software.amazon.awssdk.services.iam.model.DeleteUserPolicyRequest;
import software.amazon.awssdk.services.iam.model.DeleteUserPolicyResponse;
import software.amazon.awssdk.services.iam.model.GetGroupPolicyRequest;
import software.amazon.awssdk.services.iam.model.GetGroupPolicyResponse;
import software.amazon.awssdk.services.iam.model.GetRolePolicyRequest;
import software.amazon.awssdk.services.iam.model.GetRolePolicyResponse;
import software.amazon.awssdk.services.iam.model.GetUserPolicyRequest;
import software.amazon.awssdk.services.iam.model.GetUserPolicyResponse;
import software.amazon.awssdk.services.iam.model.ListGroupPoliciesRequest;
import software.amazon.awssdk.services.iam.model.ListGroupPoliciesResponse;
import software.amazon.awssdk.services.iam.model.ListRolePoliciesRequest;
import software.amazon.awssdk.services.iam.model.ListRolePoliciesResponse;
import software.amazon.awssdk.services.iam.model.ListUserPoliciesRequest;
import software.amazon.awssdk.services.iam.model.ListUserPoliciesResponse;
import software.amazon.awssdk.services.iam.model.PutGroupPolicyRequest;
import software.amazon.awssdk.services.iam.model.PutGroupPolicyResponse;
import software.amazon.awssdk.services.iam.model.PutRolePolicyRequest;
import software.amazon.awssdk.services.iam.model.PutRolePolicyResponse;
import software.amazon.awssdk.services.iam.model.PutUserPolicyRequest;
import software.amazon.awssdk.services.iam.model.PutUserPolicyResponse;

/** Serves the inline policies of users, groups and roles. */
final class InlinePolicies {
    private InlinePolicies() {}

    static void serve(IamOperations operations) {
        serveUsers(operations);
        serveGroups(operations);
        serveRoles(operations);
    }

    private static void serveUsers(IamOperations operations) {
        operations
                .writes(
                        PutUserPolicyRequest.class,
                        (iam, request) -> {
                            USERS.putInline(
                                    iam,
                                    request.userName(),
                                    request.policyName(),
                                    request.policyDocument());
                            return PutUserPolicyResponse.builder().build();
                        })
                .writes(
                        DeleteUserPolicyRequest.class,
                        (iam, request) -> {
                            USERS.deleteInline(iam, request.userName(), request.policyName());
                            return DeleteUserPolicyResponse.builder().build();
                        })
                .reads(
                        GetUserPolicyRequest.class,
                        (iam, request) ->
                                GetUserPolicyResponse.builder()
                                        .userName(request.userName())
                                        .policyName(request.policyName())
                                        .policyDocument(
                                                USERS.inline(
                                                        iam,
                                                        request.userName(),
                                                        request.policyName()))
                                        .build())
                .reads(
                        ListUserPoliciesRequest.class,
                        (iam, request) -> {
                            var page = USERS.inlineNames(iam, request.userName());
                            return iam.paged(
                                    ListUserPoliciesResponse.builder().policyNames(page.rows()),
                                    page);
                        });
    }

    private static void serveGroups(IamOperations operations) {
        operations
                .writes(
                        PutGroupPolicyRequest.class,
                        (iam, request) -> {
                            GROUPS.putInline(
                                    iam,
                                    request.groupName(),
                                    request.policyName(),
                                    request.policyDocument());
                            return PutGroupPolicyResponse.builder().build();
                        })
                .writes(
                        DeleteGroupPolicyRequest.class,
                        (iam, request) -> {
                            GROUPS.deleteInline(iam, request.groupName(), request.policyName());
                            return DeleteGroupPolicyResponse.builder().build();
                        })
                .reads(
                        GetGroupPolicyRequest.class,
                        (iam, request) ->
                                GetGroupPolicyResponse.builder()
                                        .groupName(request.groupName())
                                        .policyName(request.policyName())
                                        .policyDocument(
                                                GROUPS.inline(
                                                        iam,
                                                        request.groupName(),
                                                        request.policyName()))
                                        .build())
                .reads(
                        ListGroupPoliciesRequest.class,
                        (iam, request) -> {
                            var page = GROUPS.inlineNames(iam, request.groupName());
                            return iam.paged(
                                    ListGroupPoliciesResponse.builder().policyNames(page.rows()),
                                    page);
                        });
    }

    private static void serveRoles(IamOperations operations) {
        operations
                .writes(
                        PutRolePolicyRequest.class,
                        (iam, request) -> {
                            ROLES.putInline(
                                    iam,
                                    request.roleName(),
                                    request.policyName(),
                                    request.policyDocument());
                            return PutRolePolicyResponse.builder().build();
                        })
                .writes(
                        DeleteRolePolicyRequest.class,
                        (iam, request) -> {
                            ROLES.deleteInline(iam, request.roleName(), request.policyName());
                            return DeleteRolePolicyResponse.builder().build();
                        })
                .reads(
                        GetRolePolicyRequest.class,
                        (iam, request) ->
                                GetRolePolicyResponse.builder()
                                        .roleName(request.roleName())
                                        .policyName(request.policyName())
                                        .policyDocument(
                                                ROLES.inline(
                                                        iam,
                                                        request.roleName(),
                                                        request.policyName()))
                                        .build())
                .reads(
                        ListRolePoliciesRequest.class,
                        (iam, request) -> {
                            var page = ROLES.inlineNames(iam, request.roleName());
                            return iam.paged(
                                    ListRolePoliciesResponse.builder().policyNames(page.rows()),
                                    page);
                        });
    }
}
