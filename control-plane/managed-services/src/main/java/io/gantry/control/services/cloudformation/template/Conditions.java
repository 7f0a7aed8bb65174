package io.gantry.control.services.cloudformation.template;

import java.util.ArrayList;
import java.util.HashSet;
import java.util.LinkedHashMap;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.SequencedSet;
import java.util.Set;
import org.jspecify.annotations.Nullable;
import tools.jackson.databind.JsonNode;

/** Evaluates conditions and rules to true, false or, if unknown, empty. */
final class Conditions {
    private static final int MAX_OPERANDS = 10;
    private static final int MAX_DEPTH = 200;

    private final Scope scope;
    private final Evaluator evaluator;
    private final Map<String, Optional<Boolean>> results = new LinkedHashMap<>();
    private final SequencedSet<String> evaluating = new LinkedHashSet<>();
    private int depth;

    private Conditions(Scope scope, Lookups lookups) {
        this.scope = scope;
        evaluator = new Evaluator(scope, lookups, this::named);
    }

    static Map<String, Boolean> decide(Scope scope) {
        var conditions = new Conditions(scope, Lookups.UNKNOWN);
        var decided = new LinkedHashMap<String, Boolean>();
        for (String name : scope.template().json().path("Conditions").propertyNames()) {
            conditions.named(name, "/Conditions").ifPresent(value -> decided.put(name, value));
        }
        conditions.rejectResources("Conditions");
        return decided;
    }

    /** An assertion that is unknown passes. */
    static void validateRules(Scope scope, Lookups lookups) {
        var conditions = new Conditions(scope, lookups);
        Values.members(scope.template().json().path("Rules")).forEach(conditions::validateRule);
        conditions.rejectResources("Rules");
    }

    private void validateRule(String name, JsonNode rule) {
        String place = "/Rules/" + name;
        boolean applies = !rule.has("RuleCondition")
                || test(rule.get("RuleCondition"), place + "/RuleCondition").orElse(false);
        if (!rule.path("Assertions").isArray()) {
            throw TemplateException.format(place, "Every rule must contain a list of Assertions.");
        }
        for (JsonNode assertion : rule.get("Assertions")) {
            String description = Values.member(assertion, "AssertDescription", place);
            if (!test(assertion.path("Assert"), place + "/Assertions").orElse(true) && applies) {
                throw new TemplateException("Parameter validation failed: assertion error: %s [%s]"
                        .formatted(Objects.requireNonNullElse(description, "the rule does not hold"), place));
            }
        }
    }

    private void rejectResources(String section) {
        if (!evaluator.uses().isEmpty()) {
            Evaluator.Use use = evaluator.uses().getFirst();
            throw TemplateException.format(
                    "Unresolved dependencies [%s]. Cannot reference resources in the %s block of the template [%s]"
                            .formatted(use.logicalId(), section, use.place()));
        }
    }

    private Optional<Boolean> named(String name, String place) {
        Optional<Boolean> result = results.getOrDefault(name, Optional.empty());
        if (results.containsKey(name)) {
            return result;
        }
        JsonNode expression = scope.template().json().path("Conditions").get(name);
        if (expression == null) {
            throw TemplateException.format(place, "Unresolved condition dependency " + name);
        }
        if (!evaluating.add(name)) {
            throw TemplateException.format("Circular dependency between conditions: " + evaluating);
        }
        result = test(expression, "/Conditions/" + name);
        evaluating.removeLast();
        results.put(name, result);
        return result;
    }

    private Optional<Boolean> test(JsonNode expression, String place) {
        if (++depth > MAX_DEPTH) {
            throw TemplateException.format(
                    place, "Conditions are nested more than %d levels deep.".formatted(MAX_DEPTH));
        }
        String function = expression.isObject() && expression.size() == 1
                ? expression.propertyNames().iterator().next()
                : "";
        JsonNode argument = expression.path(function);
        Optional<Boolean> result = switch (function) {
            case "Condition" -> named(String.valueOf(Values.text(argument, place)), place);
            case "Fn::Not" ->
                test(Values.arguments(function, argument, 1, 1, place).get(0), place)
                        .map(value -> !value);
            case "Fn::And", "Fn::Or" -> {
                boolean decisive = function.equals("Fn::Or");
                List<Optional<Boolean>> operands = new ArrayList<>();
                for (JsonNode operand : Values.arguments(function, argument, 1, MAX_OPERANDS, place)) {
                    operands.add(test(operand, place));
                }
                yield operands.contains(Optional.of(decisive))
                        ? Optional.of(decisive)
                        : operands.contains(Optional.<Boolean>empty()) ? Optional.empty() : Optional.of(!decisive);
            }
            case "Fn::Equals", "Fn::Contains", "Fn::EachMemberEquals", "Fn::EachMemberIn" ->
                compare(function, Values.arguments(function, argument, 2, 2, place), place);
            default -> literal(evaluator.evaluate(expression, place), place);
        };
        depth--;
        return result;
    }

    private static Optional<Boolean> literal(JsonNode value, String place) {
        if (!value.isNull() && !Set.of("true", "false").contains(value.asString(""))) {
            throw TemplateException.format(
                    place, "Conditions can only be boolean operations on parameters and other conditions");
        }
        return value.isNull() ? Optional.empty() : Optional.of(value.asString().equals("true"));
    }

    private Optional<Boolean> compare(String function, JsonNode arguments, String place) {
        List<String> left = operand(arguments.get(0), place);
        List<String> right = operand(arguments.get(1), place);
        if (left == null || right == null) {
            return Optional.empty();
        }
        return Optional.of(
                switch (function) {
                    case "Fn::Equals" -> left.equals(right);
                    case "Fn::Contains" -> new HashSet<>(left).containsAll(right);
                    default -> new HashSet<>(right).containsAll(left);
                });
    }

    /** Text is compared as a list of one item. */
    private @Nullable List<String> operand(JsonNode expression, String place) {
        JsonNode value = evaluator.evaluate(expression, place);
        return value.isContainer() || value.isNull() ? Values.texts(value, place) : List.of(value.asString(""));
    }
}
