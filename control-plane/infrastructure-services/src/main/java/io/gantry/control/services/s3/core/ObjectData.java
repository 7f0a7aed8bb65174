package io.gantry.control.services.s3.core;

import io.gantry.control.aws.core.Content;
import java.util.Arrays;
import java.util.List;
import org.jspecify.annotations.Nullable;

/**
 * The bytes of an object or of one part.
 *
 * @param etag without quotes
 * @param uploadId of the multipart upload that made the object, if any
 */
public record ObjectData(
        List<Content> parts,
        String etag,
        @Nullable Checksum checksum,
        @Nullable String uploadId) {
    /** A checksum in base64; a composite one ends with a hyphen and the number of parts. */
    public record Checksum(String algorithm, String value) {
        public String type() {
            return value.contains("-") ? "COMPOSITE" : "FULL_OBJECT";
        }
    }

    public ObjectData {
        parts = List.copyOf(parts);
    }

    public long size() {
        return parts.stream().mapToLong(Content::size).sum();
    }

    public String quotedEtag() {
        return '"' + etag + '"';
    }

    /** Whether a list of entity tags, as in If-Match, names this one. */
    public boolean matches(String condition) {
        return Arrays.stream(condition.split(",", -1))
                .map(each -> each.strip().replaceFirst("^W/", "").replace("\"", ""))
                .anyMatch(each -> each.equals("*") || each.equals(etag));
    }
}
