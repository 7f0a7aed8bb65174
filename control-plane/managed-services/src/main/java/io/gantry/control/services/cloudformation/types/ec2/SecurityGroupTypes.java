package io.gantry.control.services.cloudformation.types.ec2;

import io.gantry.control.services.cloudformation.resource.Properties;
import io.gantry.control.services.cloudformation.resource.ResourceContext;
import io.gantry.control.services.cloudformation.resource.ResourceHandler;
import io.gantry.control.services.ec2.core.VpcRows;
import java.util.List;
import java.util.Set;
import java.util.stream.Collectors;
import software.amazon.awssdk.core.SdkPojo;
import software.amazon.awssdk.services.ec2.model.AuthorizeSecurityGroupEgressRequest;
import software.amazon.awssdk.services.ec2.model.AuthorizeSecurityGroupEgressResponse;
import software.amazon.awssdk.services.ec2.model.AuthorizeSecurityGroupIngressRequest;
import software.amazon.awssdk.services.ec2.model.AuthorizeSecurityGroupIngressResponse;
import software.amazon.awssdk.services.ec2.model.CreateSecurityGroupRequest;
import software.amazon.awssdk.services.ec2.model.CreateSecurityGroupResponse;
import software.amazon.awssdk.services.ec2.model.DeleteSecurityGroupRequest;
import software.amazon.awssdk.services.ec2.model.DescribeSecurityGroupsRequest;
import software.amazon.awssdk.services.ec2.model.DescribeSecurityGroupsResponse;
import software.amazon.awssdk.services.ec2.model.IpPermission;
import software.amazon.awssdk.services.ec2.model.IpRange;
import software.amazon.awssdk.services.ec2.model.Ipv6Range;
import software.amazon.awssdk.services.ec2.model.PrefixListId;
import software.amazon.awssdk.services.ec2.model.RevokeSecurityGroupEgressRequest;
import software.amazon.awssdk.services.ec2.model.RevokeSecurityGroupIngressRequest;
import software.amazon.awssdk.services.ec2.model.UpdateSecurityGroupRuleDescriptionsEgressRequest;
import software.amazon.awssdk.services.ec2.model.UpdateSecurityGroupRuleDescriptionsIngressRequest;
import software.amazon.awssdk.services.ec2.model.UserIdGroupPair;

/** Declares security groups, and their inline and separate rules. */
final class SecurityGroupTypes {
    private static final String INGRESS = "SecurityGroupIngress";
    private static final String EGRESS = "SecurityGroupEgress";
    private static final String RULE_NOT_FOUND = "InvalidSecurityGroupRuleId.NotFound";
    private static final String GROUP_NOT_FOUND = "InvalidGroup.NotFound";
    private static final String[] RULE = {"IpProtocol", "FromPort", "ToPort", "CidrIp", "CidrIpv6", "Description"};
    private static final String[] SOURCES = {
        "SourceSecurityGroupId", "SourceSecurityGroupName", "SourceSecurityGroupOwnerId", "SourcePrefixListId"
    };
    private static final String[] DESTINATIONS = {"DestinationSecurityGroupId", "DestinationPrefixListId"};
    private static final Properties ALL_TRAFFIC =
            Properties.EMPTY.with("IpProtocol", "-1").with("CidrIp", "0.0.0.0/0");

    private SecurityGroupTypes() {}

    static List<ResourceHandler> all() {
        return List.of(
                group(),
                rule(false).properties(SOURCES).properties("GroupName").build(),
                rule(true).properties(DESTINATIONS).build());
    }

    private static ResourceHandler group() {
        return Ec2Tags.tagged("AWS::EC2::SecurityGroup")
                .name("GroupName", 255)
                .properties("GroupDescription", "VpcId", INGRESS, EGRESS)
                .normalize(group -> group.change(INGRESS, rule -> validated(rule, SOURCES))
                        .change(EGRESS, rule -> validated(rule, DESTINATIONS)))
                .create(SecurityGroupTypes::createGroup)
                .configure(SecurityGroupTypes::configureGroup)
                .delete(
                        context -> context.call(
                                DeleteSecurityGroupRequest.builder().groupId(context.attribute("GroupId"))),
                        GROUP_NOT_FOUND)
                .build();
    }

    private static String createGroup(ResourceContext context) {
        String id = context.call(
                        Ec2Tags.specified(context, "security-group")
                                .renamed("GroupDescription", "Description")
                                .into(CreateSecurityGroupRequest.builder()),
                        CreateSecurityGroupResponse.class)
                .groupId();
        context.setAttribute("GroupId", id);
        // As in AWS, Ref gives the name of a group that names no VPC.
        return context.identifiedBy(
                "Id",
                context.properties().has("VpcId") ? id : context.properties().required("GroupName"));
    }

    /** Rejects an unknown property of an inline rule. AWS ignores a GroupId there. */
    private static Properties validated(Properties rule, String[] peers) {
        rule.without(RULE).without(peers).without("GroupId").rejectAll();
        return rule;
    }

    private static void configureGroup(ResourceContext context) {
        String id = context.attribute("GroupId");
        List<Properties> before = context.previous().objects(EGRESS);
        List<Properties> after = context.properties().objects(EGRESS);
        if (before.isEmpty() && !after.isEmpty()) {
            revoke(context, id, true, ALL_TRAFFIC);
        } else if (after.isEmpty() && !before.isEmpty()) {
            after = List.of(ALL_TRAFFIC);
        }
        updateRules(context, id, true, before, after);
        updateRules(
                context,
                id,
                false,
                context.previous().objects(INGRESS),
                context.properties().objects(INGRESS));
        Ec2Tags.update(context, id);
        if (!context.isUpdate()) {
            context.setAttribute(
                    "VpcId",
                    context.properties().has("VpcId") ? context.properties().required("VpcId") : vpcIdOf(context, id));
        }
    }

