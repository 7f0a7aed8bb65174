package io.gantry.control.services.cloudformation.types.iam;

import io.gantry.common.model.Arn;
import io.gantry.control.services.cloudformation.resource.ResourceContext;
import io.gantry.control.services.cloudformation.resource.ResourceHandler;
import java.util.List;
import java.util.stream.Stream;
import software.amazon.awssdk.core.SdkPojo;
import software.amazon.awssdk.services.iam.model.AddClientIdToOpenIdConnectProviderRequest;
import software.amazon.awssdk.services.iam.model.AddRoleToInstanceProfileRequest;
import software.amazon.awssdk.services.iam.model.AddUserToGroupRequest;
import software.amazon.awssdk.services.iam.model.CreateGroupRequest;
import software.amazon.awssdk.services.iam.model.CreateGroupResponse;
import software.amazon.awssdk.services.iam.model.CreateInstanceProfileRequest;
import software.amazon.awssdk.services.iam.model.CreateInstanceProfileResponse;
import software.amazon.awssdk.services.iam.model.CreateOpenIdConnectProviderRequest;
import software.amazon.awssdk.services.iam.model.CreateOpenIdConnectProviderResponse;
import software.amazon.awssdk.services.iam.model.CreateRoleRequest;
import software.amazon.awssdk.services.iam.model.CreateRoleResponse;
import software.amazon.awssdk.services.iam.model.CreateServiceLinkedRoleRequest;
import software.amazon.awssdk.services.iam.model.CreateServiceLinkedRoleResponse;
import software.amazon.awssdk.services.iam.model.CreateUserRequest;
import software.amazon.awssdk.services.iam.model.CreateUserResponse;
import software.amazon.awssdk.services.iam.model.DeleteGroupRequest;
import software.amazon.awssdk.services.iam.model.DeleteInstanceProfileRequest;
import software.amazon.awssdk.services.iam.model.DeleteOpenIdConnectProviderRequest;
import software.amazon.awssdk.services.iam.model.DeleteRolePermissionsBoundaryRequest;
import software.amazon.awssdk.services.iam.model.DeleteRoleRequest;
import software.amazon.awssdk.services.iam.model.DeleteServiceLinkedRoleRequest;
import software.amazon.awssdk.services.iam.model.DeleteUserPermissionsBoundaryRequest;
import software.amazon.awssdk.services.iam.model.DeleteUserRequest;
import software.amazon.awssdk.services.iam.model.GetInstanceProfileRequest;
import software.amazon.awssdk.services.iam.model.GetInstanceProfileResponse;
import software.amazon.awssdk.services.iam.model.InstanceProfile;
import software.amazon.awssdk.services.iam.model.PutRolePermissionsBoundaryRequest;
import software.amazon.awssdk.services.iam.model.PutUserPermissionsBoundaryRequest;
import software.amazon.awssdk.services.iam.model.RemoveClientIdFromOpenIdConnectProviderRequest;
import software.amazon.awssdk.services.iam.model.RemoveRoleFromInstanceProfileRequest;
import software.amazon.awssdk.services.iam.model.RemoveUserFromGroupRequest;
import software.amazon.awssdk.services.iam.model.Role;
import software.amazon.awssdk.services.iam.model.TagOpenIdConnectProviderRequest;
import software.amazon.awssdk.services.iam.model.TagRoleRequest;
import software.amazon.awssdk.services.iam.model.TagUserRequest;
import software.amazon.awssdk.services.iam.model.UntagOpenIdConnectProviderRequest;
import software.amazon.awssdk.services.iam.model.UntagRoleRequest;
import software.amazon.awssdk.services.iam.model.UntagUserRequest;
import software.amazon.awssdk.services.iam.model.UpdateAssumeRolePolicyRequest;
import software.amazon.awssdk.services.iam.model.UpdateGroupRequest;
import software.amazon.awssdk.services.iam.model.UpdateOpenIdConnectProviderThumbprintRequest;
import software.amazon.awssdk.services.iam.model.UpdateRoleDescriptionRequest;
import software.amazon.awssdk.services.iam.model.UpdateRoleRequest;
import software.amazon.awssdk.services.iam.model.UpdateUserRequest;

/** The resource types of IAM for identities, instance profiles and OIDC providers. */
public final class IamTypes {
    private static final String GONE = IamIdentity.GONE;
    private static final int DEFAULT_SESSION_SECONDS = 3_600;

    private IamTypes() {}

    public static List<ResourceHandler> all() {
        Stream<ResourceHandler> identities = Stream.of(
                role(),
                user(),
                group(),
                instanceProfile(),
                serviceLinkedRole(),
                oidcProvider(),
                IamUserTypes.accessKey(),
                IamUserTypes.groupAddition());
        return Stream.concat(identities, IamPolicyTypes.all().stream()).toList();
    }

