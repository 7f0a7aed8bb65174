package io.gantry.control.services.ec2.api;

import io.gantry.control.aws.AwsErrors;
import io.gantry.control.kernel.resource.Resource;
import io.gantry.control.kernel.resource.ResourceType;
import io.gantry.control.services.ec2.core.Ec2State;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.TreeMap;
import java.util.stream.Stream;
import software.amazon.awssdk.core.SdkPojo;
import software.amazon.awssdk.services.ec2.model.CreateTagsRequest;
import software.amazon.awssdk.services.ec2.model.CreateTagsResponse;
import software.amazon.awssdk.services.ec2.model.DeleteTagsRequest;
import software.amazon.awssdk.services.ec2.model.DeleteTagsResponse;
import software.amazon.awssdk.services.ec2.model.DescribeTagsRequest;
import software.amazon.awssdk.services.ec2.model.DescribeTagsResponse;
import software.amazon.awssdk.services.ec2.model.Tag;
import software.amazon.awssdk.services.ec2.model.TagDescription;
import software.amazon.awssdk.services.ec2.model.TagSpecification;

/** Serves the operations on tags. */
final class Tags {
    private static final int MAX_KEY_LENGTH = 128;
    private static final int MAX_VALUE_LENGTH = 256;
    private static final int MAX_RESOURCES = 1_000;
    private static final int MAX_TAGS = 50;

    /** The API's names of resource types, by the prefix of their ids. */
    static final Map<String, String> TYPE_NAMES =
            Map.ofEntries(
                    Map.entry("vpc", "vpc"),
                    Map.entry("vol", "volume"),
                    Map.entry("snap", "snapshot"),
                    Map.entry("lt", "launch-template"),
                    Map.entry("subnet", "subnet"),
                    Map.entry("rtb", "route-table"),
                    Map.entry("igw", "internet-gateway"),
                    Map.entry("nat", "natgateway"),
                    Map.entry("eipalloc", "elastic-ip"),
                    Map.entry("acl", "network-acl"),
                    Map.entry("vpce", "vpc-endpoint"),
                    Map.entry("sg", "security-group"),
                    Map.entry("sgr", "security-group-rule"),
                    Map.entry("eni", "network-interface"));

    private static final Filters<TagDescription> FILTERS =
            new Filters<TagDescription>(
                            "resource-id",
                            tag -> tag.resourceId() + ' ' + tag.key(),
                            tag -> List.of(tag(tag.key(), tag.value())))
                    .on("resource-id", TagDescription::resourceId)
                    .on("resource-type", TagDescription::resourceTypeAsString)
                    .on("key", TagDescription::key)
                    .on("value", TagDescription::value);

    private Tags() {}

    static void serve(Ec2Operations ec2) {
        ec2.writes(
                CreateTagsRequest.class,
                "Resources! Tags!",
                Tags::create,
                CreateTagsResponse.builder().build());
        ec2.writes(
                DeleteTagsRequest.class,
                "Resources! Tags",
                Tags::delete,
                DeleteTagsResponse.builder().build());
        ec2.reads(
                DescribeTagsRequest.class,
                "",
                (scope, request) -> {
                    var page =
                            FILTERS.page(
                                    request,
                                    Ec2State.TYPES.values().stream()
                                            .flatMap(
                                                    type ->
                                                            scope.all(type)
                                                                    .flatMap(Tags::describe)));
                    return DescribeTagsResponse.builder()
                            .tags(page.rows())
                            .nextToken(page.nextToken())
                            .build();
                });
    }

    private static void create(Edit edit, CreateTagsRequest request) {
        Map<String, String> added = validated(request.tags());
        rows(edit, request.resources()).forEach(row -> edit.put(row.plusTags(added)));
    }

    /** Without tags, deletes all; a tag with a value is deleted only if the value is equal. */
    private static void delete(Edit edit, DeleteTagsRequest request) {
        requireFew(request.tags());
        for (Resource<?> row : rows(edit, request.resources())) {
            List<String> keys =
                    of(row).stream()
                            .filter(
                                    held ->
                                            request.tags().isEmpty()
                                                    || request.tags().stream()
                                                            .anyMatch(
                                                                    tag ->
                                                                            held.key()
                                                                                            .equals(
                                                                                                    tag
                                                                                                            .key())
                                                                                    && (tag.value()
                                                                                                    == null
                                                                                            || tag.value()
                                                                                                    .equals(
                                                                                                            held
                                                                                                                    .value()))))
                            .map(Tag::key)
                            .toList();
            edit.put(row.minusTags(keys));
        }
    }

    private static List<Resource<?>> rows(Edit edit, List<String> ids) {
        Ec2Errors.require(
                ids.size() <= MAX_RESOURCES,
                "InvalidParameterValue",
                "A request can name at most " + MAX_RESOURCES + " resources.");
        return ids.stream().<Resource<?>>map(id -> edit.scope().get(typeOf(id), id)).toList();
    }

    private static Stream<TagDescription> describe(Resource<?> row) {
        return of(row).stream()
                .map(
                        tag ->
                                TagDescription.builder()
                                        .resourceId(row.id())
                                        .resourceType(TYPE_NAMES.get(prefixOf(row.id())))
                                        .key(tag.key())
                                        .value(tag.value())
                                        .build());
    }

    static ResourceType<?> typeOf(String id) {
        ResourceType<?> type = Ec2State.TYPES.get(prefixOf(id));
        if (type == null) {
            throw AwsErrors.of("InvalidID", "The ID '" + id + "' is not valid");
        }
        return type;
    }

    static String prefixOf(String id) {
        return id.substring(0, Math.max(0, id.indexOf('-')));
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
        var tags = new ArrayList<Tag>();
        for (TagSpecification each :
                Members.list(request, "TagSpecifications", TagSpecification.class)) {
            if (!Objects.equals(each.resourceTypeAsString(), TYPE_NAMES.get(prefixOf(id)))) {
                throw Ec2Errors.invalid(
                        "'"
                                + each.resourceTypeAsString()
                                + "' is not a valid taggable resource type for this operation.");
            }
            tags.addAll(each.tags());
        }
        return validated(tags);
    }

    private static void requireFew(List<Tag> tags) {
        Ec2Errors.require(
                tags.size() <= MAX_TAGS,
                "TagLimitExceeded",
                "A resource can have at most " + MAX_TAGS + " tags.");
    }

    private static Map<String, String> validated(List<Tag> tags) {
        requireFew(tags);
        var valid = new TreeMap<String, String>();
        for (Tag tag : tags) {
            String key = Objects.requireNonNullElse(tag.key(), "");
            String value = Objects.requireNonNullElse(tag.value(), "");
            if (key.isEmpty()
                    || key.length() > MAX_KEY_LENGTH
                    || value.length() > MAX_VALUE_LENGTH) {
                throw Ec2Errors.invalid(
                        "A tag needs a key of 1 to %d characters, and a value of at most %d."
                                .formatted(MAX_KEY_LENGTH, MAX_VALUE_LENGTH));
            }
            if ((key + value).chars().anyMatch(c -> c < ' ' && "\t\r\n".indexOf(c) < 0)) {
                throw Ec2Errors.invalid("A tag cannot contain control characters.");
            }
            if (key.startsWith("aws:")) {
                throw Ec2Errors.invalid(
                        "Tag keys starting with 'aws:' are reserved for internal use");
            }
            valid.put(key, value);
        }
        return valid;
    }
}
