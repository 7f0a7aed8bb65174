package io.gantry.control.services.secretsmanager.api;

import io.gantry.control.kernel.resource.Resource;
import io.gantry.control.services.secretsmanager.core.StoredSecret;
import java.util.Arrays;
import java.util.List;
import java.util.Locale;
import java.util.Objects;
import java.util.stream.Stream;
import software.amazon.awssdk.services.secretsmanager.model.Filter;

/**
 * Evaluates the filters of a listing. Values match as prefixes, and a leading {@code !} negates.
 *
 * @see <a href="https://docs.aws.amazon.com/secretsmanager/latest/apireference/API_Filter.html">Filter</a>
 */
final class SecretFilters {
    private SecretFilters() {}

    static boolean matches(Resource<StoredSecret> row, List<Filter> filters) {
        return filters.stream().allMatch(filter -> matches(row, filter));
    }

    private static boolean matches(Resource<StoredSecret> row, Filter filter) {
        String key = Objects.requireNonNullElse(filter.keyAsString(), "all");
        List<String> wanted =
                filter.values().stream().filter(value -> !value.startsWith("!")).toList();
        return (wanted.isEmpty() || wanted.stream().anyMatch(value -> matches(row, key, value)))
                && filter.values().stream()
                        .filter(value -> value.startsWith("!"))
                        .noneMatch(value -> matches(row, key, value.substring(1)));
    }

    private static boolean matches(Resource<StoredSecret> row, String key, String value) {
        if (key.equals("all")) {
            List<String> words = members(row, key).flatMap(SecretFilters::words).toList();
            return words(value).allMatch(prefix -> words.stream().anyMatch(word -> word.startsWith(prefix)));
        }
        boolean ignoreCase = key.equals("description");
        return members(row, key).anyMatch(member -> member.regionMatches(ignoreCase, 0, value, 0, value.length()));
    }

    private static Stream<String> words(String text) {
        return Arrays.stream(text.toLowerCase(Locale.ROOT).split("[^\\p{L}\\p{N}]+", -1));
    }

    private static Stream<String> members(Resource<StoredSecret> row, String key) {
        return switch (key) {
            case "name" -> Stream.of(row.id());
            case "description" -> Stream.ofNullable(row.model().description());
            case "tag-key" -> row.tags().keySet().stream();
            case "tag-value" -> row.tags().values().stream();
            case "all" ->
                Stream.of("name", "description", "tag-key", "tag-value").flatMap(each -> members(row, each));
            // No secret has a primary region or an owning service.
            default -> Stream.empty();
        };
    }
}
