package io.gantry.control.services.ssm.api;

import io.gantry.control.aws.AwsErrors;
import io.gantry.control.kernel.resource.Resource;
import io.gantry.control.services.ssm.core.StoredParameter;
import io.gantry.control.services.ssm.core.StoredParameter.Version;
import java.util.List;
import java.util.Objects;
import java.util.Set;
import java.util.TreeSet;
import java.util.function.BiPredicate;
import java.util.function.Predicate;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;
import software.amazon.awssdk.services.ssm.model.ParameterStringFilter;

/** Compiles the filters of a listing. A parameter must match one value of every filter. */
final class ParameterFilters {
    static final Set<String> DESCRIBE_KEYS = Set.of("Name", "Path", "Type", "KeyId", "Tier", "DataType", "tag:");
    static final Set<String> PATH_KEYS = Set.of("Type", "KeyId", "Label");

    private ParameterFilters() {}

    static Predicate<Resource<StoredParameter>> of(List<ParameterStringFilter> filters, Set<String> keys) {
        var all = filters.stream().map(filter -> of(filter, keys)).toList();
        return row -> all.stream().allMatch(filter -> filter.test(row));
    }

    private static Predicate<Resource<StoredParameter>> of(ParameterStringFilter filter, Set<String> keys) {
        String key = filter.key();
        boolean tag = key.startsWith("tag:");
        if (!keys.contains(tag ? "tag:" : key)) {
            throw AwsErrors.of("InvalidFilterKey", "The filter key must be one of " + new TreeSet<>(keys) + '.');
        }
        if (filter.values().isEmpty()) {
            if (!tag) {
                throw AwsErrors.of("InvalidFilterValue", "The filter " + key + " needs a value.");
            }
            return row -> row.tags().containsKey(key.substring("tag:".length()));
        }
        BiPredicate<String, String> comparison = comparison(key, filter.option());
        return row -> members(row, key)
                .anyMatch(member -> filter.values().stream().anyMatch(value -> comparison.test(member, value)));
    }

    private static BiPredicate<String, String> comparison(String key, @Nullable String given) {
        boolean path = key.equals("Path");
        String option = Objects.requireNonNullElse(given, path ? "OneLevel" : "Equals");
        return switch (option) {
            case "Equals" -> requireOption(!path, option, String::equals);
            case "BeginsWith" -> requireOption(!path, option, String::startsWith);
            case "Contains" -> requireOption(key.equals("Name"), option, String::contains);
            default ->
                requireOption(
                        path && (option.equals("OneLevel") || option.equals("Recursive")),
                        option,
                        (id, parent) -> isBelow(id, prefix(parent), option.equals("Recursive")));
        };
    }

    private static BiPredicate<String, String> requireOption(
            boolean valid, String option, BiPredicate<String, String> comparison) {
        if (!valid) {
            throw AwsErrors.of("InvalidFilterOption", "The option " + option + " is not valid for this filter key.");
        }
        return comparison;
    }

    private static Stream<String> members(Resource<StoredParameter> row, String key) {
        Version latest = row.model().latest();
        return switch (key) {
            case "Name" ->
                Stream.of(
                        row.model().name(),
                        row.id(),
                        row.id().lastIndexOf('/') == 0 ? row.id().substring(1) : row.id());
            case "Path" -> Stream.of(row.id());
            case "Type" -> Stream.of(latest.type());
            case "KeyId" -> Stream.ofNullable(latest.keyId());
            case "Tier" -> Stream.of(latest.tier());
            case "DataType" -> Stream.of(latest.dataType());
            case "Label" -> row.model().labels().keySet().stream();
            default -> Stream.ofNullable(row.tags().get(key.substring("tag:".length())));
        };
    }

    /** The path with a trailing slash. */
    static String prefix(String path) {
        if (!path.startsWith("/")) {
            throw ParameterValidator.invalid("A path must begin with a slash: " + path);
        }
        return path.endsWith("/") ? path : path + '/';
    }

    static boolean isBelow(String id, String prefix, boolean recursive) {
        return id.startsWith(prefix) && (recursive || id.indexOf('/', prefix.length()) < 0);
    }
}
