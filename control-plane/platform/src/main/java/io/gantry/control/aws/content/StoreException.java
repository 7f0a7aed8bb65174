package io.gantry.control.aws.content;

import io.gantry.control.kernel.blob.DiskFullException;
import io.gantry.control.kernel.blob.LostBlobException;
import java.io.IOException;
import org.jspecify.annotations.Nullable;

/** A failure of the object store, with a message for users. */
public final class StoreException extends IOException {
    /** The cause, as far as it decides what a client should do. */
    public enum Kind {
        FULL,
        BUSY,
        UNAVAILABLE,
        CORRUPT,
        LOST
    }

    private final Kind kind;

    public StoreException(Kind kind, String message, @Nullable Throwable cause) {
        super(message, cause);
        this.kind = kind;
    }

    static StoreException of(Throwable failure) {
        for (Throwable cause = failure; cause != null; cause = cause.getCause()) {
            if (cause instanceof LostBlobException) {
                return new StoreException(
                        Kind.LOST,
                        "The data was lost with the nodes that stored it: %s. Write it again, or delete it."
                                .formatted(cause.getMessage()),
                        failure);
            }
            if (cause instanceof DiskFullException) {
                return new StoreException(Kind.FULL, "The disk of the object store is full.", failure);
            }
        }
        return new StoreException(
                Kind.UNAVAILABLE, "The object store is not available: " + failure.getMessage(), failure);
    }

    public static boolean isLost(IOException failure) {
        return failure instanceof StoreException store && store.kind == Kind.LOST;
    }

    public Kind kind() {
        return kind;
    }
}
