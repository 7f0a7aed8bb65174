package io.gantry.control.aws.crypto;

/** A key is missing, wrong or cannot be stored. The message tells the operator what to do. */
public final class KeyUnavailableException extends RuntimeException {
    private final boolean temporary;

    KeyUnavailableException(String message, boolean temporary) {
        super(message);
        this.temporary = temporary;
    }

    /** Whether a retry may succeed without an operator. */
    public boolean isTemporary() {
        return temporary;
    }
}
