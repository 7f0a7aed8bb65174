package io.gantry.control.services.cloudformation.template;

import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.function.Function;
import org.jspecify.annotations.Nullable;
import tools.jackson.databind.JsonNode;
import tools.jackson.databind.node.ObjectNode;

/**
 * A parsed template whose structure and references are valid. Maps keep the template's order. The JSON nodes are shared
 * and must not be changed. Every method throws {@link TemplateException}.
 *
 * @param source the whole document, with short tags in their long form
 * @param json the same after its transforms. Until it is bound, a template that loops over a parameter has no
 *     conditions, resources or outputs
 */
public record Template(
        ObjectNode source,
        ObjectNode json,
        Map<String, Parameter> parameters,
        Map<String, Resource> resources,
        Map<String, Output> outputs) {
    public static final int MAX_BYTES = 1024 * 1024;

    /** A resource as it is written. */
    public record Resource(
            String logicalId, String type, @Nullable String condition, List<String> dependsOn, ObjectNode json) {}

    /** An output as it is written. */
    public record Output(
            String key,
            @Nullable String description,
            @Nullable String condition,
            ObjectNode json) {}

    /** Parses JSON or YAML. */
    public static Template parse(String body) {
        return of(Documents.parse(body, MAX_BYTES));
    }

    /** Validates a document that {@link Documents} has parsed. */
    public static Template of(JsonNode document) {
        Template template = TemplateReader.read(document, PseudoParameters.UNKNOWN, Map.of());
        BoundTemplate.validateReferences(template);
        return template;
    }

    public @Nullable String description() {
        return json.has("Description") ? json.get("Description").asString() : null;
    }

    /** The value of every parameter: the given one or the default, validated. */
    public Map<String, String> parameterValues(Map<String, String> given) {
        List<String> unknown = given.keySet().stream()
                .filter(name -> !parameters.containsKey(name))
                .sorted()
                .toList();
        if (!unknown.isEmpty()) {
            throw new TemplateException("Parameters: %s do not exist in the template".formatted(unknown));
        }
        var values = new LinkedHashMap<String, String>();
        var missing = new ArrayList<String>();
        for (Parameter parameter : parameters.values()) {
            String value = given.containsKey(parameter.name()) ? given.get(parameter.name()) : parameter.defaultValue();
            if (value == null) {
                missing.add(parameter.name());
            } else {
                parameter.validate(value);
                values.put(parameter.name(), value);
            }
        }
        if (!missing.isEmpty()) {
            throw new TemplateException("Parameters: %s must have values".formatted(missing));
        }
        return values;
    }

    /**
     * The same values, with those of SSM types replaced by what Parameter Store holds.
     *
     * @param parameterStore the value for a name; null if there is none
     */
    public Map<String, String> resolveSsm(
            Map<String, String> values, Function<String, @Nullable String> parameterStore) {
        var resolved = new LinkedHashMap<>(values);
        var missing = new ArrayList<String>();
        for (Parameter parameter : parameters.values()) {
            String name = values.get(parameter.name());
            if (name != null && parameter.type().startsWith("AWS::SSM::")) {
                String value = parameterStore.apply(name);
                if (value == null) {
                    missing.add(name);
                } else if (parameter.isSsmValue()) {
                    resolved.put(parameter.name(), value);
                }
            }
        }
        if (!missing.isEmpty()) {
            throw new TemplateException(
                    "Unable to fetch parameters %s from parameter store for this account.".formatted(missing));
        }
        return resolved;
    }

    /**
     * Decides the conditions, and with them the resources and their dependencies.
     *
     * @param values from {@link #resolveSsm}; a parameter without one is unknown
     */
    public BoundTemplate bind(PseudoParameters pseudo, Map<String, String> values) {
        Template expanded = hasExtensions() ? TemplateReader.read(source, pseudo, values) : this;
        if (!expanded.json.has("Resources")) {
            throw TemplateException.format(
                    "The collection of each Fn::ForEach must be a list that the parameters decide; give each of them a value.");
        }
        return BoundTemplate.of(expanded, pseudo, values);
    }

    boolean hasExtensions() {
        return Transforms.of(source).contains(Transforms.EXTENSIONS);
    }
}
