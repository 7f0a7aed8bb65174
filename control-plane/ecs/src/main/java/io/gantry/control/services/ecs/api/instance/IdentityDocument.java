package io.gantry.control.services.ecs.api.instance;

import io.gantry.control.services.ecs.api.common.ApiErrors;
import io.gantry.control.services.ecs.core.state.Worker;
import java.util.Map;
import java.util.TreeMap;
import org.jspecify.annotations.Nullable;
import tools.jackson.core.JacksonException;
import tools.jackson.databind.JsonNode;
import tools.jackson.databind.json.JsonMapper;

/**
 * Derives placement attributes from an EC2 instance identity document. Amazon's agent forwards the document unread, and
 * leaves this to ECS.
 */
final class IdentityDocument {
    private static final JsonMapper JSON = new JsonMapper();
    private static final Map<String, String> ATTRIBUTES = Map.of(
            "availabilityZone", "ecs.availability-zone",
            "instanceType", "ecs.instance-type",
            "imageId", "ecs.ami-id",
            "instanceId", Worker.INSTANCE_ID_ATTRIBUTE);

    private IdentityDocument() {}

    /** The attributes by name; none for hosts outside EC2. */
    static Map<String, String> attributes(@Nullable String document) {
        var attributes = new TreeMap<String, String>();
        if (document == null || document.isBlank()) {
            return attributes;
        }
        JsonNode read = read(document);
        ATTRIBUTES.forEach((member, attribute) -> {
            String value = read.path(member).asString("");
            if (!value.isEmpty()) {
                attributes.put(attribute, value);
            }
        });
        return attributes;
    }

    private static JsonNode read(String document) {
        try {
            return JSON.readTree(document);
        } catch (JacksonException malformed) {
            throw ApiErrors.client("The instance identity document is not a JSON document.");
        }
    }
}
