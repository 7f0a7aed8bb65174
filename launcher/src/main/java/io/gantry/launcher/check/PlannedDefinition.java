package io.gantry.launcher.check;

import io.gantry.control.services.cloudformation.template.Documents;
import io.gantry.control.services.cloudformation.template.Template;
import io.gantry.control.services.cloudformation.template.TemplateException;
import java.util.LinkedHashMap;
import java.util.stream.Stream;
import tools.jackson.databind.JsonNode;
import tools.jackson.databind.node.ArrayNode;
import tools.jackson.databind.node.ObjectNode;

/** Prepares task definitions for a {@link PlanRun}. A plan often does not know their containers. */
final class PlannedDefinition {
    private PlannedDefinition() {}

    /** Replaces the text of the containers with their list. Returns false if that has a stand-in. */
    static boolean parseContainers(ObjectNode values, Finding.Resource resource) {
        JsonNode text = values.path("container_definitions");
        if (text.isString()) {
            try {
                JsonNode containers = Documents.parse(text.asString(), Template.MAX_BYTES);
                removeNulls(containers);
                values.set("container_definitions", containers);
                MemberCheck.check("ecs:" + DefinitionCheck.OPERATION, values, resource);
                if (Stream.of("cpu", "memory")
                        .noneMatch(name -> values.path(name).isNull())) {
                    DefinitionCheck.validate(request(values), resource);
                }
                return true;
            } catch (TemplateException malformed) {
                resource.missing("container_definitions is not valid JSON", Advice.CORRECT);
            }
        }
        resource.undecided(
                "container_definitions is known only at deployment",
                "To check the containers now, save them with example values in a file of their own.");
        values.putArray("container_definitions").add(container(values, "stand-in"));
        return false;
    }

    /** Null means absent here, and unknown in the other arguments. */
    private static void removeNulls(JsonNode value) {
        if (value instanceof ObjectNode object) {
            object.removeNulls();
        }
        value.forEach(PlannedDefinition::removeNulls);
    }

    /** Volumes have only their names, and the execution role is taken to be there. */
    private static ObjectNode request(ObjectNode values) {
        ObjectNode request = values.objectNode()
                .put(
                        "family",
                        values.path("family").asString("").isEmpty()
                                ? "family"
                                : values.path("family").asString());
        if (values.has("execution_role_arn")) {
            request.put("executionRoleArn", "role");
        }
        request.set("containerDefinitions", values.get("container_definitions"));
        Stream.of("cpu", "memory", "network_mode", "requires_compatibilities", "pid_mode", "ipc_mode")
                .filter(values::hasNonNull)
                .forEach(name -> request.set(name.replace("_", ""), values.get(name)));
        ArrayNode volumes = request.putArray("volumes");
        values.path("volume")
                .forEach(volume ->
                        volumes.addObject().put("name", volume.path("name").asString("")));
        return request;
    }

    /** A request for a definition with the containers, ports and volumes that a service names. */
    static ObjectNode suiting(ObjectNode service) {
        ObjectNode request =
                service.objectNode().put("family", "stand-in").put("cpu", "256").put("memory", "512");
        if (service.has("network_configuration")) {
            request.put("networkMode", "awsvpc")
                    .putArray("requiresCompatibilities")
                    .add("FARGATE")
                    .add("EC2");
        }
        var containers = new LinkedHashMap<String, ObjectNode>();
        service.findParents("container_name").stream().distinct().forEach(each -> {
            ArrayNode ports = containers
                    .computeIfAbsent(each.path("container_name").asString(""), name -> container(service, name))
                    .withArrayProperty("portMappings");
            if (each.has("container_port") && !ports.findValues("containerPort").contains(each.get("container_port"))) {
                ports.addObject().set("containerPort", each.get("container_port"));
            }
        });
        ObjectNode other = container(service, "stand-in");
        int port = 60_000;
        for (JsonNode name : service.findValues("port_name")) {
            other.withArrayProperty("portMappings")
                    .addObject()
                    .put("containerPort", port++)
                    .set("name", name);
        }
        service.path("volume_configuration")
                .forEach(volume -> request.withArrayProperty("volumes")
                        .addObject()
                        .put("configuredAtLaunch", true)
                        .set("name", volume.path("name")));
        request.putArray("containerDefinitions").addAll(containers.values()).add(other);
        return request;
    }

    private static ObjectNode container(ObjectNode factory, String name) {
        return factory.objectNode().put("name", name).put("image", "image").put("memory", 16);
    }
}
