package io.gantry.control.services.eventbridge.pattern;

import java.time.Instant;
import java.util.Map;
import java.util.Objects;
import java.util.TreeMap;
import java.util.function.UnaryOperator;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import java.util.stream.Stream;
import software.amazon.awssdk.services.eventbridge.model.HttpParameters;
import software.amazon.awssdk.services.eventbridge.model.InputTransformer;
import software.amazon.awssdk.services.eventbridge.model.Rule;
import software.amazon.awssdk.services.eventbridge.model.Target;
import tools.jackson.databind.JsonNode;
import tools.jackson.databind.node.ObjectNode;
import tools.jackson.databind.node.StringNode;

/** Derives what a rule's target receives from an event. Errors are {@link IllegalArgumentException}s. */
public final class TargetInput {
    private static final int MAX_LENGTH = 512 << 10;

    /** A placeholder, an escaped character or a quote. */
    private static final Pattern TOKEN = Pattern.compile("<([A-Za-z0-9_.-]+)>|\\\\[\\\\\"]|\"");

    private TargetInput() {}

    public static void validate(Target target) {
        if (Stream.of(target.input(), target.inputPath(), target.inputTransformer())
                        .filter(Objects::nonNull)
                        .count()
                > 1) {
            throw new IllegalArgumentException("Only one of Input, InputPath, or InputTransformer must be provided.");
        }
        if (target.input() != null) {
            EventJson.parse(target.input());
        }
        if (target.inputPath() != null) {
            JsonPath.parse(target.inputPath());
        }
        if (target.inputTransformer() != null) {
            target.inputTransformer().inputPathsMap().values().forEach(JsonPath::parse);
        }
    }

    /** The constant, the part or the transformation that the target asks for, else the event. */
    public static String of(Target target, Rule rule, ObjectNode event, long nowMillis) {
        if (target.input() != null) {
            return target.input();
        }
        if (target.inputPath() != null) {
            JsonNode part = JsonPath.parse(target.inputPath()).select(event);
            return part.isMissingNode() ? "{}" : part.toString();
        }
        InputTransformer transformer = target.inputTransformer();
        if (transformer == null) {
            return event.toString();
        }
        ObjectNode values = EventJson.object()
                .put("aws.events.rule-arn", rule.arn())
                .put("aws.events.rule-name", rule.name())
                .put(
                        "aws.events.event.ingestion-time",
                        Instant.ofEpochMilli(nowMillis).toString());
        values.set("aws.events.event.json", event);
        values.putObject("aws.events.event").setAll(event).remove("detail");
        transformer
                .inputPathsMap()
                .forEach((name, path) -> values.set(name, JsonPath.parse(path).select(event)));
        return fill(transformer.inputTemplate(), values);
    }

    /** A value never changes the structure of a JSON template: within quotes it is escaped. */
    private static String fill(String template, ObjectNode values) {
        boolean json = template.strip().matches("(?s)[{\\[\"].*|<[^<>]*>");
        boolean quoted = false;
        var out = new StringBuilder();
        Matcher token = TOKEN.matcher(template);
        while (token.find()) {
            quoted ^= token.group().equals("\"");
            JsonNode value = token.group(1) == null ? null : values.get(token.group(1));
            token.appendReplacement(out, "");
            out.append(value == null ? token.group() : render(value, json, quoted));
            if (out.length() > MAX_LENGTH) {
                throw new IllegalArgumentException("The transformed input is larger than 512 KiB.");
            }
        }
        return token.appendTail(out).toString();
    }

    private static String render(JsonNode value, boolean json, boolean quoted) {
        if (json && !quoted) {
            return value.isMissingNode() ? "null" : value.toString();
        }
        if (!json) {
            return text(value);
        }
        String escaped = StringNode.valueOf(text(value)).toString();
        return escaped.substring(1, escaped.length() - 1);
    }

    private static String text(JsonNode value) {
        return value.isString() ? value.stringValue() : value.toString();
    }

    /** The target with the JSON paths in its HTTP parameters replaced by the event's values. */
    public static Target withParameters(Target target, JsonNode event) {
        HttpParameters http = target.httpParameters();
        if (http == null) {
            return target;
        }
        UnaryOperator<String> resolve = value -> {
            String resolved =
                    value.startsWith("$.") ? text(JsonPath.parse(value).select(event)) : value;
            if (resolved.length() > 512) {
                throw new IllegalArgumentException("An HTTP parameter is longer than 512 characters.");
            }
            return resolved;
        };
        return target.toBuilder()
                .httpParameters(HttpParameters.builder()
                        .pathParameterValues(
                                http.pathParameterValues().stream().map(resolve).toList())
                        .headerParameters(mapValues(http.headerParameters(), resolve))
                        .queryStringParameters(mapValues(http.queryStringParameters(), resolve))
                        .build())
                .build();
    }

    private static Map<String, String> mapValues(Map<String, String> map, UnaryOperator<String> change) {
        var changed = new TreeMap<String, String>();
        map.forEach((key, value) -> changed.put(key, change.apply(value)));
        return changed;
    }
}
