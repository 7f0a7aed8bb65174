package io.gantry.launcher.check;

import io.gantry.common.table.BundledTable;
import io.gantry.control.aws.api.MemberRules;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Set;
import java.util.regex.Pattern;
import java.util.stream.Stream;
import tools.jackson.databind.JsonNode;

/** Checks a request against the table of members, which derives from the declarations. */
final class MemberCheck {
    private record Rule(String operation, String text, String reason, List<String> members) {}

    private static final Map<String, List<Rule>> RULES = new HashMap<>();

    static {
        for (List<String> row : BundledTable.rows(MemberCheck.class, "members.tsv", "\t")) {
            RULES.computeIfAbsent(row.getFirst(), _ -> new ArrayList<>())
                    .add(new Rule(
                            row.getFirst(),
                            row.get(1),
                            row.get(2),
                            List.of(row.get(3).split(" "))));
        }
    }

    /** A restriction in other words is left to the server. */
    private static final Pattern LISTS_VALUES = Pattern.compile(MemberRules.ONLY + "(`[^`]+`(, )?)+");

    private static final Map<String, String> TERRAFORM_NAMES =
            Map.of("elb_name", "loadBalancerName", "iam_role", "role", "file_system_type", "filesystemType");

    private MemberCheck() {}

    /** The request may have the API's, CloudFormation's or Terraform's spelling of names. */
    static void check(String operation, JsonNode request, Finding.Resource resource) {
        RULES.getOrDefault(operation, List.of()).forEach(rule -> check(rule, request, resource));
    }

    private static void check(Rule rule, JsonNode request, Finding.Resource resource) {
        for (String member : rule.members()) {
            values(request, List.of(member.split("\\.")))
                    .filter(MemberCheck::isSet)
                    .forEach(value -> check(member, rule, value, resource));
        }
    }

    private static void check(String member, Rule rule, JsonNode value, Finding.Resource resource) {
        if (rule.text().equals(MemberRules.REJECTED)) {
            resource.missing(member + " is not supported", Advice.forMember(rule.operation(), member));
        } else if (rule.text().equals(MemberRules.WITHOUT_EFFECT)) {
            resource.stored(rule.reason().isEmpty() ? member : member + ": " + rule.reason(), Advice.WITHOUT_EFFECT);
        } else if (value.isString()
                && LISTS_VALUES.matcher(rule.text()).matches()
                && !rule.text().contains('`' + value.asString() + '`')) {
            resource.missing(
                    "%s %s is not supported".formatted(member, value.asString()),
                    "Choose another value, or keep this resource on AWS.");
        }
    }

    /** Reports only what the server rejects. */
    static void checkRejections(String operation, JsonNode request, Finding.Resource resource) {
        RULES.getOrDefault(operation, List.of()).stream()
                .filter(rule -> !rule.text().equals(MemberRules.WITHOUT_EFFECT))
                .forEach(rule -> check(rule, request, resource));
    }

    private static Stream<JsonNode> values(JsonNode value, List<String> path) {
        if (value.isArray()) {
            return value.valueStream().flatMap(item -> values(item, path));
        }
        if (path.isEmpty()) {
            return Stream.of(value);
        }
        String name = normalized(path.getFirst());
        return value.propertyStream()
                .filter(member -> normalized(member.getKey()).equals(name))
                .flatMap(member -> values(member.getValue(), path.subList(1, path.size())));
    }

    /** Terraform names a repeated block in the singular. */
    static String normalized(String name) {
        String plain = TERRAFORM_NAMES.getOrDefault(name, name).replace("_", "").toLowerCase(Locale.ROOT);
        return plain.endsWith("s") ? plain.substring(0, plain.length() - 1) : plain;
    }

    /** As for the server, a value that asks for nothing is not set. Terraform omits a zero. */
    static boolean isSet(JsonNode value) {
        return value.isContainer()
                ? value.valueStream().anyMatch(MemberCheck::isSet)
                : !Set.of("", "false", "0").contains(value.asString(""));
    }
}
