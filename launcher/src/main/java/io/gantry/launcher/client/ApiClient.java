package io.gantry.launcher.client;

import io.gantry.common.wire.Json;
import io.gantry.common.wire.Origin;
import io.gantry.common.wire.Shape.Structure;
import io.gantry.common.wire.SigV4Signer;
import io.gantry.launcher.text.Failure;
import io.gantry.launcher.text.Patience;
import java.io.IOException;
import java.io.InputStream;
import java.io.OutputStream;
import java.net.URI;
import java.net.URLEncoder;
import java.net.http.HttpClient;
import java.net.http.HttpRequest;
import java.net.http.HttpRequest.BodyPublishers;
import java.net.http.HttpResponse;
import java.net.http.HttpResponse.BodyHandler;
import java.net.http.HttpResponse.BodyHandlers;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.time.Instant;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.UUID;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;
import software.amazon.awssdk.core.SdkPojo;
import software.amazon.awssdk.services.ecs.model.EcsRequest;
import tools.jackson.core.JacksonException;
import tools.jackson.databind.JsonNode;
import tools.jackson.databind.ObjectMapper;

/** Calls the public API like any other client; turns to the next node when one does not answer. */
public final class ApiClient {
    private static final Protocol ECS = new Protocol("ecs", "AmazonEC2ContainerServiceV20141113.");
    private static final Protocol LOGS = new Protocol("logs", "Logs_20140328.");
    private static final Duration DEFAULT_TIMEOUT = Duration.ofSeconds(15);
    private static final Duration DOWNLOAD = Duration.ofMinutes(5);
    private static final ObjectMapper MAPPER = new ObjectMapper();

    private final HttpClient http;
    private final List<URI> nodes;
    private final Credentials credentials;
    private final String region;
    private String trouble = "";

    public ApiClient(HttpClient http, List<URI> nodes, Credentials credentials, String region) {
        this.http = http;
        this.nodes = nodes;
        this.credentials = credentials;
        this.region = region;
    }

    /** JSON has a prefix, REST has a method, and the query protocol has neither. */
    private record Protocol(
            String signingName,
            @Nullable String targetPrefix,
            @Nullable String restMethod) {
        Protocol(String signingName, @Nullable String targetPrefix) {
            this(signingName, targetPrefix, null);
        }

        boolean isQuery() {
            return targetPrefix == null && restMethod == null;
        }

        String method() {
            return restMethod == null ? "POST" : restMethod;
        }
    }

    /** The API understood the request and refused it. */
    public static final class RefusedException extends RuntimeException {
        private final String code;

        RefusedException(String operation, String code, String message) {
            super("%s: %s: %s".formatted(operation, code, message));
            this.code = code;
        }

        public String code() {
            return code;
        }
    }

    public <T extends SdkPojo> T call(EcsRequest request, Class<T> replyType) {
        String operation = request.getClass().getSimpleName().replaceFirst("Request$", "");
        byte[] body = Json.TEXT.write(request, Structure.of(request.getClass()));
        byte[] reply = askAny(ECS, "/", operation, body);
        return replyType.cast(Json.TEXT.read(reply, Structure.of(replyType)));
    }

    /** Calls an operation of CloudWatch Logs. */
    public JsonNode callLogs(String operation, Map<String, ?> request) {
        return MAPPER.readTree(askAny(LOGS, "/", operation, MAPPER.writeValueAsBytes(request)));
    }

    /** Calls an operation of Fault Injection Service. */
    public JsonNode callFis(String method, String path, @Nullable Map<String, ?> request) {
        byte[] body = request == null ? new byte[0] : MAPPER.writeValueAsBytes(request);
        return MAPPER.readTree(askAny(new Protocol("fis", null, method), path, "FIS " + method + ' ' + path, body));
    }

    public QueryReply callEc2(String action, Map<String, String> parameters) {
        return query("ec2", "2016-11-15", action, parameters);
    }

