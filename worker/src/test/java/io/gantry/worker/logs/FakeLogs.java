package io.gantry.worker.logs;

import io.gantry.common.acs.AcsJson;
import io.gantry.worker.session.Transport;
import java.net.URI;
import java.time.Duration;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.function.Consumer;
import java.util.function.UnaryOperator;
import tools.jackson.databind.JsonNode;

/** An in-memory CloudWatch Logs with the request limits of AWS and deduplication by offset. */
final class FakeLogs implements Transport {
    static final List<URI> ENDPOINTS = List.of(URI.create("http://127.0.0.1:1"), URI.create("http://127.0.0.1:2"));

    private final Set<String> groups = new HashSet<>();
    private final Map<String, List<String>> streams = new HashMap<>();
    volatile boolean quotaFull;
    volatile boolean loseResponses;
    volatile boolean down;
    volatile UnaryOperator<String> stored = message -> message;
    final AtomicInteger refused = new AtomicInteger();
    volatile int maxRequestLength;
    final AtomicInteger puts = new AtomicInteger();
    volatile String authorization = "";

    synchronized List<String> messages(String stream) {
        return List.copyOf(streams.getOrDefault(stream, List.of()));
    }

    @Override
    public synchronized void post(
            URI uri, Map<String, String> headers, String body, Duration timeout, Consumer<HttpAnswer> answer) {
        maxRequestLength = Math.max(maxRequestLength, body.length());
        if (uri.getPort() == 1 || down) {
            refused.incrementAndGet();
            answer.accept(HttpAnswer.none("connection refused"));
            return;
        }
        authorization = headers.get("Authorization");
        String error = handle(headers, AcsJson.mapper().readTree(body));
        if (error.isEmpty()) {
            answer.accept(loseResponses ? HttpAnswer.none("connection reset") : new HttpAnswer(200, "{}"));
        } else {
            answer.accept(new HttpAnswer(400, "{\"__type\":\"%s\",\"message\":\"rejected\"}".formatted(error)));
        }
    }

    private String handle(Map<String, String> headers, JsonNode request) {
        String group = request.path("logGroupName").asString();
        String stream = request.path("logStreamName").asString("");
        if (headers.get("x-amz-target").endsWith("CreateLogGroup")) {
            return groups.add(group) ? "" : "ResourceAlreadyExistsException";
        }
        if (!groups.contains(group)) {
            return "ResourceNotFoundException";
        }
        if (headers.get("x-amz-target").endsWith("CreateLogStream")) {
            return streams.putIfAbsent(stream, new ArrayList<>()) == null ? "" : "ResourceAlreadyExistsException";
        }
        puts.incrementAndGet();
        if (quotaFull) {
            return "ServiceQuotaExceededException";
        }
        List<String> stored = streams.get(stream);
        if (stored == null) {
            return "ResourceNotFoundException";
        }
        List<String> messages = request.path("logEvents")
                .valueStream()
                .map(event -> event.path("message").asString())
                .toList();
        if (messages.size() > 10_000
                || messages.contains("")
                || messages.stream().mapToInt(message -> message.length() + 26).sum() > 1_048_576) {
            return "InvalidParameterException";
        }
        long known = stored.size() - Long.parseLong(headers.get("x-gantry-log-offset"));
        messages.stream().skip(known).map(this.stored).forEach(stored::add);
        return "";
    }

    @Override
    public Socket open(URI uri, Map<String, String> headers, SocketListener listener) {
        throw new UnsupportedOperationException();
    }
}
