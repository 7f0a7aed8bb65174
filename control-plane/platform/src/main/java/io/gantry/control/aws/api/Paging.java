package io.gantry.control.aws.api;

import io.gantry.control.aws.ErrorType;
import io.gantry.control.aws.Pages;
import io.gantry.control.aws.RequestMembers;
import io.gantry.control.kernel.resource.Resource;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Set;
import java.util.function.Function;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;
import software.amazon.awssdk.core.SdkField;
import software.amazon.awssdk.core.SdkPojo;

/**
 * Declares how listings are paged. A token is valid only for the same operation with the same filters, which are all
 * members but the token and the page size.
 *
 * @param invalidSize the error for a size out of range; null where AWS reduces the size instead
 */
public record Paging(
        int defaultSize,
        int maxSize,
        ErrorType invalidToken,
        @Nullable ErrorType invalidSize) {
    private static final Set<String> TOKENS = Set.of("nexttoken", "marker", "paginationtoken", "continuationtoken");
    private static final Set<String> SIZES =
            Set.of("maxresults", "maxitems", "maxrecords", "pagesize", "limit", "resourcesperpage", "maxbuckets");

    /** Pages of at most {@code size} rows, which is also the default. */
    public Paging(int size, ErrorType invalid) {
        this(size, size, invalid, invalid);
    }

    /** The requested page of rows, in the order of their unique keys. */
    public <T> Pages.Page<T> page(SdkPojo request, Stream<T> rows, Function<T, String> key) {
        return page(request, rows, key, Comparator.naturalOrder());
    }

    /** The same in another order. */
    public <T> Pages.Page<T> page(SdkPojo request, Stream<T> rows, Function<T, String> key, Comparator<String> order) {
        Pages pages = of(request);
        String last = pages.last(text -> text);
        return pages.cut(
                rows.map(row -> Map.entry(key.apply(row), row))
                        .filter(row -> last == null || order.compare(row.getKey(), last) > 0)
                        .sorted(Map.Entry.comparingByKey(order))
                        .map(Map.Entry::getValue),
                key);
    }

    /** The requested page of rows that are ordered by id. Reads no further than the page. */
    public <M> Pages.Page<Resource<M>> page(SdkPojo request, Stream<Resource<M>> rows) {
        Pages pages = of(request);
        String last = pages.last(id -> id);
        return pages.cut(rows.filter(row -> last == null || row.id().compareTo(last) > 0), Resource::id);
    }

    /** For a listing that seeks its position itself. */
    public Pages of(SdkPojo request) {
        var filters = new ArrayList<>(List.of(request.getClass().getSimpleName()));
        String token = null;
        int size = defaultSize;
        for (SdkField<?> field : request.sdkFields()) {
            String name = field.memberName().toLowerCase(Locale.ROOT);
            Object value = field.getValueOrDefault(request);
            if (TOKENS.contains(name)) {
                token = (String) value;
            } else if (SIZES.contains(name) && value != null) {
                size = validSize(field.memberName(), value.toString());
            } else if (!RequestMembers.isEmpty(value)) {
                filters.add(name + '=' + value);
            }
        }
        return Pages.of(invalidToken, size, maxSize, null, token, filters);
    }

    private int validSize(String member, String text) {
        long size = text.matches("\\d{1,18}") ? Long.parseLong(text) : 0;
        if (invalidSize != null && (size < 1 || size > maxSize)) {
            throw invalidSize.apply(member + " must be between 1 and " + maxSize);
        }
        return size < 1 ? defaultSize : (int) Math.min(size, maxSize);
    }
}
