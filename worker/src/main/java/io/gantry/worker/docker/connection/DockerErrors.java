package io.gantry.worker.docker.connection;

import com.fasterxml.jackson.core.JsonProcessingException;
import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.ObjectMapper;
import com.github.dockerjava.api.exception.ConflictException;
import com.github.dockerjava.api.exception.DockerException;
import io.gantry.worker.core.AgentEvent.Stage;
import java.io.IOException;
import java.time.Duration;
import java.util.Set;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import org.jspecify.annotations.Nullable;

/**
 * Formats failures as Amazon's agent reports them: the error's name, then the container engine's message. Programs
 * match on the prefix.
 */
public final class DockerErrors {
    private static final ObjectMapper JSON = new ObjectMapper();
    private static final Pattern STATUS = Pattern.compile("Status \\d+: (.*)", Pattern.DOTALL);
    private static final Pattern PORT_TAKEN = Pattern.compile("port is already allocated|address already in use");
    private static final Set<String> REMOVED_CAUSES = Set.of("no such container", "container has already been removed");

    private DockerErrors() {}

    /** What is reported when {@code failure} ended {@code stage}. */
    public static String text(Stage stage, Exception failure) {
        if (failure instanceof EngineException named) {
            return named.text();
        }
        String name = switch (stage) {
            case PULL -> "CannotPullContainerError";
            case CREATE -> "CannotCreateContainerError";
            case START -> "CannotStartContainerError";
            case STOP -> "CannotStopContainerError";
        };
        return name + ": " + message(failure);
    }

    /** What the engine said, or why it did not. */
    public static String message(Exception failure) {
        if (failure instanceof DockerException rejection) {
            return "Error response from daemon: " + daemonMessage(rejection);
        }
        if (cause(failure) instanceof IOException unreachable) {
            return "Cannot connect to the container engine: " + unreachable.getMessage();
        }
        String text = failure.getMessage();
        return text == null ? failure.getClass().getSimpleName() : text;
    }

    private static Throwable cause(Exception failure) {
        Throwable deepest = failure;
        while (deepest.getCause() != null && !(deepest instanceof IOException)) {
            deepest = deepest.getCause();
        }
        return deepest;
    }

    /** Without the status and the JSON around it. */
    static String daemonMessage(DockerException rejection) {
        String text = String.valueOf(rejection.getMessage());
        Matcher status = STATUS.matcher(text);
        String body = (status.matches() ? status.group(1) : text).strip();
        String message = message(body);
        return message == null ? body : message;
    }

    private static @Nullable String message(String body) {
        try {
            JsonNode message = JSON.readTree(body).path("message");
            return message.isTextual() ? message.asText().strip() : null;
        } catch (JsonProcessingException plainText) {
            return null;
        }
    }

    /** Maps to 404 the 500 with which Podman reports a container removed during the request. */
    static int normalizeStatus(int status, byte[] body) {
        if (status != 500) {
            return status;
        }
        try {
            return REMOVED_CAUSES.contains(JSON.readTree(body).path("cause").asText()) ? 404 : 500;
        } catch (IOException notJson) {
            return status;
        }
    }

    /** Whether a container of that name exists. Docker responds with 409, Podman with 500. */
    public static boolean isNameConflict(DockerException rejection) {
        return rejection instanceof ConflictException
                || daemonMessage(rejection).contains("name is already in use");
    }

    /** Whether a host port of the container is already in use. */
    public static boolean isPortConflict(DockerException rejection) {
        return PORT_TAKEN.matcher(daemonMessage(rejection)).find();
    }

    /**
     * The engine did not answer in time.
     *
     * @param transition such as {@code created}, {@code started}, {@code stopped}
     */
    static EngineException timeout(String transition, Duration waited) {
        return new EngineException(
                "DockerTimeoutError",
                "Could not transition to " + transition + "; timed out after waiting " + goDuration(waited));
    }

    /** Formats a duration as Go does: 30s, 4m0s, 2h0m0s. */
    private static String goDuration(Duration duration) {
        String seconds = duration.toSecondsPart() + "s";
        if (duration.toMinutes() == 0) {
            return seconds;
        }
        String minutes = duration.toMinutesPart() + "m" + seconds;
        return duration.toHours() == 0 ? minutes : duration.toHours() + "h" + minutes;
    }
}
