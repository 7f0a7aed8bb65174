package io.gantry.launcher.check;

import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.stream.Stream;
import tools.jackson.databind.JsonNode;
import tools.jackson.databind.node.ArrayNode;
import tools.jackson.databind.node.JsonNodeFactory;
import tools.jackson.databind.node.ObjectNode;

/**
 * Reshapes the arguments of a resource into the calls that Terraform's provider makes for it, where the names alone do
 * not tell. An argument that stays in place and has no member makes the resource undecided.
 */
final class ProviderCalls {
    /**
     * A call.
     *
     * @param self the argument that takes the resource of the first call; empty if none does
     */
    record Call(String operation, ObjectNode arguments, String self) {}

    private static final JsonNodeFactory JSON = JsonNodeFactory.instance;

    /** The attributes of balancers and target groups, by argument. */
    private static final Map<String, String> BALANCER_ATTRIBUTES = Map.ofEntries(
            Map.entry("idle_timeout", "idle_timeout.timeout_seconds"),
            Map.entry("client_keep_alive", "client_keep_alive.seconds"),
            Map.entry("deregistration_delay", "deregistration_delay.timeout_seconds"),
            Map.entry("slow_start", "slow_start.duration_seconds"),
            Map.entry("load_balancing_algorithm_type", "load_balancing.algorithm.type"),
            Map.entry("load_balancing_anomaly_mitigation", "load_balancing.algorithm.anomaly_mitigation"),
            Map.entry("preserve_client_ip", "preserve_client_ip.enabled"),
            Map.entry("stickiness_enabled", "stickiness.enabled"),
            Map.entry("stickiness_type", "stickiness.type"),
            Map.entry("stickiness_cookie_name", "stickiness.app_cookie.cookie_name"));

    private final ObjectNode values;
    private final List<Call> later = new ArrayList<>();

    private ProviderCalls(ObjectNode values) {
        this.values = values;
    }

    /** The type has the prefix aws_lb, not aws_alb. Changes the arguments. */
    static List<Call> of(String type, String operation, ObjectNode arguments) {
        var calls = new ProviderCalls(arguments);
        String first = calls.reshape(type, operation);
        return Stream.concat(Stream.of(new Call(first, arguments, "")), calls.later.stream())
                .toList();
    }

    /** Returns the first operation. */
    private String reshape(String type, String operation) {
        switch (type) {
            case "aws_network_acl", "aws_default_network_acl" ->
                Stream.of("ingress", "egress")
                        .forEach(direction -> take(direction)
                                .forEach(entry -> later.add(new Call(
                                        "ec2:CreateNetworkAclEntry",
                                        entry.put("egress", direction.equals("egress")),
                                        "network_acl_id"))));
            case "aws_route_table", "aws_default_route_table" ->
                take("route").forEach(route -> later.add(new Call("ec2:CreateRoute", route, "route_table_id")));
            case "aws_network_acl_rule" -> values.put("egress", values.has("egress"));
            case "aws_internet_gateway" -> addLater("ec2:AttachInternetGateway", "internet_gateway_id", "vpc_id");
            case "aws_security_group" -> securityGroup();
            case "aws_security_group_rule",
                    "aws_vpc_security_group_ingress_rule",
                    "aws_vpc_security_group_egress_rule" -> {
                boolean egress = type.contains("egress")
                        || values.path("type").asString("").equals("egress");
                ObjectNode rule = values.deepCopy().without(List.of("type", "security_group_id"));
                values.retain("security_group_id").putArray("ip_permissions").add(permission(rule));
                move(values, "security_group_id", values, "group_id");
                return "ec2:AuthorizeSecurityGroup" + (egress ? "Egress" : "Ingress");
            }
            case "aws_instance" ->
                values.put("min_count", 1).put("max_count", 1).remove("user_data");
            case "aws_launch_template" -> nest("launch_template_data", "name", "description");
            case "aws_autoscaling_group" -> {
                blocks(values, "launch_template").forEach(template -> {
                    move(template, "id", template, "launch_template_id");
                    template.remove(List.of("name", "version"));
                });
                values.set("vpc_zone_identifier", joined(values.path("vpc_zone_identifier")));
            }
            case "aws_lb" -> {
                values.put("scheme", values.remove("internal") == null ? "internet-facing" : "internal");
                if (values.path("load_balancer_type").asString("").equals("network")) {
                    values.remove(List.of("idle_timeout", "client_keep_alive"));
                }
                attributes("ModifyLoadBalancerAttributes", "load_balancer_arn");
            }
            case "aws_lb_target_group" -> targetGroup();
            case "aws_lb_listener" -> {
                values.putIfAbsent("protocol", JSON.stringNode(values.has("certificate_arn") ? "HTTPS" : "HTTP"));
                if (values.has("certificate_arn")) {
                    move(
                            values,
                            "certificate_arn",
                            values.putArray("certificates").addObject(),
                            "certificate_arn");
                }
            }
            case "aws_lb_listener_rule" ->
                blocks(values, "condition")
                        .forEach(condition -> condition.propertyNames().stream()
                                .findFirst()
                                .ifPresent(field -> condition.put("field", field.replace('_', '-'))));
            case "aws_acm_certificate" -> {
                if (values.has("certificate_body")) {
                    move(values, "certificate_body", values, "certificate");
                    return "acm:ImportCertificate";
                }
            }
            default -> reshapeWorkload(type);
        }
        return operation;
    }

