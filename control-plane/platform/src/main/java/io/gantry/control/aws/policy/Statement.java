package io.gantry.control.aws.policy;

import java.util.List;
import java.util.Set;
import java.util.function.Predicate;
import java.util.regex.Matcher;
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

    private static final Pattern ENTITY =
            Pattern.compile("AWS:arn:aws:iam::(?<account>\\d{12}):(?<type>user|role)/(?:.*/)?(?<name>[^/]+)");
    private static final Pattern CALLER = Pattern.compile("\\*|(Service|Federated):.+|AWS:(" + PolicyParser.UNIQUE_ID
            + "|arn:aws:iam::(\\d{12}|cloudfront):(root|(user|role)/.+)"
            + "|arn:aws:sts::\\d{12}:(assumed-role/[^/]+|federated-user)/[^/]+)");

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
                && (resources == null || resources.matches(resource -> names(resource, resources.negated(), request)))
                && conditions.stream()
                        .allMatch(condition -> isOnItems(lowerCaseAction, condition)
                                ? !allows
                                : (!allows && condition.isUnknown(request)) || condition.holds(request, allows));
    }

    private boolean names(Template pattern, boolean negated, Permission request) {
        Predicate<String> matches = arn -> pattern.matchesArn(arn, request);
        return matches.test(request.resource())
                || request.foreignArns().match(pattern, request.resource(), request, allows == negated, matches);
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

    /**
     * Whether it applies to a caller; see {@link PolicySet.ResourcePolicy}.
     *
     * @param names those of the caller, and possibly that of its account
     * @param callerNames those of the caller alone: naming an account exempts none of its users from a Deny
     */
    boolean appliesTo(Set<String> names, Set<String> callerNames, Permission request) {
        if (principals == null) {
            return true;
        }
        boolean restricts = allows == principals.negated();
        Set<String> counted = !allows && principals.negated() ? callerNames : names;
        return principals.matches(name -> name.equals("*")
                || counted.contains(name)
                || (restricts && callerNames.stream().anyMatch(caller -> isSpellingOf(name, caller, request))));
    }

    /** Whether a name can mean a user or role, in any letter case, under any path, or in a foreign account. */
    private static boolean isSpellingOf(String name, String caller, Permission request) {
        Matcher given = ENTITY.matcher(name);
        Matcher own = ENTITY.matcher(caller);
        return given.matches()
                && own.matches()
                && given.group("type").equals(own.group("type"))
                && given.group("name").equalsIgnoreCase(own.group("name"))
                && (given.group("account").equals(own.group("account"))
                        || request.foreignArns().isForeign().test(given.group("account")));
    }

    /** The values of {@code Principal} or {@code NotPrincipal}: {@code *}, or such as {@code AWS:ARN}. */
    public List<String> principals() {
        return principals == null ? List.of() : principals.values();
    }

    /** Whether it allows everyone every action on every resource, without a condition. */
    public boolean allowsEverything() {
        Permission any = Permission.of("", "");
        Predicate<Element<Template>> isAll =
                element -> !element.negated() && element.matches(value -> "*".equals(value.text(any)));
        return allows
                && conditions.isEmpty()
                && !hasNotPrincipal()
                && principals().contains("*")
                && isAll.test(actions)
                && (resources == null || isAll.test(resources));
    }

    public boolean hasNotPrincipal() {
        return principals != null && principals.negated();
    }

    /** Throws if it is a Deny with a principal or a value that can match no request. */
    void validateDeny() {
        if (allows) {
            return;
        }
        conditions.forEach(Condition::validateValues);
        for (String name : hasNotPrincipal() ? List.<String>of() : principals()) {
            if (!CALLER.matcher(name).matches()) {
                throw new MalformedPolicyException(
                        "Invalid principal in policy: %s. A Deny must name an account, user, role, session, service or identity provider."
                                .formatted(name));
            }
        }
    }
}
