package io.gantry.worker.docker.image;

import com.github.dockerjava.api.exception.DockerClientException;
import com.github.dockerjava.api.exception.DockerException;
import io.gantry.common.acs.AcsJson;
import io.gantry.worker.runtime.NamedFailureException;
import java.io.IOException;
import java.util.Locale;
import java.util.regex.Pattern;
import tools.jackson.core.JacksonException;

/** Classifies the container engine's pull errors, and decides whether a retry may help. */
public final class PullErrors {
    // Permanent errors of the registry, and a full disk.
    private static final Pattern FINAL =
            Pattern.compile("denied|unauthorized|authentication required|no basic auth|forbidden"
                    + "|not found|manifest unknown|name unknown|does not exist"
                    + "|invalid reference|no matching manifest|no space left on device"
                    + "|unsupported|not supported|\\b(401|403|404)\\b");
    private static final Pattern DENIED =
            Pattern.compile("denied|unauthorized|authentication required|no basic auth|forbidden");
    // Go's network errors, and the worker's own limit for the first answer.
    private static final Pattern UNREACHABLE =
            Pattern.compile("dial (tcp|udp)|no such host|no route to host|network is unreachable|connection refused"
                    + "|i/o timeout|tls handshake timeout|client\\.timeout exceeded"
                    + "|context deadline exceeded|timed out after waiting");
    // A registry that is down, or a connection that broke.
    private static final Pattern UNAVAILABLE = Pattern.compile(
            "internal server error|bad gateway|service unavailable|gateway time-?out|connection reset|: eof\\b");
    private static final int CLIENT_ERRORS = 400;
    private static final int SERVER_ERRORS = 500;
    private static final int TOO_MANY = 429;
    private static final Pattern PREFIX = Pattern.compile("^Status \\d+: ");

    private PullErrors() {}

    /** Whether another login might help. */
    static boolean isDenied(Exception failure) {
        return DENIED.matcher(errorText(failure).toLowerCase(Locale.ROOT)).find();
    }

    /** Whether the registry gave no answer at all. */
    static boolean isUnreachable(Exception failure) {
        return UNREACHABLE.matcher(errorText(failure).toLowerCase(Locale.ROOT)).find();
    }

    /** Whether the registry is down, as opposed to having rejected the pull. */
    static boolean isOutage(Exception failure) {
        return !isDenied(failure)
                && (isUnreachable(failure)
                        || UNAVAILABLE
                                .matcher(errorText(failure).toLowerCase(Locale.ROOT))
                                .find());
    }

    static boolean isRetryable(Exception failure) {
        if (failure instanceof NamedFailureException) {
            // Timeouts, after which a retry may succeed.
            return true;
        }
        if (failure instanceof DockerException refused
                && refused.getHttpStatus() >= CLIENT_ERRORS
                && refused.getHttpStatus() < SERVER_ERRORS
                && refused.getHttpStatus() != TOO_MANY) {
            return false;
        }
        return !FINAL.matcher(errorText(failure).toLowerCase(Locale.ROOT)).find();
    }

    /** The engine's message without the wrapping of HTTP and JSON. */
    public static String errorText(Exception failure) {
        String text = String.valueOf(failure.getMessage());
        if (failure instanceof DockerException) {
            return "Error response from daemon: " + message(PREFIX.matcher(text).replaceFirst(""));
        }
        if (failure instanceof DockerClientException) {
            return text.replaceFirst("^Could not pull image: ", "");
        }
        return failure instanceof IOException || failure instanceof NamedFailureException
                ? text
                : "Cannot connect to the Docker daemon: " + text;
    }

    private static String message(String answer) {
        try {
            return AcsJson.mapper().readTree(answer).path("message").asString(answer.strip());
        } catch (JacksonException notJson) {
            return answer.strip();
        }
    }
}
