package io.gantry.control.services.ec2.api;

import static io.gantry.control.services.ec2.api.Ec2Resources.GROUP;
import static io.gantry.control.services.ec2.core.Ec2State.RULES;

import io.gantry.control.aws.AwsErrors;
import io.gantry.control.kernel.resource.Resource;
import io.gantry.control.services.ec2.core.Ec2State;
import io.gantry.control.services.ec2.core.VpcRows;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.stream.Stream;
import software.amazon.awssdk.core.SdkPojo;
import software.amazon.awssdk.services.ec2.model.AuthorizeSecurityGroupEgressRequest;
import software.amazon.awssdk.services.ec2.model.AuthorizeSecurityGroupEgressResponse;
import software.amazon.awssdk.services.ec2.model.AuthorizeSecurityGroupIngressRequest;
import software.amazon.awssdk.services.ec2.model.AuthorizeSecurityGroupIngressResponse;
import software.amazon.awssdk.services.ec2.model.DescribeSecurityGroupRulesRequest;
import software.amazon.awssdk.services.ec2.model.IpPermission;
import software.amazon.awssdk.services.ec2.model.IpRange;
import software.amazon.awssdk.services.ec2.model.Ipv6Range;
import software.amazon.awssdk.services.ec2.model.ModifySecurityGroupRulesRequest;
import software.amazon.awssdk.services.ec2.model.PrefixListId;
import software.amazon.awssdk.services.ec2.model.ReferencedSecurityGroup;
import software.amazon.awssdk.services.ec2.model.RevokeSecurityGroupEgressRequest;
import software.amazon.awssdk.services.ec2.model.RevokeSecurityGroupIngressRequest;
import software.amazon.awssdk.services.ec2.model.SecurityGroup;
import software.amazon.awssdk.services.ec2.model.SecurityGroupRule;
import software.amazon.awssdk.services.ec2.model.SecurityGroupRuleDescription;
import software.amazon.awssdk.services.ec2.model.SecurityGroupRuleUpdate;
import software.amazon.awssdk.services.ec2.model.UpdateSecurityGroupRuleDescriptionsEgressRequest;
import software.amazon.awssdk.services.ec2.model.UpdateSecurityGroupRuleDescriptionsIngressRequest;
import software.amazon.awssdk.services.ec2.model.UserIdGroupPair;

/** Serves the operations on the rules of security groups. */
final class SecurityGroupRules {
    private static final int MAX_RULES_PER_DIRECTION = 1_000;
    private static final String MEMBERS =
            "GroupId GroupName IpPermissions IpProtocol FromPort ToPort CidrIp SourceSecurityGroupName SecurityGroupRuleIds SecurityGroupRuleDescriptions";

    private static final Listing<SecurityGroupRule, SecurityGroupRule> LISTING = new Listing<>(
            RULES,
            SecurityGroupRules::render,
            new Filters<SecurityGroupRule>(
                            "security-group-rule-id", SecurityGroupRule::securityGroupRuleId, SecurityGroupRule::tags)
                    .on("group-id", SecurityGroupRule::groupId));

    private final Edit edit;
    private final SdkPojo request;
    private final Resource<SecurityGroup> group;
    private final Map<SecurityGroupRule, String> idsByIdentity = new HashMap<>();

    private SecurityGroupRules(Edit edit, SdkPojo request) {
        this.edit = edit;
        this.request = request;
        this.group = SecurityGroups.named(edit.scope(), request);
        Ec2State.rulesOf(edit.scope().view(), group.id())
                .forEach(rule -> idsByIdentity.put(Permissions.identity(rule.model()), rule.id()));
    }

