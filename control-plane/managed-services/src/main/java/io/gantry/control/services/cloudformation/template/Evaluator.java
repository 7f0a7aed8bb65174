package io.gantry.control.services.cloudformation.template;

import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.TreeSet;
import java.util.function.BiFunction;
import org.jspecify.annotations.Nullable;
import tools.jackson.databind.JsonNode;
import tools.jackson.databind.node.ArrayNode;
import tools.jackson.databind.node.JsonNodeFactory;
import tools.jackson.databind.node.MissingNode;
import tools.jackson.databind.node.NullNode;
import tools.jackson.databind.node.ObjectNode;
import tools.jackson.databind.node.StringNode;

/**
 * Evaluates intrinsic functions, and records what they refer to. A JSON null is a value that is not known yet; a
 * missing node is AWS::NoValue. The work of one instance is bounded.
 */
final class Evaluator {
    static final int MAX_VALUE_SIZE = 2 * Template.MAX_BYTES;
    static final int MAX_RESOURCE_SIZE = 256 * 1024;
    private static final long MAX_RESOURCE_WORK = 8L * MAX_RESOURCE_SIZE;
    private static final long MAX_WORK = 16L * Template.MAX_BYTES;
    private static final int MAX_DEPTH = 3 * Documents.MAX_DEPTH;
    private static final int MAX_PLACE_LENGTH = 600;
    private static final JsonNode UNKNOWN = NullNode.getInstance();

    /** A Ref, or with an attribute a Fn::GetAtt, of a name that is no parameter. */
    record Use(String logicalId, @Nullable String attribute, String place) {}

    private final Scope scope;
    private final Lookups lookups;
    private final RuleFunctions rules;
    private final Map<JsonNode, JsonNode> stackOutputs = new HashMap<>();
    private final BiFunction<String, String, Optional<Boolean>> conditions;
    private final List<Use> uses = new ArrayList<>();
    private final Set<String> imports = new TreeSet<>();
    private long maxWork = MAX_WORK;
    private long work;
    private int depth;

    /** Set in a branch that may not be taken, where a value that is not found is no error. */
    private boolean undecided;

    Evaluator(Scope scope, Lookups lookups) {
        this(scope, lookups, (name, _) -> Optional.ofNullable(scope.conditions().get(name)));
    }

    /** The function gives the value of a condition, from its name and the place of its use. */
    Evaluator(Scope scope, Lookups lookups, BiFunction<String, String, Optional<Boolean>> conditions) {
        this.scope = scope;
        this.lookups = lookups;
        rules = new RuleFunctions(scope, lookups);
        this.conditions = conditions;
    }

    List<Use> uses() {
        return uses;
    }

    Set<String> imports() {
        return imports;
    }

    /** Evaluates a part of a resource or output that has this condition. */
    JsonNode evaluateUnder(@Nullable String condition, JsonNode expression, String place) {
        undecided = !scope.isDecided(condition);
        JsonNode value = evaluate(expression, place);
        validateSize(Values.size(value), place);
        return value;
    }

    JsonNode evaluate(JsonNode expression, String place) {
        if (!expression.isContainer()) {
            return expression;
        }
        if (++depth > MAX_DEPTH) {
            throw TemplateException.error(place, "functions are nested too deeply");
        }
        JsonNode value = expression.isArray() ? list(expression, place) : object(expression, place);
        depth--;
        return value;
    }

    private JsonNode list(JsonNode expression, String place) {
        ArrayNode list = JsonNodeFactory.instance.arrayNode();
        for (int index = 0; index < expression.size(); index++) {
            JsonNode item = evaluate(expression.get(index), child(place, String.valueOf(index)));
            if (!item.isMissingNode()) {
                list.add(item);
            }
        }
        return list;
    }

    private JsonNode object(JsonNode expression, String place) {
        ObjectNode object = JsonNodeFactory.instance.objectNode();
        for (var member : expression.properties()) {
            String name = member.getKey();
            if (expression.size() == 1 && (name.equals("Ref") || name.startsWith("Fn::"))) {
                return counted(call(name, member.getValue(), place), place);
            }
            if (name.startsWith("Fn::")) {
                throw TemplateException.error(
                        place, name + " must be the only member of its object; check the indentation");
            }
            JsonNode value = evaluate(member.getValue(), child(place, name));
            if (!value.isMissingNode()) {
                object.set(name, value);
            }
        }
        return object;
    }

    private static String child(String place, String name) {
        return place.length() + name.length() > MAX_PLACE_LENGTH ? place : place + '/' + name;
    }

    private JsonNode counted(JsonNode value, String place) {
        work += Values.size(value);
        if (work > maxWork) {
            throw TemplateException.error(
                    place, "the results of functions exceed %d characters in total".formatted(maxWork));
        }
        return value;
    }

