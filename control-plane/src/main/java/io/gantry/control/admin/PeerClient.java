package io.gantry.control.admin;

import io.gantry.common.http.LateHttpClient;
import java.io.IOException;
import java.io.InterruptedIOException;
import java.net.URI;
import java.net.http.HttpRequest;
import java.net.http.HttpResponse;
import java.net.http.HttpResponse.BodyHandler;
import java.net.http.HttpResponse.BodyHandlers;
import java.net.http.HttpResponse.BodySubscribers;
import java.time.Duration;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.TimeoutException;
import org.jspecify.annotations.Nullable;
import tools.jackson.core.JacksonException;
import tools.jackson.databind.JsonNode;
import tools.jackson.databind.json.JsonMapper;

/** Opens the HTTP connections to other nodes, members or not. Addresses are {@code host:port}. */
public final class PeerClient implements AutoCloseable {
    private static final Duration CONNECT_TIMEOUT = Duration.ofSeconds(2);
    private static final Duration STATUS_TIMEOUT = Duration.ofSeconds(2);

    private final LateHttpClient http = new LateHttpClient(CONNECT_TIMEOUT);

    public URI uri(String address, String path) {
        return URI.create("http://" + address + path);
    }

    /** Completes with the body, or fails unless the status is 200. Cancelling ends the request. */
    public <T> CompletableFuture<T> send(HttpRequest request, BodyHandler<T> body) {
        return http.get()
                .sendAsync(
                        request,
                        head ->
                                head.statusCode() == 200
                                        ? body.apply(head)
                                        : BodySubscribers.replacing(null))
                .thenCompose(PeerClient::body);
    }

    private static <T> CompletableFuture<T> body(HttpResponse<T> response) {
        return response.statusCode() == 200
                ? CompletableFuture.completedFuture(response.body())
                : CompletableFuture.failedFuture(
                        new IOException(response.uri() + " answered " + response.statusCode()));
    }

    /** Waits for a response, and cancels the request if none arrives in time. */
    public static <T> T await(CompletableFuture<T> response, Duration timeout) throws IOException {
        try {
            return response.get(timeout.toMillis(), TimeUnit.MILLISECONDS);
        } catch (ExecutionException failed) {
            throw new IOException(failed.getCause());
        } catch (TimeoutException late) {
            throw new IOException("a node did not answer in " + timeout.toSeconds() + " s", late);
        } catch (InterruptedException interrupted) {
            Thread.currentThread().interrupt();
            throw new InterruptedIOException("interrupted while waiting for a node");
        } finally {
            response.cancel(true);
        }
    }

    /** The status page, which needs no signature; null if no node answers there. */
    public @Nullable JsonNode status(String address) {
        try {
            var request = HttpRequest.newBuilder(uri(address, "/status")).build();
            return JsonMapper.shared()
                    .readTree(await(send(request, BodyHandlers.ofByteArray()), STATUS_TIMEOUT));
        } catch (IOException | JacksonException | IllegalArgumentException noNode) {
            return null;
        }
    }

    @Override
    public void close() {
        http.close();
    }
}