    private void reshapeWorkload(String type) {
        switch (type) {
            case "aws_ecs_service" -> service();
            case "aws_ecs_cluster_capacity_providers" ->
                Stream.of("capacity_providers", "default_capacity_provider_strategy")
                        .forEach(name -> values.putIfAbsent(name, JSON.arrayNode()));
            case "aws_cloudwatch_log_group" ->
                addLater("logs:PutRetentionPolicy", "log_group_name", "retention_in_days");
            case "aws_cloudwatch_metric_alarm" -> pairs("dimensions", "name");
            case "aws_route53_zone" ->
                values.put("caller_reference", values.path("name").asString("zone"));
            case "aws_route53_record" -> record();
            case "aws_s3_bucket" -> values.putIfAbsent("bucket", JSON.nullNode());
            case "aws_s3_bucket_server_side_encryption_configuration" ->
                nest("server_side_encryption_configuration", "bucket");
            case "aws_s3_bucket_public_access_block" -> nest("public_access_block_configuration", "bucket");
            case "aws_s3_bucket_ownership_controls" -> nest("ownership_controls", "bucket");
            case "aws_s3_bucket_cors_configuration" -> nest("cors_configuration", "bucket");
            case "aws_secretsmanager_secret" -> move(values, "replica", values, "add_replica_regions");
            case "aws_sns_topic", "aws_sqs_queue" -> {
                ObjectNode attributes = values.putObject("attributes");
                move(values, "kms_master_key_id", attributes, "KmsMasterKeyId");
                move(values, "fifo_queue", attributes, "FifoQueue");
                move(values, "fifo_topic", attributes, "FifoTopic");
            }
            case "aws_dynamodb_table" -> table();
            case "aws_lambda_function" -> move(values, "file_system_config", values, "file_system_configs");
            case "aws_db_instance", "aws_rds_cluster", "aws_elasticache_cluster", "aws_elasticache_replication_group" ->
                server(type);
            case "aws_db_subnet_group", "aws_elasticache_subnet_group" ->
                values.putIfAbsent("description", JSON.stringNode("Managed by Terraform"));
            default -> {}
        }
    }

    private void securityGroup() {
        ObjectNode everything = JSON.objectNode().put("protocol", "-1");
        everything.putArray("cidr_blocks").add("0.0.0.0/0");
        addRule("ec2:RevokeSecurityGroupEgress", everything);
        take("ingress").forEach(rule -> addRule("ec2:AuthorizeSecurityGroupIngress", rule));
        take("egress").forEach(rule -> addRule("ec2:AuthorizeSecurityGroupEgress", rule));
    }

    private void addRule(String operation, ObjectNode rule) {
        ObjectNode arguments = JSON.objectNode();
        arguments.putArray("ip_permissions").add(permission(rule));
        later.add(new Call(operation, arguments, "group_id"));
    }

