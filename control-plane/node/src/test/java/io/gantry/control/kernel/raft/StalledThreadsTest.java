package io.gantry.control.kernel.raft;

import ch.qos.logback.classic.Level;
import ch.qos.logback.classic.Logger;
import ch.qos.logback.classic.LoggerContext;
import ch.qos.logback.classic.turbo.TurboFilter;
import ch.qos.logback.core.spi.FilterReply;
import io.gantry.common.time.Await;
import io.gantry.control.kernel.log.LogTiming;
import io.gantry.control.kernel.raft.RaftConfig.Limits;
import io.gantry.control.kernel.state.Command;
import java.nio.file.Path;
import java.time.Duration;
import java.util.Random;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.concurrent.locks.LockSupport;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.api.parallel.Isolated;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.MethodSource;
import org.slf4j.LoggerFactory;
import org.slf4j.Marker;

/**
 * Finds races within Ratis, which the simulator does not run: its threads are held up at random wherever they might
 * log, as on an overrun machine, while a group is founded, written to and changes leaders. Some show once in hundreds
 * of rounds: {@code -Dgantry.rounds=500}.
 */
@Isolated
@Tag("not-quick")
class StalledThreadsTest {
    private static final AtomicInteger ROUNDS = new AtomicInteger();

    /** The shortest that an operator can set, so that the stalls cause elections. */
    private static final LogTiming HASTY =
            new LogTiming(Duration.ofMillis(100), Duration.ofMillis(20), LogTiming.DEFAULT.submit());

    private static final Duration PATIENCE = Duration.ofMinutes(1);
    private static final int TERMS = 3;

    /** After so many a leader has been lucky for long enough. */
    private static final int WRITES = 200;

    @TempDir
    Path directory;

    static IntStream rounds() {
        return IntStream.rangeClosed(1, Integer.getInteger("gantry.rounds", 1));
    }

    @ParameterizedTest
    @MethodSource("rounds")
    void allNodesEndUpWithWhatWasAcknowledged(int round) throws Exception {
        var filters = ((LoggerContext) LoggerFactory.getILoggerFactory()).getTurboFilterList();
        var stalls = new Stalls();
        try (var nodes = new Nodes(directory, 3, Limits.USUAL)) {
            nodes.timing(HASTY);
            nodes.startAll();
            filters.add(stalls);
            RaftNode node = nodes.node(1);
            commit(node, RandomCommands.found());
            long last = node.stats().term() + TERMS;
            var load = new Load(nodes, 3);
            try {
                Await.atMost(PATIENCE)
                        .everyMillis(2)
                        .until(
                                "leaders change",
                                () -> node.stats().term() >= last || load.acknowledged.size() >= WRITES);
                filters.remove(stalls);
                load.await(10);
            } finally {
                load.stop();
            }
            commit(node, RandomCommands.createCluster("after-" + round));
            MembershipTest.assertKept(nodes, load);
        } finally {
            filters.remove(stalls);
        }
    }

    private static void commit(RaftNode node, Command command) {
        Await.atMost(PATIENCE)
                .everyMillis(2)
                .until(
                        "a write is taken",
                        () -> node.submit(command)
                                .handle((_, failure) -> failure == null)
                                .join());
    }

    private static final class Stalls extends TurboFilter {
        @Override
        public FilterReply decide(
                Marker marker, Logger logger, Level level, String format, Object[] arguments, Throwable cause) {
            var random = new Random(Long.getLong("gantry.seed", 1) + ROUNDS.incrementAndGet());
            // What is worth telling happens when roles change.
            int oneIn = level.isGreaterOrEqual(Level.INFO) ? 8 : 40;
            if (logger.getName().startsWith("org.apache.ratis.server") && random.nextInt(oneIn) == 0) {
                long longestMillis = random.nextInt(4) == 0 ? 120 : 20;
                LockSupport.parkNanos(random.nextLong(TimeUnit.MILLISECONDS.toNanos(longestMillis)));
            }
            return FilterReply.NEUTRAL;
        }
    }
}
