package io.gantry.control.kernel.raft.codec;

/**
 * Bytes of the log that this release cannot read: damaged, or written by a newer one. Whoever meets them while applying
 * must stop: better down than different.
 */
public final class UndecodableException extends RuntimeException {
    private static final long serialVersionUID = 1;

    public UndecodableException(String message) {
        super(message);
    }

    public UndecodableException(String message, Throwable cause) {
        super(message, cause);
    }
}