    /** Takes a rule in any of the provider's three forms. */
    private static ObjectNode permission(ObjectNode rule) {
        ObjectNode permission = JSON.objectNode();
        Stream.of("protocol", "ip_protocol").forEach(name -> move(rule, name, permission, "ip_protocol"));
        if (permission.path("ip_protocol").asString("").matches("(?i)all|-1")) {
            permission.put("ip_protocol", "-1");
        } else {
            Stream.of("from_port", "to_port").forEach(name -> move(rule, name, permission, name));
        }
        if (rule.has("self")) {
            rule.withArrayProperty("selves").addNull();
        }
        Map.of(
                        "ip_ranges.cidr_ip", List.of("cidr_blocks", "cidr_ipv4"),
                        "ipv6_ranges.cidr_ipv6", List.of("ipv6_cidr_blocks", "cidr_ipv6"),
                        "prefix_list_ids.prefix_list_id", List.of("prefix_list_ids", "prefix_list_id"),
                        "user_id_group_pairs.group_id",
                                List.of(
                                        "security_groups",
                                        "source_security_group_id",
                                        "referenced_security_group_id",
                                        "selves"))
                .forEach((path, names) -> names.stream()
                        .filter(rule::has)
                        .map(rule::get)
                        .flatMap(value -> value.isArray() ? value.valueStream() : Stream.of(value))
                        .forEach(source -> {
                            ObjectNode item = permission
                                    .withArrayProperty(path.substring(0, path.indexOf('.')))
                                    .addObject()
                                    .set(path.substring(path.indexOf('.') + 1), source);
                            if (rule.hasNonNull("description")) {
                                item.set("description", rule.get("description"));
                            }
                        }));
        return permission;
    }

    private void targetGroup() {
        Stream.of("health_check", "stickiness")
                .forEach(name -> take(name)
                        .forEach(block -> block.properties()
                                .forEach(each -> values.set(name + '_' + each.getKey(), each.getValue()))));
        if (values.has("health_check_matcher")) {
            boolean grpc = values.path("protocol_version").asString("").equals("GRPC");
            move(values, "health_check_matcher", values.putObject("matcher"), grpc ? "grpc_code" : "http_code");
        }
        attributes("ModifyTargetGroupAttributes", "target_group_arn");
    }

    private void attributes(String operation, String self) {
        ObjectNode arguments = JSON.objectNode();
        BALANCER_ATTRIBUTES.forEach((name, key) -> {
            if (values.has(name)) {
                move(
                        values,
                        name,
                        arguments.withArrayProperty("attributes").addObject().put("key", key),
                        "value");
            }
        });
        if (!arguments.isEmpty()) {
            later.add(new Call("elasticloadbalancing:" + operation, arguments, self));
        }
    }

    private void service() {
        take("network_configuration")
                .forEach(network -> values.putObject("network_configuration")
                        .set(
                                "awsvpc_configuration",
                                network.put(
                                        "assign_public_ip", network.has("assign_public_ip") ? "ENABLED" : "DISABLED")));
        ObjectNode deployment = take("deployment_configuration").findFirst().orElseGet(JSON::objectNode);
        if (values.path("scheduling_strategy").asString("").equals("DAEMON")) {
            values.remove(List.of("desired_count", "deployment_maximum_percent", "deployment_minimum_healthy_percent"));
        } else if (!values.hasNonNull("desired_count")) {
            values.put("desired_count", 0);
        }
        Stream.of(
                        "deployment_minimum_healthy_percent",
                        "deployment_maximum_percent",
                        "deployment_circuit_breaker",
                        "alarms")
                .forEach(name -> move(values, name, deployment, name));
        values.set("deployment_configuration", deployment);
    }

