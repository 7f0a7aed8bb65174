package io.gantry.control.services.ecs.api.common;

import java.util.Set;
import java.util.function.Function;
import org.jspecify.annotations.Nullable;
import software.amazon.awssdk.core.SdkPojo;
import software.amazon.awssdk.services.ecs.model.EcsException;

/**
 * Builds validation errors for a container, in a task definition or in an override.
 *
 * @param path what stands before a member's name, such as {@code containerDefinitions.web.}
 */
public record ValidationErrors(String container, String path, Function<String, EcsException> error) {

    public static ValidationErrors ofDefinition(String container) {
        return new ValidationErrors(container, "containerDefinitions." + container + '.', ApiErrors::client);
    }

    public static ValidationErrors ofOverride(String container) {
        return new ValidationErrors(container, "overrides.containerOverrides." + container + '.', ApiErrors::invalid);
    }

    public EcsException invalid(String what) {
        return error.apply("Invalid setting for container '" + container + "'. " + what);
    }

    public EcsException unsupported(String member, Object value) {
        return Members.unsupported(path + member, value, error);
    }

    /** Rejects the unsupported members of the structure at {@code member}. */
    public void rejectAllBut(Set<String> supported, @Nullable SdkPojo owner, String member) {
        Members.rejectAllBut(supported, owner, path + member, error);
    }

    public void atLeast(String member, @Nullable Integer value, int min) {
        if (value != null && value < min) {
            throw invalid("'" + member + "' must be at least " + min + ".");
        }
    }

    public void within(String member, @Nullable Integer value, int min, int max) {
        if (value != null && (value < min || value > max)) {
            throw invalid("'" + member + "' must be between " + min + " and " + max + ".");
        }
    }

    public void absolute(String member, @Nullable String path) {
        if (path != null && !path.startsWith("/")) {
            throw invalid("'" + member + "' must be an absolute path: '" + path + "'.");
        }
    }
}
