package io.gantry.control.services.cloudformation.drift;

import io.gantry.control.services.cloudformation.resource.Properties;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.function.Consumer;
import java.util.function.Supplier;
import java.util.stream.Collectors;
import software.amazon.awssdk.core.SdkPojo;
import software.amazon.awssdk.services.iam.model.GetGroupPolicyRequest;
import software.amazon.awssdk.services.iam.model.GetGroupRequest;
import software.amazon.awssdk.services.iam.model.GetInstanceProfileRequest;
import software.amazon.awssdk.services.iam.model.GetPolicyRequest;
import software.amazon.awssdk.services.iam.model.GetPolicyVersionRequest;
import software.amazon.awssdk.services.iam.model.GetRolePolicyRequest;
import software.amazon.awssdk.services.iam.model.GetUserPolicyRequest;
import software.amazon.awssdk.services.iam.model.GetUserRequest;
import software.amazon.awssdk.services.iam.model.ListAttachedGroupPoliciesRequest;
import software.amazon.awssdk.services.iam.model.ListAttachedRolePoliciesRequest;
import software.amazon.awssdk.services.iam.model.ListAttachedUserPoliciesRequest;
import software.amazon.awssdk.services.iam.model.ListEntitiesForPolicyRequest;
import software.amazon.awssdk.services.iam.model.ListGroupPoliciesRequest;
import software.amazon.awssdk.services.iam.model.ListGroupsForUserRequest;
import software.amazon.awssdk.services.iam.model.ListRolePoliciesRequest;
import software.amazon.awssdk.services.iam.model.ListUserPoliciesRequest;
import tools.jackson.databind.JsonNode;

/** Compares identities and their policies. */
final class IamDrift {
    /** The requests that read the policies of a role, user or group. */
    private record Kind(
            String name, Supplier<SdkPojo> inlineNames, Supplier<SdkPojo> inline, Supplier<SdkPojo> attached) {
        String property() {
            return name + "Name";
        }

        List<JsonNode> list(Comparison check, Supplier<SdkPojo> request, String identity, String items) {
            return check.list(
                    marker -> Properties.EMPTY
                            .with(property(), identity)
                            .with("Marker", marker)
                            .into(request.get()),
                    items,
                    "Marker");
        }

        JsonNode document(Comparison check, String identity, String policy) {
            return Values.iamDocument(check.read(Properties.EMPTY
                            .with(property(), identity)
                            .with("PolicyName", policy)
                            .into(inline.get()))
                    .path("PolicyDocument"));
        }
    }

    private static final Kind ROLE = new Kind(
            "Role",
            ListRolePoliciesRequest::builder,
            GetRolePolicyRequest::builder,
            ListAttachedRolePoliciesRequest::builder);
    private static final Kind USER = new Kind(
            "User",
            ListUserPoliciesRequest::builder,
            GetUserPolicyRequest::builder,
            ListAttachedUserPoliciesRequest::builder);
    private static final Kind GROUP = new Kind(
            "Group",
            ListGroupPoliciesRequest::builder,
            GetGroupPolicyRequest::builder,
            ListAttachedGroupPoliciesRequest::builder);
    private static final List<Kind> KINDS = List.of(ROLE, USER, GROUP);
    private static final String DOCUMENT = "PolicyDocument";

    private IamDrift() {}

    static Map<String, Consumer<Comparison>> rules() {
        return Map.of(
                "IAM::Role", IamDrift::role,
                "IAM::User", IamDrift::user,
                "IAM::Group", IamDrift::group,
                "IAM::Policy", IamDrift::policy,
                "IAM::RolePolicy", check -> inlinePolicy(check, ROLE),
                "IAM::UserPolicy", check -> inlinePolicy(check, USER),
                "IAM::GroupPolicy", check -> inlinePolicy(check, GROUP),
                "IAM::ManagedPolicy", IamDrift::managedPolicy,
                "IAM::InstanceProfile", IamDrift::instanceProfile);
    }

    private static void role(Comparison check) {
        JsonNode role = check.model();
        String trust = "AssumeRolePolicyDocument";
        check.exactly(trust, Values.document(check.expected().document(trust)), Values.iamDocument(role.path(trust)));
        check.member("MaxSessionDuration", 3_600, role.path("MaxSessionDuration"));
        principal(check, ROLE, role);
    }

    private static void user(Comparison check) {
        JsonNode user = check.require(GetUserRequest.builder().userName(check.id()), "/User");
        List<String> wanted = check.expected().texts("Groups");
        check.exactly(
                "Groups",
                Set.copyOf(wanted),
                check
                        .list(
                                marker -> ListGroupsForUserRequest.builder()
                                        .userName(check.id())
                                        .marker(marker),
                                "Groups",
                                "Marker")
                        .stream()
                        .map(group -> group.path("GroupName").asString())
                        .filter(group -> wanted.contains(group) || !isAdded(check, check.id(), group))
                        .toList());
        principal(check, USER, user);
    }

    private static void group(Comparison check) {
        check.members(check.require(GetGroupRequest.builder().groupName(check.id()), "/Group"));
        check.exactly(
                "Users",
                List.of(),
                check
                        .list(
                                marker -> GetGroupRequest.builder()
                                        .groupName(check.id())
                                        .marker(marker),
                                "Users",
                                "Marker")
                        .stream()
                        .map(user -> user.path("UserName").asString())
                        .filter(user ->
                                !isAdded(check, user, check.id()) && !declares(check, USER, user, "Groups", check.id()))
                        .toList());
        policies(check, GROUP);
    }

