package io.gantry.control.aws.api;

import io.gantry.common.check.Check;
import io.gantry.control.aws.ErrorType;
import io.gantry.control.aws.RequestContext;
import io.gantry.control.aws.RequestMembers;
import io.gantry.control.aws.Scope;
import io.gantry.control.kernel.resource.Resource;
import java.util.Collection;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.function.BiConsumer;
import java.util.function.Function;
import java.util.stream.Stream;
import software.amazon.awssdk.core.SdkPojo;

/** Serves the operations on the tags of plain resources of one or more types. */
public record TagHandlers(List<ApiResource<?>> resources) {
    private record Target<M>(ApiResource<M> resource, String name) {
        TagRules rules() {
            return Check.present(resource.tagRules(), resource.type());
        }

        Resource<M> row(RequestContext context) {
            ErrorType notFound = rules().notFound;
            if (notFound != null && resource.find(context.scope(), name) == null) {
                throw notFound.apply("The resource " + name + " was not found.");
            }
            return resource.get(context.scope(), name);
        }

        void change(
                RequestContext context,
                Map<String, String> added,
                Function<Map<String, String>, Collection<String>> removed) {
            context.resources(resource.rows()).put(() -> {
                Resource<M> row = row(context);
                return rules().minus(row, removed.apply(row.tags())).plusTags(added);
            });
        }
    }

    /** Declares that an operation needs its action on the resources that these handlers use. */
    public <Q extends SdkPojo> Operation<Q> on(Operation<Q> operation) {
        for (ApiResource<?> resource : resources) {
            operation.on(
                    resource,
                    (scope, request) -> targets(scope, request).stream()
                            .filter(target -> target.resource().equals(resource))
                            .map(Target::name)
                            .toList());
        }
        return operation;
    }

    public void tag(RequestContext context, SdkPojo request) {
        forEach(context, request, (part, target) -> {
            Map<String, String> added = target.rules().validate(request, "Tags");
            target.change(part, added, _ -> added.keySet());
        });
    }

    public void untag(RequestContext context, SdkPojo request) {
        forEach(
                context,
                request,
                (part, target) -> target.change(part, Map.of(), held -> TagRules.removedKeys(request, held)));
    }

    /** The rows that a request names; throws if one is missing. */
    public List<Resource<?>> rows(RequestContext context, SdkPojo request) {
        return targets(context.scope(), request).stream()
                .<Resource<?>>map(target -> target.row(context))
                .toList();
    }

    public SdkPojo list(RequestContext context, SdkPojo request) {
        Target<?> target = targets(context.scope(), request).getFirst();
        var tags = new TreeMap<>(target.row(context).tags());
        var members = new HashMap<String, Object>(Map.of("Tags", tags, "TagList", tags));
        Paging paging = target.rules().paging;
        if (paging != null) {
            // A key can be too long for a token, so the token holds its position.
            List<String> keys = List.copyOf(tags.keySet());
            var page = paging.page(request, keys.stream(), key -> "%02d".formatted(keys.indexOf(key)));
            tags.keySet().retainAll(page.rows());
            String next = page.nextToken();
            members.put("IsTruncated", next != null);
            members.put("Truncated", next != null);
            if (next != null) {
                members.putAll(Map.of("NextToken", next, "Marker", next, "NextMarker", next));
            }
        }
        return SdkModels.response(request.getClass(), members);
    }

    private void forEach(RequestContext context, SdkPojo request, BiConsumer<RequestContext, Target<?>> change) {
        List<Target<?>> targets = targets(context.scope(), request);
        // The stored call tokens of a request with a list name each resource, even a single one.
        if (targets.size() == 1 && RequestMembers.valueOf(request, "ResourceArns") == null) {
            change.accept(context, targets.getFirst());
            return;
        }
        // All must exist before any is changed.
        targets.forEach(target -> target.row(context));
        targets.forEach(target -> change.accept(context.part(target.name()), target));
    }

    private List<Target<?>> targets(Scope scope, SdkPojo request) {
        List<String> names = RequestMembers.texts(request, TagCalls.RESOURCE_MEMBERS.toArray(String[]::new));
        return (names.isEmpty() ? resources.getFirst().namesIn(request) : names)
                .stream()
                        .distinct()
                        .<Target<?>>map(name -> new Target<>(typeOf(scope, name), name))
                        .toList();
    }

    private ApiResource<?> typeOf(Scope scope, String name) {
        return Stream.concat(
                        resources.stream().filter(each -> each.isArn(name)),
                        resources.stream().filter(each -> each.find(scope, name) != null))
                .findFirst()
                .orElse(resources.getFirst());
    }
}
