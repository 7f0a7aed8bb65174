package io.gantry.worker.balancer.core;

import org.jspecify.annotations.Nullable;

/** The outcome of one health check, with AWS's reason code if it failed. */
public record CheckResult(@Nullable String reason, @Nullable String description) {
    public static final CheckResult PASSED = new CheckResult(null, null);
    public static final CheckResult TIMEOUT = new CheckResult("Target.Timeout", "Request timed out");
    public static final CheckResult FAILED = new CheckResult("Target.FailedHealthChecks", "Health checks failed");

    /** A failed check with its cause, such as "connection refused on port 80". */
    public static CheckResult failed(String cause) {
        return new CheckResult(FAILED.reason, FAILED.description + ": " + cause);
    }

    /** Compares an HTTP or gRPC code with a matcher such as {@code 200,300-399}. */
    public static CheckResult ofCode(int code, String matcher) {
        for (String range : matcher.split(",", -1)) {
            String[] ends = range.split("-", -1);
            if (!range.isBlank()
                    && code >= Integer.parseInt(ends[0].strip())
                    && code <= Integer.parseInt(ends[ends.length - 1].strip())) {
                return PASSED;
            }
        }
        return new CheckResult("Target.ResponseCodeMismatch", "Health checks failed with these codes: [" + code + "]");
    }

    public boolean passed() {
        return reason == null;
    }
}
