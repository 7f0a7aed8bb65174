package io.gantry.control.kernel.blob;

import java.io.IOException;

/** Every member has answered that it does not have a blob, so a retry cannot help. */
public final class LostBlobException extends IOException {
    private static final long serialVersionUID = 1;

    public LostBlobException(String id) {
        super("no node has the blob " + id);
    }
}
