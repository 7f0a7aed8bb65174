package io.gantry.control.aws.api;

import io.gantry.control.aws.RequestMembers;
import io.gantry.control.aws.Scope;
import io.gantry.control.aws.policy.Permission;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.function.BiFunction;
import java.util.function.Function;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;
import software.amazon.awssdk.core.SdkPojo;

/** Derives the permissions of a request from the declaration of its {@link Operation}. */
final class RequiredPermissions<Q extends SdkPojo> {
    private record Named<Q>(ApiResource<?> resource, BiFunction<Scope, Q, List<String>> names) {}

    private record Created<Q>(ApiResource<?> resource, Function<Q, String> name, boolean needsAction) {}

    final List<BiFunction<Scope, Q, List<Permission>>> own = new ArrayList<>();
    final List<BiFunction<Scope, Q, List<Permission>>> others = new ArrayList<>();
    final List<BiFunction<Scope, Q, Map<String, List<String>>>> conditions = new ArrayList<>();
    String tagsPath = "Tags";
    private final List<Named<Q>> named = new ArrayList<>();
    private @Nullable Created<Q> created;

    void on(ApiResource<?> resource, BiFunction<Scope, Q, List<String>> names) {
        named.add(new Named<>(resource, names));
    }

    void creates(ApiResource<?> resource, Function<Q, String> name, boolean needsAction) {
        created = new Created<>(resource, name, needsAction);
    }

    boolean createsResource() {
        return created != null && created.needsAction();
    }

    List<ApiResource<?>> resources() {
        return Stream.<ApiResource<?>>concat(
                        Stream.ofNullable(created).map(Created::resource),
                        named.stream().map(Named::resource))
                .distinct()
                .toList();
    }

    List<Permission> of(Scope scope, Q request) {
        var needed = new ArrayList<Permission>();
        if (created != null && created.needsAction()) {
            needed.add(created.resource().permission(scope, created.name().apply(request)));
        }
        for (Named<Q> each : named) {
            each.names()
                    .apply(scope, request)
                    .forEach(name -> needed.add(each.resource().permission(scope, name)));
        }
        own.forEach(each -> needed.addAll(each.apply(scope, request)));
        if (needed.isEmpty()) {
            needed.add(
                    named.isEmpty()
                            ? scope.on(Permission.ANY_RESOURCE)
                            : named.getFirst().resource().permission(scope, "*"));
        }
        Map<String, String> tags = RequestMembers.tags(request, tagsPath);
        TagRules rules = createdTags();
        if (created != null && rules != null && !tags.isEmpty()) {
            String[] action = scope.action().split(":", 2);
            needed.add(created.resource()
                    .permission(scope.withAction(rules.action), created.name().apply(request))
                    .with(action[0] + ":CreateAction", action[1]));
        }
        Map<String, List<String>> keys = conditionKeys(scope, request, tags);
        if (!keys.isEmpty()) {
            needed.replaceAll(each -> each.with(keys));
        }
        others.forEach(each -> needed.addAll(each.apply(scope, request)));
        return needed;
    }

    private Map<String, List<String>> conditionKeys(Scope scope, Q request, Map<String, String> tags) {
        Map<String, List<String>> keys = Permission.prefixed("aws:RequestTag/", tags);
        keys.put(
                "aws:TagKeys",
                Stream.concat(tags.keySet().stream(), RequestMembers.tagKeys(request).stream())
                        .toList());
        conditions.forEach(each -> keys.putAll(each.apply(scope, request)));
        keys.values().removeIf(List::isEmpty);
        return keys;
    }

    boolean hasResourcePolicy() {
        return (created != null && created.resource().hasPolicy())
                || named.stream().anyMatch(each -> each.resource().hasPolicy());
    }

    void validateTags(Q request) {
        TagRules rules = createdTags();
        if (rules != null) {
            rules.validate(request, tagsPath);
        }
    }

    private @Nullable TagRules createdTags() {
        return created == null ? null : created.resource().tagRules();
    }
}
