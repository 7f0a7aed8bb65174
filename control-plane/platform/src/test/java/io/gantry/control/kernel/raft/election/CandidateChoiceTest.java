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
        assertThat(n2.tryGrantPreVote(1, "n3", () -> true)).isTrue();
        assertThat(n2.tryStartElection(1, () -> true)).isFalse();
    }

    @Test
    void aNodeThatIsAboutToStartAnElectionGrantsNoPreVote() {
        assertThat(n2.tryStartElection(1, () -> true)).isTrue();
        assertThat(n2.tryGrantPreVote(1, "n1", () -> true)).isFalse();
        assertThat(n3.tryCountPreVote(1, true)).isTrue();
        assertThat(n3.tryGrantPreVote(1, "n1", () -> true)).isFalse();
        assertThat(n3.tryCountPreVote(1, true)).isTrue();
    }

    @Test
    void aNodeWithoutARunningElectionGrantsPreVotes() {
        assertThat(n2.tryStartElection(1, () -> false)).isFalse();
        assertThat(n2.tryCountPreVote(1, false))
                .as("one of the two that five nodes need")
                .isTrue();
        assertThat(n2.tryGrantPreVote(1, "n3", () -> true)).isTrue();
        n3.electionStarted(2);
        assertThat(n3.tryGrantPreVote(2, "n2", () -> true)).isFalse();
        assertThat(n3.tryGrantPreVote(2, "n2", () -> false)).isTrue();
        time.advance(Duration.ofSeconds(1));
        assertThat(n3.tryGrantPreVote(2, "n2", () -> true)).isTrue();
    }

    @Test
    void oneOfTwoSimultaneousCandidatesContinues() {
        assertThat(n2.tryGrantPreVote(1, "n3", () -> true)).isTrue();
        assertThat(n3.tryGrantPreVote(1, "n2", () -> true)).isTrue();
        assertThat(n3.tryGrantPreVote(1, "n4", () -> true)).isTrue();
        assertThat(n3.tryCountPreVote(1, true)).isFalse();
        assertThat(n2.tryCountPreVote(1, true)).isTrue();
        assertThat(n2.tryGrantPreVote(1, "n3", () -> true)).isFalse();
    }

    @Test
    void repeatedPreVotesDoNotExtendTheChoice() {
        for (int i = 0; i < 4; i++) {
            assertThat(n2.tryGrantPreVote(1, "n1", () -> true)).isTrue();
            assertThat(n2.tryStartElection(1, () -> true)).isFalse();
            assertThat(n2.untilGrantExpires(1)).hasMillis(1_000 - 250L * i);
            time.advance(Duration.ofMillis(250));
        }
        assertThat(n2.tryGrantPreVote(1, "n1", () -> true)).isTrue();
        assertThat(n2.tryStartElection(1, () -> true)).isTrue();
    }

    @Test
    void aNewTermOrALeaderDiscardsTheChoice() {
        assertThat(n2.tryGrantPreVote(1, "n1", () -> true)).isTrue();
        assertThat(n2.tryStartElection(2, () -> true)).isTrue();
        n2.reset();
        assertThat(n2.tryGrantPreVote(2, "n1", () -> true)).isTrue();
        assertThat(n2.tryStartElection(2, () -> true)).isFalse();
    }
}
