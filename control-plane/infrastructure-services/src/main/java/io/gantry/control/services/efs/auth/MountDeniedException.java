package io.gantry.control.services.efs.auth;

/** A client cannot mount a file system. The message is for users. */
public final class MountDeniedException extends Exception {
    public MountDeniedException(String message) {
        super(message);
    }
}
