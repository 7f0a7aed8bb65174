package io.gantry.control.services.iam.api;

import io.gantry.control.aws.Permissions;
import io.gantry.control.aws.Scope;
import io.gantry.control.aws.policy.Permission;
import io.gantry.control.kernel.log.Replica;
import io.gantry.control.kernel.resource.Resource;
import io.gantry.control.kernel.resource.ResourceType;
import io.gantry.control.kernel.state.View;
import io.gantry.control.services.iam.core.Entity;
import io.gantry.control.services.iam.core.IamState;
import io.gantry.control.services.iam.core.IamUser;
import io.gantry.control.services.iam.core.PolicyHolder;
import io.gantry.control.services.iam.core.UserKey;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.function.Function;
import org.jspecify.annotations.Nullable;
import software.amazon.awssdk.core.SdkPojo;
import software.amazon.awssdk.services.iam.model.AddClientIdToOpenIdConnectProviderRequest;
import software.amazon.awssdk.services.iam.model.AddRoleToInstanceProfileRequest;
import software.amazon.awssdk.services.iam.model.AddUserToGroupRequest;
import software.amazon.awssdk.services.iam.model.AttachGroupPolicyRequest;
import software.amazon.awssdk.services.iam.model.AttachRolePolicyRequest;
import software.amazon.awssdk.services.iam.model.AttachUserPolicyRequest;
import software.amazon.awssdk.services.iam.model.CreateAccessKeyRequest;
import software.amazon.awssdk.services.iam.model.CreateGroupRequest;
import software.amazon.awssdk.services.iam.model.CreateInstanceProfileRequest;
import software.amazon.awssdk.services.iam.model.CreateOpenIdConnectProviderRequest;
import software.amazon.awssdk.services.iam.model.CreatePolicyRequest;
import software.amazon.awssdk.services.iam.model.CreatePolicyVersionRequest;
import software.amazon.awssdk.services.iam.model.CreateRoleRequest;
import software.amazon.awssdk.services.iam.model.CreateServiceLinkedRoleRequest;
import software.amazon.awssdk.services.iam.model.CreateUserRequest;
import software.amazon.awssdk.services.iam.model.DeleteAccessKeyRequest;
import software.amazon.awssdk.services.iam.model.DeleteGroupPolicyRequest;
import software.amazon.awssdk.services.iam.model.DeleteGroupRequest;
import software.amazon.awssdk.services.iam.model.DeleteInstanceProfileRequest;
import software.amazon.awssdk.services.iam.model.DeleteOpenIdConnectProviderRequest;
import software.amazon.awssdk.services.iam.model.DeletePolicyRequest;
import software.amazon.awssdk.services.iam.model.DeletePolicyVersionRequest;
import software.amazon.awssdk.services.iam.model.DeleteRolePermissionsBoundaryRequest;
import software.amazon.awssdk.services.iam.model.DeleteRolePolicyRequest;
import software.amazon.awssdk.services.iam.model.DeleteRoleRequest;
import software.amazon.awssdk.services.iam.model.DeleteServiceLinkedRoleRequest;
import software.amazon.awssdk.services.iam.model.DeleteUserPermissionsBoundaryRequest;
import software.amazon.awssdk.services.iam.model.DeleteUserPolicyRequest;
import software.amazon.awssdk.services.iam.model.DeleteUserRequest;
import software.amazon.awssdk.services.iam.model.DetachGroupPolicyRequest;
import software.amazon.awssdk.services.iam.model.DetachRolePolicyRequest;
import software.amazon.awssdk.services.iam.model.DetachUserPolicyRequest;
import software.amazon.awssdk.services.iam.model.GetGroupPolicyRequest;
import software.amazon.awssdk.services.iam.model.GetGroupRequest;
import software.amazon.awssdk.services.iam.model.GetInstanceProfileRequest;
import software.amazon.awssdk.services.iam.model.GetOpenIdConnectProviderRequest;
import software.amazon.awssdk.services.iam.model.GetPolicyRequest;
import software.amazon.awssdk.services.iam.model.GetPolicyVersionRequest;
import software.amazon.awssdk.services.iam.model.GetRolePolicyRequest;
import software.amazon.awssdk.services.iam.model.GetRoleRequest;
import software.amazon.awssdk.services.iam.model.GetServiceLinkedRoleDeletionStatusRequest;
import software.amazon.awssdk.services.iam.model.GetUserPolicyRequest;
import software.amazon.awssdk.services.iam.model.GetUserRequest;
import software.amazon.awssdk.services.iam.model.ListAccessKeysRequest;
import software.amazon.awssdk.services.iam.model.ListAttachedGroupPoliciesRequest;
import software.amazon.awssdk.services.iam.model.ListAttachedRolePoliciesRequest;
import software.amazon.awssdk.services.iam.model.ListAttachedUserPoliciesRequest;
import software.amazon.awssdk.services.iam.model.ListEntitiesForPolicyRequest;
import software.amazon.awssdk.services.iam.model.ListGroupPoliciesRequest;
import software.amazon.awssdk.services.iam.model.ListGroupsForUserRequest;
import software.amazon.awssdk.services.iam.model.ListGroupsRequest;
import software.amazon.awssdk.services.iam.model.ListInstanceProfileTagsRequest;
import software.amazon.awssdk.services.iam.model.ListInstanceProfilesForRoleRequest;
import software.amazon.awssdk.services.iam.model.ListInstanceProfilesRequest;
import software.amazon.awssdk.services.iam.model.ListOpenIdConnectProviderTagsRequest;
import software.amazon.awssdk.services.iam.model.ListOpenIdConnectProvidersRequest;
import software.amazon.awssdk.services.iam.model.ListPoliciesRequest;
import software.amazon.awssdk.services.iam.model.ListPolicyTagsRequest;
import software.amazon.awssdk.services.iam.model.ListPolicyVersionsRequest;
import software.amazon.awssdk.services.iam.model.ListRolePoliciesRequest;
import software.amazon.awssdk.services.iam.model.ListRoleTagsRequest;
import software.amazon.awssdk.services.iam.model.ListRolesRequest;
import software.amazon.awssdk.services.iam.model.ListUserPoliciesRequest;
import software.amazon.awssdk.services.iam.model.ListUserTagsRequest;
import software.amazon.awssdk.services.iam.model.ListUsersRequest;
import software.amazon.awssdk.services.iam.model.PutGroupPolicyRequest;
import software.amazon.awssdk.services.iam.model.PutRolePermissionsBoundaryRequest;
import software.amazon.awssdk.services.iam.model.PutRolePolicyRequest;
import software.amazon.awssdk.services.iam.model.PutUserPermissionsBoundaryRequest;
import software.amazon.awssdk.services.iam.model.PutUserPolicyRequest;
import software.amazon.awssdk.services.iam.model.RemoveClientIdFromOpenIdConnectProviderRequest;
import software.amazon.awssdk.services.iam.model.RemoveRoleFromInstanceProfileRequest;
import software.amazon.awssdk.services.iam.model.RemoveUserFromGroupRequest;
import software.amazon.awssdk.services.iam.model.SetDefaultPolicyVersionRequest;
import software.amazon.awssdk.services.iam.model.SimulateCustomPolicyRequest;
import software.amazon.awssdk.services.iam.model.SimulatePrincipalPolicyRequest;
import software.amazon.awssdk.services.iam.model.Tag;
import software.amazon.awssdk.services.iam.model.TagInstanceProfileRequest;
import software.amazon.awssdk.services.iam.model.TagOpenIdConnectProviderRequest;
import software.amazon.awssdk.services.iam.model.TagPolicyRequest;
import software.amazon.awssdk.services.iam.model.TagRoleRequest;
import software.amazon.awssdk.services.iam.model.TagUserRequest;
import software.amazon.awssdk.services.iam.model.UntagInstanceProfileRequest;
import software.amazon.awssdk.services.iam.model.UntagOpenIdConnectProviderRequest;
import software.amazon.awssdk.services.iam.model.UntagPolicyRequest;
import software.amazon.awssdk.services.iam.model.UntagRoleRequest;
import software.amazon.awssdk.services.iam.model.UntagUserRequest;
import software.amazon.awssdk.services.iam.model.UpdateAccessKeyRequest;
import software.amazon.awssdk.services.iam.model.UpdateAssumeRolePolicyRequest;
import software.amazon.awssdk.services.iam.model.UpdateGroupRequest;
import software.amazon.awssdk.services.iam.model.UpdateOpenIdConnectProviderThumbprintRequest;
import software.amazon.awssdk.services.iam.model.UpdateRoleDescriptionRequest;
import software.amazon.awssdk.services.iam.model.UpdateRoleRequest;
import software.amazon.awssdk.services.iam.model.UpdateUserRequest;

