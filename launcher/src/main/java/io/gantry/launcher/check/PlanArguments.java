package io.gantry.launcher.check;

import io.gantry.launcher.check.TerraformConfiguration.Target;
import io.gantry.launcher.check.TerraformConfiguration.Targets;
import io.gantry.launcher.check.TerraformPlan.Instance;
import java.util.ArrayList;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.regex.Pattern;
import java.util.stream.Stream;
import tools.jackson.databind.JsonNode;
import tools.jackson.databind.node.ArrayNode;
import tools.jackson.databind.node.JsonNodeFactory;
import tools.jackson.databind.node.MissingNode;
import tools.jackson.databind.node.ObjectNode;

/**
 * The arguments of a planned resource that ask for something. A reference to a created resource has its value, and any
 * other value that the plan does not know is a null.
 */
final class PlanArguments {
    private static final JsonNodeFactory JSON = JsonNodeFactory.instance;

    /** The arguments that take a reference as it is. In others it may be part of a longer text. */
    private static final Pattern IDENTIFIER = Pattern.compile(
            "(.*_)?(ids?|arns?|names?|identifier|actions|subnets|groups?|roles?|users?|bucket|cluster|vpc|namespace|task_definition|capacity_providers?)");

    /** Terraform omits a zero and false, but for these. */
    private static final Pattern ALWAYS_SENT = Pattern.compile(
            "threshold|(from|to)_port|(min|max)_(capacity|size)|scaling_adjustment|.*_healthy_percent|metric_interval_.*_bound|value|ttl|(owner_)?[ug]id|enable|rollback");

    /** A resource that the offline node has only if the plan creates it. */
    private static final Pattern EXISTING = Pattern.compile(
            "(vpc|subnet|sg|igw|rtb|acl)-[0-9a-f]+|arn:aws:(acm|elasticloadbalancing):.*|Z[0-9A-Z]{8,32}");

    private final TerraformPlan plan;
    private final Instance instance;
    private final Map<String, CreatedResource> created;
    private final Finding.Resource resource;
    private final ObjectNode values;
    private boolean exact = true;

    PlanArguments(
            TerraformPlan plan, Instance instance, Map<String, CreatedResource> created, Finding.Resource resource) {
        this.plan = plan;
        this.instance = instance;
        this.created = created;
        this.resource = resource;
        values = block(instance.values(), instance.unknown(), expressions(), true);
    }

    ObjectNode values() {
        return values;
    }

    /** False if a reference could mean several resources, and one was chosen. */
    boolean isExact() {
        return exact;
    }

    /** Whether the user wrote an argument. The provider adds its defaults to the planned values. */
    boolean isConfigured(String name) {
        return expressions().findValue(name) != null
                || instance.values().path(name).path(0).isObject();
    }

    private JsonNode expressions() {
        return plan.configuration().declaration(instance.declaration()).path("expressions");
    }

    /** For a part of {@code after_unknown}. */
    static boolean hasUnknown(JsonNode marks) {
        return marks.isContainer() ? marks.valueStream().anyMatch(PlanArguments::hasUnknown) : marks.asBoolean(false);
    }

    private ObjectNode block(JsonNode planned, JsonNode unknown, JsonNode expressions, boolean top) {
        ObjectNode set = JSON.objectNode();
        var names = new LinkedHashSet<>(planned.propertyNames());
        names.addAll(unknown.propertyNames());
        for (String name : names) {
            JsonNode value = planned.path(name);
            JsonNode marks = unknown.path(name);
            // Blocks that the provider declares as attributes have one expression for all their arguments.
            JsonNode expression = expressions.has("references") ? expressions : expressions.path(name);
            if (value.path(0).isObject()) {
                ArrayNode blocks = set.putArray(name);
                for (int index = 0; index < value.size(); index++) {
                    blocks.add(block(value.get(index), marks.path(index), sourceOf(value, index, expression), false));
                }
            } else if (value instanceof ObjectNode map && (!map.isEmpty() || hasUnknown(marks))) {
                ObjectNode entries = set.putObject(name).setAll(map);
                marks.propertyStream()
                        .filter(each -> hasUnknown(each.getValue()))
                        .forEach(each -> entries.putNull(each.getKey()));
            } else if (hasUnknown(marks)) {
                if (!expression.isMissingNode()) {
                    set.set(name, top && name.equals("name") ? JSON.nullNode() : resolve(name, expression));
                } else if (top
                        ? isSupplied(name, expressions)
                        : expressions.isMissingNode()
                                && IDENTIFIER.matcher(name).matches()) {
                    set.putNull(name);
                }
            } else if (MemberCheck.isSet(value)
                    || (value.isValueNode()
                            && !value.asString("").isEmpty()
                            && ALWAYS_SENT.matcher(name).matches())) {
                set.set(name, withoutExisting(name, value, expression));
            }
        }
        return set;
    }

