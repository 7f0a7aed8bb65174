package io.gantry.control.services.s3.api;

import io.gantry.common.wire.S3Binding;
import io.gantry.control.services.s3.core.ObjectData;
import java.time.Instant;
import java.util.Objects;
import org.jspecify.annotations.Nullable;
import software.amazon.awssdk.core.SdkField;
import software.amazon.awssdk.core.SdkPojo;

/** Reads and sets the members that many of S3's models have in common, by name. */
final class Members {
    private Members() {}

    static @Nullable String text(SdkPojo model, String name) {
        SdkField<?> field = field(model, name);
        Object value = field == null ? null : field.getValueOrDefault(model);
        return value instanceof Instant time
                ? S3Binding.HTTP_DATE.format(time)
                : value == null ? null : value.toString();
    }

    /** Does nothing if the model has no such member. */
    static <B extends SdkPojo> B set(B builder, String name, @Nullable Object value) {
        SdkField<?> field = field(builder, name);
        if (field != null) {
            field.set(builder, value);
        }
        return builder;
    }

    static <B extends SdkPojo> B checksum(B builder, ObjectData.@Nullable Checksum checksum) {
        return checksum == null
                ? builder
                : set(
                        set(builder, "ChecksumType", checksum.type()),
                        "Checksum" + checksum.algorithm(),
                        checksum.value());
    }

    /** The bucket or key that a request addresses; empty if it is missing. */
    static String target(SdkPojo request, String name) {
        return Objects.toString(text(request, name), Objects.toString(text(request, "Destination" + name), ""));
    }

    private static @Nullable SdkField<?> field(SdkPojo model, String name) {
        return model.sdkFields().stream()
                .filter(each -> each.memberName().equals(name))
                .findFirst()
                .orElse(null);
    }
}
