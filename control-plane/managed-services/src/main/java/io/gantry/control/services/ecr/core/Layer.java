package io.gantry.control.services.ecr.core;

import io.gantry.control.aws.core.Content;
import java.util.List;

/**
 * A verified blob of a repository: a layer or an image's configuration.
 *
 * @param parts its bytes, as they were uploaded
 * @param images how many images use it
 * @param keepUntilMillis when it is removed if no image uses it
 */
public record Layer(String repository, String digest, List<Content> parts, int images, long keepUntilMillis) {
    public Layer {
        parts = List.copyOf(parts);
    }

    public long size() {
        return parts.stream().mapToLong(Content::size).sum();
    }
}
