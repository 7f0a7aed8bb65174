package io.gantry.worker.docker.image;

import java.util.Locale;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/**
 * A mirror from which the images of a registry are pulled.
 *
 * @param registry host and port
 * @param mirror host and port, and perhaps a path that precedes each repository
 */
public record RegistryMirror(String registry, String mirror) {
    private static final String HOST = "[a-zA-Z0-9][a-zA-Z0-9.-]*(?::[0-9]{1,5})?";
    private static final Pattern FORM = Pattern.compile(
            "(?:https?://)?(%s)/?\\s*=\\s*(?:https?://)?(%s(?:/[a-z0-9][a-z0-9._/-]*?)?)/?".formatted(HOST, HOST));

    /** Parses {@code REGISTRY=MIRROR}; throws {@link IllegalArgumentException}. */
    public static RegistryMirror parse(String text) {
        Matcher parts = FORM.matcher(text.strip());
        if (!parts.matches()
                || !Stream.of(parts.group(1), parts.group(2))
                        .allMatch(each -> each.matches("(localhost|[^/]*[.:][^/]*)(/.*)?"))) {
            throw new IllegalArgumentException(
                    "expected REGISTRY=MIRROR, each host with a dot or a port, such as docker.io=harbor.example.com/hub");
        }
        return new RegistryMirror(
                ImageName.of(parts.group(1).toLowerCase(Locale.ROOT) + "/name").registry(), parts.group(2));
    }

    /** The reference of an image at the mirror; null if it is of another registry. */
    @Nullable String referenceOf(String image) {
        ImageName name = ImageName.of(image);
        return name.registry().equals(registry)
                ? mirror + '/' + name.repository() + (name.digest() == null ? ':' : '@') + name.tagOrDigest()
                : null;
    }
}
