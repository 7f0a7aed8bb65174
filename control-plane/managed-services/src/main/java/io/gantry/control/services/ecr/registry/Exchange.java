package io.gantry.control.services.ecr.registry;

import io.gantry.common.wire.HttpRequest;
import io.gantry.control.services.ecr.store.OpenRepository;
import java.io.InputStream;
import java.net.URLDecoder;
import java.nio.charset.StandardCharsets;
import java.util.Objects;
import org.jspecify.annotations.Nullable;

/** An authorized request about a repository. */
record Exchange(HttpRequest head, InputStream body, Route route, OpenRepository repository) {
    @Nullable String parameter(String name) {
        return parameter(head, name);
    }

    /** The first value of a query parameter, or null. */
    static @Nullable String parameter(HttpRequest head, String name) {
        for (String pair : Objects.requireNonNullElse(head.query(), "").split("&", -1)) {
            if (pair.startsWith(name + '=')) {
                try {
                    return URLDecoder.decode(pair.substring(name.length() + 1), StandardCharsets.UTF_8);
                } catch (IllegalArgumentException malformed) {
                    throw new RegistryError(400, "UNSUPPORTED", "The parameter %s is not URL-encoded".formatted(name));
                }
            }
        }
        return null;
    }
}
