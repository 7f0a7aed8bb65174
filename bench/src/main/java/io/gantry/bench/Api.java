package io.gantry.bench;

import io.vertx.core.json.JsonObject;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.Executors;
import java.util.concurrent.Future;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.function.Consumer;
import java.util.function.IntFunction;

/** The API of a node of this machine, which was told our key before it began. */
record Api(int port) {
    private static final int AT_A_TIME = 64;

    /** Writes down our key where a node that is new looks for one. */
    static Path writeKey(Path data) throws IOException {
        return Files.writeString(
                Files.createDirectories(data).resolve("root-credentials"),
                "aws_access_key_id = %s\naws_secret_access_key = %s\n".formatted(ApiRequest.KEY, ApiRequest.SECRET));
    }

    /** Makes a call. */
    JsonObject ask(ApiRequest call) throws IOException {
        try (var connection = new HttpConnection(port)) {
            return call.ask(connection);
        }
    }

    /** Makes many calls, some at the same time. */
    void askAll(int count, IntFunction<ApiRequest> calls, Consumer<JsonObject> answers)
            throws ExecutionException, InterruptedException {
        var next = new AtomicInteger();
        var callers = new ArrayList<Future<?>>();
        try (var threads = Executors.newVirtualThreadPerTaskExecutor()) {
            for (int i = 0; i < AT_A_TIME; i++) {
                callers.add(threads.submit(() -> askSome(next, count, calls, answers)));
            }
        }
        for (Future<?> each : callers) {
            each.get();
        }
    }

    /** Makes the next call again and again until there is none. */
    private Void askSome(AtomicInteger next, int count, IntFunction<ApiRequest> calls, Consumer<JsonObject> answers)
            throws IOException {
        try (var connection = new HttpConnection(port)) {
            for (int i = next.getAndIncrement(); i < count; i = next.getAndIncrement()) {
                answers.accept(calls.apply(i).ask(connection));
            }
        }
        return null;
    }
}