    /** An evaluator for a single resource, which gets a part of a template's budget. */
    static Evaluator ofResource(Scope scope, Lookups lookups) {
        var evaluator = new Evaluator(scope, lookups);
        evaluator.maxWork = MAX_RESOURCE_WORK;
        return evaluator;
    }

    static void validateResourceSize(long size, String place) {
        if (size > MAX_RESOURCE_SIZE) {
            throw TemplateException.error(
                    place, "the properties of a resource exceed %d characters".formatted(MAX_RESOURCE_SIZE));
        }
    }

    static void validateSize(long size, String place) {
        if (size > MAX_VALUE_SIZE) {
            throw TemplateException.error(place, "the value exceeds %d characters".formatted(MAX_VALUE_SIZE));
        }
    }

    private JsonNode call(String function, JsonNode argument, String place) {
        return switch (function) {
            case "Ref" -> {
                if (argument.isObject() && scope.template().hasExtensions()) {
                    String name = text(argument, place);
                    yield name == null ? UNKNOWN : ref(name, place);
                }
                if (!argument.isValueNode()) {
                    throw TemplateException.error(place, "every Ref object must have a single String value");
                }
                yield ref(argument.asString(), place);
            }
            case "Fn::GetAtt" -> getAtt(argument, place);
            case "Fn::If" -> choose(Values.arguments(function, argument, 3, 3, place), place);
            case "Fn::Sub" -> substitute(argument, place);
            case "Fn::FindInMap" -> findInMap(Values.arguments(function, argument, 3, 4, place), place);
            case "Fn::Select" -> select(arguments(function, argument, 2, 2, place), place);
            case "Fn::Join" -> TextFunctions.join(arguments(function, argument, 2, 2, place), place);
            case "Fn::Split" -> TextFunctions.split(arguments(function, argument, 2, 2, place), place);
            case "Fn::Cidr" -> TextFunctions.cidr(arguments(function, argument, 2, 3, place), place);
            case "Fn::Base64" -> TextFunctions.base64(text(argument, place), lookups);
            case "Fn::ImportValue" -> importValue(argument, place);
            case "Fn::GetAZs" -> {
                String region = argument.isNull() ? "" : text(argument, place);
                region = "".equals(region) ? Values.text(ref("AWS::Region", place), place) : region;
                yield Values.list(region == null ? null : lookups.zones(region));
            }
            case "Fn::Length", "Fn::ToJsonString" -> extension(function, argument, place);
            case "Fn::GetStackOutput" ->
                stackOutputs.computeIfAbsent(evaluate(argument, place), source -> stackOutput(source, place));
            default -> {
                if (place.startsWith("/Rules/")
                        && Set.of("Fn::RefAll", "Fn::ValueOf", "Fn::ValueOfAll").contains(function)) {
                    yield rules.call(function, argument, place);
                }
                throw TemplateException.error(place, "Encountered unsupported function: " + function);
            }
        };
    }

    private JsonNode extension(String function, JsonNode argument, String place) {
        if (!scope.template().hasExtensions()) {
            throw TemplateReader.needsExtensions(place + '/' + function);
        }
        JsonNode value = evaluate(argument, place);
        if (function.equals("Fn::ToJsonString")) {
            return Lookups.hasUnknown(value) ? UNKNOWN : Values.of(value.toString());
        }
        if (!value.isArray() && !value.isNull()) {
            throw TemplateException.error(place, "Fn::Length requires a list");
        }
        return value.isNull() ? UNKNOWN : JsonNodeFactory.instance.numberNode(value.size());
    }

    private JsonNode stackOutput(JsonNode argument, String place) {
        Values.validateKeys(
                Values.object(argument, place),
                place,
                "Gantry's Fn::GetStackOutput does not support",
                Set.of("StackName", "OutputName", "Region"));
        String stack = Values.text(argument.path("StackName"), place + "/StackName");
        String output = Values.text(argument.path("OutputName"), place + "/OutputName");
        String region = argument.has("Region") ? Values.member(argument, "Region", place) : "";
        return stack == null || output == null || region == null
                ? UNKNOWN
                : Values.of(lookups.stackOutput(stack, output, region));
    }

    private List<JsonNode> arguments(String function, JsonNode written, int min, int max, String place) {
        var values = new ArrayList<JsonNode>();
        for (JsonNode argument : Values.arguments(function, written, min, max, place)) {
            values.add(evaluate(argument, place));
        }
        return values;
    }

    private @Nullable String text(JsonNode expression, String place) {
        return Values.text(evaluate(expression, place), place);
    }

    private JsonNode ref(String name, String place) {
        JsonNode parameter = name.equals("AWS::NoValue")
                ? MissingNode.getInstance()
                : scope.parameters().get(name);
        if (parameter != null) {
            return parameter;
        }
        uses.add(new Use(name, null, place));
        return Values.of(lookups.ref(name));
    }

