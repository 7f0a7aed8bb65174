package io.gantry.control.services.ecr.document;

import static io.gantry.control.services.ecr.document.Documents.require;

import io.gantry.common.model.ImageReference;
import io.gantry.control.services.ecr.core.Manifest;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Set;
import tools.jackson.databind.JsonNode;

/** Reads OCI and Docker manifests and indexes. */
public final class ManifestParser {
    private static final int MAX_DESCRIPTORS = 1_000;
    private static final int MAX_TYPE_LENGTH = 255;
    private static final long MAX_SIZE = 1L << 50;
    private static final String OCI_IMAGE = "application/vnd.oci.image.manifest.v1+json";
    private static final String OCI_INDEX = "application/vnd.oci.image.index.v1+json";
    private static final Set<String> IMAGES = Set.of(OCI_IMAGE, "application/vnd.docker.distribution.manifest.v2+json");
    private static final Set<String> INDEXES =
            Set.of(OCI_INDEX, "application/vnd.docker.distribution.manifest.list.v2+json");

    private ManifestParser() {}

    /**
     * Parses and validates a manifest. Its media type is the one that it states, or else OCI's: Docker's formats always
     * state theirs.
     *
     * @throws IllegalArgumentException with the cause
     */
    public static Manifest parse(String text) {
        JsonNode root = Documents.object(text);
        require(
                root.path("schemaVersion").isInt() && root.path("schemaVersion").intValue() == 2,
                "schemaVersion must be 2");
        String type = root.has("mediaType")
                ? Documents.text(root, "mediaType")
                : root.has("manifests") ? OCI_INDEX : OCI_IMAGE;
        boolean index = INDEXES.contains(type);
        require(index || IMAGES.contains(type), "mediaType must be that of an OCI or Docker manifest or index");
        require(!root.has(index ? "layers" : "manifests"), "it must be either an image or an index");
        String member = index ? "manifests" : "layers";
        JsonNode list = root.path(member);
        require(list.isArray() || list.isNull(), member + " must be an array");
        require(list.size() <= MAX_DESCRIPTORS, "it can list at most %d %s".formatted(MAX_DESCRIPTORS, member));
        var digests = new LinkedHashSet<String>();
        long size = 0;
        for (JsonNode descriptor : list) {
            String digest = digest(descriptor);
            size += Documents.number(descriptor, "size", 0, MAX_SIZE);
            // A foreign layer is downloaded from its URLs.
            if (index || descriptor.path("urls").isEmpty()) {
                digests.add(digest);
            }
        }
        String artifact = root.has("artifactType")
                ? Documents.text(root, "artifactType")
                : Documents.text(root.path("config"), "mediaType");
        require(artifact.length() <= MAX_TYPE_LENGTH, "the artifact type is too long");
        String artifactType = artifact.isEmpty() ? null : artifact;
        if (index) {
            return new Manifest(type, artifactType, List.of(), List.copyOf(digests), size);
        }
        require(root.path("config").isObject(), "config is missing");
        digests.add(digest(root.path("config")));
        return new Manifest(type, artifactType, List.copyOf(digests), List.of(), size);
    }

    private static String digest(JsonNode descriptor) {
        String digest = Documents.text(descriptor, "digest");
        require(ImageReference.isDigest(digest), "each digest must be sha256: and 64 lower-case hexadecimal digits");
        return digest;
    }
}
