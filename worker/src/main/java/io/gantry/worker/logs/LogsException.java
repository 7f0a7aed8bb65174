package io.gantry.worker.logs;

import java.io.IOException;

/** An error response of the CloudWatch Logs API. */
final class LogsException extends IOException {
    private final String code;

    LogsException(String code, String message) {
        super(code + ": " + message);
        this.code = code;
    }

    boolean is(String name) {
        return code.equals(name);
    }
}
