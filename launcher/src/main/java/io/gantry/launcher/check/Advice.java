package io.gantry.launcher.check;

import java.util.Locale;
import java.util.Map;
import java.util.TreeMap;

/** Says what to do about something that Gantry lacks. */
final class Advice {
    static final String WITHOUT_EFFECT = "Keep it, but do not rely on it.";
    static final String CORRECT = "Correct or remove it; Gantry would reject it.";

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
                        : "Move it to a stack on AWS, and pass its outputs as parameters; or skip it with the setting skipped-resource-types.")
                + alternative(type);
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