/**
 * Derives the permissions of one IAM request. An existing entity is named by its stored path and
 * letter case, however the request spells it.
 *
 * @param view the rows of the caller's account
 */
public record IamPermissions(View view, Scope scope, SdkPojo request) {
    private static final String BOUNDARY = "iam:PermissionsBoundary";

    private static final List<Class<? extends SdkPojo>> ON_USER =
            List.of(
                    AttachUserPolicyRequest.class,
                    CreateAccessKeyRequest.class,
                    CreateUserRequest.class,
                    DeleteAccessKeyRequest.class,
                    DeleteUserRequest.class,
                    DeleteUserPermissionsBoundaryRequest.class,
                    DeleteUserPolicyRequest.class,
                    DetachUserPolicyRequest.class,
                    GetUserRequest.class,
                    GetUserPolicyRequest.class,
                    ListAccessKeysRequest.class,
                    ListAttachedUserPoliciesRequest.class,
                    ListGroupsForUserRequest.class,
                    ListUserPoliciesRequest.class,
                    ListUserTagsRequest.class,
                    PutUserPermissionsBoundaryRequest.class,
                    PutUserPolicyRequest.class,
                    TagUserRequest.class,
                    UntagUserRequest.class,
                    UpdateAccessKeyRequest.class,
                    UpdateUserRequest.class);
    private static final List<Class<? extends SdkPojo>> ON_GROUP =
            List.of(
                    AddUserToGroupRequest.class,
                    AttachGroupPolicyRequest.class,
                    CreateGroupRequest.class,
                    DeleteGroupRequest.class,
                    DeleteGroupPolicyRequest.class,
                    DetachGroupPolicyRequest.class,
                    GetGroupRequest.class,
                    GetGroupPolicyRequest.class,
                    ListAttachedGroupPoliciesRequest.class,
                    ListGroupPoliciesRequest.class,
                    PutGroupPolicyRequest.class,
                    RemoveUserFromGroupRequest.class,
                    UpdateGroupRequest.class);
    private static final List<Class<? extends SdkPojo>> ON_ROLE =
            List.of(
                    AttachRolePolicyRequest.class,
                    CreateRoleRequest.class,
                    DeleteRoleRequest.class,
                    DeleteRolePermissionsBoundaryRequest.class,
                    DeleteRolePolicyRequest.class,
                    DeleteServiceLinkedRoleRequest.class,
                    DetachRolePolicyRequest.class,
                    GetRoleRequest.class,
                    GetRolePolicyRequest.class,
                    ListAttachedRolePoliciesRequest.class,
                    ListInstanceProfilesForRoleRequest.class,
                    ListRolePoliciesRequest.class,
                    ListRoleTagsRequest.class,
                    PutRolePermissionsBoundaryRequest.class,
                    PutRolePolicyRequest.class,
                    TagRoleRequest.class,
                    UntagRoleRequest.class,
                    UpdateAssumeRolePolicyRequest.class,
                    UpdateRoleRequest.class,
                    UpdateRoleDescriptionRequest.class);
    private static final List<Class<? extends SdkPojo>> ON_POLICY =
            List.of(
                    CreatePolicyRequest.class,
                    CreatePolicyVersionRequest.class,
                    DeletePolicyRequest.class,
                    DeletePolicyVersionRequest.class,
                    GetPolicyRequest.class,
                    GetPolicyVersionRequest.class,
                    ListEntitiesForPolicyRequest.class,
                    ListPolicyTagsRequest.class,
                    ListPolicyVersionsRequest.class,
                    SetDefaultPolicyVersionRequest.class,
                    TagPolicyRequest.class,
                    UntagPolicyRequest.class);
    private static final List<Class<? extends SdkPojo>> ON_PROFILE =
            List.of(
                    AddRoleToInstanceProfileRequest.class,
                    CreateInstanceProfileRequest.class,
                    DeleteInstanceProfileRequest.class,
                    GetInstanceProfileRequest.class,
                    ListInstanceProfileTagsRequest.class,
                    RemoveRoleFromInstanceProfileRequest.class,
                    TagInstanceProfileRequest.class,
                    UntagInstanceProfileRequest.class);
    private static final List<Class<? extends SdkPojo>> ON_PROVIDER =
            List.of(
                    AddClientIdToOpenIdConnectProviderRequest.class,
                    CreateOpenIdConnectProviderRequest.class,
                    DeleteOpenIdConnectProviderRequest.class,
                    GetOpenIdConnectProviderRequest.class,
                    ListOpenIdConnectProviderTagsRequest.class,
                    RemoveClientIdFromOpenIdConnectProviderRequest.class,
                    TagOpenIdConnectProviderRequest.class,
                    UntagOpenIdConnectProviderRequest.class,
                    UpdateOpenIdConnectProviderThumbprintRequest.class);

