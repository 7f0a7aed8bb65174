package io.gantry.control.services.cloudformation.template;

import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import org.jspecify.annotations.Nullable;
import tools.jackson.databind.JsonNode;
import tools.jackson.databind.node.ArrayNode;
import tools.jackson.databind.node.ObjectNode;

/** Expands Fn::ForEach. The size of the result is bounded. */
final class Loops {
    static final List<String> SECTIONS = List.of("Conditions", "Resources", "Outputs");
    private static final Pattern VARIABLE = Pattern.compile("([$&])\\{(\\w++)}");

    private final Evaluator evaluator;
    private boolean complete = true;
    private long size;

    private Loops(Scope scope) {
        evaluator = new Evaluator(scope, Lookups.UNKNOWN);
    }

    /** Null if a collection is not known in the scope. */
    static @Nullable ObjectNode expand(ObjectNode json, Scope scope) {
        var loops = new Loops(scope);
        ObjectNode expanded = json.objectNode().setAll(json);
        SECTIONS.stream().filter(json::has).forEach(name -> expanded.set(name, loops.value(json.get(name), Map.of())));
        return loops.complete ? expanded : null;
    }

    private JsonNode value(JsonNode node, Map<String, String> variables) {
        count(1);
        if (node instanceof ArrayNode list) {
            return list.arrayNode()
                    .addAll(list.valueStream()
                            .map(item -> value(item, variables))
                            .toList());
        }
        if (!(node instanceof ObjectNode object)) {
            return node.isString() ? Values.of(text(node.asString(), variables)) : node;
        }
        ObjectNode result = object.objectNode();
        addMembers(result, object, variables);
        String referred = variables.get(result.path("Ref").asString(""));
        if (referred != null) {
            count(referred.length());
            return Values.of(referred);
        }
        // A name, as in DependsOn or Condition, has to be plain text.
        JsonNode substituted = result.path("Fn::Sub");
        return result.size() == 1
                        && substituted.isString()
                        && !substituted.asString().contains("${")
                ? substituted
                : result;
    }

    private void addMembers(ObjectNode result, ObjectNode object, Map<String, String> variables) {
        for (var member : object.properties()) {
            String name = text(member.getKey(), variables);
            if (name.startsWith("Fn::ForEach::")) {
                addLoop(result, name, Values.arguments(name, member.getValue(), 3, 3, name), variables);
            } else if (result.replace(name, value(member.getValue(), variables)) != null) {
                throw TemplateException.format("Fn::ForEach produces the key %s twice.".formatted(name));
            }
        }
    }

    private void addLoop(ObjectNode result, String place, JsonNode arguments, Map<String, String> outer) {
        List<String> items = Values.texts(evaluator.evaluate(value(arguments.get(1), outer), place), place);
        if (items == null) {
            complete = false;
            return;
        }
        var variables = new HashMap<>(outer);
        for (String item : items) {
            count(1);
            variables.put(String.valueOf(Values.text(arguments.get(0), place)), item);
            addMembers(result, Values.object(arguments.get(2), place), variables);
        }
    }

    /** With an ampersand, a value keeps only its letters and digits. */
    private String text(String text, Map<String, String> variables) {
        count(text.length());
        return VARIABLE.matcher(text).replaceAll(found -> {
            String value = variables.get(found.group(2));
            count(value == null ? 0 : value.length());
            return Matcher.quoteReplacement(
                    value == null
                            ? found.group()
                            : found.group(1).equals("&") ? value.replaceAll("[^A-Za-z0-9]", "") : value);
        });
    }

    private void count(int characters) {
        size += characters;
        Evaluator.validateSize(size, "Fn::ForEach");
    }
}
