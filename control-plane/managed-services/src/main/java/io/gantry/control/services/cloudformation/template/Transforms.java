package io.gantry.control.services.cloudformation.template;

import java.util.List;
import java.util.Set;
import java.util.stream.Stream;
import tools.jackson.databind.JsonNode;
import tools.jackson.databind.node.ObjectNode;

/** Applies those of AWS's transforms that need no parameters; {@link Loops} has the rest. */
public final class Transforms {
    static final String EXTENSIONS = "AWS::LanguageExtensions";
    private static final String SERVERLESS = "AWS::Serverless-2016-10-31";
    private static final String BLUE_GREEN = "AWS::CodeDeployBlueGreen";

    private Transforms() {}

    /** The transforms that a document declares. */
    public static List<String> of(JsonNode document) {
        JsonNode declared = document.path("Transform");
        return (declared.isArray() || declared.isMissingNode() ? declared.valueStream() : Stream.of(declared))
                .map(each -> (each.isObject() ? each.path("Name") : each).asString(""))
                .toList();
    }

    static ObjectNode apply(ObjectNode source) {
        ObjectNode json = source.objectNode().setAll(source);
        List<String> names = of(source);
        if (Set.copyOf(names).size() < names.size()) {
            throw TemplateException.format("/Transform", "A transform is listed twice.");
        }
        for (String name : names) {
            switch (name) {
                case EXTENSIONS -> {}
                case BLUE_GREEN -> json.remove("Hooks");
                case SERVERLESS -> {
                    json.remove("Globals");
                    JsonNode resources = source.path("Resources").deepCopy();
                    Values.members(resources).forEach(Transforms::nestApplication);
                    json.set("Resources", resources);
                }
                default -> throw TemplateReader.transform("/Transform");
            }
        }
        return json;
    }

    private static void nestApplication(String id, JsonNode declared) {
        if (declared instanceof ObjectNode resource
                && resource.path("Type").asString("").equals("AWS::Serverless::Application")) {
            String place = "/Resources/" + id + "/Properties";
            ObjectNode properties = Values.object(resource.path("Properties"), place);
            JsonNode location = properties.remove("Location");
            if (location == null || location.has("ApplicationId")) {
                throw TemplateException.format(
                        place, "Location must be the URL of a template; Gantry has no application repository.");
            }
            properties.set("TemplateURL", location);
            resource.put("Type", "AWS::CloudFormation::Stack");
        }
    }

    /** An update replaces a task set once the new one is steady, which keeps only the promise of AllAtOnce. */
    public static void validateUpdate(Template template) {
        for (JsonNode hook : template.source().path("Hooks")) {
            if (!hook.at("/Properties/TrafficRoutingConfig/Type")
                            .asString("AllAtOnce")
                            .equals("AllAtOnce")
                    || !hook.at("/Properties/LifecycleEventHooks").isEmpty()) {
                throw TemplateException.format(
                        "/Hooks",
                        "Gantry cannot update a stack whose blue/green hook shifts traffic gradually or has LifecycleEventHooks. Remove those, or use a deployment strategy of ECS.");
            }
        }
    }
}
