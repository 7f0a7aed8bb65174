package io.gantry.control.services.autoscaling.core;

import com.google.re2j.Matcher;
import com.google.re2j.Pattern;
import java.util.HashMap;
import java.util.Map;
import java.util.Objects;
import java.util.TreeMap;
import org.jspecify.annotations.Nullable;

/** The settings of the ECS agent in user data, which is read as text and never run. */
public record UserData(String cluster, Map<String, String> attributes) {
    /** Starts the lines that CloudFormation adds with the settings that cfn-init would make. */
    public static final String INIT_PREFIX = "#cfn-init: ";

    private static final int MAX_ATTRIBUTES = 10;
    private static final int MAX_VALUE_LENGTH = 512;
    private static final Pattern ASSIGNMENT =
            Pattern.compile("\\s*(?:(?:export|readonly|local) +)?(\\w+)=[\"']?([\\w:/${}-]+)[\"']?;?\\s*");
    private static final Pattern VARIABLE = Pattern.compile("\\$(?:\\{(\\w+)}|(\\w+))");
    private static final Pattern BOTTLEROCKET = Pattern.compile("settings\\.ecs\\.\"?cluster\"? *= *[\"']([^\"']*)");
    private static final Pattern INDIRECT =
            Pattern.compile("\\bcfn-init\\b|\\b(s3 cp|curl|wget|get-parameters?)\\b[^\\n]*/etc/ecs/ecs\\.config");
    private static final Pattern CLUSTER = Pattern.compile("(?:\\b|\\\\n)ECS_CLUSTER=[\\\\\"']*([^\\s\\\\\"';>|&]*)");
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
        String script = withoutComments(text);
        String cluster = cluster(script);

        cluster = cluster == null ? "default" : cluster.replaceFirst("^arn:[^/]*:cluster/", "");
        if (!cluster.matches("[A-Za-z0-9_-]{1,255}")) {
            throw new IllegalArgumentException(
                    "ECS_CLUSTER in the user data must be the name or ARN of a cluster, or a variable that is set to one; commands are not run.");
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

    /**
     * Rejects user data that may name its cluster where Gantry cannot read it. Stored groups with such data still
     * launch.
     */
    public static void validate(String text) {
        String script = withoutComments(text);
        if (cluster(script) == null && INDIRECT.matcher(script).find()) {
            throw new IllegalArgumentException(
                    "The user data does not set ECS_CLUSTER, and Gantry does not run the cfn-init or download that may. Add the line: echo ECS_CLUSTER=NAME >>/etc/ecs/ecs.config");
        }
    }

    public static boolean namesCluster(String text) {
        return cluster(withoutComments(text)) != null;
    }

    /** Whether the machine is meant to be a container instance. */
    public static boolean configuresAgent(String text) {
        String script = withoutComments(text);
        return cluster(script) != null || script.contains("/etc/ecs/ecs.config");
    }

    private static String withoutComments(String text) {
        return String.join(
                "\n",
                text.replace(INIT_PREFIX, "")
                        .lines()
                        .map(line -> line.replaceFirst("(^|\\s)#.*", ""))
                        .toList());
    }

    /** Follows the shell variables that are set to literals. */
    private static @Nullable String cluster(String script) {
        String cluster = null;
        boolean inEcsTable = false;
        var variables = new HashMap<String, String>();
        for (String line : script.split("\n", -1)) {
            if (line.strip().startsWith("[")) {
                inEcsTable = line.strip().equals("[settings.ecs]");
            }
            Matcher toml = BOTTLEROCKET.matcher(inEcsTable ? "settings.ecs." + line.strip() : line);
            cluster = toml.find() ? toml.group(1) : cluster;
            for (Matcher found = CLUSTER.matcher(line); found.find(); ) {
                cluster = expand(group(found, 1), variables);
            }
            Matcher assignment = ASSIGNMENT.matcher(line);
            if (assignment.matches()) {
                variables.put(assignment.group(1), expand(group(assignment, 2), variables));
            } else if (line.contains("=")) {
                String target = line.substring(0, line.indexOf('='));
                variables.remove(target.substring(target.lastIndexOf(' ') + 1).strip());
            }
        }
        return cluster;
    }

    /** What is unknown or too long becomes a dollar sign, which no name has. */
    private static String expand(String text, Map<String, String> variables) {
        if (text.length() > MAX_VALUE_LENGTH) {
            return "$";
        }
        var value = new StringBuilder();
        int done = 0;
        for (Matcher name = VARIABLE.matcher(text); name.find(); done = name.end()) {
            value.append(text, done, name.start())
                    .append(variables.getOrDefault(name.group().replaceAll("[${}]", ""), "$"));
        }
        value.append(text, done, text.length());
        return value.length() > MAX_VALUE_LENGTH ? "$" : value.toString();
    }

    /** A group that takes part in every match. */
    private static String group(Matcher match, int number) {
        return Objects.requireNonNull(match.group(number));
    }

    private static Map<String, String> attributes(String members) {
        var attributes = new TreeMap<String, String>();
        if (members.isBlank()) {
            return attributes;
        }
        for (String member : members.replaceAll("[\\\\\"']", "").split(",", -1)) {
            Matcher pair = PAIR.matcher(member);
            if (!pair.matches()
                    || group(pair, 1).matches("(ecs|gantry|com\\.amazonaws)\\..*")
                    || attributes.size() == MAX_ATTRIBUTES) {
                throw invalidAttributes();
            }
            attributes.put(pair.group(1), group(pair, 2).strip());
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
