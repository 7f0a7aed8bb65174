package io.gantry.control.services.route53.api;

import static io.gantry.control.services.route53.api.Route53Requests.ZONE;

import io.gantry.control.aws.AwsErrors;
import io.gantry.control.aws.RequestContext;
import io.gantry.control.aws.RequestMembers;
import io.gantry.control.aws.SdkTags;
import io.gantry.control.aws.api.Operation;
import io.gantry.control.aws.api.ServiceApi;
import io.gantry.control.aws.api.TagCalls;
import io.gantry.control.kernel.resource.Resource;
import java.util.Map;
import software.amazon.awssdk.core.SdkPojo;
import software.amazon.awssdk.services.route53.model.ChangeTagsForResourceRequest;
import software.amazon.awssdk.services.route53.model.ListTagsForResourceRequest;
import software.amazon.awssdk.services.route53.model.ListTagsForResourceResponse;
import software.amazon.awssdk.services.route53.model.ListTagsForResourcesRequest;
import software.amazon.awssdk.services.route53.model.ListTagsForResourcesResponse;
import software.amazon.awssdk.services.route53.model.ResourceTagSet;
import software.amazon.awssdk.services.route53.model.Tag;
import software.amazon.awssdk.services.route53.model.TagResourceType;

/** Serves the tags of hosted zones. Unlike elsewhere, one operation both adds and removes them. */
public final class ZoneTagApi {
    private ZoneTagApi() {}

    public static void declare(ServiceApi service) {
        var change = ChangeTagsForResourceRequest.class;
        onZones(service.writeVoid(change, ZoneTagApi::change));
        onZones(service.read(ListTagsForResourceRequest.class, ZoneTagApi::list));
        onZones(service.read(ListTagsForResourcesRequest.class, ZoneTagApi::listAll));
        service.taggedWith(TagCalls.of(ZONE, change, change, Map.of("ResourceType", "hostedzone")));
    }

    private static void onZones(Operation<?> operation) {
        operation.on(ZONE).restricts("ResourceType", "`hostedzone`").validates(ZoneTagApi::validateType);
    }

    private static void validateType(SdkPojo request) {
        if (!RequestMembers.text(request, "ResourceType").equals("hostedzone")) {
            throw AwsErrors.of("NoSuchHealthCheck", "Route 53 health checks are not supported.");
        }
    }

    private static void change(RequestContext context, ChangeTagsForResourceRequest request) {
        Map<String, String> added = Route53Requests.TAGS.validate(request, "AddTags");
        Route53Requests.update(
                context,
                request.resourceId(),
                row -> row.minusTags(request.removeTagKeys()).plusTags(added));
    }

    private static SdkPojo list(RequestContext context, ListTagsForResourceRequest request) {
        ResourceTagSet set = tagSet(context, request.resourceId());
        return ListTagsForResourceResponse.builder().resourceTagSet(set).build();
    }

    private static SdkPojo listAll(RequestContext context, ListTagsForResourcesRequest request) {
        var sets = request.resourceIds().stream().map(id -> tagSet(context, id)).toList();
        return ListTagsForResourcesResponse.builder().resourceTagSets(sets).build();
    }

    private static ResourceTagSet tagSet(RequestContext context, String id) {
        Resource<?> zone = ZONE.get(context.scope(), id);
        return ResourceTagSet.builder()
                .resourceType(TagResourceType.HOSTEDZONE)
                .resourceId(zone.id())
                .tags(SdkTags.of(zone.tags(), Tag::builder))
                .build();
    }
}
