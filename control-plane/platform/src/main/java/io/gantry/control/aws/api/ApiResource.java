package io.gantry.control.aws.api;

import io.gantry.common.check.Check;
import io.gantry.common.model.Arn;
import io.gantry.control.aws.AwsErrors;
import io.gantry.control.aws.RequestContext;
import io.gantry.control.aws.RequestMembers;
import io.gantry.control.aws.Scope;
import io.gantry.control.aws.policy.AttachedPolicy;
import io.gantry.control.aws.policy.Permission;
import io.gantry.control.aws.policy.PolicyDocument;
import io.gantry.control.kernel.resource.Managed;
import io.gantry.control.kernel.resource.Resource;
import io.gantry.control.kernel.resource.ResourceType;
import io.gantry.control.kernel.state.AccountRegion;
import java.util.Comparator;
import java.util.List;
import java.util.Map;
import java.util.function.BiFunction;
import java.util.function.Function;
import java.util.function.Predicate;
import java.util.function.UnaryOperator;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;
import software.amazon.awssdk.core.SdkPojo;

/**
 * Declares a type of resource as the API shows it. The authorizer and the handlers both resolve names and ARNs here, so
 * they cannot disagree on what a request means. A resource's <i>name</i> is what follows the type's prefix in its ARN;
 * by default it is the id of its row.
 *
 * @param <M> the model of its rows
 */
public final class ApiResource<M> {
    /** Finds a row by its name, which is not validated yet. */
    public interface Finder<M> {
        @Nullable Resource<M> find(Scope scope, String name);
    }

    private final String type;
    private final String service;
    private final String prefix;
    private @Nullable ResourceType<M> stored;
    private Finder<M> finder;
    private Function<Scope, Stream<Resource<M>>> lister;
    private Function<String, ? extends RuntimeException> notFound;
    private BiFunction<Scope, Resource<M>, String> nameOf = (_, row) -> row.id();
    private UnaryOperator<String> normalizer = name -> name;
    private Function<SdkPojo, List<String>> names = _ -> List.of();
    private BiFunction<Scope, Resource<M>, Map<String, List<String>>> conditions = (_, _) -> Map.of();
    private @Nullable BiFunction<String, M, @Nullable AttachedPolicy> policy;
    private @Nullable BiFunction<Scope, String, Map<String, String>> inheritedTags;
    private @Nullable TagRules tagRules;
    private @Nullable String arnKey;
    private List<String> members = List.of();
    private boolean global;
    private boolean findsArns;
    private boolean tagsInPolicies = true;
    private boolean hasRegion = true;
    private boolean hasAccount = true;

    /**
     * Declares a type whose rows are not plain resources; the functions wrap them as such.
     *
     * @param type the service in its ARNs and its own name, such as {@code ssm:parameter}
     * @param prefix what precedes the name in its ARNs, such as {@code schedule-group/}
     * @param notFound creates the error for a name
     */
    public ApiResource(
            String type,
            String prefix,
            Finder<M> finder,
            Function<Scope, Stream<Resource<M>>> lister,
            Function<String, ? extends RuntimeException> notFound) {
        this.type = type;
        this.service = type.substring(0, type.indexOf(':'));
        this.prefix = prefix;
        this.finder = finder;
        this.lister = lister;
        this.notFound = notFound;
    }

    /** Declares a type of plain resource. */
    public static <M> ApiResource<M> of(ResourceType<M> rows, String type, String prefix) {
        var declared = new ApiResource<M>(
                type,
                prefix,
                (scope, name) -> rows.find(scope.state(), name),
                scope -> rows.list(scope.state(), ""),
                name -> AwsErrors.of(rows.notFound(name)));
        declared.stored = rows;
        return declared;
    }

    /** Sets the members that hold its names or ARNs, in whichever requests have them. */
    public ApiResource<M> namedBy(String... paths) {
        members = List.of(paths);
        names = request -> RequestMembers.texts(request, paths);
        return this;
    }

    /** For a name that consists of several members, or has a default. */
    public ApiResource<M> namedBy(Function<SdkPojo, String> name) {
        names = request -> List.of(name.apply(request));
        return this;
    }

    /** For names with several spellings: returns the one in the ARN. */
    public ApiResource<M> normalizedBy(UnaryOperator<String> spelling) {
        normalizer = spelling;
        return this;
    }

