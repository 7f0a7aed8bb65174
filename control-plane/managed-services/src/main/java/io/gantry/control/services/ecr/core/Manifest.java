package io.gantry.control.services.ecr.core;

import java.util.List;
import org.jspecify.annotations.Nullable;

/**
 * What the registry needs to know of a manifest or an index.
 *
 * @param layers the digests of the blobs that the repository must have
 * @param children the digests of an index's manifests
 * @param size the sum of the sizes of its layers, or of the manifests that it lists
 */
public record Manifest(
        String mediaType, @Nullable String artifactType, List<String> layers, List<String> children, long size) {
    public static final int MAX_BYTES = 4 << 20;

    public Manifest {
        layers = List.copyOf(layers);
        children = List.copyOf(children);
    }
}
