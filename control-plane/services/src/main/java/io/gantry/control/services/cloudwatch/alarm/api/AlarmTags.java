package io.gantry.control.services.cloudwatch.alarm.api;

import io.gantry.control.aws.AwsErrors;
import io.gantry.control.aws.Operations;
import io.gantry.control.aws.RequestContext;
import io.gantry.control.aws.SdkTags;
import io.gantry.control.kernel.resource.Resource;
import io.gantry.control.services.cloudwatch.alarm.core.AlarmRow;
import io.gantry.control.services.cloudwatch.alarm.core.AlarmRule;
import io.gantry.control.services.cloudwatch.alarm.core.Alarms;
import java.util.List;
import java.util.Map;
import java.util.stream.Collectors;
import software.amazon.awssdk.services.cloudwatch.model.ListTagsForResourceRequest;
import software.amazon.awssdk.services.cloudwatch.model.ListTagsForResourceResponse;
import software.amazon.awssdk.services.cloudwatch.model.Tag;
import software.amazon.awssdk.services.cloudwatch.model.TagResourceRequest;
import software.amazon.awssdk.services.cloudwatch.model.TagResourceResponse;
import software.amazon.awssdk.services.cloudwatch.model.UntagResourceRequest;
import software.amazon.awssdk.services.cloudwatch.model.UntagResourceResponse;

/** The operations on the tags of alarms. */
public final class AlarmTags {
    private AlarmTags() {}

    public static void serve(Operations operations) {
        operations
                .reads(
                        ListTagsForResourceRequest.class,
                        (context, request) ->
                                ListTagsForResourceResponse.builder()
                                        .tags(
                                                SdkTags.of(
                                                        get(context, request.resourceARN()).tags(),
                                                        Tag::builder))
                                        .build())
                .writes(
                        TagResourceRequest.class,
                        (context, request) -> {
                            context.resources(Alarms.TYPE)
                                    .put(
                                            () ->
                                                    get(context, request.resourceARN())
                                                            .plusTags(toMap(request.tags())));
                            return TagResourceResponse.builder().build();
                        })
                .writes(
                        UntagResourceRequest.class,
                        (context, request) -> {
                            context.resources(Alarms.TYPE)
                                    .put(
                                            () ->
                                                    get(context, request.resourceARN())
                                                            .minusTags(request.tagKeys()));
                            return UntagResourceResponse.builder().build();
                        });
    }

    /** Skips incomplete tags, as permissions are derived before validation. */
    static Map<String, String> toMap(List<Tag> tags) {
        return tags.stream()
                .filter(tag -> tag != null && tag.key() != null && tag.value() != null)
                .collect(Collectors.toMap(Tag::key, Tag::value, (_, last) -> last));
    }

    private static Resource<AlarmRow> get(RequestContext context, String arn) {
        Resource<AlarmRow> row = Alarms.TYPE.find(context.state(), AlarmRule.nameOf(arn));
        if (row == null || !row.model().arn().equals(arn)) {
            throw AwsErrors.of(
                    404, "ResourceNotFoundException", "No alarm has the ARN " + arn + ".");
        }
        return row;
    }
}
