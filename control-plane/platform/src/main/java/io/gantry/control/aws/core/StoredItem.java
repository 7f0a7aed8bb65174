package io.gantry.control.aws.core;

import java.util.List;
import java.util.stream.Stream;

/**
 * A thing that users know by name, with the blobs that hold its data.
 *
 * @param name as AWS clients show it
 */
public record StoredItem(Kind kind, String name, List<String> blobs) {
    /** A kind of item, and what users can do about one whose data is lost. */
    public record Kind(String label, String remedy) {}

    public static StoredItem of(Kind kind, String name, Stream<Content> contents) {
        return new StoredItem(kind, name, contents.flatMap(Content::blobs).toList());
    }
}
