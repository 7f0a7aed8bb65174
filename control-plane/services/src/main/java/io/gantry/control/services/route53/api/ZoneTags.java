package io.gantry.control.services.route53.api;

import io.gantry.control.aws.AwsErrors;
import io.gantry.control.aws.Operations;
import io.gantry.control.aws.RequestContext;
import io.gantry.control.aws.SdkTags;
import io.gantry.control.services.route53.core.ZoneRecords;
import java.util.Objects;
import java.util.TreeMap;
import software.amazon.awssdk.services.route53.model.ChangeTagsForResourceRequest;
import software.amazon.awssdk.services.route53.model.ChangeTagsForResourceResponse;
import software.amazon.awssdk.services.route53.model.ListTagsForResourceRequest;
import software.amazon.awssdk.services.route53.model.ListTagsForResourceResponse;
import software.amazon.awssdk.services.route53.model.ListTagsForResourcesRequest;
import software.amazon.awssdk.services.route53.model.ListTagsForResourcesResponse;
import software.amazon.awssdk.services.route53.model.ResourceTagSet;
import software.amazon.awssdk.services.route53.model.Tag;
import software.amazon.awssdk.services.route53.model.TagResourceType;

/** Changes and lists the tags of hosted zones. */
public final class ZoneTags {
    private ZoneTags() {}

    public static void serve(Operations operations) {
        operations
                .writes(ChangeTagsForResourceRequest.class, ZoneTags::change)
                .reads(
                        ListTagsForResourceRequest.class,
                        (context, request) ->
                                ListTagsForResourceResponse.builder()
                                        .resourceTagSet(
                                                tagSet(
                                                        context,
                                                        request.resourceType(),
                                                        request.resourceId()))
                                        .build())
                .reads(
                        ListTagsForResourcesRequest.class,
                        (context, request) ->
                                ListTagsForResourcesResponse.builder()
                                        .resourceTagSets(
                                                request.resourceIds().stream()
                                                        .map(
                                                                id ->
                                                                        tagSet(
                                                                                context,
                                                                                request
                                                                                        .resourceType(),
                                                                                id))
                                                        .toList())
                                        .build());
    }

    private static void requireZone(TagResourceType type, String id) {
        if (type != TagResourceType.HOSTEDZONE) {
            throw AwsErrors.of(
                    "NoSuchHealthCheck", "No health check exists with the specified ID " + id);
        }
    }

    private static ChangeTagsForResourceResponse change(
            RequestContext context, ChangeTagsForResourceRequest request) {
        requireZone(request.resourceType(), request.resourceId());
        var added = new TreeMap<String, String>();
        for (Tag tag : request.addTags()) {
            if (tag.key() == null || tag.key().isEmpty() || tag.key().startsWith("aws:")) {
                throw Route53Requests.invalid("A tag needs a key, which cannot start with aws:");
            }
            added.put(tag.key(), Objects.requireNonNullElse(tag.value(), ""));
        }
        Route53Requests.update(
                context,
                request.resourceId(),
                row -> row.minusTags(request.removeTagKeys()).plusTags(added));
        return ChangeTagsForResourceResponse.builder().build();
    }

    private static ResourceTagSet tagSet(RequestContext context, TagResourceType type, String id) {
        requireZone(type, id);
        ZoneRecords zone = Route53Requests.zone(context, id);
        return ResourceTagSet.builder()
                .resourceType(type)
                .resourceId(zone.id())
                .tags(SdkTags.of(zone.zone().tags(), Tag::builder))
                .build();
    }
}
