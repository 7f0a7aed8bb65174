package io.gantry.launcher.check;

import io.gantry.common.table.BundledTable;
import io.gantry.control.services.cloudformation.template.Documents;
import io.gantry.control.services.cloudformation.template.Template;
import io.gantry.control.services.cloudformation.template.TemplateException;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.HashSet;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.function.UnaryOperator;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import tools.jackson.databind.JsonNode;
import tools.jackson.databind.node.ArrayNode;
import tools.jackson.databind.node.MissingNode;
import tools.jackson.databind.node.ObjectNode;

/** Checks the AWS resources and data sources in the output of {@code terraform show -json}. */
final class TerraformCheck {
    private static final Map<String, String> OPERATIONS =
            BundledTable.rows(TerraformCheck.class, "terraform-types.txt", " ").stream()
                    .flatMap(row -> row.stream().skip(1).map(type -> Map.entry(type, row.getFirst())))
                    .collect(Collectors.toUnmodifiableMap(Map.Entry::getKey, Map.Entry::getValue));

    /** The arguments of aws_ecs_task_definition that have the shape of the API's members. */
    private static final List<String> PLAIN_ARGUMENTS =
            List.of("cpu", "memory", "network_mode", "requires_compatibilities", "pid_mode", "ipc_mode");

    private TerraformCheck() {}

    static List<Finding> check(JsonNode plan) {
        var resources = new LinkedHashMap<String, JsonNode>();
        Stream.of(
                        // Data sources that were read while planning appear only in the prior
                        // state.
                        resources(plan.at("/prior_state/values/root_module")).filter(TerraformCheck::isData),
                        resources(plan.at("/planned_values/root_module")),
                        resources(plan.at("/values/root_module")))
                .flatMap(stream -> stream)
                .filter(resource -> resource.path("type").asString("").startsWith("aws_"))
                .forEach(resource -> resources.put(resource.path("address").asString(""), resource));
        var unknown = new HashMap<String, JsonNode>();
        plan.path("resource_changes")
                .forEach(
                        change -> unknown.put(change.path("address").asString(""), change.at("/change/after_unknown")));
        var findings = new ArrayList<Finding>();
        if (plan.path("errored").asBoolean(false)) {
            findings.add(new Finding(
                    Finding.Verdict.MISSING,
                    "the plan",
                    "plan",
                    "Terraform marked it as errored, so it lacks what could not be planned",
                    "Correct the errors that Terraform printed, and plan again."));
        }
        try (var node = new OfflineNode(OfflineNode.regionOf(resources.values().stream()
                .map(each -> each.at("/values/availability_zone").toString())
                .collect(Collectors.joining())))) {
            var run = new PlanRun(node);
            var expressions = new HashMap<String, JsonNode>();
            addExpressions(plan.at("/configuration/root_module"), "", expressions);
            resources.forEach((address, declared) -> findings.addAll(check(
                    address,
                    declared,
                    unknown.getOrDefault(address, MissingNode.getInstance()),
                    expressions.getOrDefault(address.replaceAll("\\[.*?]", ""), MissingNode.getInstance()),
                    run)));
        }
        findings.replaceAll(readersAsMissing(resources));
        return findings.stream().distinct().toList();
    }

    /** A cluster has one instance, so those beyond the number of clusters are readers. */
    private static UnaryOperator<Finding> readersAsMissing(Map<String, JsonNode> resources) {
        var seen = new HashSet<String>();
        var readers = new HashSet<String>();
        long clusters = resources.values().stream()
                .filter(each -> each.path("type").asString("").equals("aws_rds_cluster"))
                .count();
        resources.forEach((address, declared) -> {
            if (declared.path("type").asString("").equals("aws_rds_cluster_instance")
                    && seen.add(address)
                    && seen.size() > Math.max(1, clusters)) {
                readers.add(address);
            }
        });
        return each -> readers.contains(each.subject())
                ? new Finding(
                        Finding.Verdict.MISSING,
                        each.subject(),
                        each.type(),
                        "a reader: an Aurora cluster has one instance",
                        Advice.CORRECT)
                : each;
    }