    private JsonNode getAtt(JsonNode argument, String place) {
        JsonNode parts =
                argument.isString() ? Values.list(List.of(argument.asString().split("\\.", 2))) : argument;
        if (!parts.isArray() || parts.size() < 2 || !parts.get(0).isValueNode()) {
            throw TemplateException.error(
                    place,
                    "every Fn::GetAtt object requires two non-empty parameters, the resource name and the resource attribute");
        }
        String id = parts.get(0).asString();
        if (!scope.template().resources().containsKey(id)) {
            throw TemplateException.error(place, "instance of Fn::GetAtt references undefined resource " + id);
        }
        List<String> names = Values.texts(list(parts, place), place);
        String attribute = names == null ? null : String.join(".", names.subList(1, names.size()));
        uses.add(new Use(id, attribute, place));
        JsonNode value = attribute == null ? null : lookups.attribute(id, attribute);
        return value == null ? UNKNOWN : value;
    }

    private JsonNode choose(JsonNode arguments, String place) {
        String name = String.valueOf(Values.text(arguments.get(0), place));
        if (!scope.template().json().path("Conditions").has(name)) {
            throw TemplateException.error(place, "unresolved condition dependency %s in Fn::If".formatted(name));
        }
        Optional<Boolean> condition = conditions.apply(name, place);
        if (condition.isPresent()) {
            return evaluate(arguments.get(condition.get() ? 1 : 2), place);
        }
        boolean outer = undecided;
        undecided = true;
        var _ = evaluate(arguments.get(1), place);
        var _ = evaluate(arguments.get(2), place);
        undecided = outer;
        return UNKNOWN;
    }

    private JsonNode substitute(JsonNode argument, String place) {
        JsonNode text = argument.isArray()
                ? Values.arguments("Fn::Sub", argument, 1, 2, place).get(0)
                : argument;
        if (!text.isValueNode()) {
            throw TemplateException.error(
                    place, "Fn::Sub requires a string, or a list of a string and a map of variables");
        }
        var variables = new HashMap<String, JsonNode>();
        if (argument.has(1)) {
            for (var variable : Values.object(argument.get(1), place).properties()) {
                variables.put(variable.getKey(), evaluate(variable.getValue(), place));
            }
        }
        return TextFunctions.substitute(
                text.asString(),
                name -> {
                    JsonNode value = variables.get(name);
                    return value != null
                            ? value
                            : name.contains(".") ? getAtt(StringNode.valueOf(name), place) : ref(name, place);
                },
                place);
    }

    private JsonNode findInMap(JsonNode arguments, String place) {
        String name = text(arguments.get(0), place);
        String first = text(arguments.get(1), place);
        String second = text(arguments.get(2), place);
        JsonNode otherwise = arguments.path(3).has("DefaultValue")
                ? evaluate(arguments.get(3).get("DefaultValue"), place)
                : null;
        JsonNode mappings = scope.template().json().path("Mappings");
        if (name != null && !mappings.has(name)) {
            return notFound(
                    place, "Mapping named '%s' is not present in the 'Mappings' section of template.".formatted(name));
        }
        if (name == null || first == null || second == null) {
            return UNKNOWN;
        }
        JsonNode value = mappings.get(name).path(first).get(second);
        return value != null
                ? value
                : otherwise != null
                        ? otherwise
                        : notFound(place, "Unable to get mapping for %s::%s::%s".formatted(name, first, second));
    }

    private JsonNode select(List<JsonNode> arguments, String place) {
        String index = Values.text(arguments.get(0), place);
        JsonNode list = arguments.get(1);
        if ((index != null && !index.matches("\\d{1,9}")) || !(list.isArray() || list.isNull())) {
            throw TemplateException.error(
                    place, "Fn::Select requires a list argument with two elements: an integer index and a list");
        }
        if (index == null || list.isNull()) {
            return UNKNOWN;
        }
        JsonNode item = list.get(Integer.parseInt(index));
        return item != null ? item : notFound(place, "Fn::Select cannot select nonexistent value at index " + index);
    }

    private JsonNode importValue(JsonNode argument, String place) {
        int earlierUses = uses.size();
        String name = text(argument, place);
        if (uses.subList(earlierUses, uses.size()).stream().anyMatch(use -> scope.hasResource(use.logicalId()))) {
            throw TemplateException.error(place, "the attribute in Fn::ImportValue must not depend on any resources");
        }
        if (name == null) {
            return UNKNOWN;
        }
        imports.add(name);
        return Values.of(lookups.importValue(name));
    }

    private JsonNode notFound(String place, String problem) {
        if (!undecided) {
            throw TemplateException.error(place, problem);
        }
        return UNKNOWN;
    }
}
