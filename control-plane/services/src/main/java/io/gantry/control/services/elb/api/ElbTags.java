package io.gantry.control.services.elb.api;

import io.gantry.control.aws.AwsErrors;
import io.gantry.control.aws.Operations;
import io.gantry.control.aws.RequestContext;
import io.gantry.control.aws.SdkTags;
import io.gantry.control.kernel.resource.Resource;
import io.gantry.control.kernel.resource.ResourceType;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Objects;
import java.util.TreeMap;
import software.amazon.awssdk.services.elasticloadbalancingv2.model.AddTagsRequest;
import software.amazon.awssdk.services.elasticloadbalancingv2.model.AddTagsResponse;
import software.amazon.awssdk.services.elasticloadbalancingv2.model.DescribeTagsRequest;
import software.amazon.awssdk.services.elasticloadbalancingv2.model.DescribeTagsResponse;
import software.amazon.awssdk.services.elasticloadbalancingv2.model.RemoveTagsRequest;
import software.amazon.awssdk.services.elasticloadbalancingv2.model.RemoveTagsResponse;
import software.amazon.awssdk.services.elasticloadbalancingv2.model.Tag;
import software.amazon.awssdk.services.elasticloadbalancingv2.model.TagDescription;

/** Serves the tags of balancers, target groups, listeners and rules. */
final class ElbTags {
    private static final int MAX_RESOURCES = 20;

    private ElbTags() {}

    static void serve(Operations operations) {
        operations
                .writes(AddTagsRequest.class, ElbTags::add)
                .writes(RemoveTagsRequest.class, ElbTags::remove)
                .reads(DescribeTagsRequest.class, ElbTags::describe);
    }

    static Map<String, String> toMap(List<Tag> tags) {
        var map = new TreeMap<String, String>();
        for (Tag tag : tags) {
            ElbRequests.require(
                    !tag.key().toLowerCase(Locale.ROOT).startsWith("aws:"),
                    "Tag keys starting with 'aws:' are reserved");
            if (map.put(tag.key(), Objects.requireNonNullElse(tag.value(), "")) != null) {
                throw AwsErrors.of(
                        "DuplicateTagKeys",
                        "The tag key '%s' was specified more than once".formatted(tag.key()));
            }
        }
        return map;
    }

    private static ResourceType<?> typeOf(String arn) {
        ResourceType<?> type = ElbRequests.typeOf(arn);
        if (type == null) {
            throw ElbRequests.invalid(
                    "'%s' is not the ARN of a load balancer, target group, listener or rule"
                            .formatted(arn));
        }
        return type;
    }

    /** Validates that all resources exist, before any is changed. */
    private static List<Resource<?>> resources(RequestContext context, List<String> arns) {
        ElbRequests.require(
                arns.size() <= MAX_RESOURCES,
                "A request can name %d resources".formatted(MAX_RESOURCES));
        return arns.stream()
                .distinct()
                .<Resource<?>>map(arn -> context.resources(typeOf(arn)).get(arn))
                .toList();
    }

    private static AddTagsResponse add(RequestContext context, AddTagsRequest request) {
        Map<String, String> tags = toMap(request.tags());
        for (Resource<?> each : resources(context, request.resourceArns())) {
            context.part(each.id())
                    .resources(typeOf(each.id()))
                    .update(each.id(), row -> row.plusTags(tags));
        }
        return AddTagsResponse.builder().build();
    }

    private static RemoveTagsResponse remove(RequestContext context, RemoveTagsRequest request) {
        for (Resource<?> each : resources(context, request.resourceArns())) {
            context.part(each.id())
                    .resources(typeOf(each.id()))
                    .update(each.id(), row -> row.minusTags(request.tagKeys()));
        }
        return RemoveTagsResponse.builder().build();
    }

    private static DescribeTagsResponse describe(
            RequestContext context, DescribeTagsRequest request) {
        return DescribeTagsResponse.builder()
                .tagDescriptions(
                        resources(context, request.resourceArns()).stream()
                                .map(ElbTags::described)
                                .toList())
                .build();
    }

    private static TagDescription described(Resource<?> row) {
        return TagDescription.builder()
                .resourceArn(row.id())
                .tags(SdkTags.of(row.tags(), Tag::builder))
                .build();
    }
}
