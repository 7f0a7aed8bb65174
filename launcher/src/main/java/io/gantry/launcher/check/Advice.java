package io.gantry.launcher.check;

import io.gantry.control.aws.core.Waivers;
import io.gantry.control.services.cloudformation.types.TypeWaivers;
import java.util.Locale;
import java.util.Map;
import java.util.TreeMap;

/** Says what to do about something that Gantry lacks. */
final class Advice {
    static final String WITHOUT_EFFECT = "Keep it, but do not rely on it.";
    static final String CORRECT = "Correct or remove it; Gantry would reject it.";
    static final String PROVIDE = "It runs only if your installation has what it needs.";
    static final String COMPARE = "If this describes your resource, correct it.";

    private static final String DATABASE = " Or run it as an ECS service with an EBS volume.";

    /** By the start of a type's name, in lower case and without its vendor and separators. */
    private static final Map<String, String> ALTERNATIVES = new TreeMap<>(Map.ofEntries(
            Map.entry("docdb", DATABASE),
            Map.entry("cloudfront", " Its origin must be an address of Gantry that AWS can reach."),
            Map.entry("kms", " Gantry has symmetric keys, aliases and key policies."),
            Map.entry("waf", " It cannot protect a load balancer of Gantry."),
            Map.entry("apigateway", " It cannot invoke a function of Gantry."),
            Map.entry("code", " A pipeline can deploy to Gantry's endpoint.")));

    private Advice() {}

    /** For a type such as AWS::DocDB::DBCluster. */
    static String forTemplate(String type, boolean serviceIsServed) {
        return (serviceIsServed
                        ? "Gantry has the service but not this type: remove the resource, or give it a false condition."
                        : "Move it to a stack on AWS, and pass its outputs as parameters.")
                + alternative(type)
                + (TypeWaivers.canWaive(type)
                        ? " The operator can have stacks skip it: gantry waivers add " + type
                        : "");
    }

    /** For a member of an operation such as {@code logs:CreateLogGroup}. */
    static String forMember(String operation, String member) {
        String waiver = Waivable.NAMES.get(operation + ' ' + member);
        return "Remove it, or keep this resource on AWS." + (waiver == null ? "" : ' ' + Waivers.advice(waiver));
    }

    /**
     * Holds the names of waivers by operation and member. Reading them starts a node, so it waits for the first use.
     */
    private static final class Waivable {
        static final Map<String, String> NAMES = read();

        private static Map<String, String> read() {
            try (var node = new OfflineNode("us-east-1")) {
                return node.waivers();
            }
        }
    }

    /** For a type such as aws_docdb_cluster. */
    static String forTerraform(String type, boolean serviceIsServed) {
        return (serviceIsServed
                        ? "Gantry has the service but not this type: remove it, or set count = 0."
                        : "Send it to AWS with a second provider or a per-service endpoint.")
                + alternative(type);
    }

    private static String alternative(String type) {
        String name = type.toLowerCase(Locale.ROOT).replaceAll("^(data\\.)?aws|[_:]", "");
        return ALTERNATIVES.entrySet().stream()
                .filter(entry -> name.startsWith(entry.getKey()))
                .map(Map.Entry::getValue)
                .findFirst()
                .orElse("");
    }
}
