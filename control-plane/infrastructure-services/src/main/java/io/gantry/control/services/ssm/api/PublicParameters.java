package io.gantry.control.services.ssm.api;

import java.util.regex.Pattern;
import org.jspecify.annotations.Nullable;

/** Stands in for the parameters under {@code /aws/service} that templates for ECS read. */
final class PublicParameters {
    /** Workers are not launched from images, so any well-formed id serves. */
    private static final String IMAGE_ID = "ami-00000000000000000";

    private static final String IMAGE_ID_NAMES =
            "ami-(amazon-linux|windows)-latest/[\\w.-]+|debian/release/.+/(amd|arm)64|.+/(image_id|ami-id)";
    private static final Pattern IMAGE = Pattern.compile("/aws/service/(" + IMAGE_ID_NAMES + ")");
    private static final Pattern ECS_IMAGE = Pattern.compile("/aws/service/ecs/optimized-ami/[\\w./-]+");
    private static final Pattern FLUENT_BIT = Pattern.compile("/aws/service/aws-for-fluent-bit/([\\w.-]+)");

    private PublicParameters() {}

    /** The value of a public parameter; null for any other name. */
    static @Nullable String valueOf(String name) {
        if (IMAGE.matcher(name).matches()) {
            return IMAGE_ID;
        }
        if (ECS_IMAGE.matcher(name).matches()) {
            return name.endsWith("/image_name")
                    ? "gantry"
                    : "{\"image_id\":\"%s\",\"image_name\":\"gantry\"}".formatted(IMAGE_ID);
        }
        var tag = FLUENT_BIT.matcher(name);
        return tag.matches() ? "public.ecr.aws/aws-observability/aws-for-fluent-bit:" + tag.group(1) : null;
    }
}
