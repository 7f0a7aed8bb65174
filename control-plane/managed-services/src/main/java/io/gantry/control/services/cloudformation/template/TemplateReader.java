package io.gantry.control.services.cloudformation.template;

import java.util.ArrayList;
import java.util.Collections;
import java.util.Iterator;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import java.util.function.BiFunction;
import java.util.regex.Pattern;
import org.jspecify.annotations.Nullable;
import tools.jackson.databind.JsonNode;
import tools.jackson.databind.node.ObjectNode;

/** Validates the structure of a document, and reads its sections. */
final class TemplateReader {
    private static final int MAX_RESOURCES = 500;
    private static final int MAX_DECLARATIONS = 200;
    private static final int MAX_CONDITIONS = 2_000;
    private static final Pattern LOGICAL_ID = Pattern.compile("[A-Za-z0-9]{1,255}");

    private final ObjectNode source;
    private final ObjectNode json;

    private TemplateReader(ObjectNode source, ObjectNode json) {
        this.source = source;
        this.json = json;
    }

    static Template read(JsonNode document, PseudoParameters pseudo, Map<String, String> values) {
        if (!(document instanceof ObjectNode source)) {
            throw TemplateException.format("unsupported structure.");
        }
        ObjectNode json = Transforms.apply(source);
        if (!Transforms.of(source).contains(Transforms.EXTENSIONS)) {
            return new TemplateReader(source, json).read();
        }
        Template head = new TemplateReader(
                        source,
                        json.objectNode().setAll(json).remove(Loops.SECTIONS).without("Rules"))
                .read();
        ObjectNode expanded = Loops.expand(json, Scope.of(head, pseudo, values));
        return expanded == null ? head : new TemplateReader(source, expanded).read();
    }

    private Template read() {

        Values.validateKeys(
                json,
                "/",
                "Invalid template property or properties",
                Set.of(
                        "AWSTemplateFormatVersion",
                        "Description",
                        "Transform",
                        "Metadata",
                        "Parameters",
                        "Rules",
                        "Mappings",
                        "Conditions",
                        "Resources",
                        "Outputs"));
        String version = Values.member(json, "AWSTemplateFormatVersion", "");
        if (version != null && !version.equals("2010-09-09")) {
            throw TemplateException.format(
                    "%s is not a supported value for AWSTemplateFormatVersion.".formatted(version));
        }
        var _ = Values.member(json, "Description", "");
        if (source.path("Resources").isEmpty()) {
            throw TemplateException.format("At least one Resources member must be defined.");
        }
        var _ = section("Mappings", MAX_DECLARATIONS, TemplateReader::mapping);
        var _ = section("Conditions", MAX_CONDITIONS, (_, condition) -> condition);
        var _ = section("Rules", MAX_DECLARATIONS, (name, rule) -> Values.object(rule, "/Rules/" + name));
        Map<String, Parameter> parameters = section("Parameters", MAX_DECLARATIONS, Parameter::read);
        return new Template(
                source,
                json,
                parameters,
                section("Resources", MAX_RESOURCES, this::resource),
                section("Outputs", MAX_DECLARATIONS, this::output));
    }

    private <T> Map<String, T> section(String name, int max, BiFunction<String, JsonNode, T> reader) {
        if (!json.hasNonNull(name)) {
            return Map.of();
        }
        ObjectNode section = Values.object(json.get(name), "/" + name);
        if (section.size() > max) {
            throw TemplateException.format("Number of %s, %d, is greater than maximum allowed, %d"
                    .formatted(name.toLowerCase(Locale.ROOT), section.size(), max));
        }
        validateValues(section, new ArrayList<>(List.of("", name)));
        var read = new LinkedHashMap<String, T>();
        for (var entry : section.properties()) {
            if (!LOGICAL_ID.matcher(entry.getKey()).matches()
                    && Set.of("Parameters", "Resources", "Outputs").contains(name)) {
                throw TemplateException.format(
                        "/" + name,
                        "The name %s is non alphanumeric, or longer than 255 characters.".formatted(entry.getKey()));
            }
            read.put(entry.getKey(), reader.apply(entry.getKey(), entry.getValue()));
        }
        return Collections.unmodifiableMap(read);
    }

