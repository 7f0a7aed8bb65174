package io.gantry.control.aws.api;

import io.gantry.control.aws.Scope;
import io.gantry.control.kernel.resource.Resource;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.function.BiFunction;
import java.util.stream.Stream;
import software.amazon.awssdk.core.SdkPojo;

/**
 * Builds the requests that change the tags of a resource. The tagging API sends them as its caller, so the resource's
 * own service authorizes, validates and audits the change.
 */
public record TagCalls<M>(
        ApiResource<M> resource, Request<M, Map<String, String>> tag, Request<M, List<String>> untag) {
    /** The members that name a resource of any type. */
    static final List<String> RESOURCE_MEMBERS =
            List.of("ResourceArn", "ResourceArns", "ResourceId", "Resources", "Resource", "ResourceName");

    /** Builds one request from the tags to add or the keys to remove. */
    public interface Request<M, T> {
        SdkPojo of(String arn, Resource<M> row, T change);
    }

    /**
     * For requests that take the ARN or the id, and tags or keys.
     *
     * @param constants further members that both requests need
     */
    public static <M> TagCalls<M> of(
            ApiResource<M> resource,
            Class<? extends SdkPojo> tag,
            Class<? extends SdkPojo> untag,
            Map<String, String> constants) {
        BiFunction<String, Resource<M>, Map<String, Object>> naming = (arn, row) -> {
            var members = new HashMap<String, Object>(constants);
            Stream.concat(RESOURCE_MEMBERS.stream(), resource.members().stream())
                    .forEach(name -> members.put(name, name.matches("(?i).*arns?|Resource(Name)?") ? arn : row.id()));
            return members;
        };
        return new TagCalls<>(
                resource,
                (arn, row, tags) -> request(tag, naming.apply(arn, row), tags, "Tags", "AddTags"),
                (arn, row, keys) -> request(
                        untag, naming.apply(arn, row), keys, "Tags", "TagKeys", "TagKeyList", "RemoveTagKeys", "Keys"));
    }

    public SdkPojo tagRequest(Scope scope, String arn, Map<String, String> tags) {
        return tag.of(arn, resource.get(scope, arn), tags);
    }

    public SdkPojo untagRequest(Scope scope, String arn, List<String> keys) {
        return untag.of(arn, resource.get(scope, arn), keys);
    }

    private static SdkPojo request(Class<?> type, Map<String, Object> members, Object change, String... names) {
        Stream.of(names).forEach(name -> members.put(name, change));
        return SdkModels.of(type, members);
    }
}
