package io.gantry.control.aws.policy;

import java.util.List;
import java.util.function.UnaryOperator;
import tools.jackson.databind.JsonNode;
import tools.jackson.databind.json.JsonMapper;
import tools.jackson.databind.node.ArrayNode;
import tools.jackson.databind.node.ObjectNode;
import tools.jackson.databind.node.StringNode;

/**
 * Replaces a user or role in the {@code Principal} and {@code NotPrincipal} elements of policies. Conditions keep its
 * ARN, as in AWS. Apply uses the results, so they must not change.
 *
 * @param name that of the user or role, without its path
 */
public record PrincipalRewrite(String name, UnaryOperator<String> replacement) {
    /** Replaces the ARN, and those of a role's sessions, by the unique id. */
    public static PrincipalRewrite deleted(String arn, String uniqueId) {
        String sessions = arn.replaceFirst(":iam::(\\d+):role/(?:.*/)?([^/]+)$", ":sts::$1:assumed-role/$2/");
        return new PrincipalRewrite(nameIn(arn), principal -> {
            if (principal.equals(arn)) {
                return uniqueId;
            }
            return sessions.endsWith("/") && principal.startsWith(sessions)
                    ? uniqueId + ':' + principal.substring(sessions.length())
                    : principal;
        });
    }

    public static PrincipalRewrite moved(String from, String to) {
        return new PrincipalRewrite(nameIn(from), principal -> principal.equals(from) ? to : principal);
    }

    private static String nameIn(String arn) {
        return arn.substring(arn.lastIndexOf('/') + 1);
    }

    /** Takes the JSON of a policy or of one statement, and returns it unchanged unless it names the principal. */
    public String applyTo(String json) {
        if (!json.contains(name) && !json.contains("\\u")) {
            return json;
        }
        JsonNode original = JsonMapper.shared().readTree(json.replaceFirst("^\uFEFF", ""));
        JsonNode edited = original.deepCopy();
        for (String element : List.of("Principal", "NotPrincipal")) {
            for (JsonNode principals : edited.findValues(element)) {
                if (principals instanceof ObjectNode types && types.has("AWS")) {
                    types.set("AWS", replaced(types.path("AWS")));
                }
            }
        }
        return edited.equals(original) ? json : edited.toString();
    }

    private JsonNode replaced(JsonNode value) {
        if (value instanceof ArrayNode list) {
            return list.arrayNode()
                    .addAll(list.valueStream().map(this::replaced).toList());
        }
        return value.isString() ? StringNode.valueOf(replacement.apply(value.stringValue())) : value;
    }
}
