package io.gantry.control.kernel.raft.election;

import static org.assertj.core.api.Assertions.assertThat;

import java.util.stream.LongStream;
import org.junit.jupiter.api.Test;

class BackoffTest {
    private final Backoff backoff = new Backoff();

    @Test
    void doublesForEachTermWithoutALeaderUpToALimit() {
        assertThat(LongStream.rangeClosed(7, 15).mapToInt(term -> backoff.observe(term, false)))
                .containsExactly(1, 1, 2, 4, 8, 16, 32, 32, 32);
    }

    @Test
    void lastsThroughTheTermOfTheLeaderThatItLedTo() {
        LongStream.rangeClosed(1, 4).forEach(term -> backoff.observe(term, false));
        assertThat(backoff.observe(4, true)).isEqualTo(4);
        assertThat(backoff.observe(5, false)).isEqualTo(1);
    }

    @Test
    void doesNotGrowWithTheTermsThatANodeHasMissed() {
        backoff.observe(1, true);
        assertThat(backoff.observe(90, false)).isEqualTo(1);
        assertThat(backoff.observe(90, false)).isEqualTo(1);
    }
}
