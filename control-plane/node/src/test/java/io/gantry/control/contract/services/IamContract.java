package io.gantry.control.contract.services;

import io.gantry.control.contract.Instance;
import io.gantry.control.contract.ResourceContract;
import io.gantry.control.contract.ServiceContract;
import java.util.List;
import java.util.function.Consumer;
import java.util.function.UnaryOperator;
import software.amazon.awssdk.services.iam.IamClient;
import software.amazon.awssdk.services.iam.model.Tag;

final class IamContract extends ServiceContract<IamClient> {
    private static final String PATH = "/team/";
    private static final String DOCUMENT = """
            {"Version":"2012-10-17","Statement":{"Effect":"Allow","Action":"ecs:ListClusters","Resource":"*"}}""";
    private static final String TRUST = """
            {"Statement":{"Effect":"Allow","Action":"sts:AssumeRole","Principal":{"Service":"ecs.amazonaws.com"}}}""";

    /** A call that adds the n-th of something. */
    private interface Step {
        void send(IamClient c, int n);

        default void first(IamClient c) {
            send(c, 0);
        }
    }

    private final ResourceContract<IamClient> user = entity(
                    "user",
                    "iam.users",
                    name -> client().createUser(r -> r.path(PATH).userName(name))
                            .user()
                            .arn())
            .delete((c, it) -> c.deleteUser(r -> r.userName(it.name())))
            .tags(
                    (c, it, tags) -> c.tagUser(r -> r.userName(it.name()).tags(tags(tags, Tag::builder))),
                    (c, it, keys) -> c.untagUser(r -> r.userName(it.name()).tagKeys(keys)),
                    (c, it) -> c.listUserTags(r -> r.userName(it.name())).tags());
    private final ResourceContract<IamClient> group = entity(
                    "group",
                    "iam.groups",
                    name -> client().createGroup(r -> r.path(PATH).groupName(name))
                            .group()
                            .arn())
            .delete((c, it) -> c.deleteGroup(r -> r.groupName(it.name())));
    private final ResourceContract<IamClient> role = entity(
                    "role",
                    "iam.roles",
                    name -> client().createRole(r -> r.path(PATH).roleName(name).assumeRolePolicyDocument(TRUST))
                            .role()
                            .arn())
            .delete((c, it) -> c.deleteRole(r -> r.roleName(it.name())))
            .tags(
                    (c, it, tags) -> c.tagRole(r -> r.roleName(it.name()).tags(tags(tags, Tag::builder))),
                    (c, it, keys) -> c.untagRole(r -> r.roleName(it.name()).tagKeys(keys)),
                    (c, it) -> c.listRoleTags(r -> r.roleName(it.name())).tags());
    private final ResourceContract<IamClient> policy = entity(
                    "policy",
                    "iam.policies",
                    name -> client().createPolicy(
                                    r -> r.path(PATH).policyName(name).policyDocument(DOCUMENT))
                            .policy()
                            .arn())
            .delete((c, it) -> c.deletePolicy(r -> r.policyArn(it.arn())))
            .tags(
                    (c, it, tags) -> c.tagPolicy(r -> r.policyArn(it.arn()).tags(tags(tags, Tag::builder))),
                    (c, it, keys) -> c.untagPolicy(r -> r.policyArn(it.arn()).tagKeys(keys)),
                    (c, it) -> c.listPolicyTags(r -> r.policyArn(it.arn())).tags());
    private final ResourceContract<IamClient> profile = entity(
                    "instance-profile",
                    "iam.instanceProfiles",
                    name -> client().createInstanceProfile(r -> r.path(PATH).instanceProfileName(name))
                            .instanceProfile()
                            .arn())
            .delete((c, it) -> c.deleteInstanceProfile(r -> r.instanceProfileName(it.name())))
            .tags(
                    (c, it, tags) -> c.tagInstanceProfile(
                            r -> r.instanceProfileName(it.name()).tags(tags(tags, Tag::builder))),
                    (c, it, keys) -> c.untagInstanceProfile(
                            r -> r.instanceProfileName(it.name()).tagKeys(keys)),
                    (c, it) -> c.listInstanceProfileTags(r -> r.instanceProfileName(it.name()))
                            .tags());
    private final ResourceContract<IamClient> provider = entity(
                    "oidc-provider",
                    "iam.oidcProviders",
                    name -> client().createOpenIDConnectProvider(
                                    r -> r.url("https://id.invalid/" + name).clientIDList("app"))
                            .openIDConnectProviderArn())
            .delete((c, it) -> c.deleteOpenIDConnectProvider(r -> r.openIDConnectProviderArn(it.arn())))
            .tags(
                    (c, it, tags) -> c.tagOpenIDConnectProvider(
                            r -> r.openIDConnectProviderArn(it.arn()).tags(tags(tags, Tag::builder))),
                    (c, it, keys) -> c.untagOpenIDConnectProvider(
                            r -> r.openIDConnectProviderArn(it.arn()).tagKeys(keys)),
                    (c, it) -> c.listOpenIDConnectProviderTags(r -> r.openIDConnectProviderArn(it.arn()))
                            .tags());

