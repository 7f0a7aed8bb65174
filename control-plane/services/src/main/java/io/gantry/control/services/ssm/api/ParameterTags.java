package io.gantry.control.services.ssm.api;

import static io.gantry.control.services.ssm.core.SsmState.PARAMETERS;

import io.gantry.control.aws.AwsErrors;
import io.gantry.control.aws.Operations;
import io.gantry.control.aws.RequestContext;
import io.gantry.control.aws.SdkTags;
import io.gantry.control.kernel.resource.Resource;
import io.gantry.control.services.ssm.core.StoredParameter;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import software.amazon.awssdk.services.ssm.model.AddTagsToResourceRequest;
import software.amazon.awssdk.services.ssm.model.AddTagsToResourceResponse;
import software.amazon.awssdk.services.ssm.model.ListTagsForResourceRequest;
import software.amazon.awssdk.services.ssm.model.ListTagsForResourceResponse;
import software.amazon.awssdk.services.ssm.model.RemoveTagsFromResourceRequest;
import software.amazon.awssdk.services.ssm.model.RemoveTagsFromResourceResponse;
import software.amazon.awssdk.services.ssm.model.ResourceTypeForTagging;
import software.amazon.awssdk.services.ssm.model.Tag;

/** Serves the tags of parameters. */
public final class ParameterTags {
    private ParameterTags() {}

    public static void serve(Operations operations) {
        operations
                .writes(AddTagsToResourceRequest.class, ParameterTags::add)
                .writes(RemoveTagsFromResourceRequest.class, ParameterTags::remove)
                .reads(ListTagsForResourceRequest.class, ParameterTags::list);
    }

    static Map<String, String> toMap(List<Tag> tags) {
        var map = new TreeMap<String, String>();
        tags.forEach(tag -> map.put(tag.key(), tag.value()));
        return map;
    }

    private static AddTagsToResourceResponse add(
            RequestContext context, AddTagsToResourceRequest request) {
        String id = require(context, request.resourceType(), request.resourceId()).id();
        context.resources(PARAMETERS).update(id, row -> row.plusTags(toMap(request.tags())));
        return AddTagsToResourceResponse.builder().build();
    }

    private static RemoveTagsFromResourceResponse remove(
            RequestContext context, RemoveTagsFromResourceRequest request) {
        String id = require(context, request.resourceType(), request.resourceId()).id();
        context.resources(PARAMETERS).update(id, row -> row.minusTags(request.tagKeys()));
        return RemoveTagsFromResourceResponse.builder().build();
    }

    private static ListTagsForResourceResponse list(
            RequestContext context, ListTagsForResourceRequest request) {
        return ListTagsForResourceResponse.builder()
                .tagList(
                        SdkTags.of(
                                require(context, request.resourceType(), request.resourceId())
                                        .tags(),
                                Tag::builder))
                .build();
    }

    private static Resource<StoredParameter> require(
            RequestContext context, ResourceTypeForTagging type, String name) {
        if (type != ResourceTypeForTagging.PARAMETER) {
            throw AwsErrors.of(
                    "InvalidResourceType", "Only the resource type Parameter is supported.");
        }
        var reference = ParameterReference.parse(name);
        Resource<StoredParameter> row = context.resources(PARAMETERS).find(reference.id());
        if (row == null || !reference.isVisibleTo(context)) {
            throw AwsErrors.of("InvalidResourceId", "Parameter " + name + " not found.");
        }
        return row;
    }
}
