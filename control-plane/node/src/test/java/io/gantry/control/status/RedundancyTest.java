package io.gantry.control.status;

import static org.assertj.core.api.Assertions.assertThat;

import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;

class RedundancyTest {
    private static Redundancy count(Map<String, String> lists, String... silent) {
        var counter = new Redundancy.Counter(List.copyOf(lists.keySet()), Stream.of("a", "b", "c"));
        lists.forEach((node, blobs) -> blobs.chars().forEach(blob -> counter.add(node, Character.toString(blob))));
        return counter.result(List.of(silent));
    }

    @Test
    void twoCopiesOfEachBlobAreEnough() {
        assertThat(count(Map.of("n1", "abx", "n2", "bc", "n3", "ac")))
                .isEqualTo(new Redundancy(3, 0, 0, new TreeMap<>(Map.of("n1", 1, "n2", 1, "n3", 1)), List.of(), true));
    }

    @Test
    void aNewNodeMustFirstCopyWhatOnlyOneOtherHas() {
        assertThat(count(Map.of("n1", "abc", "n2", "a", "n4", "")))
                .isEqualTo(new Redundancy(3, 2, 0, new TreeMap<>(Map.of("n1", 0, "n2", 2, "n4", 3)), List.of(), false));
    }

    @Test
    void theBeginningOfASilentNodesListDoesNotCount() {
        assertThat(count(Map.of("n1", "ab", "n2", "a", "n3", "bc"), "n3"))
                .isEqualTo(new Redundancy(3, 1, 1, new TreeMap<>(Map.of("n1", 0, "n2", 1)), List.of("n3"), false));
    }

    @Test
    void theQuorumMustSurviveToo() {
        assertThat(count(Map.of("n1", "abc", "n2", "abc", "n3", ""), "n3").safeToLoseNode())
                .isFalse();
        assertThat(count(Map.of("n1", "abc", "n2", "abc", "n3", "", "n4", "", "n5", ""), "n3")
                        .safeToLoseNode())
                .isTrue();
    }

    @Test
    void aLostBlobIsReportedAndAwaitedByNoNode() {
        assertThat(count(Map.of("n1", "ab", "n2", "ab", "n3", "ab")))
                .isEqualTo(new Redundancy(3, 0, 1, new TreeMap<>(Map.of("n1", 0, "n2", 0, "n3", 0)), List.of(), true));
    }
}
