package io.gantry.control.services.s3.core;

import java.util.Collections;
import java.util.Map;
import java.util.TreeMap;

/**
 * What a client says about an object.
 *
 * @param members such as ContentType and StorageClass, by their names in the model
 */
public record ObjectAttributes(Map<String, String> members, Map<String, String> metadata, Map<String, String> tags) {
    public ObjectAttributes {
        members = sorted(members);
        metadata = sorted(metadata);
        tags = sorted(tags);
    }

    private static Map<String, String> sorted(Map<String, String> map) {
        return map.isEmpty() ? Map.of() : Collections.unmodifiableMap(new TreeMap<>(map));
    }

    public String storageClass() {
        return members.getOrDefault("StorageClass", "STANDARD");
    }
}
