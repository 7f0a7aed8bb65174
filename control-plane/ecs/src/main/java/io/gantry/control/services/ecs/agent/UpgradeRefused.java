package io.gantry.control.services.ecs.agent;

/** A channel of an agent that is not to be. The type is one that agents know. */
public final class UpgradeRefused extends RuntimeException {
    private static final long serialVersionUID = 1;
    private final String type;
    private final int status;

    UpgradeRefused(int status, String type, String message) {
        super(message);
        this.type = type;
        this.status = status;
    }

    /** The name of the error, such as {@code InactiveInstanceException}. */
    public String type() {
        return type;
    }

    /** That of HTTP. */
    public int status() {
        return status;
    }
}
