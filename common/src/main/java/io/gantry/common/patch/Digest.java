package io.gantry.common.patch;

import java.util.List;
import java.util.Map;
import org.jspecify.annotations.Nullable;

/**
 * A checksum of records, lists and maps that is the same in every process. It is a weighted sum over members and keys,
 * so a {@link MergePatch} can tell how it changes. Null and empty values count as 0. It detects mistakes, not attacks.
 */
public final class Digest {
    private static final long FNV_OFFSET = 0xcbf29ce484222325L;
    private static final long FNV_PRIME = 0x100000001b3L;

    private Digest() {}

    public static long of(@Nullable Object value) {
        long sum = 0;
        switch (value) {
            case null -> {}
            case KeyedList<?> keyed -> sum = of(keyed.asMap());
            case Map<?, ?> map -> {
                for (Map.Entry<?, ?> entry : map.entrySet()) {
                    sum += weight(entry.getKey().toString()) * of(entry.getValue());
                }
            }
            case List<?> list -> {
                for (Object element : list) {
                    sum = sum * FNV_PRIME + of(element) + 1;
                }
            }
            case Record _ -> {
                for (RecordType.Member member : RecordType.of(value.getClass()).members()) {
                    sum += weight(member.name()) * of(member.in(value));
                }
            }
            case Boolean flag -> sum = flag ? 1 : 0;
            case Number number -> sum = number.longValue();
            default -> sum = weight(value.toString());
        }
        return sum;
    }

    /** FNV-1a, made odd so that multiplying by it loses nothing. */
    static long weight(String key) {
        long hash = FNV_OFFSET;
        for (int i = 0; i < key.length(); i++) {
            hash = (hash ^ key.charAt(i)) * FNV_PRIME;
        }
        return (hash ^ (hash >>> 32)) * 2 + 1;
    }
}
