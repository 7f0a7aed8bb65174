package io.gantry.control.services.cloudformation.types;

import io.gantry.control.services.cloudformation.resource.ResourceContext;
import io.gantry.control.services.cloudformation.resource.ResourceException;
import io.gantry.control.services.cloudformation.resource.ResourceHandler;
import java.nio.charset.StandardCharsets;
import java.time.Duration;
import java.util.List;
import java.util.Objects;
import java.util.UUID;
import org.jspecify.annotations.Nullable;
import tools.jackson.core.JacksonException;
import tools.jackson.databind.JsonNode;
import tools.jackson.databind.json.JsonMapper;
import tools.jackson.databind.node.JsonNodeFactory;
import tools.jackson.databind.node.ObjectNode;

/** Custom resources, which follow CloudFormation's protocol with a function or a webhook. */
final class CustomTypes {
    static final String RESOURCE = "AWS::CloudFormation::CustomResource";
    static final String FUNCTION = "AWS::Lambda::Function";

    private static final int MAX_TIMEOUT_SECONDS = 3600;
    private static final int MAX_ID_LENGTH = 1024;

    private CustomTypes() {}

    static List<ResourceHandler> all() {
        return List.of(resource());
    }

    private static ResourceHandler resource() {
        return ResourceHandler.of(RESOURCE)
                .properties("*")
                .notReplacedBy("ServiceToken")
                .attributes("*")
                .create(context -> {
                    var _ = timeout(context);
                    context.providers().validate(context.properties().required("ServiceToken"));
                    return context.token();
                })
                .stable(CustomTypes::isStable)
                .deleted(CustomTypes::isDeleted)
                .build();
    }

    private static boolean isStable(ResourceContext context) {
        if (context.isUpdate() && context.changed("ServiceToken")) {
            throw new ResourceException("Modifying service token is not allowed.");
        }
        ObjectNode request = request(context, context.isUpdate() ? "Update" : "Create");
        if (context.isUpdate()) {
            request.set("OldResourceProperties", asText(context.previous().json()));
        }
        JsonNode response = poll(context, request);
        if (response == null) {
            return false;
        }
        String id = response.path("PhysicalResourceId").asString("");
        boolean validId = !id.isEmpty() && id.length() <= MAX_ID_LENGTH;
        if (validId && !context.isUpdate()) {
            // The Delete that rolls a failed creation back names this id.
            context.setId(id);
        }
        requireSuccess(response);
        if (!validId) {
            throw new ResourceException("Invalid PhysicalResourceId");
        }
        context.setId(id);
        context.attributes().removeAll();
        if (response.get("Data") instanceof ObjectNode data) {
            context.attributes().setAll(data);
            if (response.path("NoEcho").asBoolean(false)) {
                context.attributes().putNull(ResourceContext.NO_ECHO);
            }
        }
        return true;
    }

    private static boolean isDeleted(ResourceContext context) {
        JsonNode response = poll(context, request(context, "Delete"));
        if (response != null) {
            requireSuccess(response);
        }
        return response != null;
    }

    private static ObjectNode request(ResourceContext context, String type) {
        ObjectNode request = JsonNodeFactory.instance
                .objectNode()
                .put("RequestType", type)
                .put(
                        "RequestId",
                        UUID.nameUUIDFromBytes((type + context.token()).getBytes(StandardCharsets.UTF_8))
                                .toString())
                .put("ServiceToken", context.properties().required("ServiceToken"))
                .put("StackId", context.stack().id())
                .put("LogicalResourceId", context.stack().logicalId())
                .put("ResourceType", context.type())
                .set("ResourceProperties", asText(context.properties().json()));
        return type.equals("Create") ? request : request.put("PhysicalResourceId", context.id());
    }

    private static @Nullable JsonNode poll(ResourceContext context, ObjectNode request) {
        String response =
                context.providers().poll(context.properties().required("ServiceToken"), request, timeout(context));
        context.until(
                response != null,
                () -> "Waiting for %s to send its response. Its log may say why it has not."
                        .formatted(context.properties().required("ServiceToken")));
        try {
            return response == null ? null : JsonMapper.shared().readTree(response);
        } catch (JacksonException malformed) {
            throw new ResourceException("The response of the custom resource is not JSON.");
        }
    }

    private static Duration timeout(ResourceContext context) {
        int seconds = Objects.requireNonNullElse(context.properties().integer("ServiceTimeout"), MAX_TIMEOUT_SECONDS);
        if (seconds < 1 || seconds > MAX_TIMEOUT_SECONDS) {
            throw new ResourceException("The property ServiceTimeout must be from 1 to 3600.");
        }
        return Duration.ofSeconds(seconds);
    }

    private static boolean succeeded(JsonNode response) {
        return response.path("Status").asString("").equals("SUCCESS");
    }

    private static void requireSuccess(JsonNode response) {
        if (!succeeded(response)) {
            throw new ResourceException(
                    response.path("Status").asString("").equals("FAILED")
                            ? "Received response status [FAILED] from custom resource. Message returned: "
                                    + response.path("Reason").asString("")
                            : "The Status in the response of the custom resource must be SUCCESS or FAILED.");
        }
    }

    /** CloudFormation passes numbers and booleans as text. */
    private static JsonNode asText(JsonNode value) {
        if (value instanceof ObjectNode object) {
            ObjectNode copy = object.objectNode();
            object.properties().forEach(entry -> copy.set(entry.getKey(), asText(entry.getValue())));
            return copy;
        }
        if (value.isArray()) {
            return JsonNodeFactory.instance
                    .arrayNode()
                    .addAll(value.valueStream().map(CustomTypes::asText).toList());
        }
        return value.isNull() ? value : JsonNodeFactory.instance.stringNode(value.asString());
    }
}
