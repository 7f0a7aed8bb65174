package io.gantry.control.kernel.blob;

import java.io.IOException;
import java.util.List;
import java.util.Map;
import java.util.function.Predicate;

/** Stores immutable blobs. All methods may block and are safe for use by many threads. */
public interface BlobStore {
    /**
     * Stores a blob durably.
     *
     * @param id lower-case letters, digits and hyphens; never used for other content
     */
    void put(String id, byte[] content) throws IOException;

    /** Reads part of a blob; fails if the blob is missing or shorter. */
    byte[] read(String id, int position, int length) throws IOException;

    /** Fails as {@link #read} would if a blob is missing, where the store can tell that cheaply. */
    default void requirePresent(String id) throws IOException {}

    /** The same for several blobs; a store may check only a sample. */
    default void requireAllPresent(List<String> ids) throws IOException {
        for (String id : ids) {
            requirePresent(id);
        }
    }

    /** Whether a blob is known to be gone, rather than present or out of reach. */
    default boolean isLost(String id) {
        try {
            requirePresent(id);
            return false;
        } catch (IOException failed) {
            return failed instanceof LostBlobException;
        }
    }

    /** The ids with a prefix that {@link #delete} can remove. */
    List<String> list(String prefix) throws IOException;

    /** The bytes of each blob that {@link #list} finds with any prefix. */
    Map<String, Long> sizes() throws IOException;

    /** Deletes a blob if it exists. Where each node has a copy, each node deletes its own. */
    void delete(String id) throws IOException;

    /** Whether another installation can be configured to use the same blobs. */
    default boolean isShared() {
        return false;
    }

    /** Copies a blob to this node, if the store keeps a copy on each node and this one lacks it. */
    default void repair(String id) throws IOException {}

    /** Replaces this node's copy by an intact one of another node; false if there is none. */
    default boolean replaceDamaged(String id, Predicate<byte[]> isIntact) throws IOException {
        return false;
    }
}