    /** Collects the arguments of each resource as the configuration has them, by address without indexes. */
    private static void addExpressions(JsonNode module, String prefix, Map<String, JsonNode> expressions) {
        module.path("resources")
                .forEach(each -> expressions.put(prefix + each.path("address").asString(""), each.path("expressions")));
        module.path("module_calls")
                .properties()
                .forEach(call -> addExpressions(
                        call.getValue().path("module"), prefix + "module." + call.getKey() + '.', expressions));
    }

    /** The arguments with which OpenTofu leaves out what is missing, and all that depends on it. */
    static List<String> excludes(List<Finding> findings) {
        return findings.stream()
                .filter(each ->
                        each.verdict() == Finding.Verdict.MISSING && each.type().matches("(data\\.)?aws_.*"))
                .map(each -> "-exclude=" + each.subject())
                .distinct()
                .toList();
    }

    private static Stream<JsonNode> resources(JsonNode module) {
        return Stream.concat(
                module.path("resources").valueStream(),
                module.path("child_modules").valueStream().flatMap(TerraformCheck::resources));
    }

    private static boolean isData(JsonNode resource) {
        return resource.path("mode").asString("").equals("data");
    }

    private static List<Finding> check(
            String address, JsonNode declared, JsonNode unknown, JsonNode expressions, PlanRun run) {
        String type = (isData(declared) ? "data." : "") + declared.path("type").asString();
        var resource = new Finding.Resource(address, type);
        String operation = OPERATIONS.get(type.replaceFirst("aws_alb(_|$)", "aws_lb$1"));
        if (operation == null) {
            String service = service(type);
            resource.missing(
                    "",
                    Advice.forTerraform(
                            type,
                            OPERATIONS.keySet().stream()
                                    .map(TerraformCheck::service)
                                    .anyMatch(service::equals)));
        } else if (operation.startsWith("ecs:") && declared.path("values") instanceof ObjectNode values) {
            checkEcs(operation.substring("ecs:".length()), values.deepCopy(), unknown, resource);
        } else if (!isData(declared) && !declared.path("values").hasNonNull("id")) {
            // The provider fills in defaults and, once a resource has an id, what AWS has computed.
            MemberCheck.checkRejections(operation, declared.path("values"), resource);
            if (declared.has("values")) {
                run.check(type, operation, PlanRun.arguments(declared.path("values"), unknown, expressions), resource);
            }
        }
        return resource.findings();
    }

    private static String service(String type) {
        return type.replaceFirst("^(data\\.)?aws_([^_]*).*", "$2");
    }

    private static void checkEcs(String operation, ObjectNode values, JsonNode unknown, Finding.Resource resource) {
        JsonNode containers = values.path("container_definitions");
        if (containers.isString()) {
            try {
                values.set("container_definitions", Documents.parse(containers.asString(), Template.MAX_BYTES));
            } catch (TemplateException malformed) {
                resource.missing("container_definitions is not valid JSON", Advice.CORRECT);
            }
        }
        MemberCheck.check("ecs:" + operation, values, resource);
        if (containers.isString()
                && Stream.of("cpu", "memory")
                        .noneMatch(name -> unknown.path(name).asBoolean(false))) {
            DefinitionCheck.validate(request(values), resource);
        } else if (operation.equals(DefinitionCheck.OPERATION)) {
            resource.partlyChecked();
        }
    }

    /** Volumes have only their names, and the execution role is taken to be there. */
    private static ObjectNode request(ObjectNode values) {
        ObjectNode request = values.objectNode().put("family", "family").put("executionRoleArn", "role");
        request.set("containerDefinitions", values.get("container_definitions"));
        PLAIN_ARGUMENTS.stream()
                .filter(name -> MemberCheck.isSet(values.path(name)))
                .forEach(name -> request.set(name.replace("_", ""), values.get(name)));
        ArrayNode volumes = request.putArray("volumes");
        values.path("volume")
                .forEach(volume ->
                        volumes.addObject().put("name", volume.path("name").asString("")));
        return request;
    }
}
