package io.gantry.common.wire;

import java.time.Instant;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;
import software.amazon.awssdk.core.SdkBytes;
import software.amazon.awssdk.core.SdkField;
import software.amazon.awssdk.core.SdkPojo;

/**
 * Reads the model's {@code sensitive} trait. The SDK shows it only in {@code toString}, so an object with a sample
 * value is printed; a caller's value, which could imitate the marker, never is.
 */
final class SensitiveTrait {
    private static final String MARKER = "=*** sensitive data redacted ***";

    private SensitiveTrait() {}

    static boolean isOn(Shape.Structure owner, SdkField<?> field) {
        SdkPojo builder = owner.newBuilder();
        field.set(builder, sample(field));
        String text = Shape.Structure.build(builder).toString().toLowerCase(Locale.ROOT);
        String member = field.memberName().toLowerCase(Locale.ROOT) + MARKER;
        return text.contains('(' + member) || text.contains(' ' + member);
    }

    private static @Nullable Object sample(SdkField<?> field) {
        Class<?> type = field.marshallingType().getTargetClass();
        if (type == SdkPojo.class) {
            return Shape.Structure.build(field.constructor().get());
        }
        return Stream.of("", 0, 0L, 0f, 0d, false, Instant.EPOCH, SdkBytes.fromUtf8String(""), List.of(), Map.of())
                .filter(type::isInstance)
                .findFirst()
                .orElse(null);
    }
}
