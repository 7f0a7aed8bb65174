package io.gantry.simulator.forecast;

/** Rejects an invalid forecast request; the message says how to correct it. */
public final class InvalidForecastRequestException extends RuntimeException {
    public InvalidForecastRequestException(String message) {
        super(message);
    }

    InvalidForecastRequestException(String message, Throwable cause) {
        super(message, cause);
    }
}