    static void serve(Ec2Operations ec2) {
        ec2.writes(
                        AuthorizeSecurityGroupIngressRequest.class,
                        MEMBERS,
                        (edit, request) -> new SecurityGroupRules(edit, request).authorize(false),
                        SecurityGroupRules::authorizeSecurityGroupIngressResponse)
                .alsoNeeds(Ec2Resources::tagsNewRules)
                .on(GROUP, Ec2Resources::groupIds)
                .withoutEffectBecause("a prefix list matches no traffic", "IpPermissions.PrefixListIds");
        ec2.writes(
                        AuthorizeSecurityGroupEgressRequest.class,
                        MEMBERS,
                        (edit, request) -> new SecurityGroupRules(edit, request).authorize(true),
                        SecurityGroupRules::authorizeSecurityGroupEgressResponse)
                .alsoNeeds(Ec2Resources::tagsNewRules)
                .on(GROUP)
                .withoutEffectBecause("a prefix list matches no traffic", "IpPermissions.PrefixListIds");
        ec2.writes(
                        RevokeSecurityGroupIngressRequest.class,
                        MEMBERS,
                        (edit, request) -> new SecurityGroupRules(edit, request).revoke(false))
                .on(GROUP, Ec2Resources::groupIds);
        ec2.writes(
                        RevokeSecurityGroupEgressRequest.class,
                        MEMBERS,
                        (edit, request) -> new SecurityGroupRules(edit, request).revoke(true))
                .on(GROUP);
        ec2.writes(
                        UpdateSecurityGroupRuleDescriptionsIngressRequest.class,
                        MEMBERS,
                        (edit, request) -> new SecurityGroupRules(edit, request).updateDescriptions(false))
                .on(GROUP, Ec2Resources::groupIds);
        ec2.writes(
                        UpdateSecurityGroupRuleDescriptionsEgressRequest.class,
                        MEMBERS,
                        (edit, request) -> new SecurityGroupRules(edit, request).updateDescriptions(true))
                .on(GROUP, Ec2Resources::groupIds);
        ec2.writes(
                        ModifySecurityGroupRulesRequest.class,
                        "GroupId! SecurityGroupRules!",
                        (edit, request) ->
                                request.securityGroupRules().forEach(new SecurityGroupRules(edit, request)::modify))
                .on(GROUP);
        ec2.lists(DescribeSecurityGroupRulesRequest.class, "SecurityGroupRuleIds", LISTING, "SecurityGroupRules");
    }

    private static SdkPojo authorizeSecurityGroupIngressResponse(Scope scope, List<String> ids) {
        return AuthorizeSecurityGroupIngressResponse.builder()
                .returnValue(true)
                .securityGroupRules(
                        ids.stream().map(id -> LISTING.one(scope, id)).toList())
                .build();
    }

    private static SdkPojo authorizeSecurityGroupEgressResponse(Scope scope, List<String> ids) {
        return AuthorizeSecurityGroupEgressResponse.builder()
                .returnValue(true)
                .securityGroupRules(
                        ids.stream().map(id -> LISTING.one(scope, id)).toList())
                .build();
    }

    private void authorize(boolean egress) {
        for (SecurityGroupRule rule : requested(egress)) {
            String id = edit.newId("sgr");
            register(rule, id);
            edit.create(VpcRows.rule(id, rule));
        }
        Ec2Errors.require(
                idsByIdentity.keySet().stream()
                                .filter(rule -> rule.isEgress() == egress)
                                .count()
                        <= MAX_RULES_PER_DIRECTION,
                "RulesPerSecurityGroupLimitExceeded",
                "A security group can have at most " + MAX_RULES_PER_DIRECTION + " rules in each direction.");
    }

    private void register(SecurityGroupRule rule, String id) {
        String holder = idsByIdentity.put(Permissions.identity(rule), id);
        Ec2Errors.require(
                holder == null, "InvalidPermission.Duplicate", "the specified rule already exists: " + holder);
    }

    private void revoke(boolean egress) {
        List<String> ids = Members.list(request, "SecurityGroupRuleIds", String.class);
        ids.forEach(id -> edit.delete(RULES, own(id, egress).id()));
        if (ids.isEmpty()
                || !Members.list(request, "IpPermissions", IpPermission.class).isEmpty()) {
            requested(egress).forEach(rule -> edit.delete(RULES, idOf(rule)));
        }
    }

    private void updateDescriptions(boolean egress) {
        List<SecurityGroupRuleDescription> updates =
                Members.list(request, "SecurityGroupRuleDescriptions", SecurityGroupRuleDescription.class);
        updates.forEach(update -> edit.update(
                RULES,
                own(String.valueOf(update.securityGroupRuleId()), egress).id(),
                rule -> Permissions.described(rule, update.description()).build()));
        if (updates.isEmpty()
                || !Members.list(request, "IpPermissions", IpPermission.class).isEmpty()) {
            requested(egress).forEach(rule -> edit.update(RULES, idOf(rule), _ -> rule));
        }
    }

