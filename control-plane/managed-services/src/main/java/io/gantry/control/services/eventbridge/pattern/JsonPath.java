package io.gantry.control.services.eventbridge.pattern;

import java.util.ArrayList;
import java.util.List;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import java.util.stream.Stream;
import tools.jackson.databind.JsonNode;
import tools.jackson.databind.node.ArrayNode;
import tools.jackson.databind.node.MissingNode;

/** The JSONPath of targets: {@code $}, {@code .name}, {@code [0]} and {@code [*]}. */
public record JsonPath(List<String> steps) {
    private static final Pattern STEP = Pattern.compile("\\.[^.\\[\\]\\s]+|\\[(?:[0-9]{1,9}|\\*)]");

    /** Throws {@link IllegalArgumentException} if the path is invalid. */
    public static JsonPath parse(String text) {
        var steps = new ArrayList<String>();
        Matcher step = STEP.matcher(text);
        int end = 1;
        while (end < text.length() && step.region(end, text.length()).lookingAt()) {
            steps.add(step.group());
            end = step.end();
        }
        if (!text.startsWith("$") || end != text.length()) {
            throw new IllegalArgumentException("Invalid JSON path " + text + ": use $, .name, [0] and [*].");
        }
        return new JsonPath(List.copyOf(steps));
    }

    /** A missing node if nothing is at the path; an array if the path has a wildcard. */
    public JsonNode select(JsonNode root) {
        List<JsonNode> found = List.of(root);
        for (String step : steps) {
            found = found.stream()
                    .flatMap(node -> children(node, step))
                    .filter(node -> !node.isMissingNode())
                    .toList();
        }
        if (steps.stream().anyMatch(JsonPath::isWildcard)) {
            ArrayNode all = EventJson.object().arrayNode();
            return all.addAll(found);
        }
        return found.isEmpty() ? MissingNode.getInstance() : found.getFirst();
    }

    private static Stream<JsonNode> children(JsonNode node, String step) {
        if (isWildcard(step)) {
            return node.valueStream();
        }
        return Stream.of(
                step.startsWith(".")
                        ? node.path(step.substring(1))
                        : node.path(Integer.parseInt(step.substring(1, step.length() - 1))));
    }

    private static boolean isWildcard(String step) {
        return step.equals("[*]") || step.equals(".*");
    }
}