    private static ResourceHandler role() {
        return ResourceHandler.of("AWS::IAM::Role")
                .model(CreateRoleRequest::builder)
                .properties("Policies", "ManagedPolicyArns")
                .name("RoleName", 64)
                .tags("Tags")
                .create(context -> {
                    Role role = context.call(context.request(CreateRoleRequest.builder()), CreateRoleResponse.class)
                            .role();
                    context.setAttribute("Arn", role.arn());
                    context.setAttribute("RoleId", role.roleId());
                    return role.roleName();
                })
                .configure(context -> {
                    if (context.isUpdate()) {
                        updateRole(context);
                    }
                    IamIdentity.ROLE.configurePolicies(context);
                })
                .delete(
                        context -> {
                            IamIdentity.ROLE.removePolicies(context);
                            context.call(DeleteRoleRequest.builder().roleName(context.id()));
                        },
                        GONE)
                .build();
    }

    private static void updateRole(ResourceContext context) {
        if (context.changed("AssumeRolePolicyDocument")) {
            context.call(context.request(UpdateAssumeRolePolicyRequest.builder())
                    .policyDocument(context.properties().document("AssumeRolePolicyDocument")));
        }
        if (context.changed("Description", "MaxSessionDuration")) {
            context.call(context.request(
                    UpdateRoleRequest.builder().description("").maxSessionDuration(DEFAULT_SESSION_SECONDS)));
        }
        updateBoundary(
                context, PutRolePermissionsBoundaryRequest.builder(), DeleteRolePermissionsBoundaryRequest.builder());
        context.updateTags(
                "Tags",
                tags -> tags.into(TagRoleRequest.builder()).roleName(context.id()),
                keys -> UntagRoleRequest.builder().roleName(context.id()).tagKeys(keys));
    }

    private static void updateBoundary(ResourceContext context, SdkPojo put, SdkPojo delete) {
        if (!context.changed("PermissionsBoundary")) {
            return;
        }
        if (context.properties().has("PermissionsBoundary")) {
            context.call(context.request(put));
        } else {
            context.callIgnoring(context.request(delete), GONE);
        }
    }

    private static ResourceHandler user() {
        return ResourceHandler.of("AWS::IAM::User")
                .model(CreateUserRequest::builder)
                .properties("Policies", "ManagedPolicyArns", "Groups")
                .name("UserName", 64)
                .tags("Tags")
                .create(context -> context.call(context.request(CreateUserRequest.builder()), CreateUserResponse.class)
                        .user()
                        .userName())
                .configure(IamTypes::configureUser)
                .delete(
                        context -> {
                            IamIdentity.USER.removePolicies(context);
                            context.properties().texts("Groups").forEach(group -> leave(context, group));
                            context.call(DeleteUserRequest.builder().userName(context.id()));
                        },
                        GONE)
                .build();
    }

    private static void configureUser(ResourceContext context) {
        String name = context.id();
        String path = setArn(context, "user");
        if (context.isUpdate()) {
            if (context.changed("Path")) {
                context.call(UpdateUserRequest.builder().userName(name).newPath(path));
            }
            updateBoundary(
                    context,
                    PutUserPermissionsBoundaryRequest.builder(),
                    DeleteUserPermissionsBoundaryRequest.builder());
        }
        context.updateTags(
                "Tags",
                tags -> tags.into(TagUserRequest.builder()).userName(name),
                keys -> UntagUserRequest.builder().userName(name).tagKeys(keys));
        IamIdentity.USER.configurePolicies(context);
        context.updateList(
                "Groups",
                group -> context.call(
                        AddUserToGroupRequest.builder().userName(name).groupName(group)),
                group -> leave(context, group));
    }

    private static void leave(ResourceContext context, String group) {
        context.callIgnoring(
                RemoveUserFromGroupRequest.builder().userName(context.id()).groupName(group), GONE);
    }

    /** Sets the ARN, which follows the path, and returns the path. */
    private static String setArn(ResourceContext context, String kind) {
        String path = context.properties().text("Path", "/");
        context.setAttribute(
                "Arn", new Arn("iam", "", context.stack().region().account(), kind + path + context.id()).toString());
        return path;
    }

    private static ResourceHandler group() {
        return ResourceHandler.of("AWS::IAM::Group")
                .model(CreateGroupRequest::builder)
                .properties("Policies", "ManagedPolicyArns")
                .name("GroupName", 128)
                .create(context -> context.call(
                                context.request(CreateGroupRequest.builder()), CreateGroupResponse.class)
                        .group()
                        .groupName())
                .configure(context -> {
                    String path = setArn(context, "group");
                    if (context.isUpdate() && context.changed("Path")) {
                        context.call(UpdateGroupRequest.builder()
                                .groupName(context.id())
                                .newPath(path));
                    }
                    IamIdentity.GROUP.configurePolicies(context);
                })
                .delete(
                        context -> {
                            IamIdentity.GROUP.removePolicies(context);
                            context.call(DeleteGroupRequest.builder().groupName(context.id()));
                        },
                        GONE)
                .build();
    }

