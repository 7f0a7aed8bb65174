package io.gantry.control.services.ecs.api.common;

import java.util.Set;
import java.util.function.Function;
import org.jspecify.annotations.Nullable;
import software.amazon.awssdk.core.SdkPojo;
import software.amazon.awssdk.services.ecs.model.EcsException;

/**
 * How to complain about the setting of a container, in a definition or in an override of it.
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

    public EcsException wrong(String what) {
        return error.apply("Invalid setting for container '" + container + "'. " + what);
    }

    public EcsException unsupported(String member, Object value) {
        return Members.unsupported(path + member, value, error);
    }

    /** Refuses what nothing would act on, in a structure at {@code member}. */
    public void refuseAllBut(Set<String> supported, @Nullable SdkPojo owner, String member) {
        Members.refuseAllBut(supported, owner, path + member, error);
    }

    public void atLeast(String member, @Nullable Integer value, int least) {
        if (value != null && value < least) {
            throw wrong("'" + member + "' must be at least " + least + ".");
        }
    }

    public void within(String member, @Nullable Integer value, int least, int most) {
        if (value != null && (value < least || value > most)) {
            throw wrong("'" + member + "' must be between " + least + " and " + most + ".");
        }
    }

    public void absolute(String member, @Nullable String path) {
        if (path != null && !path.startsWith("/")) {
            throw wrong("'" + member + "' must be an absolute path: '" + path + "'.");
        }
    }
}
