package io.gantry.launcher.check;

import io.gantry.control.services.cloudformation.resource.Properties;
import io.gantry.control.services.cloudformation.resource.ResourceException;
import io.gantry.control.services.ecs.api.definition.TaskDefinitionRules;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;
import software.amazon.awssdk.awscore.exception.AwsServiceException;
import software.amazon.awssdk.core.SdkField;
import software.amazon.awssdk.services.ecs.model.RegisterTaskDefinitionRequest;
import software.amazon.awssdk.services.ecs.model.TaskDefinition;
import tools.jackson.databind.JsonNode;
import tools.jackson.databind.node.ArrayNode;
import tools.jackson.databind.node.JsonNodeFactory;
import tools.jackson.databind.node.ObjectNode;

/** Checks task definitions with the validation of RegisterTaskDefinition. */
final class DefinitionCheck {
    static final String OPERATION = "RegisterTaskDefinition";

    /** Members whose value is often known only at deployment, and on which no other rule depends. */
    private static final Map<String, String> STAND_INS = Map.ofEntries(
            Map.entry("family", "family"),
            Map.entry("image", "image"),
            Map.entry("value", "value"),
            Map.entry("valuefrom", "/parameter"),
            Map.entry("taskrolearn", "role"),
            Map.entry("executionrolearn", "role"),
            Map.entry("awslogs-group", "group"),
            Map.entry("awslogs-region", "us-east-1"),
            Map.entry("awslogs-stream-prefix", "prefix"),
            Map.entry("filesystemid", "fs-0123456789abcdef0"),
            Map.entry("accesspointid", "fsap-0123456789abcdef0"));

    private DefinitionCheck() {}

    /**
     * The input of register-task-definition, the output of describe-task-definition, or a list of containers as
     * Terraform takes it; null for anything else.
     */
    static @Nullable List<Finding> checkFile(JsonNode document) {
        if (document.path(0).has("name") && document.path(0).has("image")) {
            // The task's own settings are elsewhere; these allow any container.
            return checkFile(JsonNodeFactory.instance
                    .objectNode()
                    .put("family", "containers")
                    .put("memory", "1048576")
                    .put("executionRoleArn", "role")
                    .set("volumes", mountedVolumes(document))
                    .set("containerDefinitions", document));
        }
        JsonNode definition = document.path("taskDefinition").isObject() ? document.get("taskDefinition") : document;
        if (!(definition instanceof ObjectNode request)
                || request.propertyNames().stream().noneMatch("containerDefinitions"::equalsIgnoreCase)) {
            return null;
        }
        var resource = new Finding.Resource(request.path("family").asString(""), "task definition");
        List<String> known = Stream.concat(
                        RegisterTaskDefinitionRequest.builder().sdkFields().stream(),
                        TaskDefinition.builder().sdkFields().stream())
                .map(SdkField::locationName)
                .toList();
        request.propertyNames().stream()
                .filter(name -> !known.contains(name))
                .forEach(name -> resource.missing("The property %s is not known.".formatted(name), Advice.CORRECT));
        MemberCheck.check("ecs:" + OPERATION, request, resource);
        validate(request, resource);
        return resource.findings();
    }

    private static ArrayNode mountedVolumes(JsonNode containers) {
        ArrayNode volumes = JsonNodeFactory.instance.arrayNode();
        containers.findValues("sourceVolume").stream()
                .distinct()
                .forEach(name -> volumes.addObject().set("name", name));
        return volumes;
    }

    /** Validates a definition in which null is an unknown value, if enough of it is known. */
    static void validatePartial(ObjectNode definition, Finding.Resource resource) {
        ObjectNode request = definition.deepCopy().without("Tags");
        if (fillUnknown(request)) {
            validate(request, resource);
        }
    }

    private static boolean fillUnknown(JsonNode value) {
        if (value instanceof ObjectNode object) {
            for (String name : List.copyOf(object.propertyNames())) {
                String standIn = STAND_INS.get(name.toLowerCase(Locale.ROOT));
                if (standIn != null && object.get(name).isNull()) {
                    object.put(name, standIn);
                }
            }
        }
        return !value.isNull() && value.valueStream().allMatch(DefinitionCheck::fillUnknown);
    }

    /** The server names only the first problem, which an earlier finding has named already. */
    static void validate(ObjectNode request, Finding.Resource resource) {
        if (resource.hasMissing()) {
            return;
        }
        try {
            var _ = TaskDefinitionRules.check(Properties.of(request)
                    .into(RegisterTaskDefinitionRequest.builder())
                    .build());
        } catch (ResourceException wrongType) {
            resource.missing(String.valueOf(wrongType.getMessage()), Advice.CORRECT);
        } catch (AwsServiceException rejected) {
            resource.missing(String.valueOf(rejected.getMessage()), Advice.CORRECT);
        }
    }
}
