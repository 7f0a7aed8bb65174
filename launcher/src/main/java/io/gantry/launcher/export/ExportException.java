package io.gantry.launcher.export;

/** The cluster cannot be exported; the message says why. */
public final class ExportException extends RuntimeException {
    private static final long serialVersionUID = 1L;

    ExportException(String message) {
        super(message);
    }
}