    public static Permissions of(Replica replica) {
        var declared =
                new Permissions()
                        .withoutResource(
                                ListUsersRequest.class,
                                ListGroupsRequest.class,
                                ListRolesRequest.class,
                                ListPoliciesRequest.class,
                                ListInstanceProfilesRequest.class,
                                ListOpenIdConnectProvidersRequest.class,
                                SimulateCustomPolicyRequest.class);
        Map<List<Class<? extends SdkPojo>>, Function<IamPermissions, Permission>> resources =
                Map.of(
                        ON_USER,
                        IamPermissions::user,
                        ON_GROUP,
                        each -> each.entity(IamState.GROUPS, "group", "GroupName"),
                        ON_ROLE,
                        IamPermissions::role,
                        ON_POLICY,
                        IamPermissions::policy,
                        ON_PROFILE,
                        each ->
                                each.entity(
                                        IamState.INSTANCE_PROFILES,
                                        "instance-profile",
                                        "InstanceProfileName"),
                        ON_PROVIDER,
                        IamPermissions::provider,
                        List.of(SimulatePrincipalPolicyRequest.class),
                        IamPermissions::policySource,
                        List.of(
                                CreateServiceLinkedRoleRequest.class,
                                GetServiceLinkedRoleDeletionStatusRequest.class),
                        IamPermissions::serviceLinkedRole);
        resources.forEach(
                (types, resource) ->
                        types.forEach(
                                type ->
                                        declared.all(
                                                type,
                                                (scope, request) -> {
                                                    var each =
                                                            new IamPermissions(
                                                                    IamState.of(
                                                                            replica.state(),
                                                                            scope.region()
                                                                                    .account()),
                                                                    scope,
                                                                    request);
                                                    return each.needed(resource.apply(each));
                                                })));
        return declared;
    }

