package io.gantry.control.services.cloudformation.template;

import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;
import tools.jackson.databind.JsonNode;

/** Evaluates the functions with which rules read the account. Each listing is read once. */
final class RuleFunctions {
    private static final int MAX_LISTINGS = 50;

    private final Scope scope;
    private final Lookups lookups;
    private final Map<String, Optional<Map<String, String>>> listings = new HashMap<>();

    RuleFunctions(Scope scope, Lookups lookups) {
        this.scope = scope;
        this.lookups = lookups;
    }

    /** Fn::ValueOfAll reads the values of all parameters of a type. */
    JsonNode call(String function, JsonNode argument, String place) {
        if (function.equals("Fn::RefAll")) {
            Map<String, String> all = listing(String.valueOf(Values.text(argument, place)), "", place);
            return Values.list(all == null ? null : List.copyOf(all.keySet()));
        }
        String subject =
                Values.text(Values.arguments(function, argument, 2, 2, place).get(0), place);
        String attribute = String.valueOf(Values.text(argument.get(1), place));
        var values = new ArrayList<String>();
        for (Parameter parameter : scope.template().parameters().values()) {
            String type = parameter
                    .type()
                    .substring(parameter.type().lastIndexOf('<') + 1)
                    .replace(">", "");
            if ((function.equals("Fn::ValueOf") ? parameter.name() : type).equals(subject)) {
                Map<String, String> all = listing(type, attribute, place);
                JsonNode given = scope.parameters().get(parameter.name());
                if (all == null || given == null || given.isNull()) {
                    return Values.of(null);
                }
                (given.isArray() ? given.valueStream() : Stream.of(given))
                        .forEach(id -> values.add(all.getOrDefault(id.asString(), "")));
            }
        }
        return Values.list(values);
    }

    private @Nullable Map<String, String> listing(String type, String attribute, String place) {
        if (listings.size() > MAX_LISTINGS) {
            throw TemplateException.error(place, "rules may read at most %d attributes".formatted(MAX_LISTINGS));
        }
        return listings.computeIfAbsent(
                        type + ' ' + attribute, _ -> Optional.ofNullable(lookups.accountValues(type, attribute)))
                .orElse(null);
    }
}
