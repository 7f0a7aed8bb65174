package io.gantry.launcher.check;

import java.util.HashMap;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Set;
import java.util.stream.Stream;
import software.amazon.awssdk.core.SdkField;
import software.amazon.awssdk.core.SdkPojo;
import software.amazon.awssdk.core.traits.ListTrait;
import tools.jackson.databind.JsonNode;
import tools.jackson.databind.node.JsonNodeFactory;
import tools.jackson.databind.node.MissingNode;
import tools.jackson.databind.node.ObjectNode;

/** Puts Terraform's arguments under the names of a request's members, and records those that have no member. */
final class RequestMapper {
    /** Terraform's names for a member, where it has others than the API. */
    private static final Map<String, String> ALIASES = Map.ofEntries(
            Map.entry("Type", "load_balancer_type"),
            Map.entry("ImageId", "ami"),
            Map.entry("DBInstanceClass", "instance_class"),
            Map.entry("DBInstanceIdentifier", "identifier"),
            Map.entry("DBClusterIdentifier", "cluster_identifier"),
            Map.entry("CacheClusterId", "cluster_id"),
            Map.entry("MasterUsername", "username"),
            Map.entry("MasterUserPassword", "password master_password"),
            Map.entry("EnableIAMDatabaseAuthentication", "iam_database_authentication_enabled"),
            Map.entry("EnableCloudwatchLogsExports", "enabled_cloudwatch_logs_exports"),
            Map.entry("EnablePerformanceInsights", "performance_insights_enabled"),
            Map.entry("PreferredBackupWindow", "backup_window"),
            Map.entry("PreferredMaintenanceWindow", "maintenance_window"),
            Map.entry("DBParameterGroupFamily", "family"),
            Map.entry("CacheParameterGroupFamily", "family"),
            Map.entry("CacheNodeType", "node_type"),
            Map.entry("ReplicationGroupDescription", "description"),
            Map.entry("DBSubnetGroupDescription", "description"),
            Map.entry("CacheSubnetGroupDescription", "description"),
            Map.entry("RoleName", "role"),
            Map.entry("UserName", "user"),
            Map.entry("GroupName", "group"),
            Map.entry("PolicyDocument", "policy"),
            Map.entry("AssumeRolePolicyDocument", "assume_role_policy"),
            Map.entry("RuleNumber", "rule_no"),
            Map.entry("RuleAction", "action"),
            Map.entry("DestinationCidrBlock", "cidr_block"),
            Map.entry("DestinationIpv6CidrBlock", "ipv6_cidr_block"),
            Map.entry("LoadBalancerNames", "load_balancers"),
            Map.entry("PrivateIpAddress", "private_ip"),
            Map.entry("SecurityGroupIds", "vpc_security_group_ids"),
            Map.entry("AmazonProvidedIpv6CidrBlock", "assign_generated_ipv6_cidr_block"),
            Map.entry("HealthyThresholdCount", "health_check_healthy_threshold"),
            Map.entry("UnhealthyThresholdCount", "health_check_unhealthy_threshold"),
            Map.entry("HealthCheckIntervalSeconds", "health_check_interval"),
            Map.entry("HealthCheckTimeoutSeconds", "health_check_timeout"),
            Map.entry("TargetGroupArn", "arn"),
            Map.entry("TargetGroupStickinessConfig", "stickiness"),
            Map.entry("DurationSeconds", "duration"),
            Map.entry("cluster", "cluster_name"),
            Map.entry("role", "iam_role"),
            Map.entry("loadBalancerName", "elb_name"),
            Map.entry("placementStrategy", "ordered_placement_strategy"),
            Map.entry("deploymentCircuitBreaker", "deployment_circuit_breaker"),
            Map.entry("minimumHealthyPercent", "deployment_minimum_healthy_percent"),
            Map.entry("maximumPercent", "deployment_maximum_percent"),
            Map.entry("clientAliases", "client_alias"),
            Map.entry("serviceRegistries", "service_registries"),
            Map.entry("targetGroupPairInfoList", "target_group_pair_info"),
            Map.entry("blueGreenDeploymentConfiguration", "blue_green_deployment_config"),
            Map.entry("applicationName", "app_name"),
            Map.entry("lifecyclePolicyText", "policy"),
            Map.entry("policyText", "policy"),
            Map.entry("repositoryName", "repository"),
            Map.entry("HostedZoneId", "zone_id"),
            Map.entry("ClientIDList", "client_id_list"));

    private final Set<String> unsent = new LinkedHashSet<>();

    /** The arguments that no request has had a member for, at any depth. */
    Set<String> unsent() {
        return unsent;
    }

    ObjectNode request(SdkPojo model, JsonNode values, String operation) {
        var byName = new HashMap<String, String>();
        values.propertyNames().forEach(name -> byName.put(MemberCheck.normalized(name), name));
        var left = new LinkedHashSet<>(values.propertyNames());
        ObjectNode request = JsonNodeFactory.instance.objectNode();
        for (SdkField<?> field : model.sdkFields()) {
            String member = field.memberName();
            boolean ownName = member.endsWith("Name")
                    && operation
                            .toLowerCase(Locale.ROOT)
                            .endsWith(member.replace("Name", "").toLowerCase(Locale.ROOT));
            Stream.concat(
                            Stream.of(member, member.replaceFirst("Config$", ""), ownName ? "name" : member),
                            Stream.of(ALIASES.getOrDefault(member, member).split(" ")))
                    .flatMap(name -> Stream.ofNullable(byName.get(MemberCheck.normalized(name))))
                    .findFirst()
                    .filter(name -> !name.equals("tags"))
                    .ifPresent(name -> {
                        JsonNode value = convert(field, values.path(name));
                        if (!value.isMissingNode()) {
                            request.set(member, value);
                            left.remove(name);
                        }
                    });
        }
        unsent.addAll(left);
        return request;
    }

    /** Terraform has a list for each block. A value of another shape than the member's is left out. */
    private JsonNode convert(SdkField<?> field, JsonNode value) {
        Class<?> type = field.marshallingType().getTargetClass();
        if (value.isNull()) {
            return type == List.class ? JsonNodeFactory.instance.arrayNode().addNull() : value;
        }
        if (type == SdkPojo.class) {
            JsonNode block = value.isArray() ? value.path(0) : value;
            return block.isObject() ? request(field.constructor().get(), block, "") : MissingNode.getInstance();
        }
        if (type == List.class && value.isArray()) {
            SdkField<?> element = field.getRequiredTrait(ListTrait.class).memberFieldInfo();
            List<JsonNode> items =
                    value.valueStream().map(item -> convert(element, item)).toList();
            return items.stream().anyMatch(JsonNode::isMissingNode)
                    ? MissingNode.getInstance()
                    : JsonNodeFactory.instance.arrayNode().addAll(items);
        }
        boolean fits = type == Map.class ? value.isObject() : type != List.class && value.isValueNode();
        return fits ? value : MissingNode.getInstance();
    }
}
