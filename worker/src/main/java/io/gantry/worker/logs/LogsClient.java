package io.gantry.worker.logs;

import io.gantry.common.acs.AcsJson;
import io.gantry.common.wire.Origin;
import io.gantry.common.wire.SigV4Signer;
import io.gantry.worker.session.AccessKey;
import io.gantry.worker.session.Transport;
import java.io.IOException;
import java.net.URI;
import java.nio.charset.StandardCharsets;
import java.time.Duration;
import java.time.Instant;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.concurrent.ArrayBlockingQueue;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicInteger;
import tools.jackson.core.JacksonException;
import tools.jackson.databind.JsonNode;

/** Calls the CloudWatch Logs API of the control plane, failing over between its nodes. */
public final class LogsClient {
    private static final Duration TIMEOUT = Duration.ofSeconds(10);

    private final Transport transport;
    private final List<URI> endpoints;
    private final AtomicInteger preferred = new AtomicInteger();

    public LogsClient(Transport transport, List<URI> endpoints) {
        this.transport = transport;
        this.endpoints = endpoints;
    }

    /**
     * Tries each node once.
     *
     * @throws LogsException if a node rejects the request
     * @throws IOException if no node is available
     */
    void call(String operation, Map<String, ?> request, Map<String, String> extraHeaders, String region, AccessKey key)
            throws IOException, InterruptedException {
        String body = AcsJson.mapper().writeValueAsString(request);
        int first = preferred.get();
        String problem = "";
        for (int i = 0; i < endpoints.size(); i++) {
            int index = (first + i) % endpoints.size();
            URI uri = URI.create(endpoints.get(index).toString().replaceFirst("/+$", "") + '/');
            Map<String, String> headers = new HashMap<>(extraHeaders);
            headers.put("content-type", "application/x-amz-json-1.1");
            headers.put("x-amz-target", "Logs_20140328." + operation);
            headers.putAll(SigV4Signer.sign(
                    "POST",
                    uri,
                    headers,
                    body.getBytes(StandardCharsets.UTF_8),
                    key.id(),
                    key.secret(),
                    key.sessionToken(),
                    region,
                    "logs",
                    Instant.now()));
            headers.put("user-agent", Origin.WORKER.userAgent());
            Transport.HttpAnswer answer = post(uri, headers, body);
            if (answer.status() == 200) {
                preferred.set(index);
                return;
            }
            LogsException error = error(answer);
            if (answer.status() >= 400 && answer.status() < 500 && !error.is("ThrottlingException")) {
                throw error;
            }
            problem = uri + ": " + error.getMessage();
        }
        throw new IOException(problem);
    }

    private Transport.HttpAnswer post(URI uri, Map<String, String> headers, String body) throws InterruptedException {
        var answers = new ArrayBlockingQueue<Transport.HttpAnswer>(1);
        transport.post(uri, headers, body, TIMEOUT, answers::add);
        Transport.HttpAnswer answer = answers.poll(2 * TIMEOUT.toMillis(), TimeUnit.MILLISECONDS);
        return answer == null ? Transport.HttpAnswer.none("timed out") : answer;
    }

    private static LogsException error(Transport.HttpAnswer answer) {
        try {
            JsonNode error = AcsJson.mapper().readTree(answer.body());
            return new LogsException(
                    error.path("__type").asString("").replaceFirst("^.*#", ""),
                    error.path("message").asString(error.path("Message").asString("")));
        } catch (JacksonException notJson) {
            return new LogsException("RequestError", answer.body());
        }
    }
}
