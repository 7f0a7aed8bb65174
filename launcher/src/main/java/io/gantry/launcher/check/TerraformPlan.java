package io.gantry.launcher.check;

import java.util.ArrayList;
import java.util.Collection;
import java.util.HashMap;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.stream.Stream;
import tools.jackson.databind.JsonNode;
import tools.jackson.databind.node.MissingNode;

/** The resource instances in the output of {@code terraform show -json}, of every provider. */
final class TerraformPlan {
    /**
     * A resource or data source.
     *
     * @param type with {@code data.} in front for a data source
     * @param index its count index or key; missing if it has none
     * @param change its entry in {@code resource_changes}; missing if it has none
     */
    record Instance(String address, String type, JsonNode index, JsonNode values, JsonNode change) {
        /** The address in the configuration. */
        String declaration() {
            return TerraformConfiguration.withoutKeys(address);
        }

        boolean isData() {
            return type.startsWith("data.");
        }

        boolean isAws() {
            return isAwsType(type);
        }

        /** Whether the plan creates it. A replacement has no id yet either. */
        boolean isNew() {
            return !isData() && !values.hasNonNull("id");
        }

        JsonNode unknown() {
            return change.path("after_unknown");
        }
    }

    private final TerraformConfiguration configuration;
    private final Map<String, Instance> instances = new LinkedHashMap<>();
    private final Map<String, List<Instance>> byDeclaration = new HashMap<>();

    TerraformPlan(JsonNode plan) {
        configuration = new TerraformConfiguration(plan.at("/configuration/root_module"));
        var changes = new HashMap<String, JsonNode>();
        plan.path("resource_changes")
                .forEach(each -> changes.put(each.path("address").asString(""), each.path("change")));
        Stream.of(
                        // Data sources that were read while planning appear only in the prior state.
                        resources(plan.at("/prior_state/values/root_module"))
                                .filter(each -> typeOf(each).startsWith("data.")),
                        resources(plan.at("/planned_values/root_module")),
                        resources(plan.at("/values/root_module")))
                .flatMap(stream -> stream)
                .forEach(each -> {
                    String address = each.path("address").asString("");
                    instances.put(
                            address,
                            new Instance(
                                    address,
                                    typeOf(each),
                                    each.path("index"),
                                    each.path("values"),
                                    changes.getOrDefault(address, MissingNode.getInstance())));
                });
        instances
                .values()
                .forEach(each -> byDeclaration
                        .computeIfAbsent(each.declaration(), _ -> new ArrayList<>())
                        .add(each));
    }

    static boolean isAwsType(String type) {
        return type.startsWith("aws_") || type.startsWith("data.aws_");
    }

    static String typeOf(JsonNode resource) {
        return (resource.path("mode").asString("").equals("data") ? "data." : "")
                + resource.path("type").asString("");
    }

    private static Stream<JsonNode> resources(JsonNode module) {
        return Stream.concat(
                module.path("resources").valueStream(),
                module.path("child_modules").valueStream().flatMap(TerraformPlan::resources));
    }

    TerraformConfiguration configuration() {
        return configuration;
    }

    Collection<Instance> instances() {
        return instances.values();
    }

    List<Instance> instancesOf(String declaration) {
        return byDeclaration.getOrDefault(declaration, List.of());
    }
}