    private void modify(SecurityGroupRuleUpdate update) {
        String id = String.valueOf(update.securityGroupRuleId());
        boolean egress = edit.model(RULES, id).isEgress();
        Resource<SecurityGroupRule> row = own(id, egress);
        if (update.securityGroupRule() == null) {
            throw Ec2Errors.missing("SecurityGroupRule");
        }
        List<SecurityGroupRule> rules =
                Permissions.split(edit.scope(), group, egress, permission(update.securityGroupRule()));
        Ec2Errors.require(
                rules.size() == 1,
                "InvalidParameterCombination",
                "A rule has exactly one of CidrIpv4, CidrIpv6 and ReferencedGroupId.");
        SecurityGroupRule rule = Permissions.described(
                        rules.getFirst(), update.securityGroupRule().description())
                .build();
        idsByIdentity.remove(Permissions.identity(row.model()), id);
        register(rule, id);
        edit.put(row.withModel(rule).withReferences(VpcRows.rule(id, rule).references()));
    }

    /** The rules that the request gives in IpPermissions, or in its own members. */
    private List<SecurityGroupRule> requested(boolean egress) {
        var permissions = new ArrayList<>(Members.list(request, "IpPermissions", IpPermission.class));
        if (Members.get(request, "IpProtocol", String.class) != null) {
            permissions.add(permission(request));
        }
        if (permissions.isEmpty()) {
            throw Ec2Errors.missing("IpPermissions");
        }
        return permissions.stream()
                .flatMap(permission -> Permissions.split(edit.scope(), group, egress, permission).stream())
                .toList();
    }

    /** Reads a structure that has a protocol, ports and a peer as direct members. */
    private static IpPermission permission(SdkPojo flat) {
        return IpPermission.builder()
                .ipProtocol(Members.get(flat, "IpProtocol", String.class))
                .fromPort(Members.get(flat, "FromPort", Integer.class))
                .toPort(Members.get(flat, "ToPort", Integer.class))
                .ipRanges(Stream.concat(text(flat, "CidrIp"), text(flat, "CidrIpv4"))
                        .map(cidr -> IpRange.builder().cidrIp(cidr).build())
                        .toList())
                .ipv6Ranges(text(flat, "CidrIpv6")
                        .map(cidr -> Ipv6Range.builder().cidrIpv6(cidr).build())
                        .toList())
                .prefixListIds(text(flat, "PrefixListId")
                        .map(id -> PrefixListId.builder().prefixListId(id).build())
                        .toList())
                .userIdGroupPairs(groupPairs(flat))
                .build();
    }

    private static List<UserIdGroupPair> groupPairs(SdkPojo flat) {
        Stream<UserIdGroupPair> byId = text(flat, "ReferencedGroupId")
                .map(id -> UserIdGroupPair.builder().groupId(id).build());
        Stream<UserIdGroupPair> byName = text(flat, "SourceSecurityGroupName")
                .map(name -> UserIdGroupPair.builder().groupName(name).build());
        return Stream.concat(byId, byName).toList();
    }

    private static Stream<String> text(SdkPojo structure, String member) {
        return Stream.ofNullable(Members.get(structure, member, String.class));
    }

    private String idOf(SecurityGroupRule rule) {
        String id = idsByIdentity.get(Permissions.identity(rule));
        if (id == null) {
            throw AwsErrors.of(
                    "InvalidPermission.NotFound", "The specified rule does not exist in this security group.");
        }
        return id;
    }

    private Resource<SecurityGroupRule> own(String id, boolean egress) {
        Resource<SecurityGroupRule> row = edit.scope().get(RULES, id);
        if (!row.model().groupId().equals(group.id()) || row.model().isEgress() != egress) {
            throw AwsErrors.of(RULES.notFound(id));
        }
        return row;
    }

    private static SecurityGroupRule render(Scope scope, Resource<SecurityGroupRule> row) {
        var rule = row.model().toBuilder()
                .securityGroupRuleId(row.id())
                .groupOwnerId(scope.account())
                .securityGroupRuleArn(scope.context().arn("ec2", "security-group-rule/" + row.id()))
                .tags(Tags.of(row));
        ReferencedSecurityGroup peer = row.model().referencedGroupInfo();
        return (peer == null
                        ? rule
                        : rule.referencedGroupInfo(
                                peer.toBuilder().userId(scope.account()).build()))
                .build();
    }
}
