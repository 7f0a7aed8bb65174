package io.gantry.control.services.ecs.api.common;

import io.gantry.control.aws.RequestMembers;
import java.util.Set;
import java.util.function.Function;
import org.jspecify.annotations.Nullable;
import software.amazon.awssdk.core.SdkField;
import software.amazon.awssdk.core.SdkPojo;
import software.amazon.awssdk.services.ecs.model.EcsException;

/** Rejects request members that are not supported, so that none is silently ignored. */
public final class Members {

    private Members() {}

    /**
     * Throws if a member is set that is not among those supported. Empty values, such as false or an empty list, are
     * accepted.
     *
     * @param path what stands before the member's name in the error, such as {@code overrides.}
     */
    public static void rejectAllBut(
            Set<String> supported, @Nullable SdkPojo owner, String path, Function<String, EcsException> error) {
        if (owner == null) {
            return;
        }
        for (SdkField<?> field : owner.sdkFields()) {
            String name = field.locationName();
            if (!supported.contains(name) && !isEmpty(field.getValueOrDefault(owner))) {
                throw unsupported(path + name, error);
            }
        }
    }

    public static EcsException unsupported(String member, Function<String, EcsException> error) {
        return error.apply("'" + member + "' is not supported.");
    }

    /** For a member of which only some values are supported. */
    public static EcsException unsupported(String member, Object value, Function<String, EcsException> error) {
        return error.apply("'" + member + "' with value '" + value + "' is not supported.");
    }

    /** Whether a value is empty, such as false or a structure without any members. */
    public static boolean isEmpty(@Nullable Object value) {
        return RequestMembers.isEmpty(value);
    }

    /** Throws if one of these members is set. */
    public static void reject(SdkPojo owner, String path, Function<String, EcsException> error, String... names) {
        for (String name : names) {
            if (!isEmpty(RequestMembers.valueOf(owner, name))) {
                throw unsupported(path + name, error);
            }
        }
    }
}
