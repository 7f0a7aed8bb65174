package io.gantry.launcher.chaos;

import io.gantry.common.wire.Json;
import io.gantry.common.wire.Shape.Structure;
import io.gantry.launcher.client.ApiClient;
import io.gantry.launcher.client.Credentials;
import io.gantry.launcher.lab.load.LoadGenerator;
import io.gantry.launcher.lab.load.Stopwatch;
import io.gantry.launcher.local.LocalProcess;
import io.gantry.launcher.local.Session;
import io.gantry.launcher.text.Patience;
import java.io.IOException;
import java.net.ConnectException;
import java.net.URI;
import java.net.http.HttpClient;
import java.net.http.HttpResponse;
import java.net.http.HttpResponse.BodyHandlers;
import java.net.http.HttpTimeoutException;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.ConcurrentLinkedQueue;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import java.util.concurrent.ThreadLocalRandom;
import org.jspecify.annotations.Nullable;
import software.amazon.awssdk.services.ecs.model.EcsRequest;

/**
 * Clients that call the API at a steady rate, whether or not earlier calls have been answered: a node that is silent
 * must not keep the others from being asked. Reads and writes take turns, and each kind goes round over all nodes. A
 * call that fails is tried twice more at the next nodes, as SDKs do; both outcomes are kept.
 */
final class ChaosLoad implements AutoCloseable {
    static final int CLIENTS = 4;
    static final Duration LIMIT = Duration.ofSeconds(5);
    private static final int CALLS_PER_SECOND = 20;
    private static final int UNANSWERED = 200;
    private static final int TRIES = 3;
    private static final int FIRST_PAUSE_MILLIS = 50;

    private final List<URI> nodes;
    private final String region;
    private final Credentials credentials;
    private final ChaosProbe probe;
    private final ExecutorService clients = Executors.newVirtualThreadPerTaskExecutor();
    private final ExecutorService threads = Executors.newVirtualThreadPerTaskExecutor();
    private final HttpClient http = HttpClient.newBuilder()
            .version(HttpClient.Version.HTTP_1_1)
            .connectTimeout(LIMIT)
            .build();
    private final ConcurrentLinkedQueue<ChaosCall> calls = new ConcurrentLinkedQueue<>();
    private final Map<Object, Long> pending = new ConcurrentHashMap<>();
    private volatile boolean running = true;

    ChaosLoad(Session session, Credentials credentials, ChaosProbe probe) {
        nodes = session.installation().controlPlane().stream()
                .map(LocalProcess::url)
                .toList();
        region = session.region();
        this.credentials = credentials;
        this.probe = probe;
    }

    void start() {
        clients.execute(() -> {
            try {
                new LoadGenerator(CLIENTS * CALLS_PER_SECOND, Integer.MAX_VALUE)
                        .run(
                                new Stopwatch(),
                                _ -> running,
                                (request, _, done) -> send(request % CLIENTS, request / CLIENTS, done));
            } catch (InterruptedException ended) {
                Thread.currentThread().interrupt();
            }
        });
    }

    /** A call beyond the limit fails at once, so that it does not delay the later ones. */
    private void send(int client, int turn, Runnable done) {
        long now = System.nanoTime();
        if (pending.size() >= CLIENTS * UNANSWERED) {
            calls.add(new ChaosCall(isWrite(turn), now, now, "too many unanswered", null));
            done.run();
            return;
        }
        var id = new Object();
        pending.put(id, now);
        threads.execute(() -> {
            try {
                calls.add(call(client, turn));
            } finally {
                pending.remove(id);
                done.run();
            }
        });
    }

    private static boolean isWrite(int turn) {
        return turn % 2 == 0;
    }

    private ChaosCall call(int client, int turn) {
        EcsRequest request = isWrite(turn) ? probe.write() : probe.read(turn);
        String operation = request.getClass().getSimpleName().replaceFirst("Request$", "");
        byte[] body = Json.TEXT.write(request, Structure.of(request.getClass()));
        long start = System.nanoTime();
        String first = null;
        for (int attempt = 0; attempt < TRIES; attempt++) {
            URI node = nodes.get((client + turn / 2 + attempt) % nodes.size());
            String trouble = attempt(node, operation, body);
            if (trouble == null) {
                long now = System.nanoTime();
                return new ChaosCall(isWrite(turn), start, now, first, now);
            }
            first = first == null ? trouble : first;
            if (attempt < TRIES - 1) {
                pause(attempt);
            }
        }
        return new ChaosCall(isWrite(turn), start, System.nanoTime(), first, null);
    }

    /** As long as SDKs wait: doubled each time, and not the same for all. */
    private static void pause(int attempt) {
        long most = (long) FIRST_PAUSE_MILLIS << attempt;
        Patience.rest(ThreadLocalRandom.current().nextLong(most + 1));
    }

    /** What went wrong, or null. */
    private @Nullable String attempt(URI node, String operation, byte[] body) {
        try {
            HttpResponse<byte[]> response = http.send(
                    ApiClient.signed(node.resolve("/"), operation, body, credentials, region, LIMIT),
                    BodyHandlers.ofByteArray());
            return response.statusCode() == 200
                    ? null
                    : response.statusCode()
                            + " "
                            + ApiClient.refused(operation, response.statusCode(), response.body())
                                    .code();
        } catch (HttpTimeoutException late) {
            return "no answer in %d s".formatted(LIMIT.toSeconds());
        } catch (ConnectException refused) {
            return "connection refused";
        } catch (IOException broken) {
            return "connection broken";
        } catch (InterruptedException ended) {
            Thread.currentThread().interrupt();
            return "interrupted";
        }
    }

    /** Forgets the calls so far that began before that time. */
    void forgetBefore(long nanos) {
        calls.removeIf(call -> call.startNanos() - nanos < 0);
    }

    /** Whether all calls that began before that time have ended. */
    boolean isAnswered(long nanos) {
        return pending.values().stream().noneMatch(start -> start - nanos < 0);
    }

    /** Calls that have ended, one way or the other. */
    List<ChaosCall> calls() {
        return new ArrayList<>(calls);
    }

    /** Waits for the calls that are under way. */
    @Override
    public void close() {
        running = false;
        clients.close();
        threads.close();
        http.shutdownNow();
        http.close();
    }
}
