package io.gantry.launcher.check;

import io.gantry.common.wire.Shape;
import io.gantry.control.aws.api.Operation;
import io.gantry.control.services.cloudformation.resource.Properties;
import io.gantry.control.services.cloudformation.resource.ResourceException;
import io.gantry.control.services.cloudformation.template.Lookups;
import io.gantry.control.services.engines.core.Engine;
import io.gantry.control.services.engines.plan.Parameters;
import io.gantry.control.services.rds.core.RdsEngine;
import java.util.HashMap;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.stream.Stream;
import software.amazon.awssdk.awscore.exception.AwsServiceException;
import software.amazon.awssdk.core.SdkField;
import software.amazon.awssdk.core.SdkPojo;
import software.amazon.awssdk.core.traits.ListTrait;
import software.amazon.awssdk.utils.builder.Buildable;
import tools.jackson.databind.JsonNode;
import tools.jackson.databind.node.ArrayNode;
import tools.jackson.databind.node.JsonNodeFactory;
import tools.jackson.databind.node.MissingNode;
import tools.jackson.databind.node.ObjectNode;

/**
 * Sends an {@link OfflineNode} the request that Terraform's provider would make for a resource, as far as the names of
 * its arguments tell.
 */
final class PlanRun {
    /** Terraform's names for a member, where it has others than the API. */
    private static final Map<String, String> ALIASES = Map.ofEntries(
            Map.entry("Type", "load_balancer_type"),
            Map.entry("ImageId", "ami"),
            Map.entry("DBInstanceClass", "instance_class"),
            Map.entry("MasterUsername", "username"),
            Map.entry("EnableIAMDatabaseAuthentication", "iam_database_authentication_enabled"),
            Map.entry("DBParameterGroupFamily", "family"),
            Map.entry("CacheParameterGroupFamily", "family"),
            Map.entry("CacheNodeType", "node_type"),
            Map.entry("ReplicationGroupDescription", "description"),
            Map.entry("DBSubnetGroupDescription", "description"),
            Map.entry("CacheSubnetGroupDescription", "description"),
            Map.entry("RoleName", "role"),
            Map.entry("PolicyDocument", "policy"),
            Map.entry("AssumeRolePolicyDocument", "assume_role_policy"),
            Map.entry("RuleNumber", "rule_no"),
            Map.entry("RuleAction", "action"),
            Map.entry("DestinationCidrBlock", "cidr_block"),
            Map.entry("DestinationIpv6CidrBlock", "ipv6_cidr_block"),
            Map.entry("LoadBalancerNames", "load_balancers"),
            Map.entry("PrivateIpAddress", "private_ip"),
            Map.entry("AmazonProvidedIpv6CidrBlock", "assign_generated_ipv6_cidr_block"));

    /** The operations whose members are all named as the arguments are. */
    private static final String PLAIN = ".*:Create(Vpc|Repository|LogGroup|Role|Policy|User)";

    private final OfflineNode node;
    private final StandIns standIns;
    private int servers;

    PlanRun(OfflineNode node) {
        this.node = node;
        standIns = new StandIns(node);
    }

