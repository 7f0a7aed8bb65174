package io.gantry.control.aws;

import java.util.List;
import org.jspecify.annotations.Nullable;
import software.amazon.awssdk.core.SdkField;
import software.amazon.awssdk.core.SdkPojo;
import software.amazon.awssdk.core.traits.ListTrait;
import software.amazon.awssdk.core.util.SdkAutoConstructList;
import software.amazon.awssdk.utils.builder.Buildable;

/** Copies between SDK models whose members have the same names, such as a request and its result. */
public final class ModelCopy {
    private ModelCopy() {}

    /** Sets those members of a builder that are set in the source, and returns the builder. */
    public static <B extends SdkPojo> B into(B builder, SdkPojo source) {
        for (SdkField<?> field : builder.sdkFields()) {
            Object value = RequestMembers.valueOf(source, field.memberName());
            if (value != null && !(value instanceof SdkAutoConstructList)) {
                field.set(builder, converted(field, value));
            }
        }
        return builder;
    }

    private static @Nullable Object converted(SdkField<?> field, @Nullable Object value) {
        return switch (value) {
            case null -> null;
            case SdkPojo nested -> ((Buildable) into(field.constructor().get(), nested)).build();
            case List<?> list ->
                list.stream()
                        .map(each -> converted(
                                field.getRequiredTrait(ListTrait.class).memberFieldInfo(), each))
                        .toList();
            default -> value;
        };
    }
}
