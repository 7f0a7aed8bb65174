package io.gantry.launcher.export;

import java.math.BigDecimal;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.function.UnaryOperator;
import java.util.regex.Pattern;
import java.util.stream.Collectors;
import software.amazon.awssdk.utils.StringUtils;

/** Writes values in Terraform's syntax; pure. */
final class Hcl {
    private static final Pattern WORD_BOUNDARY = Pattern.compile("(?<=[a-z0-9])(?=[A-Z])|(?<=[A-Z])(?=[A-Z][a-z])");
    private static final Pattern IDENTIFIER = Pattern.compile("(?!(for|null|true|false)$)[A-Za-z_]\\w*");

    private Hcl() {}

    static String snakeCase(String name) {
        return WORD_BOUNDARY.matcher(name).replaceAll("_").toLowerCase(Locale.ROOT);
    }

    static String address(Kind kind, String name) {
        return kind.terraform + '.' + snakeCase(name);
    }

    /** Structures, and lists of them, become nested blocks; the other members, arguments. */
    static String block(String header, Struct body) {
        var arguments = new LinkedHashMap<String, Object>();
        var blocks = new StringBuilder();
        body.members().forEach((name, value) -> {
            List<?> items = value instanceof List<?> list ? list : List.of(value);
            if (items.getFirst() instanceof Struct) {
                items.forEach(item -> blocks.append(block(snakeCase(name), (Struct) item)));
            } else {
                arguments.put(snakeCase(name), value);
            }
        });
        return header + " {\n" + (assignments(arguments) + blocks).indent(2) + "}\n";
    }

    /** Aligns the equals signs of adjacent lines, as {@code terraform fmt} does. */
    private static String assignments(Map<String, Object> members) {
        var lines = new LinkedHashMap<String, String>();
        var longer = new StringBuilder();
        members.forEach((name, value) -> {
            String text = expression(value);
            if (text.contains("\n")) {
                longer.append(name).append(" = ").append(text).append('\n');
            } else {
                lines.put(name, text);
            }
        });
        int width = lines.keySet().stream().mapToInt(String::length).max().orElse(0);
        var text = new StringBuilder();
        lines.forEach((name, value) -> text.append(name)
                .repeat(' ', width - name.length())
                .append(" = ")
                .append(value)
                .append('\n'));
        return text.append(longer).toString();
    }

    static String expression(Object value) {
        return switch (value) {
            case String text -> '"' + escape(text, false) + '"';
            case Expression.Input input -> "var." + snakeCase(input.name());
            case Expression.Reference(var kind, var name, var attribute) ->
                address(kind, name) + '.' + attribute.terraform;
            case Expression.Json json -> "jsonencode(" + expression(json.document()) + ')';
            case Expression.Join join ->
                join.parts().stream()
                        .map(part -> part instanceof String text ? escape(text, true) : "${" + expression(part) + '}')
                        .collect(Collectors.joining("", "\"", "\""));
            case Struct struct -> object(struct.members(), StringUtils::uncapitalize);
            case Map<?, ?> map -> object(map, key -> key);
            case List<?> list -> list.stream().map(Hcl::expression).collect(Collectors.joining(", ", "[", "]"));
            case Double number ->
                BigDecimal.valueOf(number).stripTrailingZeros().toPlainString();
            default -> value.toString();
        };
    }

    private static String object(Map<?, ?> map, UnaryOperator<String> naming) {
        var members = new LinkedHashMap<String, Object>();
        map.forEach((key, value) -> {
            String name = naming.apply(key.toString());
            members.put(IDENTIFIER.matcher(name).matches() ? name : expression(name), value);
        });
        return "{\n" + assignments(members).indent(2) + '}';
    }

    /**
     * Doubling the sign of a template sequence fails after another such sign, so there, and at the end of a part of a
     * template, signs are written as code points.
     */
    private static String escape(String text, boolean part) {
        var escaped = new StringBuilder();
        for (int i = 0; i < text.length(); i++) {
            char c = text.charAt(i);
            boolean sign = c == '$' || c == '%';
            boolean adjacent = (i > 0 && "$%".indexOf(text.charAt(i - 1)) >= 0)
                    || (i + 1 < text.length() && "$%".indexOf(text.charAt(i + 1)) >= 0);
            if (c == '"' || c == '\\') {
                escaped.append('\\').append(c);
            } else if (c == '\n') {
                escaped.append("\\n");
            } else if (Character.isISOControl(c) || (sign && (part || adjacent))) {
                escaped.append("\\u%04x".formatted((int) c));
            } else {
                escaped.repeat(c, sign && text.startsWith("{", i + 1) ? 2 : 1);
            }
        }
        return escaped.toString();
    }
}
