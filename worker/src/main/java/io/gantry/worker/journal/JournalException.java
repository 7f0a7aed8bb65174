package io.gantry.worker.journal;

/** The worker cannot use its data directory. The message names the remedy. */
public final class JournalException extends RuntimeException {

    public JournalException(String message, Throwable cause) {
        super(message, cause);
    }

    JournalException(String message) {
        super(message);
    }
}
