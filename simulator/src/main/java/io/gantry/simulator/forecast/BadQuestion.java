package io.gantry.simulator.forecast;

/** A question that has no answer; the message says what to ask instead. */
public final class BadQuestion extends RuntimeException {
    public BadQuestion(String message) {
        super(message);
    }

    BadQuestion(String message, Throwable cause) {
        super(message, cause);
    }
}
