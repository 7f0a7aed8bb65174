package io.gantry.launcher.text;

/** Something the user can do something about; ends the command with its message alone. */
public final class Failure extends RuntimeException {
    public Failure(String message) {
        super(message);
    }

    public Failure(String message, Throwable cause) {
        super(message, cause);
    }
}
