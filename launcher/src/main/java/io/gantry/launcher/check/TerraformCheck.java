package io.gantry.launcher.check;

import io.gantry.common.check.Check;
import io.gantry.common.table.BundledTable;
import io.gantry.launcher.check.TerraformPlan.Instance;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.HashMap;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.stream.Collectors;
import tools.jackson.databind.JsonNode;
import tools.jackson.databind.node.ObjectNode;

/** Checks the AWS resources and data sources in the output of {@code terraform show -json}. */
final class TerraformCheck {
    private static final Map<String, String> OPERATIONS =
            BundledTable.rows(TerraformCheck.class, "terraform-types.txt", " ").stream()
                    .flatMap(row -> row.stream().skip(1).map(type -> Map.entry(type, row.getFirst())))
                    .collect(Collectors.toUnmodifiableMap(Map.Entry::getKey, Map.Entry::getValue));

    /**
     * Types that others need even without a reference that the plan shows, in the order of their creation. The provider
     * repeats a call until they exist.
     */
    private static final List<String> FIRST = List.of(
            "aws_vpc",
            "aws_internet_gateway",
            "aws_subnet",
            "aws_lb",
            "aws_lb_target_group",
            "aws_lb_listener",
            "aws_lb_listener_rule",
            "aws_ecs_cluster",
            "aws_ecs_cluster_capacity_providers",
            "aws_ecs_service",
            "aws_appautoscaling_target");

    private TerraformCheck() {}

    static List<Finding> check(JsonNode document, TerraformPlan plan) {
        var resources = new LinkedHashMap<String, Finding.Resource>();
        List<Instance> instances =
                plan.instances().stream().filter(Instance::isAws).toList();
        instances.forEach(each -> resources.put(each.address(), new Finding.Resource(each.address(), each.type())));
        try (var node = new OfflineNode(OfflineNode.regionOf(instances.stream()
                .map(each -> each.values().path("availability_zone") + "\""
                        + each.values().path("region").asString("") + "a\"")
                .collect(Collectors.joining())))) {
            var run = new PlanRun(plan, node);
            for (Instance instance : inOrder(plan, instances)) {
                check(instance, run, Check.present(resources.get(instance.address()), instance.address()));
            }
        }
        // A cluster has one instance, so those beyond the number of clusters are readers.
        instances.stream()
                .filter(each -> each.type().equals("aws_rds_cluster_instance"))
                .skip(Math.max(
                        1,
                        instances.stream()
                                .filter(each -> each.type().equals("aws_rds_cluster"))
                                .count()))
                .map(each -> Check.present(resources.get(each.address()), each.address()))
                .filter(reader -> !reader.hasMissing())
                .forEach(reader -> reader.missing("a reader: an Aurora cluster has one instance", Advice.CORRECT));

        var findings = new ArrayList<Finding>();
        if (document.path("errored").asBoolean(false)) {
            findings.add(new Finding(
                    Finding.Verdict.MISSING,
                    "the plan",
                    "plan",
                    "Terraform marked it as errored, so it lacks what could not be planned",
                    "Correct the errors that Terraform printed, and plan again."));
            findings.addAll(unplanned(plan));
        }
        resources.values().forEach(each -> findings.addAll(each.findings()));
        return findings;
    }

    /** The declarations without an instance whose type Gantry lacks. */
    private static List<Finding> unplanned(TerraformPlan plan) {
        var findings = new ArrayList<Finding>();
        for (String address : plan.configuration().declarations()) {
            JsonNode declared = plan.configuration().declaration(address);
            String type = TerraformPlan.typeOf(declared);
            if (TerraformPlan.isAwsType(type)
                    && !OPERATIONS.containsKey(canonical(type))
                    && plan.instancesOf(address).isEmpty()) {
                var resource = new Finding.Resource(address, type);
                if (declared.has("count_expression")
                        || declared.has("for_each_expression")
                        || address.startsWith("module.")) {
                    resource.onlyIf("it has an instance");
                }
                reportType(type, resource);
                findings.addAll(resource.findings());
            }
        }
        return findings;
    }

    /** Each instance comes after its dependencies, which have fewer dependencies than it has. */
    private static List<Instance> inOrder(TerraformPlan plan, List<Instance> instances) {
        var dependencies = new HashMap<String, Set<String>>();
        var stages = new HashMap<String, Integer>();
        for (Instance instance : instances) {
            Set<String> needed =
                    dependencies.computeIfAbsent(instance.declaration(), plan.configuration()::dependencies);
            stages.computeIfAbsent(
                    instance.declaration(),
                    _ -> needed.stream()
                            .flatMap(each -> plan.instancesOf(each).stream().limit(1))
                            .mapToInt(TerraformCheck::stage)
                            .reduce(stage(instance), Math::max));
        }
        return instances.stream()
                .sorted(Comparator.comparing((Instance each) -> stages.getOrDefault(each.declaration(), 0))
                        .thenComparingInt(each -> dependencies
                                .getOrDefault(each.declaration(), Set.of())
                                .size()))
                .toList();
    }

    private static int stage(Instance instance) {
        int index = FIRST.indexOf(canonical(instance.type()));
        return index < 0 ? FIRST.indexOf("aws_subnet") : index;
    }

    private static String canonical(String type) {
        return type.replaceFirst("aws_alb(_|$)", "aws_lb$1");
    }

    private static void check(Instance instance, PlanRun run, Finding.Resource resource) {
        String type = canonical(instance.type());
        String operation = OPERATIONS.get(type);
        if (operation == null) {
            reportType(instance.type(), resource);
        } else if (!instance.isData() && instance.values() instanceof ObjectNode values) {
            if (operation.startsWith("ecs:")) {
                MemberCheck.check(operation, values, resource);
            }
            if (instance.isNew()) {
                MemberCheck.checkRejections(operation, values, resource);
                run.create(instance, type, operation, resource);
            } else {
                checkUpdate(instance, operation, values, resource);
            }
        }
    }

    /** Once a resource has an id, its values include what AWS has computed, so only the changed ones count. */
    private static void checkUpdate(Instance instance, String operation, ObjectNode values, Finding.Resource resource) {
        if (values.path("container_definitions").isString()) {
            PlannedDefinition.parseContainers(values.deepCopy().removeIf(each -> !MemberCheck.isSet(each)), resource);
        }
        JsonNode before = instance.change().path("before");
        ObjectNode changed = values.objectNode();
        values.propertyStream()
                .filter(each -> before.isObject()
                        && !each.getKey().startsWith("tags")
                        && !each.getValue().equals(before.path(each.getKey())))
                .forEach(each -> changed.set(each.getKey(), each.getValue()));
        instance.unknown()
                .propertyStream()
                .filter(each -> PlanArguments.hasUnknown(each.getValue()))
                .forEach(each -> changed.putIfAbsent(each.getKey(), changed.nullNode()));
        MemberCheck.checkRejections(operation, changed, resource);
        if (!changed.isEmpty()) {
            resource.undecided("the check does not try to change " + String.join(", ", changed.propertyNames()), "");
        }
    }

    private static void reportType(String type, Finding.Resource resource) {
        resource.missing(
                "",
                Advice.forTerraform(
                        type,
                        OPERATIONS.keySet().stream()
                                .map(TerraformCheck::service)
                                .anyMatch(service(type)::equals)));
    }

    private static String service(String type) {
        return type.replaceFirst("^(data\\.)?aws_([^_]*).*", "$2");
    }
}
