package io.gantry.bench;

import io.gantry.common.wire.SigV4Signer;
import io.vertx.core.json.JsonArray;
import io.vertx.core.json.JsonObject;
import java.io.ByteArrayOutputStream;
import java.io.IOException;
import java.net.URI;
import java.nio.charset.StandardCharsets;
import java.time.Instant;
import java.util.LinkedHashMap;
import java.util.Locale;
import java.util.Map;
import java.util.UUID;
import org.jspecify.annotations.Nullable;

/** A call of an AWS API as its clients make it. */
record ApiRequest(Service service, String operation, JsonObject input) {
    static final String KEY = "AKIABENCHMARK0000000";
    static final String SECRET = "benchmark";

    /** A service of a JSON protocol. */
    enum Service {
        ECS("AmazonEC2ContainerServiceV20141113."),
        SQS("AmazonSQS."),
        SSM("AmazonSSM.");

        private final String targetPrefix;

        Service(String targetPrefix) {
            this.targetPrefix = targetPrefix;
        }
    }

    /** A call of ECS. */
    ApiRequest(String operation, JsonObject input) {
        this(Service.ECS, operation, input);
    }

    /** All bytes of the request, signed as of now; servers take them for some minutes. */
    byte[] signed(int port) {
        return signed(port, Map.of(), null);
    }

    /** The same with the keys of a role; null for the root key. */
    byte[] signed(int port, @Nullable RoleSession role) {
        return signed(port, Map.of(), role);
    }

    private byte[] signed(int port, Map<String, String> more, @Nullable RoleSession role) {
        byte[] body = input.encode().getBytes(StandardCharsets.UTF_8);
        Map<String, String> headers = new LinkedHashMap<>(more);
        headers.put("Content-Type", "application/x-amz-json-1.1");
        headers.put("X-Amz-Target", service.targetPrefix + operation);
        headers.putAll(signature(service, "POST", URI.create("http://127.0.0.1:" + port), headers, body, role));
        var head = new StringBuilder("POST / HTTP/1.1\r\nHost: 127.0.0.1:").append(port);
        headers.forEach((name, value) -> head.append("\r\n" + name + ": " + value));
        head.append("\r\nContent-Length: ").append(body.length).append("\r\n\r\n");
        var whole = new ByteArrayOutputStream();
        whole.writeBytes(head.toString().getBytes(StandardCharsets.ISO_8859_1));
        whole.writeBytes(body);
        return whole.toByteArray();
    }

    /** Makes the call; again if the server is too busy, under the same name, as SDKs do. */
    JsonObject ask(HttpConnection api) throws IOException {
        String name = UUID.randomUUID().toString();
        byte[] request = signed(api.port(), Map.of("amz-sdk-invocation-id", name), null);
        return new JsonObject(new String(api.askWithRetries(request), StandardCharsets.UTF_8));
    }

    /** Registers a small task of one container. */
    static ApiRequest definition(String family) {
        var container = new JsonObject()
                .put("name", "main")
                .put("image", "busybox")
                .put("cpu", 1)
                .put("memory", 6);
        return new ApiRequest(
                "RegisterTaskDefinition",
                new JsonObject().put("family", family).put("containerDefinitions", new JsonArray().add(container)));
    }

    /** The headers that say who asks. */
    static Map<String, String> signature(String method, URI uri, Map<String, String> headers, byte[] body) {
        return signature(Service.ECS, method, uri, headers, body, null);
    }

    private static Map<String, String> signature(
            Service service,
            String method,
            URI uri,
            Map<String, String> headers,
            byte[] body,
            @Nullable RoleSession role) {
        String name = service.name().toLowerCase(Locale.ROOT);
        return SigV4Signer.sign(
                method,
                uri,
                headers,
                body,
                role == null ? KEY : role.key(),
                role == null ? SECRET : role.secret(),
                role == null ? null : role.token(),
                "us-east-1",
                name,
                Instant.now());
    }
}
