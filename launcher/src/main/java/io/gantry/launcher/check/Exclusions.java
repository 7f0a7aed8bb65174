package io.gantry.launcher.check;

import io.gantry.launcher.check.TerraformPlan.Instance;
import java.util.HashSet;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.stream.Stream;
import tools.jackson.databind.JsonNode;

/**
 * What OpenTofu leaves out when it excludes the missing resources of a plan.
 *
 * @param dependents for each address to exclude, the resources that depend on it
 * @param possibleDependents other resources that take a new value from a local value or in a dynamic block, and theirs
 * @param services the ECS services that are certainly left out
 */
public record Exclusions(Map<String, List<String>> dependents, List<String> possibleDependents, List<String> services) {
    static final Exclusions NONE = new Exclusions(Map.of(), List.of(), List.of());

    static Exclusions of(TerraformPlan plan, List<Finding> findings) {
        var dependents = new LinkedHashMap<String, List<String>>();
        var certain = new HashSet<String>();
        for (Finding finding : findings) {
            if (finding.verdict() == Finding.Verdict.MISSING && TerraformPlan.isAwsType(finding.type())) {
                // OpenTofu orders declarations, so one excluded instance takes the dependents of all with it.
                String declaration = TerraformConfiguration.withoutKeys(finding.subject());
                Set<String> others = plan.configuration().withDependents(List.of(declaration));
                others.remove(declaration);
                List<String> addresses = addresses(plan, others).toList();
                dependents.put(finding.subject(), addresses);
                certain.add(finding.subject());
                certain.addAll(addresses);
            }
        }
        if (dependents.isEmpty()) {
            return NONE;
        }
        List<String> hidden = plan.instances().stream()
                .filter(each -> hasHiddenReference(plan.configuration(), each))
                .map(Instance::declaration)
                .toList();
        return new Exclusions(
                dependents,
                addresses(plan, plan.configuration().withDependents(hidden))
                        .filter(each -> !certain.contains(each))
                        .toList(),
                plan.instances().stream()
                        .filter(each -> each.type().equals("aws_ecs_service") && certain.contains(each.address()))
                        .map(Instance::address)
                        .toList());
    }

    private static Stream<String> addresses(TerraformPlan plan, Set<String> declarations) {
        return declarations.stream()
                .flatMap(each -> plan.instancesOf(each).stream())
                .filter(each -> !each.isData())
                .map(Instance::address)
                .sorted();
    }

    private static boolean hasHiddenReference(TerraformConfiguration configuration, Instance instance) {
        JsonNode expressions = configuration.declaration(instance.declaration()).path("expressions");
        return instance.unknown()
                .propertyStream()
                .filter(each -> PlanArguments.hasUnknown(each.getValue()))
                .anyMatch(each -> expressions.has(each.getKey())
                        ? configuration
                                .targets(instance.declaration(), expressions.path(each.getKey()))
                                .hidden()
                        : each.getValue().isArray());
    }

    /** The arguments of {@code tofu apply}. */
    List<String> arguments() {
        return dependents.keySet().stream().map(each -> "-exclude=" + each).toList();
    }
}
