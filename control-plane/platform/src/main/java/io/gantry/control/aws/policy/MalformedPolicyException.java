package io.gantry.control.aws.policy;

/** A policy document is invalid. The message says why, for its author. */
public final class MalformedPolicyException extends RuntimeException {
    private static final long serialVersionUID = 1;

    public MalformedPolicyException(String message) {
        super(message, null, false, false);
    }
}
