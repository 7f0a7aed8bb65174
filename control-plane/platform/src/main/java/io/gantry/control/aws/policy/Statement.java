package io.gantry.control.aws.policy;

import io.gantry.common.model.Arn;
import java.util.List;
import java.util.Set;
import java.util.function.Predicate;
import java.util.regex.Pattern;
import org.jspecify.annotations.Nullable;

/** A statement of a policy. */
public final class Statement {
    /** The values of an element, such as {@code Action}, or of its negation, such as {@code NotAction}. */
    record Element<T>(List<T> values, boolean negated) {
        boolean matches(Predicate<T> test) {
            for (T value : values) {
                if (test.test(value)) {
                    return !negated;
                }
            }
            return negated;
        }
    }

    /** Gantry does not evaluate these. An absent key would satisfy ForAllValues, so they count against the caller. */
    private static final Pattern ITEM_KEYS =
            Pattern.compile("(?i)dynamodb:(LeadingKeys|Attributes|FullTableScan|\\w+PartitionKeyValues)");

    private final String id;
    private final boolean allows;
    private final Element<Template> actions;
    private final @Nullable Element<Template> resources;
    private final @Nullable Element<String> principals;
    private final List<Condition> conditions;

    Statement(
            String id,
            boolean allows,
            Element<Template> actions,
            @Nullable Element<Template> resources,
            @Nullable Element<String> principals,
            List<Condition> conditions) {
        this.id = id;
        this.allows = allows;
        this.actions = actions;
        this.resources = resources;
        this.principals = principals;
        this.conditions = conditions;
    }

    /** Its {@code Sid}, or else its position, counted from 1. */
    public String id() {
        return id;
    }

    public boolean allows() {
        return allows;
    }

    public boolean hasResources() {
        return resources != null;
    }

    /** The condition keys that it tests. */
    public List<String> conditionKeys() {
        return conditions.stream().map(Condition::key).toList();
    }

    /** Whether its actions, resources and conditions match; the principal is tested separately. */
    boolean covers(String lowerCaseAction, Permission request) {
        return actions.matches(action -> action.matches(lowerCaseAction, request))
                && (resources == null || resources.matches(resource -> names(resource, request)))
                && conditions.stream()
                        .allMatch(condition -> isOnItems(lowerCaseAction, condition)
                                ? !allows
                                : (!allows && condition.isUnknown(request)) || condition.holds(request));
    }

    /**
     * A foreign ARN matches if the policy has exactly that ARN, or matches the resource's own ARN in that account.
     * Wildcards never see the foreign ARN itself, because the caller chooses its suffix if it is a secret's.
     */
    private static boolean names(Template pattern, Permission request) {
        if (pattern.matchesArn(request.resource(), request)) {
            return true;
        }
        String given = request.foreignArn();
        Arn foreign = given == null ? null : Arn.parse(given);
        Arn own = foreign == null ? null : Arn.parse(request.resource());
        if (given == null || foreign == null || own == null) {
            return false;
        }
        var moved = new Arn(own.service(), own.region(), foreign.account(), own.resource());
        return pattern.matchesArn(moved.toString(), request)
                || (!given.contains("*") && !given.contains("?") && given.equals(pattern.text(request)));
    }

    /** A key that it tests, and whose value Gantry does not know for a request; null if there is none. */
    @Nullable String unknownKey(String lowerCaseAction, Permission request) {
        return conditions.stream()
                .filter(condition -> isOnItems(lowerCaseAction, condition) || condition.isUnknown(request))
                .map(Condition::key)
                .findFirst()
                .orElse(null);
    }

    private static boolean isOnItems(String lowerCaseAction, Condition condition) {
        return lowerCaseAction.startsWith("dynamodb:")
                && ITEM_KEYS.matcher(condition.key()).matches();
    }

    /** Whether it applies to a principal with one of these names; see {@link PolicySet.ResourcePolicy}. */
    boolean appliesTo(Set<String> names) {
        return principals == null || principals.matches(name -> name.equals("*") || names.contains(name));
    }
}
