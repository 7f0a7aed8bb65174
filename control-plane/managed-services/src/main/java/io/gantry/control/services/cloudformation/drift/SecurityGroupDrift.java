package io.gantry.control.services.cloudformation.drift;

import io.gantry.control.services.cloudformation.core.PhysicalResource;
import io.gantry.control.services.cloudformation.resource.Properties;
import io.gantry.control.services.ec2.api.Permissions;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Set;
import java.util.function.Consumer;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import software.amazon.awssdk.services.ec2.model.DescribeSecurityGroupRulesRequest;
import software.amazon.awssdk.services.ec2.model.DescribeSecurityGroupsRequest;
import software.amazon.awssdk.services.ec2.model.Filter;
import software.amazon.awssdk.services.ec2.model.IpPermission;
import software.amazon.awssdk.services.ec2.model.SecurityGroupRule;
import tools.jackson.databind.JsonNode;
import tools.jackson.databind.node.JsonNodeFactory;
import tools.jackson.databind.node.ObjectNode;

/** Compares security groups and their inline and separate rules. */
final class SecurityGroupDrift {
    private static final String INGRESS = "SecurityGroupIngress";
    private static final String EGRESS = "SecurityGroupEgress";
    private static final String RULE_ID = "SecurityGroupRuleId";
    private static final Properties ALL_TRAFFIC =
            Properties.EMPTY.with("IpProtocol", "-1").with("CidrIp", "0.0.0.0/0");

    private SecurityGroupDrift() {}

    static Map<String, Consumer<Comparison>> rules() {
        return Map.of(
                "EC2::SecurityGroup",
                SecurityGroupDrift::group,
                "EC2::" + INGRESS,
                SecurityGroupDrift::separateRule,
                "EC2::" + EGRESS,
                SecurityGroupDrift::separateRule);
    }

    private static void group(Comparison check) {
        String id = check.attribute("GroupId");
        JsonNode group = check.require(DescribeSecurityGroupsRequest.builder().groupIds(id), "/SecurityGroups/0");
        check.tags(group.path("Tags"));
        check.member("GroupDescription", null, group.path("Description"));
        check.member("VpcId", null, group.path("VpcId"));
        List<JsonNode> all = check.list(
                token -> DescribeSecurityGroupRulesRequest.builder()
                        .filters(Filter.builder().name("group-id").values(id).build())
                        .nextToken(token),
                "SecurityGroupRules",
                "NextToken");
        inlineRules(check, INGRESS, id, all);
        inlineRules(check, EGRESS, id, all);
    }

    private static void inlineRules(Comparison check, String property, String groupId, List<JsonNode> all) {
        boolean egress = property.equals(EGRESS);
        String type = "AWS::EC2::" + property;
        Set<String> separate =
                check.managed().of(type).map(PhysicalResource::id).collect(Collectors.toSet());
        List<JsonNode> rules = all.stream()
                .filter(rule -> rule.path("IsEgress").asBoolean() == egress)
                .toList();
        List<ObjectNode> actual = rules.stream()
                .filter(rule -> !separate.contains(rule.path(RULE_ID).asString()))
                .map(rule -> actual(rule, egress))
                .toList();
        List<Properties> declared = check.expected().objects(property);
        if (egress
                && declared.isEmpty()
                && actual.size() == rules.size()
                && !check.managed().anyNames(type, "GroupId", groupId)) {
            if (actual.isEmpty()) {
                // A separate rule that an update has removed also leaves a group without its default rule.
                check.cannotCheck(EGRESS);
                return;
            }
            declared = List.of(ALL_TRAFFIC);
        }
        // Of two spellings of a rule, the last gives the description.
        var expected = new LinkedHashMap<JsonNode, ObjectNode>();
        for (Properties rule : declared) {
            ObjectNode wanted = expected(check, rule, egress, groupId);
            expected.put(wanted.deepCopy().without("Description"), wanted);
        }
        check.exactly(property, expected.values(), actual);
    }

    private static void separateRule(Comparison check) {
        JsonNode rule = check.require(
                DescribeSecurityGroupRulesRequest.builder().securityGroupRuleIds(check.id()), "/SecurityGroupRules/0");
        boolean egress = rule.path("IsEgress").asBoolean();
        ObjectNode expected =
                expected(check, check.expected(), egress, rule.path("GroupId").asString());
        ObjectNode actual = actual(rule, egress);
        check.ignore(check.expected().json().propertyNames().toArray(String[]::new));
        Stream.of(expected, actual)
                .flatMap(each -> each.propertyNames().stream())
                .forEach(name -> check.exactly(name, expected.path(name), actual.path(name)));
    }

    private static ObjectNode expected(Comparison check, Properties rule, boolean egress, String groupId) {
        SecurityGroupRule.Builder wanted =
                Permissions.traffic(rule.into(IpPermission.builder()).build()).description(rule.text("Description"));
        if (rule.has("CidrIp")) {
            wanted.cidrIpv4(Permissions.ipv4(rule.required("CidrIp")));
        } else if (rule.has("CidrIpv6")) {
            wanted.cidrIpv6(rule.required("CidrIpv6").toLowerCase(Locale.ROOT));
        } else if (rule.has(side(egress) + "PrefixListId")) {
            wanted.prefixListId(rule.text(side(egress) + "PrefixListId"));
        } else {
            String peer = rule.text(side(egress) + "SecurityGroupId");
            wanted.referencedGroupInfo(group -> group.groupId(peer == null ? peerByName(check, rule, groupId) : peer));
        }
        return actual(Values.of(wanted.build()), egress);
    }

    private static String peerByName(Comparison check, Properties rule, String groupId) {
        String name = rule.text("SourceSecurityGroupName", "");
        String vpc = check.require(DescribeSecurityGroupsRequest.builder().groupIds(groupId), "/SecurityGroups/0/VpcId")
                .asString();
        return check.read(DescribeSecurityGroupsRequest.builder()
                        .filters(
                                Filter.builder().name("vpc-id").values(vpc).build(),
                                Filter.builder().name("group-name").values(name).build()))
                .at("/SecurityGroups/0/GroupId")
                .asString(name);
    }

    /** A rule of the API under the names of a template. */
    private static ObjectNode actual(JsonNode rule, boolean egress) {
        ObjectNode named = JsonNodeFactory.instance.objectNode();
        List.of("IpProtocol", "FromPort", "ToPort", "CidrIpv6", "Description")
                .forEach(name -> named.set(name, rule.path(name)));
        named.set("CidrIp", rule.path("CidrIpv4"));
        named.set(side(egress) + "PrefixListId", rule.path("PrefixListId"));
        named.set(side(egress) + "SecurityGroupId", rule.at("/ReferencedGroupInfo/GroupId"));
        return named.removeIf(value -> value.asString("").isEmpty());
    }

    private static String side(boolean egress) {
        return egress ? "Destination" : "Source";
    }
}
