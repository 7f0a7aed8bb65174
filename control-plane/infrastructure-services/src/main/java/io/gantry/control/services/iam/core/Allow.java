package io.gantry.control.services.iam.core;

import java.util.ArrayList;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/**
 * An Allow statement of an AWS managed policy. Each argument lists values separated by spaces, and none needs escaping.
 *
 * @param members the JSON members other than the effect and the resources
 */
record Allow(String members, String resources) {
    /** Allows actions on any resource. An action without a prefix has that of the one before it. */
    static Allow of(String... lines) {
        var actions = new ArrayList<String>();
        String prefix = "";
        for (String action : String.join(" ", lines).split(" ", -1)) {
            int colon = action.indexOf(':');
            prefix = colon < 0 ? prefix : action.substring(0, colon + 1);
            actions.add(prefix + action.substring(colon + 1));
        }
        return new Allow("\"Action\":" + array(String.join(" ", actions)), "*");
    }

    static Allow allExcept(String actions) {
        return new Allow("\"NotAction\":" + array(actions), "*");
    }

    Allow on(String arns) {
        return new Allow(members, arns);
    }

    /** Sets the statement's one condition. */
    Allow when(String operator, String key, String values) {
        return new Allow(
                members + ",\"Condition\":{\"" + operator + "\":{\"" + key + "\":" + array(values) + "}}", resources);
    }

    static String document(Allow... statements) {
        return Stream.of(statements)
                .map(each -> "{\"Effect\":\"Allow\"," + each.members + ",\"Resource\":" + array(each.resources) + "}")
                .collect(Collectors.joining(",", "{\"Version\":\"2012-10-17\",\"Statement\":[", "]}"));
    }

    private static String array(String values) {
        return "[\"" + values.replace(" ", "\",\"") + "\"]";
    }
}