    private static boolean isAdded(Comparison check, String user, String group) {
        return check.managed()
                .properties("AWS::IAM::UserToGroupAddition")
                .anyMatch(each -> ManagedResources.names(each, "GroupName", group)
                        && ManagedResources.names(each, "Users", user));
    }

    /** Whether a stack has an identity with this value in a property. */
    private static boolean declares(Comparison check, Kind kind, String identity, String property, String value) {
        return check.managed()
                .of("AWS::IAM::" + kind.name())
                .filter(each -> each.id().equals(identity))
                .anyMatch(each -> ManagedResources.names(check.managed().properties(each), property, value));
    }

    private static void principal(Comparison check, Kind kind, JsonNode model) {
        check.member("PermissionsBoundary", "", model.at("/PermissionsBoundary/PermissionsBoundaryArn"));
        check.tags(model.path("Tags"));
        policies(check, kind);
        check.members(model);
    }

    private static void policies(Comparison check, Kind kind) {
        String name = check.id();
        var wanted = new TreeMap<String, JsonNode>();
        check.expected()
                .objects("Policies")
                .forEach(policy ->
                        wanted.put(policy.required("PolicyName"), Values.document(policy.document(DOCUMENT))));
        var actual = new TreeMap<String, JsonNode>();
        kind.list(check, kind.inlineNames(), name, "PolicyNames").stream()
                .map(JsonNode::asString)
                .filter(policy -> wanted.containsKey(policy) || !isManagedInline(check, kind, policy))
                .forEach(policy -> actual.put(policy, kind.document(check, name, policy)));
        check.exactly("Policies", wanted, actual);

        Set<String> arns = check.expected().texts("ManagedPolicyArns").stream()
                .map(arn -> arn.replaceFirst("::\\d{12}:", "::" + check.region().account() + ':'))
                .collect(Collectors.toCollection(TreeSet::new));
        check.exactly(
                "ManagedPolicyArns",
                arns,
                kind.list(check, kind.attached(), name, "AttachedPolicies").stream()
                        .map(policy -> policy.path("PolicyArn").asString())
                        .filter(arn -> arns.contains(arn) || !isManagedAttachment(check, kind, arn))
                        .toList());
    }

    private static boolean isManagedInline(Comparison check, Kind kind, String policy) {
        return check.managed()
                        .of("AWS::IAM::%sPolicy".formatted(kind.name()))
                        .anyMatch(each -> each.id().equals(policy + '|' + check.id()))
                || check.managed()
                        .properties("AWS::IAM::Policy")
                        .anyMatch(each -> policy.equals(each.text("PolicyName"))
                                && ManagedResources.names(each, kind.name() + 's', check.id()));
    }

    private static boolean isManagedAttachment(Comparison check, Kind kind, String arn) {
        return check.managed()
                .of("AWS::IAM::ManagedPolicy")
                .filter(each -> each.id().equals(arn))
                .anyMatch(each ->
                        ManagedResources.names(check.managed().properties(each), kind.name() + 's', check.id()));
    }

    /** One inline policy of several identities, of which the first that differs is reported. */
    private static void policy(Comparison check) {
        String name = check.expected().required("PolicyName");
        check.ignore("PolicyName", "Roles", "Users", "Groups");
        List<JsonNode> actual = KINDS.stream()
                .flatMap(kind -> check.expected().texts(kind.name() + 's').stream()
                        .map(each -> kind.document(check, each, name)))
                .toList();
        check.copies(DOCUMENT, actual);
    }

    private static void inlinePolicy(Comparison check, Kind kind) {
        Properties policy = check.expected();
        check.ignore("PolicyName", kind.property());
        check.copies(
                DOCUMENT,
                List.of(kind.document(check, policy.required(kind.property()), policy.required("PolicyName"))));
    }

    private static void managedPolicy(Comparison check) {
        JsonNode policy = check.require(GetPolicyRequest.builder().policyArn(check.id()), "/Policy");
        var version = GetPolicyVersionRequest.builder()
                .policyArn(check.id())
                .versionId(policy.path("DefaultVersionId").asString());
        check.copies(DOCUMENT, List.of(Values.iamDocument(check.require(version, "/PolicyVersion/Document"))));
        for (Kind kind : KINDS) {
            List<String> wanted = check.expected().texts(kind.name() + 's');
            var request =
                    ListEntitiesForPolicyRequest.builder().policyArn(check.id()).entityFilter(kind.name());
            check.exactly(
                    kind.name() + 's',
                    Set.copyOf(wanted),
                    check.list(request::marker, "Policy" + kind.name() + 's', "Marker").stream()
                            .map(each -> each.path(kind.property()).asString())
                            .filter(each -> wanted.contains(each)
                                    || !declares(check, kind, each, "ManagedPolicyArns", check.id()))
                            .toList());
        }
        check.members(policy);
    }

    private static void instanceProfile(Comparison check) {
        JsonNode profile =
                check.require(GetInstanceProfileRequest.builder().instanceProfileName(check.id()), "/InstanceProfile");
        check.exactly(
                "Roles",
                check.expected().texts("Roles"),
                profile.path("Roles")
                        .valueStream()
                        .map(role -> role.path("RoleName"))
                        .toList());
        check.members(profile);
    }
}