    public QueryReply callElb(String action, Map<String, String> parameters) {
        return query("elasticloadbalancing", "2015-12-01", action, parameters);
    }

    private QueryReply query(String service, String version, String action, Map<String, String> parameters) {
        var form = new StringBuilder("Action=" + action + "&Version=" + version);
        parameters.forEach((name, value) ->
                form.append('&').append(name).append('=').append(URLEncoder.encode(value, StandardCharsets.UTF_8)));
        return QueryReply.parse(
                askAny(new Protocol(service, null), "/", action, form.toString().getBytes(StandardCharsets.UTF_8)));
    }

    /** Asks what only operators ask, such as {@code transfer-leadership}, of any node. */
    public JsonNode operate(String name, JsonNode request) {
        return MAPPER.readTree(askAny(ECS, "/gantry/" + name, name, MAPPER.writeValueAsBytes(request)));
    }

    /**
     * Like {@link #operate}, with a single attempt, at the first node.
     *
     * @throws Failure if the node is unreachable or unavailable
     */
    JsonNode operateOnce(String name, JsonNode request, Duration timeout) {
        URI uri = nodes.getFirst().resolve("/gantry/" + name);
        byte[] body = MAPPER.writeValueAsBytes(request);
        byte[] reply = ask(ECS, uri, name, body, UUID.randomUUID().toString(), timeout);
        if (reply == null) {
            throw new Failure(trouble);
        }
        return MAPPER.readTree(reply);
    }

    /**
     * Fetches what is too large for one answer, such as {@code snapshot}, from any node.
     *
     * @param file that is there already and whose content is replaced
     */
    public void download(String name, JsonNode request, Path file) {
        for (URI node : nodes) {
            try (InputStream content = open(node, name, request)) {
                if (content != null) {
                    try (OutputStream out = Files.newOutputStream(file)) {
                        content.transferTo(out);
                    }
                    return;
                }
            } catch (IOException broken) {
                trouble = "%s: %s".formatted(node, broken);
            }
        }
        throw new Failure("%s: no node sent it; the last one: %s".formatted(name, trouble));
    }

    /** Begins to read what goes on for long, such as {@code events}, of whichever node answers. */
    public InputStream stream(String name, JsonNode request) {
        InputStream found = retry(() -> tryStream(name, request));
        if (found == null) {
            throw new Failure("%s: no node answered within %d s; the last one: %s"
                    .formatted(name, DEFAULT_TIMEOUT.toSeconds(), trouble));
        }
        return found;
    }

    /** The same without waiting; null if no node answers now. */
    public @Nullable InputStream tryStream(String name, JsonNode request) {
        for (URI node : nodes) {
            InputStream content = open(node, name, request);
            if (content != null) {
                return content;
            }
        }
        return null;
    }

    /** What a node sends; null if it does not answer, or not now. */
    private @Nullable InputStream open(URI node, String name, JsonNode request) {
        byte[] body = MAPPER.writeValueAsBytes(request);
        URI uri = node.resolve("/gantry/" + name);
        HttpResponse<InputStream> response =
                send(signed(uri, name, body, credentials, region, DOWNLOAD), BodyHandlers.ofInputStream());
        if (response == null || response.statusCode() == 200) {
            return response == null ? null : response.body();
        }
        byte[] text;
        try (InputStream content = response.body()) {
            text = content.readAllBytes();
        } catch (IOException broken) {
            trouble = "%s: %s".formatted(uri, broken);
            return null;
        }
        if (response.statusCode() < 500) {
            throw refused(name, response.statusCode(), text);
        }
        trouble = new String(text, StandardCharsets.UTF_8);
        return null;
    }

    /** The first attempt does not count: on a slow machine, its TLS set-up can use up the limit. */
    private static <T> @Nullable T retry(Supplier<@Nullable T> attempt) {
        T first = attempt.get();
        return first != null ? first : Patience.await(DEFAULT_TIMEOUT, attempt);
    }

