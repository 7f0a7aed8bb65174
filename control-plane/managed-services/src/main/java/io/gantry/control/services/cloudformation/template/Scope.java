package io.gantry.control.services.cloudformation.template;

import java.util.HashMap;
import java.util.Map;
import org.jspecify.annotations.Nullable;
import tools.jackson.databind.JsonNode;
import tools.jackson.databind.node.NullNode;

/**
 * The names that a template's functions can read without a lookup.
 *
 * @param parameters with the pseudo parameters; a JSON null if unknown
 * @param conditions only those that are decided
 */
record Scope(Template template, Map<String, JsonNode> parameters, Map<String, Boolean> conditions) {
    static Scope of(Template template, PseudoParameters pseudo, Map<String, String> values) {
        var parameters = new HashMap<>(pseudo.values());
        template.parameters().forEach((name, parameter) -> {
            String value = values.get(name);
            parameters.put(name, value == null ? NullNode.getInstance() : parameter.value(value));
        });
        return new Scope(template, parameters, Conditions.decide(new Scope(template, parameters, Map.of())));
    }

    Scope withUnknownConditions() {
        return new Scope(template, parameters, Map.of());
    }

    boolean isDecided(@Nullable String condition) {
        return condition == null || conditions.containsKey(condition);
    }

    /** Whether a condition is absent, true or unknown. */
    boolean isActive(@Nullable String condition) {
        return condition == null || conditions.getOrDefault(condition, true);
    }

    boolean hasResource(String logicalId) {
        Template.Resource resource = template.resources().get(logicalId);
        return resource != null && isActive(resource.condition());
    }
}