    /** For rows whose id is not their name. {@code name} may also return the whole ARN. */
    public ApiResource<M> foundBy(Finder<M> find, Function<Resource<M>, String> name) {
        return foundInScopeBy(find, (_, row) -> name.apply(row));
    }

    /** The same where a name depends on other rows, such as a parent that can be renamed. */
    public ApiResource<M> foundInScopeBy(Finder<M> find, BiFunction<Scope, Resource<M>, String> name) {
        finder = find;
        nameOf = name;
        return this;
    }

    /**
     * As {@link #foundBy}, where a name and an ARN resolve by different rules. {@code find} gets either as it was
     * given, and must check an ARN's region and account.
     */
    public ApiResource<M> resolvedBy(Finder<M> find, Function<Resource<M>, String> name) {
        findsArns = true;
        return foundBy(find, name);
    }

    /** For rows whose id is their ARN. */
    public ApiResource<M> keyedByArn() {
        return foundBy((scope, name) -> rows().find(scope.state(), arn(scope.region(), name)), Resource::id);
    }

    /** For types that share a table: lists only some of its rows. */
    public ApiResource<M> listing(Predicate<Resource<M>> own) {
        lister = lister.andThen(rows -> rows.filter(own));
        return this;
    }

    /** Adds a resource that always exists, and has a row only once it is changed. */
    public ApiResource<M> implicit(String id, Function<AccountRegion, M> model) {
        Finder<M> find = finder;
        Function<Scope, Stream<Resource<M>>> list = lister;
        finder = (scope, name) -> {
            Resource<M> row = find.find(scope, name);
            return row == null && name.equals(id) ? Resource.of(id, model.apply(scope.region())) : row;
        };
        lister = scope -> Stream.concat(
                        list.apply(scope).filter(row -> !row.id().equals(id)),
                        Stream.ofNullable(finder.find(scope, id)))
                .sorted(Comparator.comparing(Resource::id));
        return this;
    }

    /** Replaces the stored type's error for a missing name. */
    public ApiResource<M> notFound(Function<String, ? extends RuntimeException> error) {
        notFound = error;
        return this;
    }

    /** Its rows are in the home region, and its ARNs have no region. */
    public ApiResource<M> global() {
        global = true;
        return arnWithoutRegion();
    }

    public ApiResource<M> arnWithoutRegion() {
        hasRegion = false;
        return this;
    }

    public ApiResource<M> arnWithoutAccount() {
        hasAccount = false;
        return this;
    }

    public ApiResource<M> tags(TagRules rules) {
        tagRules = rules;
        return this;
    }

    /** AWS offers no condition keys for its tags. */
    public ApiResource<M> withoutTagConditions() {
        tagsInPolicies = false;
        return this;
    }

    /** In policies it has the tags of its parent, whose name derives from its own. */
    public ApiResource<M> tagsOf(ApiResource<?> parent, UnaryOperator<String> parentName) {
        inheritedTags = (scope, name) -> {
            Resource<?> row = parent.find(scope, parentName.apply(name));
            return row == null ? Map.of() : row.tags();
        };
        return this;
    }

    /** Adds the condition keys of an existing resource, other than its tags. */
    public ApiResource<M> conditions(BiFunction<Scope, Resource<M>, Map<String, List<String>>> keys) {
        conditions = keys;
        return this;
    }

    /** Adds a condition key whose value is its ARN, also if it does not exist. */
    public ApiResource<M> arnKey(String key) {
        arnKey = key;
        return this;
    }

    /**
     * Its own policy, if it has one, also decides the operations on it, for the account's own keys too.
     *
     * @param recovery the actions on the policy, which those keys always keep
     */
    public ApiResource<M> policy(Function<M, @Nullable PolicyDocument> document, String... recovery) {
        return policy(document, false, _ -> true, List.of(recovery));
    }

    /**
     * Its own policy must allow each action on it, directly or by naming the account.
     *
     * @param recovery the actions on the policy, which the account's own keys get when a principal in it is deleted
     */
    public ApiResource<M> requiredPolicy(Function<M, @Nullable PolicyDocument> document, String... recovery) {
        return policy(document, true, PolicyDocument::namesUniqueId, List.of(recovery));
    }

