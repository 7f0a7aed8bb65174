package io.gantry.control.services.ecr.registry;

import io.gantry.control.aws.TransferEndpoint.Reply;
import io.gantry.control.services.ecr.core.EcrState;
import io.gantry.control.services.ecr.core.ImageCommands;
import io.gantry.control.services.ecr.core.Manifest;
import io.gantry.control.services.ecr.core.StoredImage;
import io.gantry.control.services.ecr.store.OpenRepository;
import java.io.IOException;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import software.amazon.awssdk.services.ecr.model.ImageIdentifier;

/** Serves manifests and tags. */
final class Manifests {
    private static final int MAX_TAGS = 1_000;

    private Manifests() {}

    static Reply get(Exchange exchange) {
        StoredImage image = require(exchange);
        if (exchange.head().method().equals("HEAD") && exchange.repository().isLost(image)) {
            // Otherwise a push would skip it.
            throw new RegistryError(404, "MANIFEST_UNKNOWN", "The manifest is lost");
        }
        long size = image.content().size();
        return new Reply(
                200,
                Map.of("content-type", image.manifest().mediaType(), Replies.DIGEST, image.digest()),
                size,
                out -> exchange.repository().read(List.of(image.content()), 0, size, out));
    }

    static Reply put(Exchange exchange) throws IOException {
        String reference = exchange.route().reference();
        boolean byDigest = reference.contains(":");
        String digest = exchange.repository()
                .putImage(
                        exchange.body().readNBytes(Manifest.MAX_BYTES + 1),
                        byDigest ? null : reference,
                        byDigest ? reference : null)
                .digest();
        return Replies.created(exchange.route().sibling("manifests/" + digest), digest);
    }

    static Reply delete(Exchange exchange) {
        String digest = require(exchange).digest();
        String reference = exchange.route().reference();
        ImageIdentifier id = ImageCommands.id(digest, reference.equals(digest) ? null : reference);
        var deleted = (ImageCommands.ImagesDeleted) exchange.repository()
                .commit(new ImageCommands.DeleteImages(exchange.repository().name(), List.of(id)));
        if (!deleted.failures().isEmpty()) {
            throw new RegistryError(403, "DENIED", deleted.failures().getFirst().failureReason());
        }
        return Replies.empty(202, Map.of());
    }

    static Reply listTags(Exchange exchange) {
        String count = Objects.requireNonNullElse(exchange.parameter("n"), Integer.toString(MAX_TAGS));
        if (!count.matches("[0-9]{1,9}")) {
            throw new RegistryError(400, "PAGINATION_NUMBER_INVALID", "n must be a number");
        }
        int limit = Math.min(MAX_TAGS, Integer.parseInt(count));
        OpenRepository repository = exchange.repository();
        List<String> tags = EcrState.rows(
                        repository.state(),
                        EcrState.TAGS,
                        repository.name(),
                        Objects.requireNonNullElse(exchange.parameter("last"), ""))
                .map(EcrState.TagRow::tag)
                .limit(limit + 1L)
                .toList();
        List<String> page = tags.subList(0, Math.min(limit, tags.size()));
        Map<String, String> headers = tags.size() > limit && limit > 0
                ? Map.of(
                        "link",
                        "<%s?n=%d&last=%s>; rel=\"next\""
                                .formatted(exchange.route().sibling("tags/list"), limit, page.getLast()))
                : Map.of();
        return Replies.json(200, headers, Map.of("name", exchange.route().repository(), "tags", page));
    }

    private static StoredImage require(Exchange exchange) {
        StoredImage image = exchange.repository().image(exchange.route().reference());
        if (image == null) {
            throw new RegistryError(404, "MANIFEST_UNKNOWN", "Requested image not found");
        }
        return image;
    }
}
