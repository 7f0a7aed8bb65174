package io.gantry.control.aws.api;

import io.gantry.common.table.BundledTable;
import io.gantry.control.aws.RequestMembers;
import io.gantry.control.aws.Scope;
import io.gantry.control.aws.policy.Permission;
import java.util.List;
import java.util.Map;
import java.util.function.BiFunction;
import java.util.regex.Pattern;
import java.util.stream.Collectors;
import software.amazon.awssdk.core.SdkPojo;

/** Gives operations the condition keys that {@code member-conditions.txt} derives from their requests. */
final class MemberConditions {
    private interface Source extends BiFunction<Scope, SdkPojo, List<String>> {}

    private record Key(String name, Pattern operations, List<Source> sources) {
        Map<String, List<String>> valuesIn(Scope scope, SdkPojo request) {
            for (Source source : sources) {
                List<String> values = source.apply(scope, request);
                if (!values.isEmpty()) {
                    return Map.of(name, values);
                }
            }
            return Map.of();
        }
    }

    private static final Map<String, List<Key>> BY_SERVICE =
            BundledTable.rows(MemberConditions.class, "member-conditions.txt", " ").stream()
                    .map(row -> new Key(
                            row.getFirst(),
                            Pattern.compile(row.get(1), Pattern.CASE_INSENSITIVE),
                            row.stream().skip(2).map(MemberConditions::source).toList()))
                    .collect(Collectors.groupingBy(key -> key.name().split(":", 2)[0]));

    private MemberConditions() {}

    /** The functions that derive the keys of an operation of a service. */
    static <Q extends SdkPojo> List<BiFunction<Scope, Q, Map<String, List<String>>>> of(
            String service, String operation) {
        return BY_SERVICE.getOrDefault(service, List.of()).stream()
                .filter(key -> key.operations().matcher(operation).matches())
                .<BiFunction<Scope, Q, Map<String, List<String>>>>map(key -> key::valuesIn)
                .toList();
    }

    private static Source source(String text) {
        String[] test = text.split("~", 2);
        if (test.length == 2) {
            var matches = Pattern.compile(test[1], Pattern.DOTALL).asMatchPredicate();
            return (_, request) -> {
                List<String> values = texts(request, test[0]);
                return values.isEmpty()
                        ? values
                        : Permission.texts(values.stream().anyMatch(matches));
            };
        }
        if (text.startsWith("=")) {
            return (_, _) -> List.of(text.substring(1));
        }
        if (text.endsWith(",")) {
            return (_, request) -> texts(request, text.replace(",", "")).stream()
                    .flatMap(list -> list.replace(',', '\n').lines())
                    .map(String::strip)
                    .toList();
        }
        return switch (text) {
            case "${region}" -> (scope, _) -> List.of(scope.region().region());
            case "${account}" -> (scope, _) -> List.of(scope.region().account());
            default -> (_, request) -> texts(request, text);
        };
    }

    private static List<String> texts(SdkPojo request, String path) {
        return Permission.texts(RequestMembers.values(request, path));
    }
}
