package io.gantry.control.services.ecs.api.common;

import io.gantry.control.aws.ErrorType;
import io.gantry.control.aws.api.TagRules;
import io.gantry.control.services.ecs.core.state.GantryTag;
import java.util.HashMap;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import org.jspecify.annotations.Nullable;
import software.amazon.awssdk.awscore.exception.AwsServiceException;
import software.amazon.awssdk.services.ecs.model.Tag;

/** The rules for tags. Lengths and characters are checked with the rest of a request's model. */
public final class Tags {
    private static final ErrorType INVALID = new ErrorType("InvalidParameterException");
    public static final TagRules RULES = new TagRules("ecs:TagResource", INVALID).repeatedKey(INVALID);

    private Tags() {}

    /** Tags that a user may set on a resource of some kind. */
    public static List<Tag> checked(List<Tag> given, GantryTag.Place place) {
        for (Tag tag : given) {
            checkKey(tag.key());
            String violation = GantryTag.validate(tag, place);
            if (violation != null) {
                throw ApiErrors.invalid(violation);
            }
        }
        List<Tag> tags = given.stream()
                .map(tag -> tag.value() == null ? tag(tag.key(), "") : tag)
                .toList();
        validate(tags);
        return tags;
    }

    /** Applies the rules that all services' tags have. */
    public static void validate(List<Tag> tags) {
        try {
            RULES.validate(tags.stream()
                    .map(tag -> Map.entry(tag.key(), Objects.requireNonNullElse(tag.value(), "")))
                    .toList());
        } catch (AwsServiceException invalid) {
            throw ApiErrors.invalid(invalid.awsErrorDetails().errorMessage());
        }
    }

    public static Map<String, String> asMap(List<Tag> tags) {
        var map = new HashMap<String, String>();
        tags.forEach(tag -> map.put(tag.key(), Objects.requireNonNullElse(tag.value(), "")));
        return map;
    }

    /** Throws unless a user may set or remove a tag of this key. */
    public static void checkKey(@Nullable String key) {
        if (key == null || key.isEmpty()) {
            throw ApiErrors.invalid("The tag key must not be null or empty.");
        }
        if (TagRules.isReserved(key)) {
            throw ApiErrors.invalid("Tag keys that begin with 'aws:' are reserved: '" + key + "'.");
        }
    }

    public static Tag tag(String key, String value) {
        return Tag.builder().key(key).value(value).build();
    }

    /** All tags, where a later list replaces the values of earlier ones. */
    @SafeVarargs
    public static List<Tag> merged(List<Tag>... lists) {
        Map<String, Tag> merged = new LinkedHashMap<>();
        for (List<Tag> list : lists) {
            list.forEach(tag -> merged.put(tag.key(), tag));
        }
        return List.copyOf(merged.values());
    }
}
