package io.gantry.control.contract;

import static org.assertj.core.api.Assertions.assertThat;
import static org.junit.jupiter.api.Assertions.assertThrows;

import io.gantry.control.kernel.state.State;
import java.util.List;
import java.util.Map;
import java.util.function.BiConsumer;
import java.util.function.Consumer;
import java.util.stream.Collectors;
import java.util.stream.Gatherers;
import java.util.stream.IntStream;
import software.amazon.awssdk.awscore.exception.AwsServiceException;

/** Checks the tag calls of a resource, and that policies can refer to its tags. */
final class TagCheck {
    private TagCheck() {}

    static void run(ServiceContract<?> contract, ResourceContract<?> resource) {
        BiConsumer<String, Consumer<Instance>> check =
                (name, assertions) -> contract.findings.check(name, resource.type, () -> {
                    contract.sandbox.reset();
                    assertions.accept(resource.get(0));
                });
        check.accept("tags.edit", instance -> {
            resource.tag(instance, Map.of("a", "1", "b", "2"));
            resource.tag(instance, Map.of("b", "3", "c", "4"));
            assertThat(resource.tagsOf(instance)).isEqualTo(Map.of("a", "1", "b", "3", "c", "4"));
            resource.untag(instance, List.of("a"));
            assertThat(resource.tagsOf(instance)).isEqualTo(Map.of("b", "3", "c", "4"));
        });
        check.accept("tags.reserved", instance -> assertRejected(contract, resource, instance, "aws:x"));
        check.accept("tags.reserved-upper", instance -> assertRejected(contract, resource, instance, "AWS:x"));
        check.accept("tags.key-length", instance -> {
            resource.tag(instance, Map.of("k".repeat(128), "v"));
            assertRejected(contract, resource, instance, "k".repeat(129));
        });
        check.accept("tags.count", instance -> {
            // Route 53 accepts ten tags in one call.
            IntStream.range(0, resource.maxTags)
                    .boxed()
                    .gather(Gatherers.windowFixed(10))
                    .forEach(batch ->
                            resource.tag(instance, batch.stream().collect(Collectors.toMap(n -> "k" + n, _ -> "v"))));
            assertRejected(contract, resource, instance, "extra");
        });
    }

    private static void assertRejected(
            ServiceContract<?> contract, ResourceContract<?> resource, Instance instance, String key) {
        State before = contract.node().log.state();
        var error = assertThrows(AwsServiceException.class, () -> resource.tag(instance, Map.of(key, "v")));
        Answer.of(error, new StateDiff(before, contract.node().log.state())).assertRejected();
    }

    /** Checks {@code aws:ResourceTag} for an operation that is authorized on its target. */
    static void run(Trial trial) {
        if (trial.slot == null || !trial.slot.resource().isTagged() || !trial.example.needsPermission) {
            return;
        }
        trial.check("tags.condition", () -> {
            if (trial.needs.stream()
                    .anyMatch(need -> need.arn().startsWith(trial.target().arn()))) {
                trial.markDirty();
                trial.slot.resource().tag(trial.target(), Map.of("locked", "yes"));
                Map<String, Object> deny = Map.of(
                        "Effect",
                        "Deny",
                        "Action",
                        "*",
                        "Resource",
                        "*",
                        "Condition",
                        Map.of("StringEquals", Map.of("aws:ResourceTag/locked", "yes")));
                trial.send(trial.sandbox.userWith(List.of(Policies.allow("*", "*"), deny)), trial.call)
                        .assertDenied();
            }
        });
    }
}
