package io.gantry.control.kernel.raft;

import static org.assertj.core.api.Assertions.assertThat;

import io.gantry.common.time.Clock;
import io.gantry.common.time.VirtualTime;
import io.gantry.control.kernel.log.NodeClock;
import java.io.IOException;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.OptionalLong;
import java.util.Set;
import java.util.TreeMap;
import java.util.concurrent.CompletableFuture;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** Nodes whose machines' clocks can be set. The virtual time is the right one. */
class ClockPollTest {
    private static final long HOUR = Duration.ofHours(1).toMillis();
    private static final List<String> THREE = List.of("a", "b", "c");

    private final VirtualTime time = new VirtualTime();
    private final long logMillis = time.nowMillis() - 48 * HOUR;
    private final Map<String, Node> running = new TreeMap<>();

    private final class Node implements Clock {
        final NodeClock clock;
        long wrongMillis;
        long stoppedMillis;
        long suspendedMillis;
        boolean previousRelease;

        Node(String id, List<String> members, long wrongHours) {
            wrongMillis = wrongHours * HOUR;
            clock = new NodeClock(this);
            running.put(id, this);
            new ClockPoll(clock, new Members(id, members), ClockPollTest.this::ask, () -> logMillis, time).start();
        }

        @Override
        public long nowMillis() {
            return time.nowMillis() + wrongMillis;
        }

        @Override
        public long nanoTime() {
            return time.nanoTime() - stoppedMillis * 1_000_000;
        }

        @Override
        public long suspendedMillis() {
            return suspendedMillis;
        }

        long error() {
            return clock.nowMillis() - time.nowMillis();
        }
    }

    private record Members(String self, List<String> ids) implements Voters, Voters.Roll {
        @Override
        public Roll roll() {
            return this;
        }

        @Override
        public boolean isMajority(Set<String> nodes) {
            throw new UnsupportedOperationException();
        }

        @Override
        public LogTip tip() {
            throw new UnsupportedOperationException();
        }

        @Override
        public CompletableFuture<LogTip> tipOf(String node) {
            throw new UnsupportedOperationException();
        }
    }

    private CompletableFuture<OptionalLong> ask(String id) {
        Node node = running.get(id);
        return node == null
                ? CompletableFuture.failedFuture(new IOException("down"))
                : CompletableFuture.completedFuture(
                        node.previousRelease ? OptionalLong.empty() : OptionalLong.of(node.clock.ownMillis()));
    }

    private Node startThree() {
        THREE.forEach(id -> new Node(id, THREE, 0));
        time.advance(Duration.ofSeconds(5));
        return running.get("a");
    }

    private Node startOne(long wrongHours) {
        var node = new Node("a", List.of("a"), wrongHours);
        time.advance(Duration.ofSeconds(5));
        return node;
    }

    private void assertRightFor(Duration period) {
        for (long second = 0; second < period.toSeconds(); second++) {
            running.forEach((id, node) -> assertThat(node.error()).as(id).isZero());
            time.advance(Duration.ofSeconds(1));
        }
    }

    @ParameterizedTest
    @ValueSource(longs = {72, -72})
    void oneWrongClockOfThreeIsNeverUsedAlsoWhenAnotherNodeFails(long hours) {
        Node wrong = startThree();
        wrong.wrongMillis = hours * HOUR;
        assertRightFor(Duration.ofMinutes(20));
        running.remove("b");
        assertRightFor(Duration.ofMinutes(20));
        assertThat(running.get("c").clock.isSettled()).isFalse();
        wrong.wrongMillis = 0;
        assertRightFor(Duration.ofSeconds(10));
        assertThat(running.get("c").clock.isSettled()).isTrue();
    }

    @ParameterizedTest
    @ValueSource(longs = {72, -72})
    void aNodeThatStartsWithAWrongClockIsNotCheckedUntilItHasTheMajoritysTime(long hours) {
        var wrong = new Node("a", THREE, hours);
        time.advance(Duration.ofMinutes(20));
        assertThat(wrong.clock.isChecked()).isFalse();
        new Node("b", THREE, 0);
        new Node("c", THREE, 0);
        time.advance(Duration.ofMillis(100));
        assertThat(wrong.clock.isChecked()).isTrue();
        assertRightFor(Duration.ofMinutes(10));
    }

    @ParameterizedTest
    @ValueSource(longs = {72, -400_000})
    void twoNodesThatStartWithDifferentClocksTakeTheOneCloserToTheLog(long hours) {
        new Node("a", THREE, hours);
        new Node("b", THREE, 0);
        time.advance(Duration.ofMillis(100));
        assertRightFor(Duration.ofMinutes(10));
    }

    @ParameterizedTest
    @ValueSource(longs = {72, -72})
    void aShortStepOfAllClocksIsIgnored(long hours) {
        startThree();
        running.values().forEach(node -> node.wrongMillis = hours * HOUR);
        assertRightFor(Duration.ofMinutes(4));
        running.values().forEach(node -> node.wrongMillis = 0);
        assertRightFor(Duration.ofMinutes(10));
    }

    @ParameterizedTest
    @ValueSource(longs = {72, -72})
    void aSingleNodeFollowsACorrectionAfterFiveMinutes(long hours) {
        Node node = startOne(hours);
        node.wrongMillis = 0;
        time.advance(Duration.ofMinutes(4));
        assertThat(node.error()).isEqualTo(hours * HOUR);
        assertThat(node.clock.pendingMillis()).isEqualTo(time.nowMillis());
        assertThat(node.clock.isSettled()).isFalse();
        time.advance(Duration.ofSeconds(65));
        assertRightFor(Duration.ofMinutes(1));
        assertThat(node.clock.isSettled()).isTrue();
    }

    @Test
    void aSingleNodeDoesNotFollowAStepThatItsWorkersContradict() {
        Node node = startOne(0);
        node.wrongMillis = 72 * HOUR;
        for (int minute = 0; minute < 30; minute++) {
            assertRightFor(Duration.ofMinutes(1));
            node.clock.workerReports(time.nowMillis());
            node.clock.workerReports(time.nowMillis());
            node.clock.workerReports(node.nowMillis());
        }
    }

    @Test
    void aSuspendedMachineHasTheRightTimeAtOnce() {
        Node node = startOne(0);
        time.skip(Duration.ofHours(9));
        node.stoppedMillis = 9 * HOUR;
        node.suspendedMillis = 9 * HOUR;
        time.advance(Duration.ofSeconds(2));
        assertRightFor(Duration.ofMinutes(1));
    }

    @Test
    void aVirtualMachineThatWasPausedTakesTheTimeOfTheOthers() {
        Node node = startThree();
        node.stoppedMillis = 9 * HOUR;
        time.advance(Duration.ofSeconds(2));
        assertRightFor(Duration.ofMinutes(10));
    }

    @Test
    void nodesOfThePreviousReleaseCountAsAgreeing() {
        var upgraded = new Node("a", THREE, 0);
        new Node("b", THREE, 0).previousRelease = true;
        time.advance(Duration.ofSeconds(1));
        assertThat(upgraded.clock.isChecked()).isTrue();
        assertThat(upgraded.error()).isZero();
    }
}