    private ApiResource<M> policy(
            Function<M, @Nullable PolicyDocument> document,
            boolean required,
            Predicate<PolicyDocument> recoverable,
            List<String> recovery) {
        policy = (action, model) -> {
            PolicyDocument found = document.apply(model);
            return found == null
                    ? null
                    : new AttachedPolicy(found, required, !(recovery.contains(action) && recoverable.test(found)));
        };
        return this;
    }

    public boolean isGlobal() {
        return global;
    }

    public String type() {
        return type;
    }

    public String arn(AccountRegion region, String name) {
        return new Arn(service, hasRegion ? region.region() : "", hasAccount ? region.account() : "", prefix + name)
                .toString();
    }

    public String arn(Scope scope, Resource<M> row) {
        String name = nameOf.apply(scope, row);
        return isArn(name) ? name : arn(scope.region(), name);
    }

    /** Whether a text is an ARN of this type, in any account and region. */
    public boolean isArn(String text) {
        Arn arn = Arn.parse(text.strip());
        return arn != null && arn.service().equals(service) && arn.resource().startsWith(prefix);
    }

    /** The name in a name or ARN; null for an ARN of another region or tenant. */
    public @Nullable String nameIn(Scope scope, String nameOrArn) {
        Arn arn = Arn.parse(nameOrArn.stripLeading());
        if (arn == null || !isArn(nameOrArn)) {
            return normalizer.apply(nameOrArn);
        }
        boolean local = arn.region().equals(hasRegion ? scope.region().region() : "")
                && ((!hasAccount && arn.account().isEmpty()) || scope.resolvesAccount(arn.account()));
        return local ? normalizer.apply(arn.resource().substring(prefix.length())) : null;
    }

    public @Nullable Resource<M> find(Scope scope, String nameOrArn) {
        String name = findsArns ? nameOrArn : nameIn(scope, nameOrArn);
        return name == null ? null : finder.find(global ? scope.global() : scope, name);
    }

    /** The caller's resources; plain ones are ordered by id. */
    public Stream<Resource<M>> list(Scope scope) {
        return lister.apply(global ? scope.global() : scope).filter(Managed::isVisible);
    }

    /** Throws the type's error if there is no such resource. */
    public Resource<M> get(Scope scope, String nameOrArn) {
        Resource<M> row = find(scope, nameOrArn);
        if (row == null) {
            throw notFound.apply(nameOrArn);
        }
        return row;
    }

    /** The resource that a request {@linkplain #namedBy names}. */
    public Resource<M> get(RequestContext context, SdkPojo request) {
        return get(context.scope(), namesIn(request).stream().findFirst().orElse(""));
    }

    /** Changes the resource that a request names; {@code change} runs again after a conflict. */
    public Resource<M> update(RequestContext context, SdkPojo request, UnaryOperator<Resource<M>> change) {
        return context.resources(rows()).put(() -> change.apply(get(context, request)));
    }

    /** Deletes the resource that a request names, and returns its last state. */
    public Resource<M> delete(RequestContext context, SdkPojo request) {
        return context.resources(rows()).delete(() -> get(context, request).id());
    }

    /** The scope's action on a resource, which need not exist. */
    public Permission permission(Scope scope, String nameOrArn) {
        String name = nameIn(scope, nameOrArn);
        Resource<M> row = find(scope, nameOrArn);
        if (row == null && (name == null || (findsArns && isArn(nameOrArn)))) {
            return scope.on(nameOrArn);
        }
        name = name == null ? nameOrArn : name;
        Permission own = row == null
                ? scope.on(arn(scope.region(), name))
                : scope.on(arn(scope, row))
                        .withResourceTags(tagsInPolicies ? row.tags() : Map.of())
                        .with(conditions.apply(scope, row))
                        .withPolicy(policy == null ? null : policy.apply(scope.action(), row.model()));
        own = arnKey == null ? own : own.with(arnKey, own.resource());
        if (findsArns && row != null) {
            own = own.withAliases(alias -> isArn(alias) && row.equals(find(scope, alias)));
        }
        return inheritedTags == null ? own : own.withResourceTags(inheritedTags.apply(scope, name));
    }

    boolean hasPolicy() {
        return policy != null;
    }

    List<String> namesIn(SdkPojo request) {
        return names.apply(request);
    }

    List<String> members() {
        return members;
    }

    @Nullable TagRules tagRules() {
        return tagRules;
    }

    ResourceType<M> rows() {
        return Check.present(stored, type);
    }
}