    IamContract() {
        super("iam", IamClient.class);
        global();
        users();
        userPolicies();
        groups();
        groupPolicies();
        roles();
        rolePolicies();
        policies();
        profiles();
        providers();
    }

    private ResourceContract<IamClient> entity(String type, String quota, UnaryOperator<String> create) {
        return resource("iam:" + type, n -> new Instance("My-" + type + n, create.apply("My-" + type + n)))
                .notFound("NoSuchEntity")
                .quota(quota, "LimitExceeded");
    }

    /** Takes a step twice before the call, so that a listing has two pages. */
    private Consumer<IamClient> after(Step step, Consumer<IamClient> call) {
        return c -> {
            step.send(client(), 0);
            step.send(client(), 1);
            call.accept(c);
        };
    }

    private void users() {
        write(c -> c.createUser(r -> r.path(PATH).userName("new").tags(tags(Tag::builder))))
                .creates(user, arn("user/team/new"));
        write(c -> c.updateUser(r -> r.userName(user.name()).newPath("/moved/")))
                .on(user::arn, () -> arn("user/moved/" + user.name()));
        read(c -> c.getUser(r -> r.userName(user.name())));
        read(IamClient::listUsers).lists(user);

        Step key = (c, _) -> c.createAccessKey(r -> r.userName(user.name()));
        write(key::first).sensitive("AccessKey.SecretAccessKey");
        write(c -> c.updateAccessKey(
                r -> r.userName(user.name()).accessKeyId(newKey()).status("Inactive")));
        write(c -> c.deleteAccessKey(r -> r.userName(user.name()).accessKeyId(newKey())));
        read(after(key, c -> c.listAccessKeys(r -> r.userName(user.name()))));
    }

    private String newKey() {
        return client().createAccessKey(r -> r.userName(user.name()))
                .accessKey()
                .accessKeyId();
    }

    private void groups() {
        write(c -> c.createGroup(r -> r.groupName("new"))).creates(group, arn("group/new"));
        write(c -> c.updateGroup(r -> r.groupName(group.name()).newPath("/moved/")))
                .on(group::arn, () -> arn("group/moved/" + group.name()));
        read(IamClient::listGroups).lists(group);

        Step add = (c, n) -> c.addUserToGroup(
                r -> r.groupName(group.name()).userName(user.get(n).name()));
        Step join =
                (c, n) -> c.addUserToGroup(r -> r.groupName(group.get(n).name()).userName(user.name()));
        write(add::first);
        write(after(
                add, c -> c.removeUserFromGroup(r -> r.groupName(group.name()).userName(user.name()))));
        read(after(add, c -> c.getGroup(r -> r.groupName(group.name()))));
        read(after(join, c -> c.listGroupsForUser(r -> r.userName(user.name()))));
    }

