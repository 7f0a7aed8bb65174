package io.gantry.control.services.ec2.api;

import static io.gantry.control.services.ec2.api.Ec2Errors.INVALID;
import static io.gantry.control.services.ec2.core.Ec2State.GROUPS;

import io.gantry.control.kernel.resource.Resource;
import io.gantry.control.services.ec2.core.Routing;
import java.util.ArrayList;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Objects;
import java.util.TreeMap;
import java.util.stream.Collectors;
import org.jspecify.annotations.Nullable;
import software.amazon.awssdk.services.ec2.model.IpPermission;
import software.amazon.awssdk.services.ec2.model.IpRange;
import software.amazon.awssdk.services.ec2.model.Ipv6Range;
import software.amazon.awssdk.services.ec2.model.PrefixListId;
import software.amazon.awssdk.services.ec2.model.SecurityGroup;
import software.amazon.awssdk.services.ec2.model.SecurityGroupRule;
import software.amazon.awssdk.services.ec2.model.UserIdGroupPair;

/** Converts between the permissions of requests, which have many peers, and rules, which have one. */
public final class Permissions {
    private static final int MAX_PORT = 65_535;
    private static final int MAX_BYTE = 255;
    private static final Map<String, String> PROTOCOL_NAMES =
            Map.of("all", "-1", "1", "icmp", "6", "tcp", "17", "udp", "58", "icmpv6");

    private Permissions() {}

    /** Validates a permission and returns its rules in canonical form. */
    static List<SecurityGroupRule> split(
            Scope scope, Resource<SecurityGroup> group, boolean egress, IpPermission permission) {
        SecurityGroupRule traffic =
                traffic(permission).groupId(group.id()).isEgress(egress).build();
        var rules = new ArrayList<SecurityGroupRule>();
        permission
                .ipRanges()
                .forEach(range -> rules.add(described(traffic, range.description())
                        .cidrIpv4(ipv4(String.valueOf(range.cidrIp())))
                        .build()));
        permission
                .ipv6Ranges()
                .forEach(range -> rules.add(described(traffic, range.description())
                        .cidrIpv6(ipv6(String.valueOf(range.cidrIpv6())))
                        .build()));
        for (PrefixListId list : permission.prefixListIds()) {
            Ec2Errors.require(
                    String.valueOf(list.prefixListId()).matches("pl-[0-9a-f]{8,17}"),
                    "InvalidPrefixListId.Malformed",
                    "The prefix list ID is malformed.");
            rules.add(described(traffic, list.description())
                    .prefixListId(list.prefixListId())
                    .build());
        }
        permission
                .userIdGroupPairs()
                .forEach(pair -> rules.add(described(traffic, pair.description())
                        .referencedGroupInfo(
                                peer -> peer.groupId(peerOf(scope, group.model().vpcId(), pair)))
                        .build()));
        if (rules.isEmpty()) {
            throw Ec2Errors.missing("IpRanges, Ipv6Ranges or UserIdGroupPairs");
        }
        return rules;
    }

    /** A copy of a rule with another description. */
    static SecurityGroupRule.Builder described(SecurityGroupRule rule, @Nullable String description) {
        String text = Objects.requireNonNullElse(description, "");
        SecurityGroups.validateText("rule description", text);
        return rule.toBuilder().description(text.isEmpty() ? null : text);
    }

    /** What two rules must not have in common. */
    static SecurityGroupRule identity(SecurityGroupRule rule) {
        return rule.toBuilder().description(null).build();
    }

