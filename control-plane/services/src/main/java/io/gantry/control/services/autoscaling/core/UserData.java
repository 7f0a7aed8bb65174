package io.gantry.control.services.autoscaling.core;

import com.google.re2j.Matcher;
import com.google.re2j.Pattern;
import java.util.Map;
import java.util.TreeMap;

/** The settings of the ECS agent in user data, which is read as text and never run. */
public record UserData(String cluster, Map<String, String> attributes) {
    private static final int MAX_ATTRIBUTES = 10;
    private static final Pattern CLUSTER =
            Pattern.compile("(?:\\b|\\\\n)ECS_CLUSTER=[\\\\\"']*([^\\s\\\\\"';>|&]*)");
    private static final Pattern ATTRIBUTES =
            Pattern.compile("(?:\\b|\\\\n)ECS_INSTANCE_ATTRIBUTES=[\\\\\"']*(?:\\{([^}]*)\\})?");
    private static final Pattern PAIR =
            Pattern.compile("\\s*([A-Za-z0-9_./-]{1,128})\\s*:\\s*([A-Za-z0-9_.@/: -]{0,128})\\s*");

    /**
     * Finds the last assignment of each setting outside comments.
     *
     * @throws IllegalArgumentException if a value is not a valid literal
     */
    public static UserData parse(String text) {
        String script =
                String.join(
                        "\n",
                        text.lines().map(line -> line.replaceFirst("(^|\\s)#.*", "")).toList());
        String cluster = "default";
        for (Matcher found = CLUSTER.matcher(script); found.find(); ) {
            cluster = found.group(1).replaceFirst("^arn:[^/]*:cluster/", "");
        }
        if (!cluster.matches("[A-Za-z0-9_-]{1,255}")) {
            throw new IllegalArgumentException(
                    "ECS_CLUSTER in the user data must be the literal name or ARN of a cluster; variables are not expanded.");
        }
        String members = "";
        for (Matcher found = ATTRIBUTES.matcher(script); found.find(); ) {
            members = found.group(1);
        }
        if (members == null) {
            throw invalidAttributes();
        }
        return new UserData(cluster, attributes(members));
    }

    private static Map<String, String> attributes(String members) {
        var attributes = new TreeMap<String, String>();
        if (members.isBlank()) {
            return attributes;
        }
        for (String member : members.replaceAll("[\\\\\"']", "").split(",", -1)) {
            Matcher pair = PAIR.matcher(member);
            if (!pair.matches()
                    || pair.group(1).matches("(ecs|gantry|com\\.amazonaws)\\..*")
                    || attributes.size() == MAX_ATTRIBUTES) {
                throw invalidAttributes();
            }
            attributes.put(pair.group(1), pair.group(2).strip());
        }
        return attributes;
    }

    private static IllegalArgumentException invalidAttributes() {
        return new IllegalArgumentException(
                "ECS_INSTANCE_ATTRIBUTES in the user data must be a literal JSON object of at most "
                        + MAX_ATTRIBUTES
                        + " custom attributes, whose names do not start with ecs., gantry. or com.amazonaws.");
    }
}
