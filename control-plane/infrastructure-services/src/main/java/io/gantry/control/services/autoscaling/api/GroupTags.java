package io.gantry.control.services.autoscaling.api;

import static io.gantry.control.services.autoscaling.api.Groups.GROUP;
import static io.gantry.control.services.autoscaling.api.Groups.INVALID;
import static io.gantry.control.services.autoscaling.api.Groups.LIMIT;
import static io.gantry.control.services.autoscaling.api.Groups.TAGS;

import io.gantry.control.aws.RequestContext;
import io.gantry.control.aws.RequestMembers;
import io.gantry.control.aws.Scope;
import io.gantry.control.aws.api.ServiceApi;
import io.gantry.control.aws.api.TagCalls;
import io.gantry.control.aws.policy.Permission;
import io.gantry.control.services.autoscaling.core.StoredGroup;
import io.gantry.control.services.ec2.core.Ec2Ids;
import java.util.ArrayList;
import java.util.Collection;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.TreeMap;
import java.util.function.BiFunction;
import software.amazon.awssdk.core.SdkPojo;
import software.amazon.awssdk.services.autoscaling.model.AutoScalingGroup;
import software.amazon.awssdk.services.autoscaling.model.CreateOrUpdateTagsRequest;
import software.amazon.awssdk.services.autoscaling.model.DeleteTagsRequest;
import software.amazon.awssdk.services.autoscaling.model.Tag;
import software.amazon.awssdk.services.autoscaling.model.TagDescription;

/** Serves the operations that change the tags of groups. */
public final class GroupTags {
    private static final int MAX_TAGS = 50;

    private GroupTags() {}

    public static void declare(ServiceApi service) {
        service.writeVoid(
                        CreateOrUpdateTagsRequest.class,
                        (context, request) -> change(context, request.tags(), GroupTags::plus))
                .on(GROUP, "Tags.ResourceId")
                .alsoNeeds(GroupTags::perGroup);
        service.writeVoid(
                        DeleteTagsRequest.class,
                        (context, request) -> change(context, request.tags(), GroupTags::minus))
                .on(GROUP, "Tags.ResourceId");
        service.taggedWith(new TagCalls<>(
                GROUP,
                (_, row, tags) -> CreateOrUpdateTagsRequest.builder()
                        .tags(tags(row.model(), tags.keySet(), tags))
                        .build(),
                (_, row, keys) -> DeleteTagsRequest.builder()
                        .tags(tags(row.model(), keys, Map.of()))
                        .build()));
    }

    /** A request can give one key another value for each group, and a policy must allow each. */
    private static List<Permission> perGroup(Scope scope, SdkPojo request) {
        var byGroup = new HashMap<String, Map<String, String>>();
        for (SdkPojo tag : RequestMembers.structures(request, "Tags")) {
            byGroup.computeIfAbsent(RequestMembers.text(tag, "ResourceId"), _ -> new HashMap<>())
                    .put(RequestMembers.text(tag, "Key"), RequestMembers.text(tag, "Value"));
        }
        return byGroup.entrySet().stream()
                .map(each -> GROUP.permission(scope, each.getKey()).withRequestTags(each.getValue()))
                .toList();
    }

    /** The Tagging API has no PropagateAtLaunch, so a tag that exists keeps its setting. */
    private static List<Tag> tags(StoredGroup group, Collection<String> keys, Map<String, String> values) {
        var propagated = new HashMap<String, Boolean>();
        group.spec().tags().forEach(tag -> propagated.put(tag.key(), tag.propagateAtLaunch()));
        return keys.stream()
                .map(key -> Tag.builder()
                        .resourceId(group.name())
                        .key(key)
                        .value(values.get(key))
                        .propagateAtLaunch(propagated.get(key))
                        .build())
                .toList();
    }

    private static AutoScalingGroup minus(AutoScalingGroup group, List<Tag> removed) {
        List<String> keys = removed.stream().map(Tag::key).toList();
        return group.toBuilder()
                .tags(group.tags().stream()
                        .filter(tag -> !keys.contains(tag.key()))
                        .toList())
                .build();
    }

    private static void change(
            RequestContext context, List<Tag> tags, BiFunction<AutoScalingGroup, List<Tag>, AutoScalingGroup> change) {
        var byGroup = new TreeMap<String, List<Tag>>();
        for (Tag tag : tags) {
            INVALID.unless(tag.resourceId() != null, "A tag needs a ResourceId.");
            byGroup.computeIfAbsent(GROUP.get(context.scope(), tag.resourceId()).id(), _ -> new ArrayList<>())
                    .add(tag);
        }
        byGroup.forEach((name, own) -> Groups.update(
                context.part(Ec2Ids.derive("tags", name)),
                name,
                group -> group.configured(change.apply(group.spec(), own))));
    }

    static AutoScalingGroup plus(AutoScalingGroup group, List<Tag> added) {
        var tags = new TreeMap<String, TagDescription>();
        group.tags().forEach(tag -> tags.put(tag.key(), tag));
        for (Tag tag : added) {
            String value = Objects.requireNonNullElse(tag.value(), "");
            TAGS.validate(List.of(Map.entry(tag.key(), value)));
            tags.put(
                    tag.key(),
                    TagDescription.builder()
                            .resourceId(group.autoScalingGroupName())
                            .resourceType("auto-scaling-group")
                            .key(tag.key())
                            .value(value)
                            .propagateAtLaunch(Objects.requireNonNullElse(tag.propagateAtLaunch(), true))
                            .build());
        }
        LIMIT.unless(tags.size() <= MAX_TAGS, "A group can have at most " + MAX_TAGS + " tags.");
        return group.toBuilder().tags(tags.values()).build();
    }
}
