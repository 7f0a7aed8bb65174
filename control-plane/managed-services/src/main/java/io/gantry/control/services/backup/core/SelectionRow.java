package io.gantry.control.services.backup.core;

import io.gantry.common.model.Wildcard;
import java.util.List;
import java.util.Map;
import java.util.function.Predicate;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;
import software.amazon.awssdk.services.backup.model.BackupSelection;
import software.amazon.awssdk.services.backup.model.ConditionParameter;
import software.amazon.awssdk.services.backup.model.Conditions;
import software.amazon.awssdk.services.backup.model.GetBackupSelectionResponse;

/**
 * The resources that a plan backs up with one role.
 *
 * @param configuredBy the principal who created it; null for the account's own key
 */
public record SelectionRow(
        GetBackupSelectionResponse selection, @Nullable String configuredBy) {
    /**
     * Whether a resource is in {@code Resources} or has one of {@code ListOfTags}, meets all {@code Conditions}, and is
     * not in {@code NotResources}.
     */
    public boolean covers(String arn, Map<String, String> tags) {
        BackupSelection rules = selection.backupSelection();
        Conditions conditions = rules.conditions();
        Predicate<ConditionParameter> equal =
                each -> each.conditionValue().equals(tags.get(tagKey(each.conditionKey())));
        Predicate<ConditionParameter> like = each -> {
            String value = tags.get(tagKey(each.conditionKey()));
            return value != null
                    && Wildcard.FILTER.compile(each.conditionValue()).test(value);
        };
        return (matchesAny(rules.resources(), arn)
                        || rules.listOfTags().stream()
                                .anyMatch(tag -> tag.conditionValue().equals(tags.get(tagKey(tag.conditionKey())))))
                && !matchesAny(rules.notResources(), arn)
                && conditions.stringEquals().stream().allMatch(equal)
                && conditions.stringNotEquals().stream().noneMatch(equal)
                && conditions.stringLike().stream().allMatch(like)
                && conditions.stringNotLike().stream().noneMatch(like);
    }

    /** The resources that are named without a wildcard and not excluded. */
    public Stream<String> namedResources() {
        BackupSelection rules = selection.backupSelection();
        return rules.resources().stream().filter(arn -> !arn.contains("*") && !matchesAny(rules.notResources(), arn));
    }

    private static boolean matchesAny(List<String> patterns, String arn) {
        return patterns.stream()
                .anyMatch(pattern -> Wildcard.FILTER.compile(pattern).test(arn));
    }

    private static String tagKey(String conditionKey) {
        return conditionKey.replaceFirst("^(aws|ec2):ResourceTag/", "");
    }
}