    /** Takes the arguments that are set, with a null for each that is not known yet. */
    void check(String type, String operation, ObjectNode arguments, Finding.Resource resource) {
        ObjectNode values = arguments.deepCopy();
        switch (type.replace("aws_default_", "aws_").replace("aws_alb", "aws_lb")) {
            case "aws_network_acl" ->
                Stream.of("ingress", "egress")
                        .forEach(direction ->
                                blocks(values, direction).forEach(entry -> checkAclEntry(resource, direction, entry)));
            case "aws_route_table" ->
                blocks(values, "route")
                        .forEach(route -> call("ec2:CreateRoute", route.putNull("route_table_id"), resource));
            case "aws_network_acl_rule" -> values.put("egress", values.has("egress"));
            case "aws_instance" ->
                values.put("min_count", 1).put("max_count", 1).remove("user_data");
            case "aws_lb_target_group" ->
                values.path("health_check")
                        .path(0)
                        .properties()
                        .forEach(each -> values.set("health_check_" + each.getKey(), each.getValue()));
            case "aws_s3_bucket_server_side_encryption_configuration" ->
                values.set("server_side_encryption_configuration", arguments);
            case "aws_db_instance", "aws_rds_cluster", "aws_elasticache_cluster", "aws_elasticache_replication_group" ->
                completeServer(values, resource);
            case "aws_db_parameter_group", "aws_rds_cluster_parameter_group", "aws_elasticache_parameter_group" ->
                checkParameters(values, resource);
            case "aws_dynamodb_table" -> {
                reject(values, resource, "stream_enabled", "replica", "restore_source_name", "import_table");
                blocks(values, "point_in_time_recovery")
                        .filter(block -> block.has("enabled"))
                        .forEach(_ -> reject(values, resource, "point_in_time_recovery"));
            }
            case "aws_lambda_function" -> reject(values, resource, "file_system_config");
            case "aws_sqs_queue" ->
                values.putObject("attributes")
                        .put("KmsMasterKeyId", kmsKeyId(values))
                        .put("FifoQueue", Boolean.toString(values.has("fifo_queue")));
            case "aws_db_option_group" -> reject(values, resource, "option");
            default -> {}
        }
        call(operation, values, resource);
    }

    private void checkAclEntry(Finding.Resource resource, String direction, ObjectNode entry) {
        call(
                "ec2:CreateNetworkAclEntry",
                entry.put("egress", direction.equals("egress")).putNull("network_acl_id"),
                resource);
    }

    private static String kmsKeyId(ObjectNode values) {
        return values.has("kms_master_key_id")
                ? values.path("kms_master_key_id").asString("unknown")
                : "";
    }

    /** Leaves out what refers to other resources, so that the node validates the rest. */
    private void completeServer(ObjectNode values, Finding.Resource resource) {
        reject(values, resource, "replicate_source_db", "restore_to_point_in_time", "s3_import");
        values.remove(values.propertyNames().stream()
                .filter(name -> (name.matches(".*(group_name|security_group_ids)")
                                && !values.path(name).asString("").startsWith("default."))
                        || values.path(name).isNull())
                .toList());
        String name = "server" + ++servers;
        values.put(identifierArgument(values), name).put("manage_master_user_password", true);
        Map.of("username", "master", "allocated_storage", "20")
                .forEach((argument, value) -> values.putIfAbsent(argument, values.stringNode(value)));
    }

    private static String identifierArgument(ObjectNode values) {
        if (values.has("cluster_id")) {
            return "cache_cluster_id";
        }
        if (values.has("node_type")) {
            return "replication_group_id";
        }
        return values.has("instance_class") ? "db_instance_identifier" : "db_cluster_identifier";
    }

    private static void reject(ObjectNode values, Finding.Resource resource, String... arguments) {
        Stream.of(arguments)
                .filter(values::has)
                .forEach(name -> resource.missing(name + " is not supported", Advice.CORRECT));
    }

    private static void checkParameters(ObjectNode values, Finding.Resource resource) {
        String family = values.path("family").asString("");
        Engine engine = family.matches("(redis|valkey).*") ? Engine.VALKEY : RdsEngine.ofFamily(family);
        for (JsonNode parameter : values.path("parameter")) {
            try {
                if (engine != null && parameter.hasNonNull("name")) {
                    Parameters.validate(
                            engine,
                            Map.of(
                                    parameter.path("name").asString(""),
                                    parameter.path("value").asString("")));
                }
            } catch (IllegalArgumentException rejected) {
                resource.missing(String.valueOf(rejected.getMessage()), Advice.CORRECT);
            }
        }
    }

    private static Stream<ObjectNode> blocks(JsonNode values, String name) {
        return values.path(name).valueStream().filter(JsonNode::isObject).map(ObjectNode.class::cast);
    }

