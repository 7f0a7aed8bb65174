package io.gantry.control.services.ecr;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;

import io.gantry.common.wire.HttpReply;
import io.gantry.common.wire.HttpRequest;
import io.gantry.control.TestNode;
import java.security.MessageDigest;
import java.security.NoSuchAlgorithmException;
import java.time.Duration;
import java.util.HashMap;
import java.util.HexFormat;
import java.util.List;
import java.util.Map;
import software.amazon.awssdk.services.ecr.EcrClient;

/** A client of the distribution API. */
public record RegistryClient(TestNode node, String token) {
    public RegistryClient(TestNode node, EcrClient ecr) {
        this(node, ecr.getAuthorizationToken().authorizationData().getFirst().authorizationToken());
    }

    static String digest(String text) {
        try {
            return "sha256:"
                    + HexFormat.of()
                            .formatHex(MessageDigest.getInstance("SHA-256").digest(text.getBytes(UTF_8)));
        } catch (NoSuchAlgorithmException missing) {
            throw new AssertionError(missing);
        }
    }

    static String text(HttpReply reply) {
        return new String(reply.body(), UTF_8);
    }

    static String descriptor(String content) {
        return "{\"digest\": \"%s\", \"size\": %d}".formatted(digest(content), content.length());
    }

    static String manifest(String layer) {
        return "{\"schemaVersion\": 2, \"config\": %s, \"layers\": [%s]}\n"
                .formatted(descriptor("{}"), descriptor(layer));
    }

    static String index(String child) {
        return "{\"schemaVersion\": 2, \"manifests\": [%s]}".formatted(descriptor(child));
    }

    HttpReply send(String method, String target, String body, String... headers) {
        var all = new HashMap<>(Map.of("authorization", "Basic " + token));
        for (int i = 0; i < headers.length; i += 2) {
            all.put(headers[i], headers[i + 1]);
        }
        String[] parts = target.split("\\?", 2);
        return node.transfer(
                new HttpRequest(method, parts[0], parts.length > 1 ? parts[1] : null, all::get, body.getBytes(UTF_8)));
    }

    HttpReply get(String target) {
        return send("GET", target, "");
    }

    String startUpload(String repository) {
        return send("POST", "/v2/" + repository + "/blobs/uploads/", "")
                .headers()
                .get("location");
    }

    HttpReply putManifest(String repository, String reference, String manifest) {
        return send("PUT", "/v2/" + repository + "/manifests/" + reference, manifest);
    }

    /** Pushes an image of one layer, a second after the last, and returns its digest. */
    public String push(String repository, String layer, String tag) {
        node.time.advance(Duration.ofSeconds(1));
        for (String blob : List.of("{}", layer)) {
            HttpReply reply = send("POST", "/v2/" + repository + "/blobs/uploads/?digest=" + digest(blob), blob);
            assertThat(reply.status()).as(text(reply)).isEqualTo(201);
        }
        String digest = digest(manifest(layer));
        HttpReply reply = putManifest(repository, tag == null ? digest : tag, manifest(layer));
        assertThat(reply.status()).as(text(reply)).isEqualTo(201);
        return digest;
    }
}
