package io.gantry.control.console;

import io.gantry.common.wire.HttpReply;
import io.gantry.common.wire.HttpRequest;
import java.io.ByteArrayOutputStream;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.charset.StandardCharsets;
import java.util.Map;
import java.util.zip.GZIPOutputStream;
import tools.jackson.databind.json.JsonMapper;

/** Builds and compresses the console's replies. */
final class Replies {
    private static final int MIN_COMPRESSED_BYTES = 1024;

    private Replies() {}

    static HttpReply text(int status, String text) {
        return new HttpReply(status, "text/plain; charset=utf-8", Map.of(), text.getBytes(StandardCharsets.UTF_8));
    }

    static HttpReply json(Object body) {
        return new HttpReply(
                200, "application/json", Map.of(), JsonMapper.shared().writeValueAsBytes(body));
    }

    static boolean acceptsGzip(HttpRequest request) {
        return String.valueOf(request.header("accept-encoding")).contains("gzip");
    }

    static HttpReply gzip(HttpReply reply) {
        if (reply.length() < MIN_COMPRESSED_BYTES) {
            return reply;
        }
        var bytes = new ByteArrayOutputStream();
        try (var out = new GZIPOutputStream(bytes)) {
            out.write(reply.body());
        } catch (IOException inMemory) {
            throw new UncheckedIOException(inMemory);
        }
        return new HttpReply(reply.status(), reply.contentType(), reply.headers(), bytes.toByteArray())
                .with(Map.of("content-encoding", "gzip"));
    }
}
