package io.gantry.control.services.codedeploy.api;

import io.gantry.control.aws.AwsErrors;
import io.gantry.control.aws.Operations;
import io.gantry.control.aws.RequestContext;
import io.gantry.control.aws.SdkTags;
import io.gantry.control.kernel.resource.Resource;
import io.gantry.control.kernel.resource.ResourceType;
import io.gantry.control.kernel.state.View;
import io.gantry.control.services.codedeploy.core.DeployState;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.TreeMap;
import software.amazon.awssdk.services.codedeploy.model.ListTagsForResourceRequest;
import software.amazon.awssdk.services.codedeploy.model.ListTagsForResourceResponse;
import software.amazon.awssdk.services.codedeploy.model.Tag;
import software.amazon.awssdk.services.codedeploy.model.TagResourceRequest;
import software.amazon.awssdk.services.codedeploy.model.TagResourceResponse;
import software.amazon.awssdk.services.codedeploy.model.UntagResourceRequest;
import software.amazon.awssdk.services.codedeploy.model.UntagResourceResponse;

/** Serves the tags of applications, deployment groups and custom configurations. */
final class DeployTags {
    private static final int MAX_KEY_LENGTH = 128;
    private static final int MAX_VALUE_LENGTH = 256;

    /** A resource that has tags. */
    private record Tagged<M>(ResourceType<M> type, Resource<M> row) {
        void update(RequestContext context, Map<String, String> added, List<String> removed) {
            context.resources(type)
                    .update(row.id(), current -> current.plusTags(added).minusTags(removed));
        }
    }

    private DeployTags() {}

    static void serve(Operations operations) {
        operations
                .writes(
                        TagResourceRequest.class,
                        (context, request) -> {
                            get(context, request.resourceArn())
                                    .update(context, toMap(request.tags()), List.of());
                            return TagResourceResponse.builder().build();
                        })
                .writes(
                        UntagResourceRequest.class,
                        (context, request) -> {
                            get(context, request.resourceArn())
                                    .update(
                                            context,
                                            Map.of(),
                                            request.tagKeys().stream()
                                                    .filter(Objects::nonNull)
                                                    .toList());
                            return UntagResourceResponse.builder().build();
                        })
                .reads(
                        ListTagsForResourceRequest.class,
                        (context, request) ->
                                ListTagsForResourceResponse.builder()
                                        .tags(
                                                SdkTags.of(
                                                        get(context, request.resourceArn())
                                                                .row()
                                                                .tags(),
                                                        Tag::builder))
                                        .build());
    }

    static Map<String, String> toMap(List<Tag> tags) {
        var map = new TreeMap<String, String>();
        for (Tag tag : tags) {
            String key = tag == null ? "" : Objects.requireNonNullElse(tag.key(), "");
            String value = tag == null ? "" : Objects.requireNonNullElse(tag.value(), "");
            DeployRequests.require(
                    !key.isEmpty()
                            && key.length() <= MAX_KEY_LENGTH
                            && value.length() <= MAX_VALUE_LENGTH
                            && !key.regionMatches(true, 0, "aws:", 0, 4),
                    "InvalidTagsToAdd",
                    "A tag needs a key of up to 128 characters that does not start with 'aws:', and a value of up to 256.");
            map.put(key, value);
        }
        return map;
    }

    /** The tags of the resource that an ARN names; empty if there is none. */
    static Map<String, String> of(View view, String arn) {
        String[] parts = arn.split(":", 7);
        String[] names = parts[parts.length - 1].split("/", 2);
        Resource<?> row =
                switch (parts.length == 7 ? parts[5] : "") {
                    case "application" -> DeployState.APPLICATIONS.findByName(view, names[0]);
                    case "deploymentgroup" ->
                            DeploymentGroups.find(view, names[0], names[names.length - 1]);
                    case "deploymentconfig" -> DeployState.CONFIGS.find(view, names[0]);
                    default -> null;
                };
        return row == null ? Map.of() : row.tags();
    }

    private static Tagged<?> get(RequestContext context, String arn) {
        String prefix = context.arn("codedeploy", "");
        String[] parts =
                arn.startsWith(prefix)
                        ? arn.substring(prefix.length()).split("[:/]", -1)
                        : new String[] {""};
        return switch (parts[0] + ':' + (parts.length - 1)) {
            case "application:1" ->
                    new Tagged<>(DeployState.APPLICATIONS, Applications.get(context, parts[1]));
            case "deploymentgroup:2" ->
                    new Tagged<>(
                            DeployState.GROUPS, DeploymentGroups.get(context, parts[1], parts[2]));
            case "deploymentconfig:1" ->
                    new Tagged<>(
                            DeployState.CONFIGS,
                            context.resources(DeployState.CONFIGS).get(parts[1]));
            default ->
                    throw AwsErrors.of(
                            "InvalidArnException",
                            "The ARN names no application, deployment group or deployment configuration of this account and region.");
        };
    }
}
