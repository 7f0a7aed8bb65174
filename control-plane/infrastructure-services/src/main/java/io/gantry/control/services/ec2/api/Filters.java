package io.gantry.control.services.ec2.api;

import static io.gantry.control.services.ec2.api.Ec2Errors.INVALID;

import io.gantry.common.model.Wildcard;
import io.gantry.control.aws.Pages;
import io.gantry.control.aws.api.Paging;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.TreeSet;
import java.util.function.Function;
import java.util.function.Predicate;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;
import software.amazon.awssdk.core.SdkPojo;
import software.amazon.awssdk.services.ec2.model.Filter;
import software.amazon.awssdk.services.ec2.model.Tag;

/**
 * Filters and pages the results of a Describe operation. All filters of a request must match, each with any of its
 * values.
 */
final class Filters<S> {
    static final Paging PAGING = new Paging(Integer.MAX_VALUE, 1_000, INVALID, INVALID);
    private static final int MAX_VALUES = 200;
    private static final int MAX_VALUE_LENGTH = 256;

    private final Map<String, Function<S, Stream<?>>> byName = new HashMap<>();
    private final Function<S, String> id;
    private final Function<S, List<Tag>> tags;

    Filters(String idFilter, Function<S, String> id, Function<S, List<Tag>> tags) {
        this.id = id;
        this.tags = tags;
        byName.put(idFilter, row -> Stream.of(id.apply(row)));
        byName.put("tag-key", row -> tags.apply(row).stream().map(Tag::key));
        byName.put("tag-value", row -> tags.apply(row).stream().map(Tag::value));
    }

    /** Adds a filter on a member, under each of the names that spaces separate. */
    Filters<S> on(String names, Function<S, @Nullable Object> member) {
        for (String name : names.split(" ", -1)) {
            byName.put(name, row -> Stream.ofNullable(member.apply(row)));
        }
        return this;
    }

    /** Adds a filter on a member of the elements of a list. */
    <E> Filters<S> any(String name, Function<S, List<E>> list, Function<E, @Nullable Object> member) {
        byName.put(name, row -> list.apply(row).stream().flatMap(element -> Stream.ofNullable(member.apply(element))));
        return this;
    }

    /** The requested page of rows, which are in the order of their ids. */
    Pages.Page<S> page(SdkPojo request, Stream<S> rows) {
        // DescribeNatGateways names the member in the singular.
        List<Filter> filters = Stream.of("Filters", "Filter")
                .flatMap(name -> Members.list(request, name, Filter.class).stream())
                .toList();
        Ec2Errors.require(
                filters.stream()
                                .mapToInt(filter -> Math.max(1, filter.values().size()))
                                .sum()
                        <= MAX_VALUES,
                "FilterLimitExceeded",
                "The maximum number of filter values is " + MAX_VALUES);
        List<Predicate<S>> tests = filters.stream().map(this::compile).toList();
        var pages = PAGING.of(request);
        String last = pages.last(key -> key);
        return pages.cut(
                rows.filter(row -> last == null || id.apply(row).compareTo(last) > 0)
                        .filter(row -> tests.stream().allMatch(test -> test.test(row))),
                id);
    }

    private Predicate<S> compile(Filter filter) {
        String name = String.valueOf(filter.name());
        Function<S, Stream<?>> values =
                name.startsWith("tag:") ? tagValues(name.substring("tag:".length())) : byName.get(name);
        if (values == null) {
            throw INVALID.apply("The filter '"
                    + name
                    + "' is invalid. Supported: tag:KEY, "
                    + String.join(", ", new TreeSet<>(byName.keySet())));
        }
        Ec2Errors.require(
                filter.values().stream().allMatch(value -> value.length() <= MAX_VALUE_LENGTH),
                "FilterLimitExceeded",
                "The maximum length of a filter value is " + MAX_VALUE_LENGTH);
        var patterns = filter.values().stream().map(Wildcard.FILTER::compile).toList();
        return row -> values.apply(row)
                .map(Object::toString)
                .anyMatch(value -> patterns.stream().anyMatch(each -> each.test(value)));
    }

    private Function<S, Stream<?>> tagValues(String key) {
        return row ->
                tags.apply(row).stream().filter(tag -> tag.key().equals(key)).map(Tag::value);
    }
}
