package io.gantry.control.kernel.raft.election;

import static org.assertj.core.api.Assertions.assertThat;

import io.gantry.common.time.VirtualTime;
import java.time.Duration;
import org.junit.jupiter.api.Test;

class CandidateChoiceTest {
    private final VirtualTime time = new VirtualTime();
    private final CandidateChoice n2 = new CandidateChoice("n2", time, Duration.ofSeconds(1));
    private final CandidateChoice n3 = new CandidateChoice("n3", time, Duration.ofSeconds(1));

    @Test
    void aNodeThatGrantedAPreVoteStartsNoElection() {
        assertThat(n2.tryGrantPreVote(1, "n3")).isTrue();
        assertThat(n2.tryStartElection(1)).isFalse();
    }

    @Test
    void aNodeThatIsAboutToStartAnElectionGrantsNoPreVote() {
        assertThat(n2.tryStartElection(1)).isTrue();
        assertThat(n2.tryGrantPreVote(1, "n1")).isFalse();
        assertThat(n3.tryCountPreVote(1)).isTrue();
        assertThat(n3.tryGrantPreVote(1, "n1")).isFalse();
        assertThat(n3.tryCountPreVote(1)).isTrue();
    }

    @Test
    void oneOfTwoSimultaneousCandidatesContinues() {
        assertThat(n2.tryGrantPreVote(1, "n3")).isTrue();
        assertThat(n3.tryGrantPreVote(1, "n2")).isTrue();
        assertThat(n3.tryGrantPreVote(1, "n4")).isTrue();
        assertThat(n3.tryCountPreVote(1)).isFalse();
        assertThat(n2.tryCountPreVote(1)).isTrue();
        assertThat(n2.tryGrantPreVote(1, "n3")).isFalse();
    }

    @Test
    void repeatedPreVotesDoNotExtendTheChoice() {
        for (int i = 0; i < 4; i++) {
            assertThat(n2.tryGrantPreVote(1, "n1")).isTrue();
            assertThat(n2.tryStartElection(1)).isFalse();
            time.advance(Duration.ofMillis(250));
        }
        assertThat(n2.tryGrantPreVote(1, "n1")).isTrue();
        assertThat(n2.tryStartElection(1)).isTrue();
    }

    @Test
    void aNewTermOrALeaderDiscardsTheChoice() {
        assertThat(n2.tryGrantPreVote(1, "n1")).isTrue();
        assertThat(n2.tryStartElection(2)).isTrue();
        n2.reset();
        assertThat(n2.tryGrantPreVote(2, "n1")).isTrue();
        assertThat(n2.tryStartElection(2)).isFalse();
    }
}
