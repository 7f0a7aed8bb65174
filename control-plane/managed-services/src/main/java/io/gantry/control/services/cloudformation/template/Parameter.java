package io.gantry.control.services.cloudformation.template;

import io.gantry.common.model.BoundedPattern;
import java.math.BigDecimal;
import java.util.Arrays;
import java.util.List;
import java.util.Set;
import java.util.function.Predicate;
import java.util.regex.Pattern;
import org.jspecify.annotations.Nullable;
import tools.jackson.databind.JsonNode;
import tools.jackson.databind.node.ObjectNode;
import tools.jackson.databind.node.StringNode;

/** A parameter's declaration, with its constraints in {@code json}. */
public record Parameter(
        String name,
        String type,
        @Nullable String defaultValue,
        boolean noEcho,
        @Nullable String description,
        List<String> allowedValues,
        ObjectNode json) {
    private static final int MAX_VALUE_LENGTH = 4096;
    private static final String SSM_VALUE = "AWS::SSM::Parameter::Value<";
    private static final String SINGLE = "(String|Number|AWS::(EC2|Route53)::\\w+::\\w+)";
    private static final String PLAIN = "(%s|List<%s>|CommaDelimitedList)".formatted(SINGLE, SINGLE);
    private static final Pattern TYPE =
            Pattern.compile("%s|AWS::SSM::Parameter::Name|%s%s>".formatted(PLAIN, SSM_VALUE, PLAIN));
    private static final Pattern NUMBER =
            Pattern.compile("[-+]?(\\d{1,40}(\\.\\d{0,40})?|\\.\\d{1,40})([eE][-+]?\\d{1,3})?");
    private static final List<String> BOUNDS = List.of("MinLength", "MaxLength", "MinValue", "MaxValue");

    static Parameter read(String name, JsonNode declaration) {
        String place = "/Parameters/" + name;
        ObjectNode json = Values.object(declaration, place);
        Values.validateKeys(
                json,
                place,
                "Invalid template parameter property",
                Set.of(
                        "Type",
                        "Default",
                        "NoEcho",
                        "Description",
                        "AllowedValues",
                        "AllowedPattern",
                        "ConstraintDescription",
                        "MinLength",
                        "MaxLength",
                        "MinValue",
                        "MaxValue"));
        String type = Values.member(json, "Type", place);
        if (type == null) {
            throw TemplateException.format(place, "Every Parameters object must contain a Type member.");
        }
        if (!TYPE.matcher(type).matches()) {
            throw TemplateException.format(place, "Unrecognized parameter type: " + type);
        }
        for (String bound : BOUNDS) {
            String value = Values.member(json, bound, place);
            if (value != null && !NUMBER.matcher(value).matches()) {
                throw TemplateException.format(place, bound + " must be a number.");
            }
        }
        var _ = Values.member(json, "ConstraintDescription", place);
        String pattern = Values.member(json, "AllowedPattern", place);
        if (pattern != null) {
            var _ = pattern(name, pattern);
        }
        List<String> allowed =
                json.has("AllowedValues") ? Values.texts(json.get("AllowedValues"), place + "/AllowedValues") : null;
        return new Parameter(
                name,
                type,
                Values.member(json, "Default", place),
                "true".equalsIgnoreCase(Values.member(json, "NoEcho", place)),
                Values.member(json, "Description", place),
                allowed == null ? List.of() : allowed,
                json);
    }

    /** Whether the given value is a name in Parameter Store, and Ref returns what is stored. */
    public boolean isSsmValue() {
        return type.startsWith(SSM_VALUE);
    }

    /** What Ref returns. */
    JsonNode value(String text) {
        return type.contains("List") ? Values.list(items(text)) : StringNode.valueOf(text);
    }

    private static List<String> items(String text) {
        return Arrays.stream(text.split(",", -1)).map(String::strip).toList();
    }

    /** Messages do not repeat the value, which may be secret. */
    public void validate(String value) {
        if (value.length() > MAX_VALUE_LENGTH) {
            throw new TemplateException(
                    "Parameter '%s' must contain at most %d characters".formatted(name, MAX_VALUE_LENGTH));
        }
        Predicate<String> pattern = json.has("AllowedPattern") ? pattern(name, text("AllowedPattern")) : null;
        for (String item : type.contains("List") && !isSsmValue() ? items(value) : List.of(value)) {
            String problem = problem(item, pattern);
            if (problem != null) {
                throw new TemplateException(
                        json.has("ConstraintDescription")
                                ? "Parameter %s failed to satisfy constraint: %s"
                                        .formatted(name, text("ConstraintDescription"))
                                : "Parameter '%s' must %s".formatted(name, problem));
            }
        }
    }

    private @Nullable String problem(String value, @Nullable Predicate<String> pattern) {
        if (type.equals("Number") || type.equals("List<Number>")) {
            if (!NUMBER.matcher(value).matches()) {
                return "be a number.";
            }
            if (compare(new BigDecimal(value), "MinValue") < 0) {
                return "be a number not less than " + text("MinValue");
            }
            if (compare(new BigDecimal(value), "MaxValue") > 0) {
                return "be a number not greater than " + text("MaxValue");
            }
        }
        if (compare(BigDecimal.valueOf(value.length()), "MinLength") < 0) {
            return "contain at least %s characters".formatted(text("MinLength"));
        }
        if (compare(BigDecimal.valueOf(value.length()), "MaxLength") > 0) {
            return "contain at most %s characters".formatted(text("MaxLength"));
        }
        if (!allowedValues.isEmpty() && !allowedValues.contains(value)) {
            return "be one of AllowedValues " + allowedValues;
        }
        if (pattern != null && !pattern.test(value)) {
            return "match pattern " + text("AllowedPattern");
        }
        return null;
    }

    private static Predicate<String> pattern(String name, String expression) {
        return BoundedPattern.matcher(
                expression, cause -> TemplateException.format("/Parameters/" + name, "AllowedPattern " + cause + '.'));
    }

    private int compare(BigDecimal value, String bound) {
        return json.has(bound) ? value.compareTo(new BigDecimal(text(bound))) : 0;
    }

    private String text(String member) {
        return json.get(member).asString();
    }
}
