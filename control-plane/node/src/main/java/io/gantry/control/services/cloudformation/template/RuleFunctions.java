package io.gantry.control.services.cloudformation.template;

import java.util.List;
import java.util.Map;
import java.util.stream.Stream;
import tools.jackson.databind.JsonNode;

/** Evaluates the functions with which rules read the account. */
final class RuleFunctions {
    private RuleFunctions() {}

    static JsonNode call(
            String function, JsonNode argument, Scope scope, Lookups lookups, String place) {
        boolean ids = function.equals("Fn::RefAll");
        String subject =
                String.valueOf(
                        Values.text(
                                ids
                                        ? argument
                                        : Values.arguments(function, argument, 2, 2, place).get(0),
                                place));
        String attribute = ids ? "" : String.valueOf(Values.text(argument.get(1), place));
        if (!function.equals("Fn::ValueOf")) {
            Map<String, String> all = lookups.accountValues(subject, attribute);
            return Values.list(all == null ? null : List.copyOf(ids ? all.keySet() : all.values()));
        }
        Parameter parameter = scope.template().parameters().get(subject);
        JsonNode given = scope.parameters().get(subject);
        Map<String, String> all =
                parameter == null
                        ? null
                        : lookups.accountValues(
                                parameter.type().replaceAll(".*<|>", ""), attribute);
        return all == null || given == null || given.isNull()
                ? Values.of(null)
                : Values.list(
                        (given.isArray() ? given.valueStream() : Stream.of(given))
                                .map(id -> all.getOrDefault(id.asString(), ""))
                                .toList());
    }
}
