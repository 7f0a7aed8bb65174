package io.gantry.control.aws;

import java.nio.ByteBuffer;
import java.nio.charset.StandardCharsets;
import java.util.Arrays;
import java.util.Base64;
import java.util.List;
import java.util.function.Function;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/**
 * The pages of a listing. A token says where the page before ended, and is good only for a listing with the same
 * filters.
 */
public final class Pages {
    private static final int BINDING_BYTES = Integer.BYTES;

    private final Function<String, ? extends RuntimeException> invalid;
    private final int binding;
    private final int size;
    private final @Nullable String last;

    /**
     * Some rows.
     *
     * @param nextToken null on the last page
     */
    public record Page<T>(List<T> rows, @Nullable String nextToken) {
        public <R> List<R> map(Function<T, R> describe) {
            return rows.stream().map(describe).toList();
        }
    }

    private Pages(Function<String, ? extends RuntimeException> invalid, int binding, int size, @Nullable String last) {
        this.invalid = invalid;
        this.binding = binding;
        this.size = size;
        this.last = last;
    }

    /**
     * The page that a request asks for.
     *
     * @param invalid creates the service's error for a bad token or page size
     * @param filters everything else that decides what is listed
     */
    public static Pages of(
            Function<String, ? extends RuntimeException> invalid,
            int standard,
            int most,
            @Nullable Integer maxResults,
            @Nullable String nextToken,
            List<?> filters) {
        if (maxResults != null && (maxResults < 1 || maxResults > most)) {
            throw invalid.apply("maxResults must be between 1 and " + most);
        }
        int binding = filters.toString().hashCode();
        int size = maxResults == null ? standard : maxResults;
        String last = nextToken == null || nextToken.isEmpty() ? null : position(invalid, nextToken, binding);
        return new Pages(invalid, binding, size, last);
    }

    private static String position(Function<String, ? extends RuntimeException> invalid, String token, int binding) {
        byte[] bytes;
        try {
            bytes = Base64.getUrlDecoder().decode(token);
        } catch (IllegalArgumentException notBase64) {
            throw invalid.apply("Invalid token.");
        }
        if (bytes.length < BINDING_BYTES || ByteBuffer.wrap(bytes).getInt() != binding) {
            throw invalid.apply("Invalid token.");
        }
        byte[] rest = Arrays.copyOfRange(bytes, BINDING_BYTES, bytes.length);
        return new String(rest, StandardCharsets.UTF_8);
    }

    /** Key of the last row of the page before; null on the first page. */
    public <K> @Nullable K last(Function<String, K> parse) {
        if (last == null) {
            return null;
        }
        try {
            return parse.apply(last);
        } catch (IllegalArgumentException | IndexOutOfBoundsException forged) {
            throw invalid.apply("Invalid token.");
        }
    }

    /** Cuts a page off {@code rows}, which begin after {@link #last}. */
    public <T> Page<T> cut(Stream<T> rows, Function<T, ?> key) {
        return cut(rows.limit(size + 1L).toList(), key);
    }

    /** The same for rows of which there may be more. */
    public <T> Page<T> cut(List<T> rows, Function<T, ?> key) {
        if (rows.size() <= size) {
            return new Page<>(rows, null);
        }
        List<T> page = rows.subList(0, size);
        return new Page<>(page, token(key.apply(page.getLast()).toString()));
    }

    private String token(String position) {
        byte[] text = position.getBytes(StandardCharsets.UTF_8);
        byte[] bytes = ByteBuffer.allocate(BINDING_BYTES + text.length)
                .putInt(binding)
                .put(text)
                .array();
        return Base64.getUrlEncoder().withoutPadding().encodeToString(bytes);
    }
}
