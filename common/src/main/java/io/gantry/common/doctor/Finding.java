package io.gantry.common.doctor;

import static java.util.Objects.requireNonNull;

/**
 * A fault of a machine, and its fix.
 *
 * @param check the id of a {@link HostCheck}, possibly of a later release
 * @param remedy contains no measurement, so that it identifies the fault across rounds
 */
public record Finding(String check, Severity severity, String message, String remedy) {
    private static final int MAX_LENGTH = 500;

    public Finding {
        requireNonNull(severity, "severity");
        check = shorten(check);
        message = shorten(message);
        remedy = shorten(remedy);
    }

    /** An error breaks tasks or their traffic; a warning costs a feature, or will break them. */
    public enum Severity {
        ERROR,
        WARNING
    }

    public boolean breaksTasks() {
        return severity == Severity.ERROR;
    }

    private static String shorten(String text) {
        return text.length() <= MAX_LENGTH ? text : text.substring(0, MAX_LENGTH - 3) + "...";
    }
}
