package io.gantry.control.services.ec2.api;

import static io.gantry.control.services.ec2.api.Ec2Errors.INVALID;
import static io.gantry.control.services.ec2.api.Ec2Resources.TAGS;
import static io.gantry.control.services.ec2.api.Ec2Resources.onIds;

import io.gantry.control.aws.api.TagRules;
import io.gantry.control.kernel.resource.Resource;
import io.gantry.control.services.ec2.core.Ec2State;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.stream.Stream;
import software.amazon.awssdk.core.SdkPojo;
import software.amazon.awssdk.services.ec2.model.CreateTagsRequest;
import software.amazon.awssdk.services.ec2.model.DeleteTagsRequest;
import software.amazon.awssdk.services.ec2.model.DescribeTagsRequest;
import software.amazon.awssdk.services.ec2.model.DescribeTagsResponse;
import software.amazon.awssdk.services.ec2.model.Tag;
import software.amazon.awssdk.services.ec2.model.TagDescription;
import software.amazon.awssdk.services.ec2.model.TagSpecification;

/** Serves the operations on tags. */
final class Tags {

    private static final int MAX_RESOURCES = 1_000;
    private static final int MAX_TAGS = 50;

    private static final Filters<TagDescription> FILTERS = new Filters<TagDescription>(
                    "resource-id",
                    tag -> tag.resourceId() + ' ' + tag.key(),
                    tag -> List.of(tag(tag.key(), tag.value())))
            .on("resource-id", TagDescription::resourceId)
            .on("resource-type", TagDescription::resourceTypeAsString)
            .on("key", TagDescription::key)
            .on("value", TagDescription::value);

    private Tags() {}

    static void serve(Ec2Operations ec2) {
        ec2.writes(CreateTagsRequest.class, "Resources! Tags!", Tags::create).permissions(onIds("Resources"));
        ec2.writes(DeleteTagsRequest.class, "Resources! Tags", Tags::delete).permissions(onIds("Resources"));
        ec2.reads(DescribeTagsRequest.class, "", Tags::describeTags);
    }

    private static SdkPojo describeTags(Scope scope, DescribeTagsRequest request) {
        var page = FILTERS.page(
                request,
                Ec2State.TYPES.values().stream().flatMap(type -> scope.all(type).flatMap(Tags::describe)));
        return DescribeTagsResponse.builder()
                .tags(page.rows())
                .nextToken(page.nextToken())
                .build();
    }

    private static void create(Edit edit, CreateTagsRequest request) {
        Map<String, String> added = TAGS.validate(request, "Tags");
        rows(edit, request.resources()).forEach(row -> edit.put(row.plusTags(added)));
    }

    /** Without tags, deletes all but the reserved ones; a tag with a value is deleted only if the value is equal. */
    private static void delete(Edit edit, DeleteTagsRequest request) {
        Ec2Resources.TOO_MANY_TAGS.unless(
                request.tags().size() <= MAX_TAGS, "A resource can have at most " + MAX_TAGS + " tags.");
        for (Resource<?> row : rows(edit, request.resources())) {
            edit.put(
                    request.tags().isEmpty()
                            ? row.minusTags(row.tags().keySet().stream()
                                    .filter(key -> !TagRules.isReserved(key))
                                    .toList())
                            : row.minusTags(TagRules.removedKeys(request, row.tags())));
        }
    }

    private static List<Resource<?>> rows(Edit edit, List<String> ids) {
        INVALID.unless(ids.size() <= MAX_RESOURCES, "A request can name at most " + MAX_RESOURCES + " resources.");
        return ids.stream()
                .<Resource<?>>map(id -> edit.scope().get(Ec2Resources.rowsOf(id), id))
                .toList();
    }

    private static Stream<TagDescription> describe(Resource<?> row) {
        return of(row).stream()
                .map(tag -> TagDescription.builder()
                        .resourceId(row.id())
                        .resourceType(Ec2Resources.typeNameOf(row.id()))
                        .key(tag.key())
                        .value(tag.value())
                        .build());
    }

    static List<Tag> of(Resource<?> row) {
        return row.tags().entrySet().stream()
                .map(tag -> tag(tag.getKey(), tag.getValue()))
                .toList();
    }

    private static Tag tag(String key, String value) {
        return Tag.builder().key(key).value(value).build();
    }

    /** The tags that a request specifies for its new resource. */
    static Map<String, String> specified(SdkPojo request, String id) {

        for (TagSpecification each : Members.list(request, "TagSpecifications", TagSpecification.class)) {
            if (!Objects.equals(each.resourceTypeAsString(), Ec2Resources.typeNameOf(id))) {
                throw INVALID.apply("'"
                        + each.resourceTypeAsString()
                        + "' is not a valid taggable resource type for this operation.");
            }
        }
        return TAGS.validate(request, "TagSpecifications.Tags");
    }
}
