package io.gantry.control.services.servicediscovery.api;

import static io.gantry.control.services.servicediscovery.api.CloudMapRequests.require;
import static io.gantry.control.services.servicediscovery.core.CloudMapState.NAMESPACES;
import static io.gantry.control.services.servicediscovery.core.CloudMapState.SERVICES;

import io.gantry.common.model.Arn;
import io.gantry.control.aws.AwsErrors;
import io.gantry.control.aws.Operations;
import io.gantry.control.aws.RequestContext;
import io.gantry.control.aws.RequestMembers;
import io.gantry.control.aws.SdkTags;
import io.gantry.control.kernel.resource.Resource;
import io.gantry.control.kernel.resource.ResourceType;
import io.gantry.control.services.servicediscovery.core.CloudMapIds;
import java.util.Locale;
import java.util.Map;
import software.amazon.awssdk.core.SdkPojo;
import software.amazon.awssdk.services.servicediscovery.model.ListTagsForResourceRequest;
import software.amazon.awssdk.services.servicediscovery.model.ListTagsForResourceResponse;
import software.amazon.awssdk.services.servicediscovery.model.Tag;
import software.amazon.awssdk.services.servicediscovery.model.TagResourceRequest;
import software.amazon.awssdk.services.servicediscovery.model.TagResourceResponse;
import software.amazon.awssdk.services.servicediscovery.model.UntagResourceRequest;
import software.amazon.awssdk.services.servicediscovery.model.UntagResourceResponse;

/** Serves the tags of namespaces and services. */
final class TagApi {
    private TagApi() {}

    static void serve(Operations operations) {
        operations
                .writes(TagResourceRequest.class, TagApi::tag)
                .writes(UntagResourceRequest.class, TagApi::untag)
                .reads(ListTagsForResourceRequest.class, TagApi::list);
    }

    static Map<String, String> tagsOf(SdkPojo request) {
        Map<String, String> tags = RequestMembers.tags(request);
        require(
                tags.keySet().stream()
                        .noneMatch(key -> key.toLowerCase(Locale.ROOT).startsWith("aws:")),
                "Tag keys starting with 'aws:' are reserved.");
        return tags;
    }

    static ResourceType<?> typeOf(String arn) {
        return arn.contains(":namespace/") ? NAMESPACES : SERVICES;
    }

    private static Resource<?> find(RequestContext context, String arn) {
        Resource<?> row = typeOf(arn).find(context.state(), CloudMapIds.idOf(arn));
        if (row == null || Arn.parse(arn) == null) {
            throw AwsErrors.of(
                    "ResourceNotFoundException", "Resource %s was not found.".formatted(arn));
        }
        return row;
    }

    private static SdkPojo tag(RequestContext context, TagResourceRequest request) {
        String arn = request.resourceARN();
        context.resources(typeOf(arn))
                .update(find(context, arn).id(), row -> row.plusTags(tagsOf(request)));
        return TagResourceResponse.builder().build();
    }

    private static SdkPojo untag(RequestContext context, UntagResourceRequest request) {
        String arn = request.resourceARN();
        context.resources(typeOf(arn))
                .update(find(context, arn).id(), row -> row.minusTags(request.tagKeys()));
        return UntagResourceResponse.builder().build();
    }

    private static SdkPojo list(RequestContext context, ListTagsForResourceRequest request) {
        return ListTagsForResourceResponse.builder()
                .tags(SdkTags.of(find(context, request.resourceARN()).tags(), Tag::builder))
                .build();
    }
}
