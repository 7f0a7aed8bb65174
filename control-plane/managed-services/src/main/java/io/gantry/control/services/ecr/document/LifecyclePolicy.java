package io.gantry.control.services.ecr.document;

import static io.gantry.control.services.ecr.document.Documents.require;

import io.gantry.common.model.Wildcard;
import io.gantry.control.services.ecr.core.StoredImage;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.HashSet;
import java.util.List;
import java.util.function.Predicate;
import java.util.stream.Stream;
import tools.jackson.databind.JsonNode;

/** The rules that say which images of a repository expire. */
public final class LifecyclePolicy {
    private static final int MAX_RULES = 50;
    private static final int MAX_WILDCARDS = 4;

    /** A rule selects the images of its tag status that have a tag for each pattern. */
    private record Rule(long priority, String tagStatus, List<Predicate<String>> patterns, boolean byAge, long count) {
        boolean selects(StoredImage image) {
            return (tagStatus.equals("any")
                            || tagStatus.equals("untagged") == image.tags().isEmpty())
                    && patterns.stream()
                            .allMatch(pattern -> image.tags().stream().anyMatch(pattern));
        }
    }

    private final String text;
    private final List<Rule> rules;

    private LifecyclePolicy(String text, List<Rule> rules) {
        this.text = text;
        this.rules = rules;
    }

    /**
     * Parses and validates a policy.
     *
     * @throws IllegalArgumentException with the cause
     */
    public static LifecyclePolicy parse(String text) {
        JsonNode root = Documents.object(text.startsWith("\uFEFF") ? text.substring(1) : text);
        requireMembers(root, "the policy", "rules");
        JsonNode list = root.path("rules");
        require(
                list.isArray() && !list.isEmpty() && list.size() <= MAX_RULES,
                "rules must be an array of 1 to %d rules".formatted(MAX_RULES));
        List<Rule> rules = list.valueStream()
                .map(LifecyclePolicy::rule)
                .sorted(Comparator.comparingLong(Rule::priority))
                .toList();
        require(
                rules.stream().map(Rule::priority).distinct().count() == rules.size(),
                "each rule needs a rulePriority of its own");
        require(
                rules.subList(0, rules.size() - 1).stream()
                        .noneMatch(rule -> rule.tagStatus().equals("any")),
                "a rule with the tagStatus any must have the highest rulePriority");
        require(
                rules.stream()
                                .filter(rule -> rule.tagStatus().equals("untagged"))
                                .count()
                        <= 1,
                "only one rule can select untagged images");
        return new LifecyclePolicy(root.toString(), rules);
    }

    private static Rule rule(JsonNode rule) {
        requireMembers(rule, "a rule", "rulePriority", "description", "selection", "action");
        JsonNode selection = rule.path("selection");
        requireMembers(
                selection,
                "selection",
                "tagStatus",
                "tagPrefixList",
                "tagPatternList",
                "storageClass",
                "countType",
                "countUnit",
                "countNumber");
        choice(rule.path("action"), "type", "expire");
        requireMembers(rule.path("action"), "action", "type");
        if (selection.has("storageClass")) {
            choice(selection, "storageClass", "standard");
        }
        String status = choice(selection, "tagStatus", "tagged", "untagged", "any");
        boolean byAge = choice(selection, "countType", "imageCountMoreThan", "sinceImagePushed")
                .equals("sinceImagePushed");
        require(
                byAge ? Documents.text(selection, "countUnit").equals("days") : !selection.has("countUnit"),
                "countUnit must be days with sinceImagePushed, and absent otherwise");
        List<String> prefixes = strings(selection, "tagPrefixList");
        List<String> patterns = strings(selection, "tagPatternList");
        require(
                status.equals("tagged")
                        ? prefixes.isEmpty() != patterns.isEmpty()
                        : prefixes.isEmpty() && patterns.isEmpty(),
                "the tagStatus tagged needs either tagPrefixList or tagPatternList, and the others take neither");
        require(
                patterns.stream()
                        .allMatch(
                                pattern -> pattern.chars().filter(c -> c == '*').count() <= MAX_WILDCARDS),
                "a pattern can have at most %d wildcards".formatted(MAX_WILDCARDS));
        Stream<Predicate<String>> byPrefix = prefixes.stream().map(prefix -> tag -> tag.startsWith(prefix));
        return new Rule(
                Documents.number(rule, "rulePriority", 1, Integer.MAX_VALUE),
                status,
                Stream.concat(byPrefix, patterns.stream().map(Wildcard.STAR::compile))
                        .toList(),
                byAge,
                Documents.number(selection, "countNumber", 1, Integer.MAX_VALUE));
    }

    private static void requireMembers(JsonNode object, String name, String... known) {
        require(object.isObject(), name + " must be a JSON object");
        for (String member : object.propertyNames()) {
            require(List.of(known).contains(member), "%s has the unknown member %s".formatted(name, member));
        }
    }

    private static String choice(JsonNode owner, String member, String... allowed) {
        String value = Documents.text(owner, member);
        require(List.of(allowed).contains(value), member + " must be " + String.join(" or ", allowed));
        return value;
    }

    private static List<String> strings(JsonNode owner, String member) {
        JsonNode list = owner.path(member);
        require(
                list.isMissingNode() || (list.isArray() && list.valueStream().allMatch(JsonNode::isString)),
                member + " must be an array of strings");
        return list.valueStream().map(JsonNode::stringValue).toList();
    }

    /** The policy without white space, as ECR returns it. */
    public String text() {
        return text;
    }

    /**
     * The images that expire. The first rule that selects an image decides it, though later rules count it too. Images
     * that an index lists are neither counted nor expired.
     */
    public List<StoredImage> expired(Stream<StoredImage> images, long nowMillis) {
        List<StoredImage> newestFirst = images.filter(image -> image.indexes() == 0)
                .sorted(Comparator.comparingLong(StoredImage::pushedAtMillis).reversed())
                .toList();
        var decided = new HashSet<String>();
        var expired = new ArrayList<StoredImage>();
        for (Rule rule : rules) {
            int position = 0;
            for (StoredImage image : newestFirst.stream().filter(rule::selects).toList()) {
                position++;
                boolean due = rule.byAge()
                        ? nowMillis - image.pushedAtMillis()
                                > Duration.ofDays(rule.count()).toMillis()
                        : position > rule.count();
                if (decided.add(image.digest()) && due) {
                    expired.add(image);
                }
            }
        }
        return expired;
    }
}
