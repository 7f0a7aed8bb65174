package io.gantry.control.services.s3.core;

import io.gantry.control.kernel.state.Tx;
import io.gantry.control.kernel.state.View;
import java.util.HexFormat;
import java.util.Map;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/**
 * An incomplete multipart upload.
 *
 * @param position its sequence is negative, so that older uploads are listed first
 * @param checksumType COMPOSITE or FULL_OBJECT, if there is an algorithm
 */
public record Upload(
        ObjectKey position,
        long initiatedMillis,
        ObjectAttributes attributes,
        @Nullable String checksumAlgorithm,
        @Nullable String checksumType) {
    /** An uploaded part. */
    public record Part(PartKey key, long modifiedMillis, ObjectData data) {}

    /** Orders parts by upload and number. */
    public record PartKey(ObjectKey upload, int number) implements Comparable<PartKey> {
        @Override
        public int compareTo(PartKey other) {
            int order = upload.compareTo(other.upload);
            return order != 0 ? order : Integer.compare(number, other.number);
        }
    }

    public String id() {
        return HexFormat.of().toHexDigits(-position.sequence());
    }

    /** The position of an upload id. No upload has that of a malformed id. */
    public static ObjectKey position(String bucket, String key, String id) {
        return id.matches("[0-7][0-9a-f]{15}")
                ? new ObjectKey(bucket, key, -HexFormat.fromHexDigitsToLong(id))
                : ObjectKey.first(bucket, key);
    }

    /** The parts with numbers above {@code after}, in order. */
    public Stream<Part> parts(View view, int after) {
        return view.get(S3State.PARTS)
                .streamFrom(new PartKey(position, after))
                .map(Map.Entry::getValue)
                .takeWhile(part -> part.key.upload.equals(position))
                .filter(part -> part.key.number > after);
    }

    void remove(Tx tx) {
        parts(tx, 0).toList().forEach(part -> tx.remove(S3State.PARTS, part.key));
        tx.remove(S3State.UPLOADS, position);
    }
}
