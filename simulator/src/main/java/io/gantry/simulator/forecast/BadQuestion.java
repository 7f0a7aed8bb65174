package io.gantry.simulator.forecast;

/** Rejects an invalid forecast request; the message says how to correct it. */
public final class BadQuestion extends RuntimeException {
    public BadQuestion(String message) {
        super(message);
    }

    BadQuestion(String message, Throwable cause) {
        super(message, cause);
    }
}