    private static ResourceHandler instanceProfile() {
        return ResourceHandler.of("AWS::IAM::InstanceProfile")
                .properties("Path", "Roles")
                .name("InstanceProfileName", 128)
                .create(context -> {
                    InstanceProfile profile = context.call(
                                    context.request(CreateInstanceProfileRequest.builder()),
                                    CreateInstanceProfileResponse.class)
                            .instanceProfile();
                    context.setAttribute("Arn", profile.arn());
                    return profile.instanceProfileName();
                })
                .configure(
                        context -> setProfileRoles(context, context.properties().texts("Roles")))
                .delete(
                        context -> {
                            setProfileRoles(context, List.of());
                            context.call(context.request(DeleteInstanceProfileRequest.builder()));
                        },
                        GONE)
                .build();
    }

    /** Compares with the profile itself, because adding its role again is an error. */
    private static void setProfileRoles(ResourceContext context, List<String> wanted) {
        List<String> present = context
                .call(context.request(GetInstanceProfileRequest.builder()), GetInstanceProfileResponse.class)
                .instanceProfile()
                .roles()
                .stream()
                .map(Role::roleName)
                .toList();
        present.stream()
                .filter(role -> !wanted.contains(role))
                .forEach(role -> context.call(context.request(RemoveRoleFromInstanceProfileRequest.builder())
                        .roleName(role)));
        wanted.stream()
                .filter(role -> !present.contains(role))
                .forEach(role -> context.call(context.request(AddRoleToInstanceProfileRequest.builder())
                        .roleName(role)));
    }

    private static ResourceHandler serviceLinkedRole() {
        return ResourceHandler.of("AWS::IAM::ServiceLinkedRole")
                .model(CreateServiceLinkedRoleRequest::builder)
                .replacedByAllBut("Description")
                .create(IamTypes::createServiceLinkedRole)
                .configure(IamTypes::configureServiceLinkedRole)
                .delete(
                        context -> context.call(
                                DeleteServiceLinkedRoleRequest.builder().roleName(context.id())),
                        GONE)
                .build();
    }

    private static String createServiceLinkedRole(ResourceContext context) {
        String name = context.call(
                        context.request(CreateServiceLinkedRoleRequest.builder()),
                        CreateServiceLinkedRoleResponse.class)
                .role()
                .roleName();
        context.setAttribute("RoleName", name);
        return name;
    }

    private static void configureServiceLinkedRole(ResourceContext context) {
        if (context.isUpdate() && context.changed("Description")) {
            context.call(context.request(UpdateRoleDescriptionRequest.builder().description(""))
                    .roleName(context.id()));
        }
    }

    private static ResourceHandler oidcProvider() {
        return ResourceHandler.of("AWS::IAM::OIDCProvider")
                .model(CreateOpenIdConnectProviderRequest::builder)
                .tags("Tags")
                .create(context -> {
                    String arn = context.call(
                                    context.request(CreateOpenIdConnectProviderRequest.builder()),
                                    CreateOpenIdConnectProviderResponse.class)
                            .openIDConnectProviderArn();
                    context.setAttribute("Arn", arn);
                    return arn;
                })
                .configure(IamTypes::updateProvider)
                .delete(
                        context -> context.call(
                                DeleteOpenIdConnectProviderRequest.builder().openIDConnectProviderArn(context.id())),
                        GONE)
                .build();
    }

    private static void updateProvider(ResourceContext context) {
        if (!context.isUpdate()) {
            return;
        }
        String arn = context.id();
        context.updateList(
                "ClientIdList",
                id -> context.call(AddClientIdToOpenIdConnectProviderRequest.builder()
                        .openIDConnectProviderArn(arn)
                        .clientID(id)),
                id -> context.call(RemoveClientIdFromOpenIdConnectProviderRequest.builder()
                        .openIDConnectProviderArn(arn)
                        .clientID(id)));
        if (context.changed("ThumbprintList")) {
            context.call(UpdateOpenIdConnectProviderThumbprintRequest.builder()
                    .openIDConnectProviderArn(arn)
                    .thumbprintList(context.properties().texts("ThumbprintList")));
        }
        context.updateTags(
                "Tags",
                tags -> tags.into(TagOpenIdConnectProviderRequest.builder()).openIDConnectProviderArn(arn),
                keys -> UntagOpenIdConnectProviderRequest.builder()
                        .openIDConnectProviderArn(arn)
                        .tagKeys(keys));
    }
}
