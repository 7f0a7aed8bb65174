package io.gantry.control.services.ecs.agent;

/** Rejects an agent's WebSocket upgrade, with an error type that agents know. */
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

    /** The HTTP status. */
    public int status() {
        return status;
    }
}
