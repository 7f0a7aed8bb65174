package io.gantry.control.services.cloudformation.resource;

import java.util.Locale;
import tools.jackson.databind.JsonNode;
import tools.jackson.databind.node.JsonNodeFactory;
import tools.jackson.databind.node.ObjectNode;
import tools.jackson.databind.node.StringNode;

/**
 * Stands in for a resource that is not created. Its stored properties mark it, so it stays skipped when the settings
 * change.
 */
public final class SkippedResource {
    /** Its only property and attribute. */
    public static final String REASON = "gantry:Skipped";

    private static final String ID_PREFIX = "skipped-";

    public static final ResourceHandler HANDLER = ResourceHandler.of("Skipped")
            .properties(REASON)
            .create(context -> {
                context.setAttribute(REASON, context.properties().required(REASON));
                return ID_PREFIX + context.stack().logicalId().toLowerCase(Locale.ROOT);
            })
            .build();

    private SkippedResource() {}

    public static ObjectNode properties(String reason) {
        return JsonNodeFactory.instance.objectNode().put(REASON, reason);
    }

    /** A value of the form that the attribute's name suggests, which names nothing. */
    public static JsonNode attribute(String type, String physicalId, String name) {
        String service = type.toLowerCase(Locale.ROOT).replaceFirst("^.*?::(\\w*).*", "$1");
        String kind = name.toLowerCase(Locale.ROOT);
        if (kind.endsWith("arn")) {
            return StringNode.valueOf(placeholderArn(type, physicalId, service));
        }
        if (kind.endsWith("port")) {
            return StringNode.valueOf("1");
        }
        return StringNode.valueOf(
                kind.matches(".*(address|domainname|endpoint)") ? physicalId + ".invalid" : physicalId);
    }

    private static String placeholderArn(String type, String physicalId, String service) {
        return "arn:aws:%s:us-east-1:000000000000:%s:%s"
                .formatted(service, type.substring(type.lastIndexOf(':') + 1).toLowerCase(Locale.ROOT), physicalId);
    }

    /** Whether an ARN is the {@link #attribute} of a skipped resource. */
    public static boolean isArn(String text) {
        return text.matches("arn:aws:\\w+:us-east-1:0{12}:\\w+:" + ID_PREFIX + "[a-z0-9]+");
    }
}
