package io.gantry.launcher.export;

import io.gantry.launcher.export.Expression.Attribute;
import java.net.URLDecoder;
import java.nio.charset.StandardCharsets;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.regex.Pattern;
import org.jspecify.annotations.Nullable;
import software.amazon.awssdk.services.iam.IamClient;
import software.amazon.awssdk.services.iam.model.AttachedPolicy;
import software.amazon.awssdk.services.iam.model.CreatePolicyRequest;
import software.amazon.awssdk.services.iam.model.CreateRoleRequest;
import software.amazon.awssdk.services.iam.model.NoSuchEntityException;
import software.amazon.awssdk.services.iam.model.Policy;
import software.amazon.awssdk.services.iam.model.Role;
import tools.jackson.databind.json.JsonMapper;

/** Reads roles with their inline and customer managed policies. */
final class RoleReader {
    private static final Pattern SECRET =
            Pattern.compile("arn:[\\w-]+:secretsmanager:[\\w-]+:\\d+:secret:[\\w/+=.@-]+");

    private final IamClient iam;
    private final Graph graph;
    private final Map<String, Object> roles = new HashMap<>();
    private final Map<String, List<Resource>> policies = new HashMap<>();

    RoleReader(Clients clients, Graph graph) {
        this.iam = clients.of(IamClient.builder());
        this.graph = graph;
    }

    /** A role that is missing, another account's or service-linked is an input. */
    Object role(String nameOrArn) {
        return roles.computeIfAbsent(nameOrArn, this::read);
    }

    /** The inline policies and attachments of a role that has been read. */
    List<Resource> policiesOf(String nameOrArn) {
        return policies.getOrDefault(nameOrArn.substring(nameOrArn.lastIndexOf('/') + 1), List.of());
    }

    private Object read(String nameOrArn) {
        String name = nameOrArn.substring(nameOrArn.lastIndexOf('/') + 1);
        Role role;
        try {
            role = iam.getRole(r -> r.roleName(name)).role();
        } catch (NoSuchEntityException missing) {
            return graph.input("role", nameOrArn);
        }
        boolean byName = name.equals(nameOrArn);
        if (!(byName || role.arn().equals(nameOrArn)) || role.path().startsWith("/aws-service-role/")) {
            return graph.input("role", nameOrArn);
        }
        Resource known = graph.find(Kind.ROLE, name);
        return (known == null ? read(role) : known).reference(byName ? Attribute.NAME : Attribute.ARN);
    }

    private Resource read(Role role) {
        String name = role.roleName();
        Resource resource = graph.add(
                Kind.ROLE,
                name,
                name,
                Struct.of(role, CreateRoleRequest.builder())
                        .link("AssumeRolePolicyDocument", this::document)
                        .withoutDefault("Description", "")
                        .with("PermissionsBoundary", permissionsBoundary(role))
                        .with("Tags", graph.tags(role.tags())));
        List<Resource> granted = policies.computeIfAbsent(name, _ -> new ArrayList<>());
        Struct member = Struct.EMPTY.with("RoleName", resource.reference(Attribute.NAME));
        for (String policy :
                iam.listRolePoliciesPaginator(r -> r.roleName(name)).policyNames()) {
            granted.add(graph.add(
                    Kind.ROLE_POLICY,
                    name + ' ' + policy,
                    name + ':' + policy,
                    member.with("PolicyName", policy).with("PolicyDocument", inlinePolicyDocument(name, policy))));
        }
        for (AttachedPolicy policy :
                iam.listAttachedRolePoliciesPaginator(r -> r.roleName(name)).attachedPolicies()) {
            granted.add(graph.add(
                    Kind.POLICY_ATTACHMENT,
                    name,
                    name + '/' + policy.policyArn(),
                    member.with("PolicyArn", policy(policy.policyArn()))));
        }
        return resource;
    }

    private @Nullable Object permissionsBoundary(Role role) {
        return role.permissionsBoundary() == null
                ? null
                : policy(role.permissionsBoundary().permissionsBoundaryArn());
    }

    private Expression inlinePolicyDocument(String roleName, String policyName) {
        return document(iam.getRolePolicy(r -> r.roleName(roleName).policyName(policyName))
                .policyDocument());
    }

    private Object policy(String arn) {
        if (arn.contains(":iam::aws:policy/")) {
            return arn;
        }
        if (graph.find(Kind.POLICY, arn) == null) {
            Policy policy = iam.getPolicy(r -> r.policyArn(arn)).policy();
            String text = iam.getPolicyVersion(r -> r.policyArn(arn).versionId(policy.defaultVersionId()))
                    .policyVersion()
                    .document();
            graph.add(
                    Kind.POLICY,
                    policy.policyName(),
                    arn,
                    Struct.of(policy, CreatePolicyRequest.builder())
                            .withoutDefault("Description", "")
                            .with("PolicyDocument", document(text))
                            .with("Tags", graph.tags(policy.tags())));
        }
        return graph.reference(Kind.POLICY, arn, Attribute.PRIMARY_ARN);
    }

    /**
     * Only secrets are linked: the other ARNs in policies mostly consist of names, which the export keeps, and
     * references to them could form cycles.
     */
    private Expression document(String encoded) {
        return new Expression.Json(linkSecrets(
                JsonMapper.shared().readValue(URLDecoder.decode(encoded, StandardCharsets.UTF_8), Object.class)));
    }

    private Object linkSecrets(Object value) {
        return switch (value) {
            case String text when SECRET.matcher(text).matches() -> graph.input("secret", text);
            case List<?> list -> list.stream().map(this::linkSecrets).toList();
            case Map<?, ?> map -> {
                var linked = new LinkedHashMap<Object, Object>();
                map.forEach((key, member) -> linked.put(key, linkSecrets(member)));
                yield linked;
            }
            default -> value;
        };
    }
}