    /** Adds the request's condition keys, and the further permissions that some requests need. */
    private List<Permission> needed(Permission onResource) {
        var tags = new HashMap<String, String>();
        Members.list(request, "Tags", Tag.class)
                .forEach(
                        tag ->
                                tags.put(
                                        String.valueOf(tag.key()),
                                        Objects.requireNonNullElse(tag.value(), "")));
        Permission own =
                onResource
                        .withRequestTags(tags)
                        .withTagKeys(Members.list(request, "TagKeys", String.class))
                        .with(BOUNDARY, Members.text(request, "PermissionsBoundary"))
                        .with("iam:PolicyARN", Members.text(request, "PolicyArn"));
        var needed = new ArrayList<>(List.of(own));
        if (creates() && !tags.isEmpty()) {
            needed.add(
                    new Permission(
                            scope.action().replace("iam:Create", "iam:Tag"),
                            own.resource(),
                            own.context()));
        }
        String newPath = Members.text(request, "NewPath");
        if (newPath != null) {
            String arn = own.resource();
            needed.add(
                    new Permission(
                            own.action(),
                            arn.substring(0, arn.indexOf('/'))
                                    + newPath
                                    + arn.substring(arn.lastIndexOf('/') + 1),
                            own.context()));
        }
        if (request instanceof AddRoleToInstanceProfileRequest add && add.roleName() != null) {
            Permission role = role();
            needed.add(
                    new Permission("iam:PassRole", role.resource(), role.context())
                            .with("iam:PassedToService", "ec2.amazonaws.com"));
        }
        return needed;
    }