    /** The protocol and ports in canonical form. */
    public static SecurityGroupRule.Builder traffic(IpPermission permission) {
        String given = String.valueOf(permission.ipProtocol()).toLowerCase(Locale.ROOT);
        String protocol = PROTOCOL_NAMES.getOrDefault(given, given);
        if (!PROTOCOL_NAMES.containsValue(protocol)
                && !(protocol.matches("0|[1-9][0-9]{0,2}") && Integer.parseInt(protocol) <= MAX_BYTE)) {
            throw INVALID.apply("Invalid value '" + given + "' for IP protocol. Unknown protocol.");
        }
        var rule = SecurityGroupRule.builder().ipProtocol(protocol);
        int from = Objects.requireNonNullElse(permission.fromPort(), -1);
        int to = Objects.requireNonNullElse(permission.toPort(), -1);
        switch (protocol) {
            case "tcp", "udp" ->
                INVALID.unless(
                        from >= 0 && from <= to && to <= MAX_PORT,
                        "TCP and UDP need FromPort and ToPort, in ascending order from 0 to " + MAX_PORT);
            case "icmp", "icmpv6" ->
                INVALID.unless(
                        Math.min(from, to) >= -1 && Math.max(from, to) <= MAX_BYTE && (from != -1 || to == -1),
                        "The ICMP type and code must be from -1 to 255, and type -1 needs code -1.");
            default -> {
                return rule.fromPort(-1).toPort(-1);
            }
        }
        return rule.fromPort(from).toPort(to);
    }

    /** A range in canonical form. */
    public static String ipv4(String cidr) {
        return Ec2Errors.cidr(cidr).toString();
    }

    static String ipv6(String cidr) {
        INVALID.unless(
                !cidr.contains(".") && io.gantry.common.model.IpRange.block(cidr) != null,
                "Value (" + cidr + ") is not a valid IPv6 CIDR block.");
        return cidr.toLowerCase(Locale.ROOT);
    }

    private static String peerOf(Scope scope, String vpcId, UserIdGroupPair pair) {
        Resource<SecurityGroup> peer = pair.groupId() == null
                ? SecurityGroups.byName(scope, vpcId, String.valueOf(pair.groupName()))
                : scope.get(GROUPS, pair.groupId());
        Ec2Errors.require(
                peer.model().vpcId().equals(vpcId)
                        || Routing.peers(scope.view(), vpcId)
                                .containsValue(peer.model().vpcId()),
                "InvalidGroup.NotFound",
                "You have specified two resources that belong to different networks.");
        return peer.id();
    }

    /** One permission for each protocol and port range. */
    static List<IpPermission> group(List<SecurityGroupRule> rules, String account) {
        return rules.stream()
                .collect(Collectors.groupingBy(
                        rule -> rule.ipProtocol() + ' ' + rule.fromPort() + ' ' + rule.toPort(),
                        TreeMap::new,
                        Collectors.toList()))
                .values()
                .stream()
                .map(same -> permission(same, account))
                .toList();
    }

    private static IpPermission permission(List<SecurityGroupRule> rules, String account) {
        SecurityGroupRule first = rules.getFirst();
        var permission = IpPermission.builder()
                .ipProtocol(first.ipProtocol())
                .prefixListIds(rules.stream()
                        .filter(rule -> rule.prefixListId() != null)
                        .map(Permissions::prefixListId)
                        .toList());
        if (Character.isLetter(first.ipProtocol().charAt(0))) {
            permission.fromPort(first.fromPort()).toPort(first.toPort());
        }
        return permission
                .ipRanges(rules.stream()
                        .filter(rule -> rule.cidrIpv4() != null)
                        .map(Permissions::ipv4Range)
                        .toList())
                .ipv6Ranges(rules.stream()
                        .filter(rule -> rule.cidrIpv6() != null)
                        .map(Permissions::ipv6Range)
                        .toList())
                .userIdGroupPairs(rules.stream()
                        .filter(rule -> rule.referencedGroupInfo() != null)
                        .map(rule -> groupPair(account, rule))
                        .toList())
                .build();
    }

    private static PrefixListId prefixListId(SecurityGroupRule rule) {
        return PrefixListId.builder()
                .prefixListId(rule.prefixListId())
                .description(rule.description())
                .build();
    }

    private static IpRange ipv4Range(SecurityGroupRule rule) {
        return IpRange.builder()
                .cidrIp(rule.cidrIpv4())
                .description(rule.description())
                .build();
    }

    private static Ipv6Range ipv6Range(SecurityGroupRule rule) {
        return Ipv6Range.builder()
                .cidrIpv6(rule.cidrIpv6())
                .description(rule.description())
                .build();
    }

    private static UserIdGroupPair groupPair(String account, SecurityGroupRule rule) {
        return UserIdGroupPair.builder()
                .userId(account)
                .groupId(rule.referencedGroupInfo().groupId())
                .description(rule.description())
                .build();
    }
}
