package io.gantry.control.services.efs.api;

import io.gantry.control.aws.Operations;
import io.gantry.control.aws.RequestContext;
import io.gantry.control.aws.RequestMembers;
import io.gantry.control.aws.SdkTags;
import io.gantry.control.kernel.resource.Resource;
import io.gantry.control.kernel.resource.ResourceType;
import io.gantry.control.services.efs.core.EfsState;
import java.util.List;
import software.amazon.awssdk.services.efs.model.ListTagsForResourceRequest;
import software.amazon.awssdk.services.efs.model.ListTagsForResourceResponse;
import software.amazon.awssdk.services.efs.model.Tag;
import software.amazon.awssdk.services.efs.model.TagResourceRequest;
import software.amazon.awssdk.services.efs.model.TagResourceResponse;
import software.amazon.awssdk.services.efs.model.UntagResourceRequest;
import software.amazon.awssdk.services.efs.model.UntagResourceResponse;

/** Serves the tags of file systems and access points. */
public final class EfsTags {
    private EfsTags() {}

    public static void serve(Operations operations) {
        operations
                .writes(
                        TagResourceRequest.class,
                        (context, request) -> {
                            String id = EfsRequests.id(context, request.resourceId());
                            context.resources(typeOf(id))
                                    .update(id, row -> row.plusTags(RequestMembers.tags(request)));
                            return TagResourceResponse.builder().build();
                        })
                .writes(
                        UntagResourceRequest.class,
                        (context, request) -> {
                            String id = EfsRequests.id(context, request.resourceId());
                            context.resources(typeOf(id))
                                    .update(id, row -> row.minusTags(request.tagKeys()));
                            return UntagResourceResponse.builder().build();
                        })
                .reads(ListTagsForResourceRequest.class, EfsTags::list);
    }

    static ResourceType<?> typeOf(String idOrArn) {
        return idOrArn.contains("fsap-") ? EfsState.ACCESS_POINTS : EfsState.FILE_SYSTEMS;
    }

    static List<Tag> of(Resource<?> row) {
        return SdkTags.of(row.tags(), Tag::builder);
    }

    private static ListTagsForResourceResponse list(
            RequestContext context, ListTagsForResourceRequest request) {
        String id = EfsRequests.id(context, request.resourceId());
        List<Tag> tags = of(context.resources(typeOf(id)).get(id));
        // A token has at most 128 characters, too few for a key.
        var page =
                EfsRequests.page(
                        tags.stream(),
                        tag -> "%02d".formatted(tags.indexOf(tag)),
                        request.maxResults(),
                        request.nextToken());
        return ListTagsForResourceResponse.builder()
                .tags(page.rows())
                .nextToken(page.nextToken())
                .build();
    }
}