    private void roles() {
        write(c -> c.createRole(
                        r -> r.roleName("new").assumeRolePolicyDocument(TRUST).tags(tags(Tag::builder))))
                .creates(role, arn("role/new"));
        write(c -> c.updateRole(r -> r.roleName(role.name()).maxSessionDuration(7200)));
        write(c -> c.updateRoleDescription(r -> r.roleName(role.name()).description("Tasks")));
        write(c -> c.updateAssumeRolePolicy(r -> r.roleName(role.name()).policyDocument(TRUST)));
        read(c -> c.getRole(r -> r.roleName(role.name())));
        read(IamClient::listRoles).lists(role);

        configure(
                ".*ServiceLinkedRole.*",
                example -> example.on(arn("role/aws-service-role/ecs.amazonaws.com/AWSServiceRoleForECS")));
        write(c -> c.createServiceLinkedRole(r -> r.awsServiceName("ecs.amazonaws.com")));
        write(c -> c.deleteServiceLinkedRole(r -> r.roleName(linkedRole())));
        read(c -> {
            String task = client().deleteServiceLinkedRole(r -> r.roleName(linkedRole()))
                    .deletionTaskId();
            c.getServiceLinkedRoleDeletionStatus(r -> r.deletionTaskId(task));
        });
    }

    private String linkedRole() {
        return client().createServiceLinkedRole(r -> r.awsServiceName("ecs.amazonaws.com"))
                .role()
                .roleName();
    }

    private void userPolicies() {
        Step put = (c, n) -> c.putUserPolicy(
                r -> r.userName(user.name()).policyName("inline" + n).policyDocument(DOCUMENT));
        write(put::first);
        write(after(put, c -> c.deleteUserPolicy(r -> r.userName(user.name()).policyName("inline0"))));
        read(after(put, c -> c.getUserPolicy(r -> r.userName(user.name()).policyName("inline0"))));
        read(after(put, c -> c.listUserPolicies(r -> r.userName(user.name()))));

        Step attach = (c, n) -> c.attachUserPolicy(
                r -> r.userName(user.name()).policyArn(policy.get(n).arn()));
        write(attach::first);
        write(after(attach, c -> c.detachUserPolicy(r -> r.userName(user.name()).policyArn(policy.arn()))));
        read(after(attach, c -> c.listAttachedUserPolicies(r -> r.userName(user.name()))));

        Step bound = (c, _) ->
                c.putUserPermissionsBoundary(r -> r.userName(user.name()).permissionsBoundary(policy.arn()));
        write(bound::first);
        write(after(bound, c -> c.deleteUserPermissionsBoundary(r -> r.userName(user.name()))));
    }

    private void groupPolicies() {
        Step put = (c, n) -> c.putGroupPolicy(
                r -> r.groupName(group.name()).policyName("inline" + n).policyDocument(DOCUMENT));
        write(put::first);
        write(after(put, c -> c.deleteGroupPolicy(r -> r.groupName(group.name()).policyName("inline0"))));
        read(after(put, c -> c.getGroupPolicy(r -> r.groupName(group.name()).policyName("inline0"))));
        read(after(put, c -> c.listGroupPolicies(r -> r.groupName(group.name()))));

        Step attach = (c, n) -> c.attachGroupPolicy(
                r -> r.groupName(group.name()).policyArn(policy.get(n).arn()));
        write(attach::first);
        write(after(
                attach, c -> c.detachGroupPolicy(r -> r.groupName(group.name()).policyArn(policy.arn()))));
        read(after(attach, c -> c.listAttachedGroupPolicies(r -> r.groupName(group.name()))));
    }

    private void rolePolicies() {
        Step put = (c, n) -> c.putRolePolicy(
                r -> r.roleName(role.name()).policyName("inline" + n).policyDocument(DOCUMENT));
        write(put::first);
        write(after(put, c -> c.deleteRolePolicy(r -> r.roleName(role.name()).policyName("inline0"))));
        read(after(put, c -> c.getRolePolicy(r -> r.roleName(role.name()).policyName("inline0"))));
        read(after(put, c -> c.listRolePolicies(r -> r.roleName(role.name()))));

        Step attach = (c, n) -> c.attachRolePolicy(
                r -> r.roleName(role.name()).policyArn(policy.get(n).arn()));
        write(attach::first);
        write(after(attach, c -> c.detachRolePolicy(r -> r.roleName(role.name()).policyArn(policy.arn()))));
        read(after(attach, c -> c.listAttachedRolePolicies(r -> r.roleName(role.name()))));

        Step bound = (c, _) ->
                c.putRolePermissionsBoundary(r -> r.roleName(role.name()).permissionsBoundary(policy.arn()));
        write(bound::first);
        write(after(bound, c -> c.deleteRolePermissionsBoundary(r -> r.roleName(role.name()))));
    }