    /** Whether a request has an unknown argument for which the plan shows no expression. The others are results. */
    private static boolean isSupplied(String name, JsonNode expressions) {
        return name.equals("name") || (expressions.isEmpty() && name.matches("subnets|vpc_id"));
    }

    /** The configured block that a planned one comes from. A set of blocks has another order in the plan. */
    private JsonNode sourceOf(JsonNode blocks, int index, JsonNode expression) {
        if (!expression.isArray()) {
            return expression;
        }
        List<JsonNode> fitting = expression
                .valueStream()
                .filter(source -> source.propertyStream()
                        .filter(each -> each.getValue().path("constant_value").isValueNode())
                        .allMatch(each -> each.getValue()
                                .path("constant_value")
                                .asString("")
                                .equals(blocks.get(index).path(each.getKey()).asString(""))))
                .toList();
        exact &= fitting.size() == 1;
        return fitting.isEmpty() ? MissingNode.getInstance() : fitting.get(index % fitting.size());
    }

    private JsonNode resolve(String name, JsonNode expression) {
        if (!IDENTIFIER.matcher(name).matches()) {
            return JSON.nullNode();
        }
        Targets targets = plan.configuration().targets(instance.declaration(), expression);
        var found = new ArrayList<String>();
        for (Target target : targets.resources()) {
            for (Instance candidate : suits(target, name) ? candidates(target, expression) : List.<Instance>of()) {
                Optional<String> value = Optional.ofNullable(created.get(candidate.address()))
                        .flatMap(each -> each.attribute(target.attribute(), name));
                exact &= value.isPresent();
                value.ifPresent(found::add);
            }
        }
        exact &= found.size() == 1 && !targets.mixed();
        if (found.isEmpty()) {
            return JSON.nullNode();
        }
        if (!name.endsWith("s") && !name.equals("vpc_zone_identifier")) {
            return JSON.stringNode(found.getFirst());
        }
        ArrayNode list = JSON.arrayNode();
        found.stream().distinct().forEach(list::add);
        return list;
    }

    /** The rules of a security group share one expression, which refers to both groups and prefix lists. */
    private static boolean suits(Target target, String argument) {
        return Stream.of("security_group", "prefix_list")
                .filter(argument::contains)
                .allMatch((target.declaration() + target.attribute())::contains);
    }

    /** Prefers the instances in the same instance of a module, and those with the referrer's own index. */
    private List<Instance> candidates(Target target, JsonNode expression) {
        List<Instance> all = plan.instancesOf(target.declaration()).stream()
                .filter(each -> each.address().endsWith(target.key()))
                .toList();
        String module = instance.address().replaceFirst("(^|\\.)aws_\\w+\\.[\\w-]+(\\[.*)?$", "$1");
        List<Instance> near =
                all.stream().filter(each -> each.address().startsWith(module)).toList();
        List<Instance> candidates = near.isEmpty() ? all : near;
        List<Instance> same = candidates.stream()
                .filter(each -> each.index().equals(instance.index()))
                .toList();
        return !same.isEmpty() && expression.toString().matches(".*\"(count\\.index|each\\.).*") ? same : candidates;
    }

    /** Leaves the ids of existing resources to stand-ins. One that no data source has found may not exist. */
    private JsonNode withoutExisting(String name, JsonNode value, JsonNode expression) {
        List<String> ids = (value.isArray() ? value.valueStream() : Stream.of(value))
                .map(each -> each.asString(""))
                .filter(EXISTING.asMatchPredicate())
                .toList();
        if (ids.isEmpty() || !IDENTIFIER.matcher(name).matches()) {
            return value;
        }
        if (plan.configuration()
                .targets(instance.declaration(), expression)
                .resources()
                .isEmpty()) {
            resource.needs(String.join(", ", ids));
        }
        return JSON.nullNode();
    }
}
