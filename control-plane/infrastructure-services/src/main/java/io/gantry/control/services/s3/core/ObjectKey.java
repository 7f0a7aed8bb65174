package io.gantry.control.services.s3.core;

/** The position of a version or an upload: by bucket, by key in UTF-8 order, then by descending sequence. */
public record ObjectKey(String bucket, String key, long sequence) implements Comparable<ObjectKey> {
    /** Precedes all rows of a key. */
    public static ObjectKey first(String bucket, String key) {
        return new ObjectKey(bucket, key, Long.MAX_VALUE);
    }

    /** Follows all rows of a key. */
    public static ObjectKey last(String bucket, String key) {
        return new ObjectKey(bucket, key, Long.MIN_VALUE);
    }

    boolean hasSameKey(ObjectKey other) {
        return bucket.equals(other.bucket) && key.equals(other.key);
    }

    @Override
    public int compareTo(ObjectKey other) {
        int order = bucket.compareTo(other.bucket);
        order = order != 0 ? order : compare(key, other.key);
        return order != 0 ? order : Long.compare(other.sequence, sequence);
    }

    /** By code point, which is the order of the UTF-8 bytes. */
    static int compare(String left, String right) {
        for (int i = 0; i < Math.min(left.length(), right.length()); i++) {
            if (left.charAt(i) != right.charAt(i)) {
                return Integer.compare(left.codePointAt(i), right.codePointAt(i));
            }
        }
        return Integer.compare(left.length(), right.length());
    }
}
