package io.gantry.control.services.autoscaling.api;

import static io.gantry.control.services.autoscaling.core.AutoScalingState.GROUPS;

import io.gantry.control.aws.AwsErrors;
import io.gantry.control.aws.Operations;
import io.gantry.control.aws.RequestContext;
import io.gantry.control.services.ec2.core.Ec2Ids;
import java.util.ArrayList;
import java.util.List;
import java.util.Objects;
import java.util.TreeMap;
import java.util.function.BiFunction;
import software.amazon.awssdk.services.autoscaling.model.AutoScalingGroup;
import software.amazon.awssdk.services.autoscaling.model.CreateOrUpdateTagsRequest;
import software.amazon.awssdk.services.autoscaling.model.CreateOrUpdateTagsResponse;
import software.amazon.awssdk.services.autoscaling.model.DeleteTagsRequest;
import software.amazon.awssdk.services.autoscaling.model.DeleteTagsResponse;
import software.amazon.awssdk.services.autoscaling.model.Tag;
import software.amazon.awssdk.services.autoscaling.model.TagDescription;

/** Serves the operations that change the tags of groups. */
public final class GroupTags {
    private static final int MAX_TAGS = 50;

    private GroupTags() {}

    public static void serve(Operations operations) {
        operations
                .writes(
                        CreateOrUpdateTagsRequest.class,
                        (context, request) -> {
                            change(context, request.tags(), GroupTags::plus);
                            return CreateOrUpdateTagsResponse.builder().build();
                        })
                .writes(
                        DeleteTagsRequest.class,
                        (context, request) -> {
                            change(
                                    context,
                                    request.tags(),
                                    (group, tags) ->
                                            group.toBuilder()
                                                    .tags(
                                                            group.tags().stream()
                                                                    .filter(
                                                                            held ->
                                                                                    tags.stream()
                                                                                            .noneMatch(
                                                                                                    tag ->
                                                                                                            held.key()
                                                                                                                    .equals(
                                                                                                                            tag
                                                                                                                                    .key())))
                                                                    .toList())
                                                    .build());
                            return DeleteTagsResponse.builder().build();
                        });
    }

    private static void change(
            RequestContext context,
            List<Tag> tags,
            BiFunction<AutoScalingGroup, List<Tag>, AutoScalingGroup> change) {
        var byGroup = new TreeMap<String, List<Tag>>();
        for (Tag tag : tags) {
            GroupRules.require(tag.resourceId() != null, "A tag needs a ResourceId.");
            byGroup.computeIfAbsent(
                            context.resources(GROUPS).get(tag.resourceId()).id(),
                            _ -> new ArrayList<>())
                    .add(tag);
        }
        byGroup.forEach(
                (name, own) ->
                        GroupWrites.update(
                                context.part(Ec2Ids.derive("tags", name)),
                                name,
                                group -> group.configured(change.apply(group.spec(), own))));
    }

    static AutoScalingGroup plus(AutoScalingGroup group, List<Tag> added) {
        var tags = new TreeMap<String, TagDescription>();
        group.tags().forEach(tag -> tags.put(tag.key(), tag));
        for (Tag tag : added) {
            GroupRules.require(
                    !tag.key().startsWith("aws:"), "Tag keys starting with 'aws:' are reserved.");
            tags.put(
                    tag.key(),
                    TagDescription.builder()
                            .resourceId(group.autoScalingGroupName())
                            .resourceType("auto-scaling-group")
                            .key(tag.key())
                            .value(Objects.requireNonNullElse(tag.value(), ""))
                            .propagateAtLaunch(
                                    Objects.requireNonNullElse(tag.propagateAtLaunch(), true))
                            .build());
        }
        if (tags.size() > MAX_TAGS) {
            throw AwsErrors.of("LimitExceeded", "A group can have at most " + MAX_TAGS + " tags.");
        }
        return group.toBuilder().tags(tags.values()).build();
    }
}