    private void record() {
        values.remove("allow_overwrite");
        take("alias").forEach(alias -> {
            move(alias, "name", alias, "dns_name");
            values.set("alias_target", alias.put("evaluate_target_health", alias.has("evaluate_target_health")));
        });
        take("weighted_routing_policy")
                .forEach(policy -> values.put("weight", policy.path("weight").asInt(0)));
        take("failover_routing_policy").forEach(policy -> move(policy, "type", values, "failover"));
        move(values, "multivalue_answer_routing_policy", values, "multi_value_answer");
        JsonNode records = values.remove("records");
        if (records != null && records.isNull()) {
            values.putNull("resource_records");
        } else if (records != null) {
            // The provider adds the quotes of a text, and the zone to a relative name.
            String quote = values.path("type").asString("").matches("TXT|SPF") ? "\"" : "";
            records.forEach(each -> values.withArrayProperty("resource_records")
                    .addObject()
                    .put("value", quote + each.asString("") + quote));
        }
        nest("resource_record_set", "zone_id");
        move(
                values,
                "resource_record_set",
                values.putObject("change_batch").putArray("changes").addObject().put("action", "UPSERT"),
                "resource_record_set");
    }

    private void table() {
        if (values.has("stream_enabled")) {
            move(values, "stream_enabled", values.putObject("stream_specification"), "stream_enabled");
        }
        take("server_side_encryption")
                .forEach(block ->
                        move(block, "kms_key_arn", values.putObject("sse_specification"), "kms_master_key_id"));
        take("attribute")
                .forEach(each -> values.withArrayProperty("attribute_definitions")
                        .addObject()
                        .put("attribute_name", each.path("name").asString(""))
                        .put("attribute_type", each.path("type").asString("")));
        for (String key : List.of("hash", "range")) {
            if (values.has(key + "_key")) {
                move(
                        values,
                        key + "_key",
                        values.withArrayProperty("key_schema")
                                .addObject()
                                .put("key_type", key.equals("hash") ? "HASH" : "RANGE"),
                        "attribute_name");
            }
        }
        take("point_in_time_recovery").filter(block -> block.has("enabled")).forEach(_ -> {
            ObjectNode arguments = JSON.objectNode();
            arguments.putObject("point_in_time_recovery_specification").put("point_in_time_recovery_enabled", true);
            later.add(new Call("dynamodb:UpdateContinuousBackups", arguments, "table_name"));
        });
    }

    /** Leaves out its groups, so that the node validates the rest even if one of them could not be created. */
    private void server(String type) {
        values.remove(values.propertyNames().stream()
                .filter(name -> name.matches(".*(group_name|security_group_ids)")
                        && !values.path(name).asString("").startsWith("default."))
                .toList());
        values.putIfAbsent(
                switch (type) {
                    case "aws_db_instance" -> "identifier";
                    case "aws_rds_cluster" -> "cluster_identifier";
                    case "aws_elasticache_cluster" -> "cluster_id";
                    default -> "replication_group_id";
                },
                JSON.nullNode());
    }

    private static JsonNode joined(JsonNode list) {
        return list.isArray()
                ? JSON.stringNode(String.join(
                        ",", list.valueStream().map(each -> each.asString("")).toList()))
                : list;
    }

    /** Moves all arguments but some into a structure. */
    private void nest(String structure, String... kept) {
        ObjectNode inner = values.deepCopy().without(List.of(kept));
        values.retain(kept).set(structure, inner.without("region"));
    }

    /** Turns a map into a list of keys and values. */
    private void pairs(String name, String key) {
        if (values.path(name) instanceof ObjectNode map) {
            ArrayNode list = values.putArray(name);
            map.properties()
                    .forEach(each -> list.addObject().put(key, each.getKey()).set("value", each.getValue()));
        }
    }

    private void addLater(String operation, String self, String argument) {
        if (values.has(argument)) {
            later.add(new Call(operation, JSON.objectNode().set(argument, values.remove(argument)), self));
        }
    }

    private static void move(ObjectNode from, String name, ObjectNode to, String newName) {
        if (from.has(name)) {
            to.set(newName, from.remove(name));
        }
    }

    /** Removes blocks from the arguments. Those that are not known yet stay. */
    private Stream<ObjectNode> take(String name) {
        List<ObjectNode> blocks = blocks(values, name).toList();
        if (!blocks.isEmpty()) {
            values.remove(name);
        }
        return blocks.stream();
    }

    private static Stream<ObjectNode> blocks(JsonNode values, String name) {
        return values.path(name).valueStream().filter(JsonNode::isObject).map(ObjectNode.class::cast);
    }
}
