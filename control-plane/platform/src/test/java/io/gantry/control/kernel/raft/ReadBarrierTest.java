package io.gantry.control.kernel.raft;

import static org.assertj.core.api.Assertions.assertThat;

import io.gantry.common.time.VirtualTime;
import java.time.Duration;
import java.util.List;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.Future;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

class ReadBarrierTest {
    private static final int OWN_MEMBERS = 111;

    /** Node 1 of three, whose members are from entry 10 of term 2. Only node 2 answers. */
    private record Partition(LogTip answer) implements Voters, Voters.Roll {
        @Override
        public String self() {
            return "1";
        }

        @Override
        public Roll roll() {
            return this;
        }

        @Override
        public LogTip tip() {
            return new LogTip(2, 5, 10, OWN_MEMBERS);
        }

        @Override
        public CompletableFuture<LogTip> tipOf(String node) {
            return node.equals("2") ? CompletableFuture.completedFuture(answer) : new CompletableFuture<>();
        }

        @Override
        public List<String> ids() {
            return List.of("1", "2", "3");
        }

        @Override
        public boolean isMajority(Set<String> nodes) {
            return nodes.size() >= 2;
        }
    }

    @ParameterizedTest(name = "{0}")
    @CsvSource({
        "a later leader changed the members at a lower index, 3, 9, 222, false",
        "a later leader changed the members at the same index, 3, 10, 222, false",
        "the same leader changed the members again, 2, 11, 222, false",
        "an earlier leader's change was never committed, 1, 12, 222, true",
        "the other node has not received the change, 2, 9, 222, true",
        "a later leader kept the members, 3, 11, 111, true",
        "an older release reports no members, 3, -1, 0, true"
    })
    void anAnswerCountsUnlessItsMembersAreNewer(String history, long term, long changed, int members, boolean passes) {
        var time = new VirtualTime();
        var applied = new AppliedIndex(time);
        applied.set(5);
        var voters = new Partition(new LogTip(term, 5, changed, members));

        var read = new ReadBarrier(time, time, voters, applied, Duration.ofSeconds(1)).pass();
        time.advance(Duration.ofSeconds(2));

        assertThat(read.state()).as(history).isEqualTo(passes ? Future.State.SUCCESS : Future.State.FAILED);
    }
}
