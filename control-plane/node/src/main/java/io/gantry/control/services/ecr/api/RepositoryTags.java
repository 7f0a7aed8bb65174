package io.gantry.control.services.ecr.api;

import static io.gantry.control.services.ecr.core.EcrState.REPOSITORIES;

import io.gantry.control.aws.AwsErrors;
import io.gantry.control.aws.Operations;
import io.gantry.control.aws.RequestContext;
import io.gantry.control.aws.RequestMembers;
import io.gantry.control.aws.SdkTags;
import io.gantry.control.services.ecr.core.RepositoryId;
import java.util.Map;
import software.amazon.awssdk.core.SdkPojo;
import software.amazon.awssdk.services.ecr.model.ListTagsForResourceRequest;
import software.amazon.awssdk.services.ecr.model.ListTagsForResourceResponse;
import software.amazon.awssdk.services.ecr.model.Tag;
import software.amazon.awssdk.services.ecr.model.TagResourceRequest;
import software.amazon.awssdk.services.ecr.model.TagResourceResponse;
import software.amazon.awssdk.services.ecr.model.UntagResourceRequest;
import software.amazon.awssdk.services.ecr.model.UntagResourceResponse;

/** Serves the resource tags of repositories. */
public final class RepositoryTags {
    private static final int MAX_KEY_LENGTH = 128;
    private static final int MAX_VALUE_LENGTH = 256;

    private RepositoryTags() {}

    public static void serve(Operations operations) {
        operations
                .writes(
                        TagResourceRequest.class,
                        (context, request) -> {
                            Map<String, String> tags = validated(request);
                            context.resources(REPOSITORIES)
                                    .update(
                                            name(context, request.resourceArn()),
                                            row -> row.plusTags(tags));
                            return TagResourceResponse.builder().build();
                        })
                .writes(
                        UntagResourceRequest.class,
                        (context, request) -> {
                            context.resources(REPOSITORIES)
                                    .update(
                                            name(context, request.resourceArn()),
                                            row -> row.minusTags(request.tagKeys()));
                            return UntagResourceResponse.builder().build();
                        })
                .reads(
                        ListTagsForResourceRequest.class,
                        (context, request) ->
                                ListTagsForResourceResponse.builder()
                                        .tags(
                                                SdkTags.of(
                                                        context.resources(REPOSITORIES)
                                                                .get(
                                                                        name(
                                                                                context,
                                                                                request
                                                                                        .resourceArn()))
                                                                .tags(),
                                                        Tag::builder))
                                        .build());
    }

    static String nameIn(String arn) {
        return arn.substring(arn.indexOf('/') + 1);
    }

    private static String name(RequestContext context, String arn) {
        if (!new RepositoryId(context.region(), nameIn(arn)).arn().equals(arn)) {
            throw EcrRequests.invalid(
                    "resourceArn must be the ARN of a repository in this account and region");
        }
        return nameIn(arn);
    }

    static Map<String, String> validated(SdkPojo request) {
        Map<String, String> tags = RequestMembers.tags(request);
        tags.forEach(
                (key, value) -> {
                    if (key.isEmpty()
                            || key.length() > MAX_KEY_LENGTH
                            || value.length() > MAX_VALUE_LENGTH
                            || key.startsWith("aws:")) {
                        throw AwsErrors.of(
                                "InvalidTagParameterException",
                                "A tag's key has 1 to %d characters and does not begin with aws:, and its value has at most %d"
                                        .formatted(MAX_KEY_LENGTH, MAX_VALUE_LENGTH));
                    }
                });
        return tags;
    }
}