    private byte[] askAny(Protocol protocol, String path, String operation, byte[] body) {
        // As in the SDKs: a write whose reply was lost takes effect once.
        String invocation = UUID.randomUUID().toString();
        byte[] reply = retry(() -> {
            for (URI node : nodes) {
                byte[] answer = ask(protocol, node.resolve(path), operation, body, invocation, DEFAULT_TIMEOUT);
                if (answer != null) {
                    return answer;
                }
            }
            return null;
        });
        if (reply == null) {
            throw new Failure("%s: no node answered as it should within %d s; the last one: %s"
                    .formatted(operation, DEFAULT_TIMEOUT.toSeconds(), trouble));
        }
        return reply;
    }

    private byte @Nullable [] ask(
            Protocol protocol, URI uri, String operation, byte[] body, String invocation, Duration timeout) {
        HttpRequest request = HttpRequest.newBuilder(
                        signed(protocol, uri, operation, body, credentials, region, timeout), (_, _) -> true)
                .header("amz-sdk-invocation-id", invocation)
                .build();
        HttpResponse<byte[]> response = send(request, BodyHandlers.ofByteArray());
        if (response == null) {
            return null;
        }
        if (response.statusCode() >= 500) {
            trouble = new String(response.body(), StandardCharsets.UTF_8);
            return null;
        }
        if (response.statusCode() != 200) {
            RefusedException refused = protocol.isQuery()
                    ? refused(operation, QueryReply.parse(response.body()))
                    : refused(operation, response.statusCode(), response.body());
            if (refused.code().equals("ThrottlingException")) {
                trouble = String.valueOf(refused.getMessage());
                return null;
            }
            throw refused;
        }
        return response.body();
    }

    /** One call to one node. */
    public static HttpRequest signed(
            URI uri, String operation, byte[] body, Credentials credentials, String region, Duration limit) {
        return signed(ECS, uri, operation, body, credentials, region, limit);
    }

    private static HttpRequest signed(
            Protocol protocol,
            URI uri,
            String operation,
            byte[] body,
            Credentials credentials,
            String region,
            Duration limit) {
        Map<String, String> headers = new HashMap<>();

        headers.put("User-Agent", Origin.OPERATOR.userAgent());
        if (protocol.isQuery()) {
            headers.put("Content-Type", "application/x-www-form-urlencoded");
        } else if (protocol.restMethod() != null) {
            headers.put("Content-Type", "application/json");
        } else {
            headers.put("Content-Type", "application/x-amz-json-1.1");
            headers.put("X-Amz-Target", protocol.targetPrefix() + operation);
        }
        headers.putAll(SigV4Signer.sign(
                protocol.method(),
                uri,
                headers,
                body,
                credentials.accessKey(),
                credentials.secret(),
                null,
                region,
                protocol.signingName(),
                Instant.now()));
        HttpRequest.Builder request =
                HttpRequest.newBuilder(uri).timeout(limit).method(protocol.method(), BodyPublishers.ofByteArray(body));
        headers.forEach(request::header);
        return request.build();
    }

    private <T> @Nullable HttpResponse<T> send(HttpRequest request, BodyHandler<T> handler) {
        try {
            return http.send(request, handler);
        } catch (IOException unreachable) {
            trouble = "%s: %s".formatted(request.uri(), unreachable);
            return null;
        } catch (InterruptedException interrupted) {
            Thread.currentThread().interrupt();
            throw new Failure("Interrupted.", interrupted);
        }
    }

    private static RefusedException refused(String operation, QueryReply error) {
        return new RefusedException(operation, error.first("Code"), error.first("Message"));
    }

    public static RefusedException refused(String operation, int status, byte[] body) {
        try {
            JsonNode error = MAPPER.readTree(body);
            String type = error.path("__type").asString("");
            String code = type.substring(type.indexOf('#') + 1);
            String message =
                    error.path("message").asString(error.path("Message").asString(""));
            return new RefusedException(operation, code, message);
        } catch (JacksonException notJson) {
            return new RefusedException(operation, "HTTP " + status, "");
        }
    }
}