    private void call(String name, ObjectNode values, Finding.Resource resource) {
        Operation<?> operation = node.operation(name);
        // These take a body, which a plan lacks.
        if (operation.level() != Operation.Level.WRITE || name.matches("s3:.*Object")) {
            return;
        }
        if (values.path("protocol").asString("").equals("all")) {
            values.put("protocol", "-1");
        }
        boolean literal = !Lookups.hasUnknown(values);
        try {
            SdkPojo builder = Shape.Structure.of(operation.type()).newBuilder();
            ObjectNode request = members(builder, values, operation.name());
            standIns.fill(request);
            node.call((SdkPojo) ((Buildable) Properties.of(request).into(builder)).build(), resource);
        } catch (AwsServiceException | ResourceException rejected) {
            Rejections.report(
                    rejected,
                    literal && name.matches(PLAIN),
                    literal
                            && !String.valueOf(rejected.getMessage())
                                    .matches("(?is).*(null|missing|required|must contain|must be specified).*"),
                    resource);
        }
    }

    /** The arguments under the names of a model's members. */
    private static ObjectNode members(SdkPojo model, JsonNode values, String operation) {
        var byName = new HashMap<String, JsonNode>();
        values.properties().forEach(each -> byName.put(MemberCheck.normalized(each.getKey()), each.getValue()));
        ObjectNode request = JsonNodeFactory.instance.objectNode();
        for (SdkField<?> field : model.sdkFields()) {
            String member = field.memberName();
            boolean ownName = member.endsWith("Name")
                    && operation
                            .toLowerCase(Locale.ROOT)
                            .endsWith(member.replace("Name", "").toLowerCase(Locale.ROOT));
            Stream.of(
                            member,
                            member.replaceFirst("Config$", ""),
                            ownName ? "name" : ALIASES.getOrDefault(member, member))
                    .flatMap(name -> Stream.ofNullable(byName.get(MemberCheck.normalized(name))))
                    .findFirst()
                    .map(value -> convert(field, value))
                    .filter(value -> !value.isMissingNode())
                    .ifPresent(value -> request.set(member, value));
        }
        return request.without(List.of("Tags", "tags"));
    }

    /** Terraform has a list for each block. A value of another shape than the member's is left out. */
    private static JsonNode convert(SdkField<?> field, JsonNode value) {
        Class<?> type = field.marshallingType().getTargetClass();
        if (value.isNull()) {
            return value;
        }
        if (type == SdkPojo.class) {
            return members(field.constructor().get(), value.isArray() ? value.path(0) : value, "");
        }
        if (type == List.class) {
            SdkField<?> element = field.getRequiredTrait(ListTrait.class).memberFieldInfo();
            return JsonNodeFactory.instance
                    .arrayNode()
                    .addAll(value.valueStream()
                            .map(item -> convert(element, item))
                            .filter(item -> !item.isMissingNode())
                            .toList());
        }
        return (type == Map.class ? value.isObject() : value.isValueNode()) ? value : MissingNode.getInstance();
    }

    /**
     * The planned values that ask for something, with a null for each that the configuration sets and the plan does not
     * know.
     */
    static ObjectNode arguments(JsonNode values, JsonNode unknown, JsonNode expressions) {
        ObjectNode set = JsonNodeFactory.instance.objectNode();
        for (var each : values.properties()) {
            String name = each.getKey();
            JsonNode value = each.getValue();
            if (value.path(0).isObject()) {
                ArrayNode blocks = set.putArray(name);
                for (int index = 0; index < value.size(); index++) {
                    blocks.add(arguments(
                            value.get(index),
                            unknown.path(name).path(index),
                            unknown.path(name).path(index)));
                }
            } else if (MemberCheck.isSet(value)) {
                set.set(name, value);
            }
        }
        unknown.propertyStream()
                .filter(each -> each.getValue().asBoolean(false)
                        && (expressions.has(each.getKey()) || each.getKey().equals("name")))
                .forEach(each -> set.putNull(each.getKey()));
        return set;
    }
}