    /** Rejects nulls and macros. */
    private static void validateValues(JsonNode value, List<String> path) {
        String key = path.getLast();
        if (key.startsWith("Fn::ForEach")) {
            throw needsExtensions(String.join("/", path));
        }
        if (key.equals("Fn::Transform")) {
            throw transform(String.join("/", path));
        }
        if (key.equals("Metadata") && path.size() == 4) {
            return;
        }
        if (value.isNull() && !key.equals("Fn::GetAZs")) {
            throw TemplateException.format(String.join("/", path), "'null' values are not allowed in templates");
        }
        Iterator<String> names = value.propertyNames().iterator();
        int index = 0;
        for (JsonNode child : value) {
            path.add(value.isObject() ? names.next() : String.valueOf(index++));
            validateValues(child, path);
            path.removeLast();
        }
    }

    static TemplateException needsExtensions(String place) {
        return TemplateException.format(place, "This function needs the transform " + Transforms.EXTENSIONS + '.');
    }

    static TemplateException transform(String place) {
        return TemplateException.format(
                place,
                "Gantry does not run this transform or macro. Deploy the processed template, which `aws cloudformation get-template --template-stage Processed` prints on AWS.");
    }

    private static JsonNode mapping(String name, JsonNode mapping) {
        String place = "/Mappings/" + name;
        for (var entry : Values.object(mapping, place).properties()) {
            var _ = Values.object(entry.getValue(), place + '/' + entry.getKey());
        }
        return mapping;
    }

    private Template.Resource resource(String id, JsonNode declaration) {
        String place = "/Resources/" + id;
        ObjectNode resource = Values.object(declaration, place);
        Values.validateKeys(
                resource,
                place,
                "Invalid template resource property",
                Set.of(
                        "Type",
                        "Properties",
                        "Condition",
                        "DependsOn",
                        "DeletionPolicy",
                        "UpdateReplacePolicy",
                        "Metadata",
                        "CreationPolicy",
                        "UpdatePolicy",
                        "Version",
                        "Description"));
        String type = Values.member(resource, "Type", place);
        if (type == null) {
            throw TemplateException.format(place, "Every Resources object must contain a Type member.");
        }
        if (json.path("Parameters").has(id)) {
            throw TemplateException.format(place, "A parameter has the same name; all logical ids must be unique.");
        }
        JsonNode after = resource.path("DependsOn");
        List<String> dependsOn = after.isMissingNode()
                ? List.of()
                : after.isValueNode()
                        ? List.of(after.asString())
                        : Objects.requireNonNull(Values.texts(after, place + "/DependsOn"));
        List<String> unknown = dependsOn.stream()
                .filter(other -> !json.path("Resources").has(other))
                .toList();
        if (!unknown.isEmpty()) {
            throw TemplateException.format(
                    "Unresolved resource dependencies %s in the Resources block of the template [%s/DependsOn]"
                            .formatted(unknown, place));
        }
        return new Template.Resource(id, type, condition(resource, place), dependsOn, resource);
    }

    private Template.Output output(String key, JsonNode declaration) {
        String place = "/Outputs/" + key;
        ObjectNode output = Values.object(declaration, place);
        Values.validateKeys(
                output, place, "Invalid outputs property", Set.of("Value", "Description", "Export", "Condition"));
        if (!output.has("Value")) {
            throw TemplateException.format(place, "Every Outputs member must contain a Value object");
        }
        if (output.has("Export") && !output.get("Export").has("Name")) {
            throw TemplateException.format(place, "Every Export must contain a Name member.");
        }
        return new Template.Output(key, Values.member(output, "Description", place), condition(output, place), output);
    }

    private @Nullable String condition(ObjectNode declaration, String place) {
        String name = Values.member(declaration, "Condition", place);
        if (name != null && !json.path("Conditions").has(name)) {
            throw TemplateException.format(place, "Unresolved condition dependency " + name);
        }
        return name;
    }
}
