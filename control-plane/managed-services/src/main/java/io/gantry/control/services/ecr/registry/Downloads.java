package io.gantry.control.services.ecr.registry;

import io.gantry.control.aws.TransferEndpoint.Reply;
import io.gantry.control.services.ecr.core.Layer;
import java.util.Map;
import java.util.Objects;
import java.util.regex.Matcher;
import java.util.regex.Pattern;

/** Serves layers, whole or one range of them. */
final class Downloads {
    private static final Pattern RANGE = Pattern.compile("bytes=(?:([0-9]{1,18})-([0-9]{1,18})?|-([0-9]{1,18}))");

    private Downloads() {}

    static Reply get(Exchange exchange) {
        String digest = exchange.route().reference();
        // A push asks with HEAD whether it must upload the layer.
        Layer layer = exchange.head().method().equals("HEAD")
                ? exchange.repository().availableLayer(digest)
                : exchange.repository().layer(digest);
        if (layer == null) {
            throw new RegistryError(404, "BLOB_UNKNOWN", "The layer does not exist in the repository");
        }
        long size = layer.size();
        Matcher range = RANGE.matcher(Objects.requireNonNullElse(exchange.head().header("range"), ""));
        // HTTP lets a server ignore a range that it does not support.
        if (!range.matches()) {
            return bytes(exchange, layer, 200, 0, size);
        }
        long first = range.group(1) == null
                ? Math.max(0, size - Long.parseLong(range.group(3)))
                : Long.parseLong(range.group(1));
        long last = range.group(2) == null ? size - 1 : Math.min(size - 1, Long.parseLong(range.group(2)));
        if (first > last) {
            return Replies.with(
                    new RegistryError(416, "RANGE_INVALID", "The layer has %d bytes".formatted(size)).reply(),
                    "content-range",
                    "bytes */" + size);
        }
        return Replies.with(
                bytes(exchange, layer, 206, first, last - first + 1),
                "content-range",
                "bytes %d-%d/%d".formatted(first, last, size));
    }

    private static Reply bytes(Exchange exchange, Layer layer, int status, long offset, long length) {
        return new Reply(
                status,
                Map.of(
                        "content-type",
                        "application/octet-stream",
                        "accept-ranges",
                        "bytes",
                        Replies.DIGEST,
                        layer.digest()),
                length,
                out -> exchange.repository().read(layer.parts(), offset, length, out));
    }
}
