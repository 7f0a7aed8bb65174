package io.gantry.control.services.ecr.core;

import io.gantry.control.aws.core.Content;
import java.util.List;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/**
 * An upload in progress.
 *
 * @param digest of all its bytes while it has at most one part, so they need not be read again
 */
public record Upload(
        String repository,
        String id,
        List<Content> parts,
        @Nullable String digest,
        long expiresAtMillis) {
    public Upload {
        parts = List.copyOf(parts);
    }

    /** Appends a part with its digest. */
    public Upload plus(Content part, String partDigest, long newExpiryMillis) {
        return new Upload(
                repository,
                id,
                Stream.concat(parts.stream(), Stream.of(part)).toList(),
                parts.isEmpty() ? partDigest : null,
                newExpiryMillis);
    }

    public long size() {
        return parts.stream().mapToLong(Content::size).sum();
    }
}
