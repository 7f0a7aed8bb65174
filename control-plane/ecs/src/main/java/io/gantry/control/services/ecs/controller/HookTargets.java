package io.gantry.control.services.ecs.controller;

import io.gantry.control.aws.FunctionArns;
import java.net.URI;
import java.net.URISyntaxException;
import java.util.Map;
import org.jspecify.annotations.Nullable;

/**
 * Resolves the URL of a hook: its own or, if it names a function, the one configured for that function.
 *
 * @param functions addresses by the names of functions
 */
public record HookTargets(Map<String, URI> functions) {

    public HookTargets {
        functions = Map.copyOf(functions);
    }

    /** The address of a hook; null if none is configured. */
    public @Nullable URI address(@Nullable String target) {
        if (target == null) {
            return null;
        }
        if (target.startsWith("arn:")) {
            String name = FunctionArns.name(target);
            return name == null ? null : functions.get(name);
        }
        try {
            return new URI(target);
        } catch (URISyntaxException notAnAddress) {
            return null;
        }
    }
}
