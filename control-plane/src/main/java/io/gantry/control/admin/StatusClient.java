package io.gantry.control.admin;

import io.gantry.common.http.LateHttpClient;
import java.io.IOException;
import java.net.URI;
import java.net.http.HttpRequest;
import java.net.http.HttpResponse.BodyHandlers;
import java.time.Duration;
import org.jspecify.annotations.Nullable;
import tools.jackson.core.JacksonException;
import tools.jackson.databind.JsonNode;
import tools.jackson.databind.json.JsonMapper;

/** Reads the status page of another node. */
public final class StatusClient implements AutoCloseable {
    private static final Duration LIMIT = Duration.ofSeconds(2);

    private final LateHttpClient http = new LateHttpClient(LIMIT);

    /**
     * The page, or null if no node answers there.
     *
     * @param address of the API, {@code host:port}
     */
    public @Nullable JsonNode status(String address) {
        try {
            var request =
                    HttpRequest.newBuilder(URI.create("http://" + address + "/status"))
                            .timeout(LIMIT)
                            .build();
            var response = http.get().send(request, BodyHandlers.ofByteArray());
            return response.statusCode() == 200
                    ? JsonMapper.shared().readTree(response.body())
                    : null;
        } catch (IOException | JacksonException | IllegalArgumentException noNode) {
            return null;
        } catch (InterruptedException interrupted) {
            Thread.currentThread().interrupt();
            return null;
        }
    }

    @Override
    public void close() {
        http.close();
    }
}