    private static String vpcIdOf(ResourceContext context, String groupId) {
        return context.call(
                        DescribeSecurityGroupsRequest.builder().groupIds(groupId), DescribeSecurityGroupsResponse.class)
                .securityGroups()
                .getFirst()
                .vpcId();
    }

    /** Leaves other rules alone, and tolerates what a failed update has partly applied. */
    private static void updateRules(
            ResourceContext context, String id, boolean egress, List<Properties> before, List<Properties> after) {
        Set<IpPermission> kept = after.stream()
                .map(rule -> permission(rule.without("Description")))
                .collect(Collectors.toSet());
        List<Properties> removed = before.stream()
                .filter(rule -> !kept.contains(permission(rule.without("Description"))))
                .toList();
        removed.forEach(rule -> revoke(context, id, egress, rule));
        // Two spellings may name one rule, so after a removal each kept rule is authorized again.
        Set<Properties> unchanged = removed.isEmpty() ? Set.copyOf(before) : Set.of();
        for (Properties rule : after) {
            Properties request = rule.with("GroupId", id);
            if (!unchanged.contains(rule)
                    && !context.callIgnoring(authorization(egress, request), "InvalidPermission.Duplicate")) {
                context.call(description(egress, request));
            }
        }
    }

    private static void revoke(ResourceContext context, String id, boolean egress, Properties rule) {
        // An invalid rule, which a failed update leaves to its rollback, does not exist either.
        context.callIgnoring(
                egress
                        ? RevokeSecurityGroupEgressRequest.builder().groupId(id).ipPermissions(permission(rule))
                        : RevokeSecurityGroupIngressRequest.builder()
                                .groupId(id)
                                .ipPermissions(permission(rule)),
                "InvalidPermission.NotFound",
                "InvalidParameterValue",
                "MissingParameter",
                "UnsupportedOperation",
                GROUP_NOT_FOUND);
    }

    private static ResourceHandler.Builder rule(boolean egress) {
        return ResourceHandler.of("AWS::EC2::" + (egress ? EGRESS : INGRESS))
                .properties(RULE)
                .properties("GroupId")
                .replacedByAllBut("Description")
                .create(context -> context.identifiedBy("Id", egress ? createEgress(context) : createIngress(context)))
                .configure(context -> {
                    if (context.isUpdate() && context.changed("Description")) {
                        context.call(description(egress, context.properties()));
                    }
                })
                .delete(context -> deleteRule(context, egress), RULE_NOT_FOUND, GROUP_NOT_FOUND);
    }

    private static String createIngress(ResourceContext context) {
        return context.call(authorization(false, context.properties()), AuthorizeSecurityGroupIngressResponse.class)
                .securityGroupRules()
                .getFirst()
                .securityGroupRuleId();
    }

    private static void deleteRule(ResourceContext context, boolean egress) {
        context.call(
                egress
                        ? group(context.properties())
                                .into(RevokeSecurityGroupEgressRequest.builder())
                                .securityGroupRuleIds(context.id())
                        : group(context.properties())
                                .into(RevokeSecurityGroupIngressRequest.builder())
                                .securityGroupRuleIds(context.id()));
    }

    /** The first egress rule takes the place of the one that the group was created with. */
    private static String createEgress(ResourceContext context) {
        String group = context.properties().required("GroupId");
        context.callIgnoring(
                RevokeSecurityGroupEgressRequest.builder()
                        .groupId(group)
                        .securityGroupRuleIds(VpcRows.defaultEgress(group).id()),
                RULE_NOT_FOUND);
        return context.call(authorization(true, context.properties()), AuthorizeSecurityGroupEgressResponse.class)
                .securityGroupRules()
                .getFirst()
                .securityGroupRuleId();
    }

    private static SdkPojo authorization(boolean egress, Properties rule) {
        return egress
                ? group(rule)
                        .into(AuthorizeSecurityGroupEgressRequest.builder())
                        .ipPermissions(permission(rule))
                : group(rule)
                        .into(AuthorizeSecurityGroupIngressRequest.builder())
                        .ipPermissions(permission(rule));
    }

    private static SdkPojo description(boolean egress, Properties rule) {
        return egress
                ? group(rule)
                        .into(UpdateSecurityGroupRuleDescriptionsEgressRequest.builder())
                        .ipPermissions(permission(rule))
                : group(rule)
                        .into(UpdateSecurityGroupRuleDescriptionsIngressRequest.builder())
                        .ipPermissions(permission(rule));
    }

    private static Properties group(Properties rule) {
        return rule.only("GroupId", "GroupName");
    }

    private static IpPermission permission(Properties rule) {
        IpPermission.Builder permission = rule.into(IpPermission.builder());
        Properties peer = rule.without("GroupId", "GroupName")
                .renamed("SourceSecurityGroupId", "GroupId")
                .renamed("DestinationSecurityGroupId", "GroupId")
                .renamed("SourceSecurityGroupName", "GroupName")
                .renamed("SourcePrefixListId", "PrefixListId")
                .renamed("DestinationPrefixListId", "PrefixListId");
        if (peer.has("CidrIp")) {
            permission.ipRanges(peer.into(IpRange.builder()).build());
        } else if (peer.has("CidrIpv6")) {
            permission.ipv6Ranges(peer.into(Ipv6Range.builder()).build());
        } else if (peer.has("PrefixListId")) {
            permission.prefixListIds(peer.into(PrefixListId.builder()).build());
        } else if (peer.has("GroupId") || peer.has("GroupName")) {
            permission.userIdGroupPairs(peer.into(UserIdGroupPair.builder()).build());
        }
        return permission.build();
    }
}
