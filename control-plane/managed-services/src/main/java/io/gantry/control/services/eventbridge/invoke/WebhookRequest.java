package io.gantry.control.services.eventbridge.invoke;

import io.gantry.control.aws.AwsErrors;
import io.gantry.control.aws.webhook.WebhookClient;
import io.gantry.control.services.eventbridge.pattern.EventJson;
import java.net.URI;
import java.net.URLEncoder;
import java.nio.charset.StandardCharsets;
import java.time.Duration;
import java.util.Base64;
import java.util.Locale;
import java.util.Map;
import java.util.Set;
import java.util.TreeMap;
import java.util.concurrent.CompletableFuture;
import java.util.stream.Collectors;
import org.jspecify.annotations.Nullable;
import software.amazon.awssdk.services.eventbridge.model.ConnectionHttpParameters;
import tools.jackson.databind.node.ObjectNode;

/** Collects the parts of one POST. */
final class WebhookRequest {
    private static final Duration TIMEOUT = Duration.ofSeconds(5);
    private static final Set<Integer> RETRIED = Set.of(401, 407, 409, 429);
    private static final Set<String> RESERVED =
            Set.of("host", "content-length", "transfer-encoding", "connection", "upgrade", "expect", "te", "trailer");

    private final String address;
    private final Map<String, String> headers = new TreeMap<>();
    private final Map<String, String> query = new TreeMap<>();
    private final Map<String, String> fields = new TreeMap<>();

    WebhookRequest(String address) {
        this.address = address;
        header("user-agent", "Amazon/EventBridge/ApiDestinations");
        header("content-type", "application/json; charset=utf-8");
    }

    void header(String name, String value) {
        if ((name + value).chars().anyMatch(c -> c != '\t' && Character.isISOControl(c))) {
            throw new IllegalArgumentException("An HTTP header contains a control character.");
        }
        String key = name.toLowerCase(Locale.ROOT);
        if (!RESERVED.contains(key)) {
            headers.put(key, value);
        }
    }

    void basicAuthorization(String user, String password) {
        header(
                "authorization",
                "Basic "
                        + Base64.getEncoder().encodeToString((user + ':' + password).getBytes(StandardCharsets.UTF_8)));
    }

    void query(String name, String value) {
        query.put(name, value);
    }

    void add(@Nullable ConnectionHttpParameters parameters) {
        if (parameters != null) {
            parameters.headerParameters().forEach(each -> header(each.key(), each.value()));
            parameters.queryStringParameters().forEach(each -> query(each.key(), each.value()));
            parameters.bodyParameters().forEach(each -> fields.put(each.key(), each.value()));
        }
    }

    /** Posts an input, with the body parameters added to it. Completes with the response's body. */
    CompletableFuture<String> postJson(WebhookClient calls, String input) {
        if (fields.isEmpty()) {
            return post(calls, input);
        }
        ObjectNode body = EventJson.parseObject(input);
        fields.forEach(body::put);
        return post(calls, body.toString());
    }

    /** Posts OAuth's request for a token. */
    CompletableFuture<String> postTokenRequest(WebhookClient calls) {
        header("content-type", "application/x-www-form-urlencoded");
        fields.putIfAbsent("grant_type", "client_credentials");
        return post(calls, form(fields));
    }

    private CompletableFuture<String> post(WebhookClient calls, String body) {
        String separator = address.contains("?") ? "&" : "?";
        URI uri = URI.create(query.isEmpty() ? address : address + separator + form(query));
        return calls.post(uri, headers, body, TIMEOUT).thenApply(response -> {
            int status = response.status();
            if (status / 100 != 2) {
                throw AwsErrors.of(
                        status >= 500 || RETRIED.contains(status) ? 503 : 400,
                        "HttpError",
                        uri.getHost() + " answered with status " + status);
            }
            return response.body();
        });
    }

    private static String form(Map<String, String> values) {
        return values.entrySet().stream()
                .map(each -> encode(each.getKey()) + '=' + encode(each.getValue()))
                .collect(Collectors.joining("&"));
    }

    static String encode(String text) {
        return URLEncoder.encode(text, StandardCharsets.UTF_8)
                .replace("+", "%20")
                .replace("*", "%2A");
    }
}