    private void policies() {
        write(c -> c.createPolicy(
                        r -> r.policyName("new").policyDocument(DOCUMENT).tags(tags(Tag::builder))))
                .creates(policy, arn("policy/new"));
        read(c -> c.getPolicy(r -> r.policyArn(policy.arn())));
        String managed = "arn:aws:iam::aws:policy/AdministratorAccess";
        read(c -> c.getPolicy(r -> r.policyArn(managed))).on(managed);
        read(c -> c.listPolicies(r -> r.scope("Local"))).lists(policy);
        Step attach =
                (c, n) -> c.attachRolePolicy(r -> r.roleName(role.get(n).name()).policyArn(policy.arn()));
        read(after(attach, c -> c.listEntitiesForPolicy(r -> r.policyArn(policy.arn()))));

        Step version =
                (c, _) -> c.createPolicyVersion(r -> r.policyArn(policy.arn()).policyDocument(DOCUMENT));
        write(version::first);
        write(after(
                version,
                c -> c.setDefaultPolicyVersion(r -> r.policyArn(policy.arn()).versionId("v2"))));
        write(after(
                version,
                c -> c.deletePolicyVersion(r -> r.policyArn(policy.arn()).versionId("v2"))));
        read(c -> c.getPolicyVersion(r -> r.policyArn(policy.arn()).versionId("v1")));
        read(after(version, c -> c.listPolicyVersions(r -> r.policyArn(policy.arn()))));

        List<String> actions = List.of("ecs:ListClusters", "ecs:RunTask");
        read(c -> c.simulateCustomPolicy(r -> r.policyInputList(DOCUMENT).actionNames(actions)));
        read(c -> c.simulatePrincipalPolicy(r -> r.policySourceArn(role.arn()).actionNames(actions)));
    }

    private void profiles() {
        write(c -> c.createInstanceProfile(r -> r.instanceProfileName("new").tags(tags(Tag::builder))))
                .creates(profile, arn("instance-profile/new"));
        read(c -> c.getInstanceProfile(r -> r.instanceProfileName(profile.name())));
        read(IamClient::listInstanceProfiles).lists(profile);

        Step add = (c, n) -> c.addRoleToInstanceProfile(
                r -> r.instanceProfileName(profile.get(n).name()).roleName(role.name()));
        write(add::first).needs("iam:PassRole", role::arn);
        write(after(
                add,
                c -> c.removeRoleFromInstanceProfile(
                        r -> r.instanceProfileName(profile.name()).roleName(role.name()))));
        read(after(add, c -> c.listInstanceProfilesForRole(r -> r.roleName(role.name()))));
    }

    private void providers() {
        write(c -> c.createOpenIDConnectProvider(
                        r -> r.url("https://new.invalid").tags(tags(Tag::builder))))
                .creates(provider, arn("oidc-provider/new.invalid"));
        write(c -> c.addClientIDToOpenIDConnectProvider(
                r -> r.openIDConnectProviderArn(provider.arn()).clientID("web")));
        write(c -> c.removeClientIDFromOpenIDConnectProvider(
                r -> r.openIDConnectProviderArn(provider.arn()).clientID("app")));
        write(c -> c.updateOpenIDConnectProviderThumbprint(
                r -> r.openIDConnectProviderArn(provider.arn()).thumbprintList("a".repeat(40))));
        read(c -> c.getOpenIDConnectProvider(r -> r.openIDConnectProviderArn(provider.arn())));
        read(IamClient::listOpenIDConnectProviders).lists(provider);
    }
}