    private boolean creates() {
        return scope.action().startsWith("iam:Create");
    }

    private Permission user() {
        UserKey key = view.get(IamState.ACCESS_KEYS, scope.accessKey());
        // Without a name, a request is about its caller.
        Resource<IamUser> caller =
                key == null || Members.text(request, "UserName") != null
                        ? null
                        : IamState.USERS.find(view, key.user());
        return caller == null
                ? entity(IamState.USERS, "user", "UserName")
                : existing(caller.model().arn(account()), caller);
    }

    private Permission role() {
        return entity(IamState.ROLES, "role", "RoleName");
    }

    private <M extends Entity> Permission entity(ResourceType<M> type, String noun, String member) {
        String name = Objects.requireNonNullElse(Members.text(request, member), "*");
        // Only the requests that create an entity have a path.
        Resource<M> row =
                request.sdkFieldNameToField().containsKey("Path")
                        ? null
                        : type.find(view, IamState.idOf(name));
        return row == null
                ? on(noun + Objects.requireNonNullElse(Members.text(request, "Path"), "/") + name)
                : existing(row.model().arn(account()), row);
    }

    private Permission policy() {
        if (request instanceof CreatePolicyRequest) {
            return entity(IamState.POLICIES, "policy", "PolicyName");
        }
        String arn = arn("PolicyArn");
        return existing(arn, IamState.findPolicy(view, account(), arn));
    }

    private Permission provider() {
        if (request instanceof CreateOpenIdConnectProviderRequest create) {
            return on(
                    "oidc-provider/"
                            + String.valueOf(create.url())
                                    .replaceFirst("^" + OidcProviders.SCHEME, ""));
        }
        String arn = arn("OpenIDConnectProviderArn");
        return existing(arn, OidcProviders.find(view, account(), arn));
    }

    private Permission policySource() {
        String arn = arn("PolicySourceArn");
        return existing(arn, Simulation.findHolder(view, account(), arn));
    }

    private Permission serviceLinkedRole() {
        if (request instanceof CreateServiceLinkedRoleRequest create) {
            return on("role" + ServiceLinkedRoles.pathAndName(create))
                    .with("iam:AWSServiceName", create.awsServiceName());
        }
        return on(
                "role"
                        + Objects.requireNonNullElse(
                                ServiceLinkedRoles.pathAndName(
                                        Members.text(request, "DeletionTaskId")),
                                "/*"));
    }

    private Permission existing(String arn, @Nullable Resource<?> row) {
        if (row == null) {
            return scope.on(arn);
        }
        String boundary =
                row.model() instanceof PolicyHolder<?> holder ? holder.policies().boundary() : null;
        return scope.on(arn).withResourceTags(row.tags()).with(BOUNDARY, boundary);
    }

    private Permission on(String resource) {
        return scope.on(IamState.arn(account(), resource));
    }

    private String arn(String member) {
        return Objects.requireNonNullElse(Members.text(request, member), Permission.ANY_RESOURCE);
    }

    private String account() {
        return scope.region().account();
    }
}
