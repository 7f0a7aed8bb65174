package io.gantry.control.services.logs.pattern;

import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.function.Function;
import java.util.function.Predicate;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;
import tools.jackson.core.JacksonException;
import tools.jackson.databind.DeserializationFeature;
import tools.jackson.databind.JsonNode;
import tools.jackson.databind.json.JsonMapper;

/** Parses a pattern such as {@code { $.level = "error" && $.millis > 100 }}. */
final class JsonPattern {
    private static final JsonMapper JSON = JsonMapper.builder()
            .disable(DeserializationFeature.FAIL_ON_TRAILING_TOKENS)
            .build();

    private JsonPattern() {}

    /** Parses what follows the opening brace. */
    static Predicate<String> parse(PatternScanner in) {
        Predicate<JsonNode> condition = Conditions.expression(in, () -> condition(in));
        in.expect("}");
        return message -> read(message, condition::test, false);
    }

    /** Parses a selector into a function from a message to the first scalar that it selects. */
    static Function<String, @Nullable String> field(PatternScanner in) {
        List<Function<JsonNode, Stream<JsonNode>>> path = selector(in);
        if (!in.atEnd()) {
            throw in.error("expected the end of the selector");
        }
        Function<JsonNode, Optional<String>> first = root -> select(root, path).stream()
                .filter(scalar(_ -> true))
                .findFirst()
                .map(JsonNode::asString);
        return message -> read(message, first, Optional.<String>empty()).orElse(null);
    }

    private static <T> T read(String message, Function<JsonNode, T> function, T ifNotJson) {
        int start = message.indexOf('{');
        try {
            return start < 0 ? ifNotJson : function.apply(JSON.readTree(message.substring(start)));
        } catch (JacksonException | NumberFormatException notJson) {
            return ifNotJson;
        }
    }

    private static Predicate<JsonNode> condition(PatternScanner in) {
        List<Function<JsonNode, Stream<JsonNode>>> path = selector(in);
        if (in.accept("NOT")) {
            in.expect("EXISTS");
            return root -> select(root, path).isEmpty();
        }
        Predicate<JsonNode> test = in.accept("IS") ? literal(in) : scalar(Conditions.comparison(in));
        return root -> select(root, path).stream().anyMatch(test);
    }

    private static Predicate<JsonNode> scalar(Predicate<String> comparison) {
        return node -> node.isValueNode() && !node.isNull() && comparison.test(node.asString());
    }

    private static Predicate<JsonNode> literal(PatternScanner in) {
        if (in.accept("NULL")) {
            return JsonNode::isNull;
        }
        boolean expected = in.accept("TRUE");
        if (!expected && !in.accept("FALSE")) {
            throw in.error("expected NULL, TRUE or FALSE");
        }
        return node -> node.isBoolean() && node.booleanValue() == expected;
    }

    private static List<Function<JsonNode, Stream<JsonNode>>> selector(PatternScanner in) {
        in.expect("$");
        var path = new ArrayList<Function<JsonNode, Stream<JsonNode>>>();
        while (in.accept(".") || in.peek("[")) {
            if (in.accept("[")) {
                path.add(subscript(in));
                in.expect("]");
            } else {
                String name = in.word(".[]=!<>(){}&|");
                path.add(name.equals("*") ? JsonNode::valueStream : node -> Stream.ofNullable(node.get(name)));
            }
        }
        if (path.isEmpty()) {
            throw in.error("expected a property after $");
        }
        return path;
    }

    private static Function<JsonNode, Stream<JsonNode>> subscript(PatternScanner in) {
        if (in.accept("*")) {
            return JsonNode::valueStream;
        }
        if (in.accept("'")) {
            String name = in.quoted('\'');
            return node -> Stream.ofNullable(node.get(name));
        }
        String digits = in.word("]");
        if (!digits.matches("\\d{1,9}")) {
            throw in.error("expected an index, * or a name in single quotes");
        }
        int index = Integer.parseInt(digits);
        return node -> Stream.ofNullable(node.get(index));
    }

    private static List<JsonNode> select(JsonNode root, List<Function<JsonNode, Stream<JsonNode>>> path) {
        List<JsonNode> nodes = List.of(root);
        for (var step : path) {
            nodes = nodes.stream().flatMap(step).toList();
        }
        return nodes;
    }
}
