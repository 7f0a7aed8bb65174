package io.gantry.control.console;

import static org.assertj.core.api.Assertions.assertThat;

import java.net.URI;
import java.net.http.HttpClient;
import java.net.http.HttpRequest;
import java.net.http.HttpRequest.BodyPublishers;
import java.net.http.HttpResponse;
import java.net.http.HttpResponse.BodyHandlers;
import java.time.Duration;
import java.util.HashMap;
import java.util.Map;
import tools.jackson.databind.JsonNode;
import tools.jackson.databind.json.JsonMapper;

/** Sends what a page of the console sends. */
final class Browser {
    static final HttpClient HTTP =
            HttpClient.newBuilder().version(HttpClient.Version.HTTP_1_1).build();

    final Map<String, String> headers = new HashMap<>();
    private final String node;

    Browser(String node) {
        this.node = node;
        headers.put("origin", node);
        headers.put("x-gantry-console", "none");
    }

    /** A copy with a header replaced, or without it for null. */
    Browser with(String name, String value) {
        var copy = new Browser(node);
        copy.headers.putAll(headers);
        copy.headers.compute(name, (_, _) -> value);
        return copy;
    }

    HttpResponse<String> signIn(Map<String, String> credentials) throws Exception {
        HttpResponse<String> reply = post("sign-in", credentials);
        if (reply.statusCode() == 200) {
            headers.put(
                    "cookie",
                    reply.headers().firstValue("set-cookie").orElseThrow().split(";", -1)[0]);
            headers.put(
                    "x-gantry-console",
                    JsonMapper.shared().readTree(reply.body()).path("csrfToken").asString());
        }
        return reply;
    }

    HttpResponse<String> post(String path, Map<String, ?> body) throws Exception {
        return send(request("/console/api/" + path)
                .POST(BodyPublishers.ofString(JsonMapper.shared().writeValueAsString(body))));
    }

    /** The reply to a call that must succeed. */
    JsonNode call(String path, Map<String, ?> body) throws Exception {
        HttpResponse<String> reply = post(path, body);
        assertThat(reply.statusCode()).as(reply.body()).isEqualTo(200);
        return JsonMapper.shared().readTree(reply.body());
    }

    HttpResponse<String> get(String path) throws Exception {
        return send(request(path));
    }

    private HttpRequest.Builder request(String path) {
        var request = HttpRequest.newBuilder(URI.create(node + path)).timeout(Duration.ofSeconds(40));
        headers.forEach(request::header);
        return request;
    }

    private static HttpResponse<String> send(HttpRequest.Builder request) throws Exception {
        return HTTP.send(request.build(), BodyHandlers.ofString());
    }
}
