package io.gantry.control.aws;

import java.util.regex.Pattern;
import java.util.stream.Stream;
import tools.jackson.databind.JsonNode;
import tools.jackson.databind.json.JsonMapper;

/**
 * Recognizes resource policies that allow anyone, without a condition that fixes who or from where.
 */
public final class PublicAccess {
    private static final Pattern FIXING_OPERATOR =
            Pattern.compile(
                    "(ForAnyValue:)?((String|Arn)(Equals|EqualsIgnoreCase|Like)|IpAddress)");
    private static final Pattern FIXING_KEY =
            Pattern.compile(
                    "(?i)aws:(Source(Ip|Arn|Vpce?|Owner|Account)|Principal(OrgID|Arn|Account)|userid)");
    private static final Pattern OPEN_VALUE = Pattern.compile(".*([*?]|\\$\\{).*|.*/[0-7]");

    private PublicAccess() {}

    /** Takes a policy that {@code PolicyDocument.parse} accepts. */
    public static boolean isGrantedBy(String policy) {
        JsonNode json = JsonMapper.shared().readTree(policy.replaceFirst("^\uFEFF", ""));
        return each(json.path("Statement")).anyMatch(PublicAccess::allowsAnyone);
    }

    private static boolean allowsAnyone(JsonNode statement) {
        JsonNode principal = statement.path("Principal");
        boolean anyone =
                statement.has("NotPrincipal")
                        || principal.isString()
                        || each(principal.path("AWS"))
                                .anyMatch(name -> name.asString().equals("*"));
        return anyone
                && statement.path("Effect").asString().equals("Allow")
                && statement.path("Condition").properties().stream()
                        .filter(operator -> FIXING_OPERATOR.matcher(operator.getKey()).matches())
                        .flatMap(operator -> operator.getValue().properties().stream())
                        .noneMatch(
                                key ->
                                        FIXING_KEY.matcher(key.getKey()).matches()
                                                && each(key.getValue())
                                                        .noneMatch(
                                                                value ->
                                                                        OPEN_VALUE
                                                                                .matcher(
                                                                                        value
                                                                                                .asString())
                                                                                .matches()));
    }

    /** The values of an element that holds one value or a list. */
    public static Stream<JsonNode> each(JsonNode node) {
        return node.isArray()
                ? node.valueStream()
                : node.isMissingNode() ? Stream.empty() : Stream.of(node);
    }
}
