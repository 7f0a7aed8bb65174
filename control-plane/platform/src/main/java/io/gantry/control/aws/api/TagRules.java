package io.gantry.control.aws.api;

import io.gantry.common.model.SnapshotPolicy;
import io.gantry.common.volume.VolumeKey;
import io.gantry.control.aws.ErrorType;
import io.gantry.control.aws.RequestMembers;
import io.gantry.control.kernel.resource.Resource;
import java.util.ArrayList;
import java.util.Collection;
import java.util.Comparator;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.TreeSet;
import org.jspecify.annotations.Nullable;
import software.amazon.awssdk.core.SdkPojo;

/**
 * Validates the tags that a request sets. Stored tags are never validated again, so those that an earlier release
 * accepted stay readable and removable. The options are AWS's own differences.
 */
public final class TagRules {
    private static final int MAX_TAGS = 50;
    private static final int MAX_KEY_LENGTH = 128;
    private static final int MAX_VALUE_LENGTH = 256;
    private static final String RESERVED_PREFIX = "aws:";

    final String action;

    @Nullable ErrorType notFound;

    @Nullable Paging paging;

    private final ErrorType invalid;
    private ErrorType tooMany;
    private @Nullable ErrorType repeatedKey;
    private Comparator<String> keyOrder = Comparator.naturalOrder();

    /** Takes the action that a create with tags also needs, and the error for an invalid tag. */
    public TagRules(String action, ErrorType invalid) {
        this.action = action;
        this.invalid = invalid;
        this.tooMany = invalid;
    }

    public TagRules tooMany(ErrorType error) {
        tooMany = error;
        return this;
    }

    /** Rejects a key that a request repeats. By default its last value wins. */
    public TagRules repeatedKey(ErrorType error) {
        repeatedKey = error;
        return this;
    }

    /** Sets the error of the tag operations for a missing resource, if it is not the usual one. */
    public TagRules notFound(ErrorType error) {
        notFound = error;
        return this;
    }

    public TagRules paged(Paging pages) {
        paging = pages;
        return this;
    }

    /** Treats keys that differ in letter case as one. */
    public TagRules ignoringCase() {
        keyOrder = String.CASE_INSENSITIVE_ORDER;
        return this;
    }

    public static boolean isReserved(String key) {
        return key.regionMatches(true, 0, RESERVED_PREFIX, 0, RESERVED_PREFIX.length());
    }

    /** The validated tags at a path of a request; see {@link RequestMembers#tagEntries}. */
    public Map<String, String> validate(SdkPojo request, String path) {
        return validate(RequestMembers.tagEntries(request, path));
    }

    public Map<String, String> validate(Collection<Map.Entry<String, String>> tags) {
        var valid = new TreeMap<String, String>(keyOrder);
        for (var tag : tags) {
            String key = tag.getKey();
            invalid.unless(
                    !key.isEmpty() && length(key) <= MAX_KEY_LENGTH && length(tag.getValue()) <= MAX_VALUE_LENGTH,
                    "A tag needs a key of 1 to 128 characters, and a value of at most 256.");
            invalid.unless(
                    (key + tag.getValue()).chars().allMatch(c -> c >= ' ' || "\t\r\n".indexOf(c) >= 0),
                    "A tag cannot contain control characters.");
            invalid.unless(!isReserved(key), "Tag keys that begin with 'aws:' are reserved: '" + key + "'.");
            invalid.unless(
                    !key.equals(SnapshotPolicy.TAG) || SnapshotPolicy.isValid(tag.getValue()),
                    "The tag " + SnapshotPolicy.TAG + " must be " + SnapshotPolicy.FORM + ".");
            invalid.unless(
                    !key.equals(VolumeKey.STORAGE_TAG)
                            || List.of("local", "ceph").contains(tag.getValue()),
                    "The tag " + VolumeKey.STORAGE_TAG + " must be local or ceph.");
            invalid.unless(
                    !key.equals("gantry:standby") || List.of("on", "off").contains(tag.getValue()),
                    "The tag gantry:standby must be on or off.");
            if (valid.put(key, tag.getValue()) != null && repeatedKey != null) {
                throw repeatedKey.apply("Duplicate tag key '" + key + "'.");
            }
            tooMany.unless(valid.size() <= MAX_TAGS, "The number of tags must not exceed 50.");
        }
        return valid;
    }

    private static int length(String text) {
        return text.codePointCount(0, text.length());
    }

    <M> Resource<M> minus(Resource<M> row, Collection<String> keys) {
        var removed = new TreeSet<>(keyOrder);
        removed.addAll(keys);
        return row.minusTags(
                row.tags().keySet().stream().filter(removed::contains).toList());
    }

    /** The keys that a request removes. A tag that is given with a value must have that value. */
    public static List<String> removedKeys(SdkPojo request, Map<String, String> held) {
        var keys = new ArrayList<>(RequestMembers.tagKeys(request));
        for (SdkPojo tag : RequestMembers.structures(request, "Tags")) {
            String key = RequestMembers.text(tag, "Key");
            Object value = RequestMembers.valueOf(tag, "Value");
            if (value == null || value.equals(held.get(key))) {
                keys.add(key);
            }
        }
        return keys;
    }
}
