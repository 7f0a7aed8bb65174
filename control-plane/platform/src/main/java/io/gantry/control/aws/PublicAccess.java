package io.gantry.control.aws;

import io.gantry.common.model.IpRange;
import java.util.Locale;
import java.util.regex.Pattern;
import java.util.stream.Stream;
import tools.jackson.databind.JsonNode;
import tools.jackson.databind.json.JsonMapper;

/** Recognizes resource policies that allow anyone, without a condition that fixes who or from where. */
public final class PublicAccess {
    private static final Pattern FIXING_OPERATOR =
            Pattern.compile("(ForAnyValue:)?(String|Arn)(Equals|EqualsIgnoreCase|Like)");
    private static final Pattern FIXING_KEY = Pattern.compile(
            "aws:(source(arn|vpce?|owner|account)|principal(orgid|orgpaths|arn|account|servicename)|userid)|s3:dataaccesspoint(arn|account)");
    private static final Pattern WILDCARD_OR_VARIABLE = Pattern.compile("[*?]|\\$\\{");
    private static final Pattern ACCESS_POINTS_OF_ACCOUNT =
            Pattern.compile("arn:aws:s3:[^:$]*:\\d{12}:accesspoint/[^$]*");

    private static final int MIN_IPV4_PREFIX = 8;
    private static final int MIN_IPV6_PREFIX = 32;

    private PublicAccess() {}

    /** Takes a policy that {@code PolicyDocument.parse} accepts. */
    public static boolean isGrantedBy(String policy) {
        JsonNode json = JsonMapper.shared().readTree(policy.replaceFirst("^\uFEFF", ""));
        return each(json.path("Statement")).anyMatch(PublicAccess::allowsAnyone);
    }

    private static boolean allowsAnyone(JsonNode statement) {
        JsonNode principal = statement.path("Principal");
        boolean anyone = statement.has("NotPrincipal")
                || principal.isString()
                || each(principal.path("AWS")).anyMatch(name -> name.asString().equals("*"));
        return anyone
                && statement.path("Effect").asString().equals("Allow")
                && statement.path("Condition").properties().stream()
                        .noneMatch(operator -> restricts(operator.getKey(), operator.getValue()));
    }

    private static boolean restricts(String operator, JsonNode keys) {
        for (var entry : keys.properties()) {
            String key = entry.getKey().toLowerCase(Locale.ROOT);
            if (each(entry.getValue()).allMatch(value -> isFixed(operator, key, value.asString()))) {
                return true;
            }
        }
        return false;
    }

    private static boolean isFixed(String operator, String key, String value) {
        if (key.equals("aws:sourceip")) {
            IpRange range = IpRange.lenient(value);
            return (operator.matches("(ForAnyValue:)?IpAddress")
                            || FIXING_OPERATOR.matcher(operator).matches())
                    && range != null
                    && range.prefix() >= (range.isIpv6() ? MIN_IPV6_PREFIX : MIN_IPV4_PREFIX);
        }
        // Every unsigned request has the account "anonymous".
        if (!FIXING_OPERATOR.matcher(operator).matches()
                || !FIXING_KEY.matcher(key).matches()
                || value.equalsIgnoreCase("anonymous")) {
            return false;
        }
        return !WILDCARD_OR_VARIABLE.matcher(value).find()
                || (key.equals("s3:dataaccesspointarn")
                        && ACCESS_POINTS_OF_ACCOUNT.matcher(value).matches());
    }

    /** The values of an element that holds one value or a list. */
    public static Stream<JsonNode> each(JsonNode node) {
        return node.isArray() ? node.valueStream() : node.isMissingNode() ? Stream.empty() : Stream.of(node);
    }
}
