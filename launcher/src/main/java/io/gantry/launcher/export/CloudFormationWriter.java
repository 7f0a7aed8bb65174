package io.gantry.launcher.export;

import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.function.Consumer;
import java.util.regex.Pattern;
import tools.jackson.core.util.DefaultIndenter;
import tools.jackson.core.util.DefaultPrettyPrinter;
import tools.jackson.core.util.Separators;
import tools.jackson.databind.json.JsonMapper;

/** Writes a graph as a template in JSON; pure. */
final class CloudFormationWriter {
    private static final int MAX_RESOURCES = 500;
    private static final int MAX_PARAMETERS = 200;
    private static final Pattern FUNCTION = Pattern.compile("Ref|Fn::.*");

    private CloudFormationWriter() {}

    static String write(Graph graph, Consumer<String> omit) {
        var parameters = new LinkedHashMap<String, Object>();
        for (Expression.Input input : graph.inputs()) {
            parameters.put(input.name(), value(parameter(input), input.name()));
        }
        var properties = new CloudFormationProperties(graph.resources(), omit);
        var resources = new LinkedHashMap<String, Object>();
        for (Resource resource : graph.resources()) {
            if (resource.kind().cloudFormation != null) {
                Struct declaration = Struct.EMPTY
                        .with("Type", resource.kind().cloudFormation)
                        .with("DependsOn", dependsOn(resource))
                        .with("Properties", properties.of(resource));
                resources.put(resource.name(), value(declaration, resource.name()));
            }
        }
        if (resources.size() > MAX_RESOURCES || parameters.size() > MAX_PARAMETERS) {
            throw unsupported("The cluster needs %d resources and %d parameters, and a template may have %d and %d"
                    .formatted(resources.size(), parameters.size(), MAX_RESOURCES, MAX_PARAMETERS));
        }
        Struct template = Struct.EMPTY
                .with("AWSTemplateFormatVersion", "2010-09-09")
                .with("Parameters", parameters)
                .with("Resources", resources);
        var printer = new DefaultPrettyPrinter(
                        Separators.createDefaultInstance().withObjectNameValueSpacing(Separators.Spacing.AFTER))
                .withArrayIndenter(new DefaultIndenter("  ", "\n"));
        return JsonMapper.shared().writer().with(printer).writeValueAsString(template.members()) + '\n';
    }

    private static Struct parameter(Expression.Input input) {
        return Struct.EMPTY
                .with("Type", "String")
                .with("Description", "An existing " + input.type())
                .with("Default", input.id());
    }

    private static List<String> dependsOn(Resource resource) {
        return resource.dependencies().stream()
                .filter(each -> each.kind().cloudFormation != null)
                .map(Resource::name)
                .toList();
    }

    private static Object value(Object value, String place) {
        return switch (value) {
            case Expression.Input input -> Map.of("Ref", input.name());
            case Expression.Reference(var _, var name, var attribute) ->
                attribute.cloudFormation.equals("Ref")
                        ? Map.of("Ref", name)
                        : Map.of("Fn::GetAtt", List.of(name, attribute.cloudFormation));
            case Expression.Join join -> Map.of("Fn::Join", List.of("", value(join.parts(), place)));
            case Expression.Json json -> value(json.document(), place);
            case Struct struct -> value(struct.members(), place);
            case List<?> list -> list.stream().map(item -> value(item, place)).toList();
            case Map<?, ?> map -> {
                var object = new LinkedHashMap<Object, Object>();
                map.forEach((key, member) -> {
                    if (map.size() == 1 && FUNCTION.matcher(key.toString()).matches()) {
                        throw unsupported("%s has the key %s, which CloudFormation would take for a function"
                                .formatted(place, key));
                    }
                    object.put(value(key, place), value(member, place + '.' + key));
                });
                yield object;
            }
            // Dynamic references are resolved after functions, so no Fn::Join can escape one.
            case String text
            when text.contains("{{resolve:") ->
                throw unsupported(place + " contains the text {{resolve:, which CloudFormation would replace");
            default -> value;
        };
    }

    private static ExportException unsupported(String reason) {
        return new ExportException(reason + ". Use --format terraform.");
    }
}
