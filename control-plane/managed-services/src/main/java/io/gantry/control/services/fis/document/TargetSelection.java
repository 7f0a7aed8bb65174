package io.gantry.control.services.fis.document;

import io.gantry.common.model.Arn;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import java.util.random.RandomGenerator;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import software.amazon.awssdk.services.fis.model.ExperimentTarget;
import tools.jackson.databind.JsonNode;

/** Chooses the resources of a target. */
public final class TargetSelection {
    private static final Pattern MODE =
            Pattern.compile("ALL|COUNT\\(([1-9][0-9]{0,5})\\)|PERCENT\\((100|[1-9][0-9]?)\\)");

    /** A resource that a target's parameters admit, with its description as its service gives it. */
    public record Candidate(String arn, Map<String, String> tags, JsonNode description) {}

    private TargetSelection() {}

    static boolean isMode(String mode) {
        return MODE.matcher(mode).matches();
    }

    /** The ARNs. As in AWS, a percentage is rounded down. */
    public static List<String> choose(ExperimentTarget target, List<Candidate> candidates, RandomGenerator random) {
        Set<String> named =
                target.resourceArns().stream().map(TargetSelection::resource).collect(Collectors.toSet());
        List<String> matching = candidates.stream()
                .filter(each -> named.isEmpty() || named.contains(resource(each.arn())))
                .filter(each ->
                        each.tags().entrySet().containsAll(target.resourceTags().entrySet()))
                .filter(each -> target.filters().stream()
                        .allMatch(filter -> values(
                                        each.description(),
                                        List.of(filter.path().split("\\.", -1)))
                                .anyMatch(filter.values()::contains)))
                .map(Candidate::arn)
                .toList();
        Matcher mode = MODE.matcher(target.selectionMode());
        if (!mode.matches() || (mode.group(1) == null && mode.group(2) == null)) {
            return matching;
        }
        return sample(
                matching,
                mode.group(1) != null
                        ? Integer.parseInt(mode.group(1))
                        : matching.size() * Integer.parseInt(mode.group(2)) / 100,
                random);
    }

    public static List<String> sample(List<String> all, int count, RandomGenerator random) {
        var shuffled = new ArrayList<>(all);
        Collections.shuffle(shuffled, random);
        return shuffled.stream().limit(count).sorted().toList();
    }

    /** The part of an ARN after its account. */
    public static String resource(String arn) {
        return Objects.requireNonNull(Arn.parse(arn)).resource();
    }

    /** A path is written in Pascal case, whatever case the service uses. */
    private static Stream<String> values(JsonNode node, List<String> path) {
        if (node.isArray()) {
            return node.valueStream().flatMap(each -> values(each, path));
        }
        return path.isEmpty()
                ? Stream.of(node.asString(""))
                : node.propertyStream()
                        .filter(member -> member.getKey().equalsIgnoreCase(path.getFirst()))
                        .flatMap(member -> values(member.getValue(), path.subList(1, path.size())));
    }
}
