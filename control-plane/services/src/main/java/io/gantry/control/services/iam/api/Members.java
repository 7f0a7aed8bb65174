package io.gantry.control.services.iam.api;

import io.gantry.common.check.Check;
import io.gantry.control.aws.RequestMembers;
import java.util.List;
import org.jspecify.annotations.Nullable;
import software.amazon.awssdk.core.SdkPojo;

/** Accesses the members that many of IAM's models share, by name. */
final class Members {
    private Members() {}

    /** The value of a member; null if it is not set or the model lacks it. */
    static @Nullable Object get(SdkPojo model, String name) {
        return RequestMembers.valueOf(model, name);
    }

    static @Nullable String text(SdkPojo model, String name) {
        return (String) get(model, name);
    }

    /** The elements of a list, without nulls. */
    static <T> List<T> list(SdkPojo model, String name, Class<T> element) {
        return get(model, name) instanceof List<?> values
                ? values.stream().filter(element::isInstance).map(element::cast).toList()
                : List.of();
    }

    static void set(SdkPojo builder, String name, @Nullable Object value) {
        Check.present(builder.sdkFieldNameToField().get(name), name).set(builder, value);
    }
}
