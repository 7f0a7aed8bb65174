package io.gantry.bench;

import java.net.http.HttpClient;
import java.net.http.HttpRequest;
import java.net.http.HttpResponse;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.Callable;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.Executors;

/** What happened after the load of a service rose. A time is NaN if it was not reached. */
record LoadStep(double decidedSeconds, double healthySeconds, double slowPercent, double failedPercent) {
    private static final int LOW_RATE = 2;
    private static final int HIGH_RATE = 10;
    private static final int LOW_SECONDS = 20;
    private static final double SLOW_MILLIS = 1_000;

    /** Sends requests at a fixed rate, whatever the responses take. */
    static LoadStep run(ScaledService service, int seconds) throws Exception {
        try (HttpClient client = HttpClient.newBuilder()
                        .version(HttpClient.Version.HTTP_1_1)
                        .build();
                var threads = Executors.newVirtualThreadPerTaskExecutor()) {
            send(client, service, LOW_RATE, LOW_SECONDS);
            if (service.desired() != 1) {
                throw new IllegalStateException("the service scaled before the load step");
            }
            long began = System.nanoTime();
            var decided = threads.submit(() -> secondsUntil(() -> service.desired() > 1, began, seconds));
            var healthy = threads.submit(
                    () -> secondsUntil(() -> service.healthy() >= ScaledService.NEEDED_TASKS, began, seconds));
            List<Double> millis = send(client, service, HIGH_RATE, seconds).stream()
                    .map(CompletableFuture::join)
                    .toList();
            return new LoadStep(
                    decided.get(),
                    healthy.get(),
                    100.0 * millis.stream().filter(each -> each > SLOW_MILLIS).count() / millis.size(),
                    100.0 * millis.stream().filter(each -> each.isNaN()).count() / millis.size());
        }
    }

    /** The milliseconds of each request; NaN if it fails. */
    private static List<CompletableFuture<Double>> send(HttpClient client, ScaledService service, int rate, int seconds)
            throws InterruptedException {
        HttpRequest request = HttpRequest.newBuilder(service.url())
                .timeout(Duration.ofSeconds(10))
                .build();
        var responses = new ArrayList<CompletableFuture<Double>>();
        long began = System.nanoTime();
        for (long i = 0; i < (long) rate * seconds; i++) {
            long due = began + i * 1_000_000_000 / rate;
            responses.add(client.sendAsync(request, HttpResponse.BodyHandlers.discarding())
                    .handle((response, _) ->
                            response != null && response.statusCode() == 200 ? Measured.millisSince(due) : Double.NaN));
            Thread.sleep(Duration.ofNanos(due + 1_000_000_000 / rate - System.nanoTime()));
        }
        return responses;
    }

    private static double secondsUntil(Callable<Boolean> condition, long began, int limit) throws Exception {
        while (Measured.millisSince(began) < 1_000.0 * limit) {
            if (condition.call()) {
                return Measured.millisSince(began) / 1_000;
            }
            Thread.sleep(250);
        }
        return Double.NaN;
    }
}
