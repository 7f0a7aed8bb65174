package io.gantry.worker.balancer.core;

import static org.assertj.core.api.Assertions.assertThat;

import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.Queue;
import java.util.function.Predicate;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** Sends requests in virtual time, with round robin for the turns that begin. */
final class ExtendedTurnsTest {
    private static final int CONCURRENCY = 64;

    private final ExtendedTurns<Integer> turns = new ExtendedTurns<>();
    private final Queue<Integer> inFlight = new ArrayDeque<>();
    private Predicate<Integer> usable = _ -> true;
    private Predicate<Integer> succeeds = _ -> true;
    private long nowMicros;
    private int turn;
    private int overlaps;

    private List<Integer> send(int requests, int targets, int perSecond) {
        var chosen = new ArrayList<Integer>();
        while (chosen.size() < requests) {
            nowMicros += 1_000_000 / perSecond;
            if (inFlight.size() == CONCURRENCY) {
                Integer ended = inFlight.remove();
                if (succeeds.test(ended)) {
                    turns.succeeded(ended);
                } else {
                    turns.cancel(ended);
                }
            }
            Integer target = turns.next(usable, nowMicros / 1_000);
            if (target == null) {
                do {
                    target = turn++ % targets;
                } while (!usable.test(target));
                turns.begin(target, targets);
            }
            overlaps += inFlight.contains(target) ? 1 : 0;
            inFlight.add(target);
            chosen.add(target);
        }
        return chosen;
    }

    @ParameterizedTest
    @CsvSource({"99, 50000", "1000, 4000"})
    void aSmallOrQuietGroupKeepsTheOrderOfItsTargets(int targets, int perSecond) {
        assertThat(send(20_000, targets, perSecond))
                .isEqualTo(IntStream.range(0, 20_000).mapToObj(n -> n % targets).toList());
    }

    @Test
    void aBusyGroupUsesFewTargetsAtATimeAndAllOfThemEvenly() {
        List<Integer> chosen = send(500_000, 1_000, 50_000);

        assertThat(chosen.subList(400_000, 401_000).stream().distinct().count()).isLessThanOrEqualTo(2 * CONCURRENCY);
        int[] counts = new int[1_000];
        chosen.forEach(target -> counts[target]++);
        assertThat(Arrays.stream(counts).boxed())
                .allSatisfy(count -> assertThat(count).isBetween(468, 532));
        assertThat(overlaps).isZero();
    }

    @Test
    void aTurnEndsWhenItsTargetFails() {
        Integer failing = send(20_000, 1_000, 50_000).getLast();
        succeeds = target -> !target.equals(failing);

        assertThat(send(5_000, 1_000, 50_000)).doesNotContain(failing);
    }

    @Test
    void aTurnEndsWhenItsTargetIsNoLongerUsable() {
        Integer draining = send(20_000, 1_000, 50_000).getLast();
        usable = target -> !target.equals(draining);

        assertThat(send(20_000, 1_000, 50_000)).doesNotContain(draining);
    }

    @Test
    void turnsEndWhenTheLoadDoes() {
        send(20_000, 1_000, 50_000);
        nowMicros += 1_000_000;

        assertThat(send(1_000, 1_000, 10)).doesNotHaveDuplicates();
    }
}
