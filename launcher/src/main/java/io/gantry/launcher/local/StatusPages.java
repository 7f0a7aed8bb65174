package io.gantry.launcher.local;

import io.gantry.launcher.text.Failure;
import java.io.IOException;
import java.net.URI;
import java.net.http.HttpClient;
import java.net.http.HttpRequest;
import java.net.http.HttpResponse;
import java.net.http.HttpResponse.BodyHandlers;
import java.time.Duration;
import org.jspecify.annotations.Nullable;
import tools.jackson.core.JacksonException;
import tools.jackson.databind.DeserializationFeature;
import tools.jackson.databind.ObjectMapper;
import tools.jackson.databind.json.JsonMapper;

/** The pages that nodes show to anyone. */
public final class StatusPages {
    private static final Duration LIMIT = Duration.ofSeconds(2);

    /** Longer than a node waits to catch up, which takes seconds on a slow disk. */
    private static final Duration READINESS_LIMIT = Duration.ofSeconds(5);

    private static final ObjectMapper MAPPER = JsonMapper.builder()
            .disable(DeserializationFeature.FAIL_ON_UNKNOWN_PROPERTIES)
            .build();

    private final HttpClient http;

    public StatusPages(HttpClient http) {
        this.http = http;
    }

    /** Null of a node that does not answer. */
    public @Nullable NodeStatus status(LocalProcess node) {
        String page = text(node.url().resolve("/status"));
        return page == null ? null : parse(node.url(), page);
    }

    /** Parses the status page of the node at a URL. */
    public static NodeStatus parse(URI url, String page) {
        try {
            return MAPPER.readValue(page, NodeStatus.class);
        } catch (JacksonException notOurs) {
            throw new Failure("%s answers, but not as a node of Gantry does.".formatted(url), notOurs);
        }
    }

    /** Whether the node knows a leader and has caught up. */
    public boolean isReady(LocalProcess node) {
        return text(node.url().resolve("/readyz")) != null;
    }

    /** The page, if there is one. */
    public @Nullable String text(URI uri) {
        try {
            HttpResponse<String> response = get(uri);
            if (isGuarded(uri) && response.statusCode() == 401) {
                throw new Failure("%s requires the node's status-token; set GANTRY_STATUS_TOKEN to it.".formatted(uri));
            }
            return response.statusCode() == 200 ? response.body() : null;
        } catch (IOException unreachable) {
            return null;
        }
    }

    /** Requests a page, with the status token if the page may need it. */
    public HttpResponse<String> get(URI uri) throws IOException {
        HttpRequest.Builder request =
                HttpRequest.newBuilder(uri).timeout(uri.getPath().equals("/readyz") ? READINESS_LIMIT : LIMIT);
        String token = System.getenv().getOrDefault("GANTRY_STATUS_TOKEN", "").strip();
        if (isGuarded(uri) && !token.isEmpty()) {
            request.header("Authorization", "Bearer " + token);
        }
        try {
            return http.send(request.build(), BodyHandlers.ofString());
        } catch (InterruptedException interrupted) {
            Thread.currentThread().interrupt();
            throw new Failure("Interrupted.", interrupted);
        }
    }

    private static boolean isGuarded(URI uri) {
        return uri.getPath().equals("/status") || uri.getPath().equals("/metrics");
    }
}
