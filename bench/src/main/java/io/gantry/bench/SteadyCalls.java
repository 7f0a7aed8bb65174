package io.gantry.bench;

import java.net.URI;
import java.net.http.HttpClient;
import java.net.http.HttpRequest;
import java.net.http.HttpResponse;
import java.time.Duration;
import java.util.List;
import java.util.Queue;
import java.util.concurrent.ConcurrentLinkedQueue;
import java.util.concurrent.Executors;
import java.util.concurrent.ScheduledExecutorService;
import java.util.concurrent.TimeUnit;
import org.jspecify.annotations.Nullable;

/** Calls a URL at a fixed rate, whether or not earlier calls have ended. */
final class SteadyCalls {
    private static final long MILLIS_BETWEEN_CALLS = 50;
    private static final Duration TIMEOUT = Duration.ofSeconds(2);

    /** A call that began so long after the first; without a body if it failed or timed out. */
    record Call(double seconds, @Nullable String body) {}

    private final HttpClient client =
            HttpClient.newBuilder().version(HttpClient.Version.HTTP_1_1).build();
    private final ScheduledExecutorService timer = Executors.newSingleThreadScheduledExecutor(
            Thread.ofPlatform().daemon().factory());
    private final Queue<Call> calls = new ConcurrentLinkedQueue<>();
    private final long beganNanos = System.nanoTime();

    SteadyCalls(URI url) {
        HttpRequest request = HttpRequest.newBuilder(url).timeout(TIMEOUT).build();
        var _ = timer.scheduleAtFixedRate(() -> call(request), 0, MILLIS_BETWEEN_CALLS, TimeUnit.MILLISECONDS);
    }

    private void call(HttpRequest request) {
        double seconds = seconds();
        var _ = client.sendAsync(request, HttpResponse.BodyHandlers.ofString())
                .whenComplete((response, failure) -> calls.add(new Call(
                        seconds,
                        failure == null && response.statusCode() == 200
                                ? response.body().strip()
                                : null)));
    }

    double seconds() {
        return Measured.millisSince(beganNanos) / 1_000;
    }

    /** Waits for the calls under way, and returns all. */
    List<Call> stop() throws InterruptedException {
        timer.close();
        Thread.sleep(TIMEOUT.plusMillis(200));
        client.close();
        return List.copyOf(calls);
    }
}
