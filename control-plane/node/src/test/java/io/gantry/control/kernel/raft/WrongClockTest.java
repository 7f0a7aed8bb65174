package io.gantry.control.kernel.raft;

import static org.assertj.core.api.Assertions.assertThat;

import io.gantry.common.time.Await;
import io.gantry.common.time.Clock;
import io.gantry.control.kernel.raft.RaftConfig.Limits;
import io.gantry.control.kernel.state.Command;
import java.nio.file.Path;
import java.time.Duration;
import java.util.concurrent.TimeUnit;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Real nodes, of which one has had a wrong clock since its start. */
class WrongClockTest {
    private static final class ThreeDaysAhead implements Clock {
        @Override
        public long nowMillis() {
            return System.currentTimeMillis() + Duration.ofDays(3).toMillis();
        }

        @Override
        public long nanoTime() {
            return System.nanoTime();
        }
    }

    @Test
    void aLeaderWithAWrongClockStampsEntriesWithTheMajoritysTime(@TempDir Path directory) throws Exception {
        try (var nodes = new Nodes(directory, 3, Limits.USUAL)) {
            RaftConfig usual = nodes.config(1);
            RaftNode wrong = nodes.start(
                    1,
                    new RaftConfig(
                            usual.id(),
                            usual.peers(),
                            usual.bindHost(),
                            usual.dataDirectory(),
                            usual.timing(),
                            usual.limits(),
                            new ThreeDaysAhead()));
            nodes.start(2);
            nodes.start(3);
            int leader = nodes.leader();
            if (leader != 1) {
                nodes.node(leader).handover().transfer("n1");
            }
            Await.THREADS.until("n1 leads", () -> wrong.role().leading());
            long before = System.currentTimeMillis();
            wrong.submit(new Command.Tick()).get(10, TimeUnit.SECONDS);
            assertThat(wrong.state().nowMillis()).isBetween(before - 5_000, System.currentTimeMillis() + 5_000);
        }
    }
}
