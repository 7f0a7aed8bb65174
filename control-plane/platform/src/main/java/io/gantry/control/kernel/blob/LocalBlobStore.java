package io.gantry.control.kernel.blob;

import java.io.IOException;

/** The blobs that one node holds itself. */
public interface LocalBlobStore extends BlobStore {
    boolean contains(String id) throws IOException;
}
