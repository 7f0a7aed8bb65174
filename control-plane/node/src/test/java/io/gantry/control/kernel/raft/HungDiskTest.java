package io.gantry.control.kernel.raft;

import static org.assertj.core.api.Assertions.assertThat;

import ch.qos.logback.classic.Level;
import ch.qos.logback.classic.Logger;
import ch.qos.logback.classic.LoggerContext;
import ch.qos.logback.classic.turbo.TurboFilter;
import ch.qos.logback.core.spi.FilterReply;
import io.gantry.common.time.Await;
import io.gantry.control.kernel.raft.RaftConfig.Limits;
import java.nio.file.Path;
import java.util.concurrent.CompletableFuture;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.api.parallel.Isolated;
import org.slf4j.LoggerFactory;
import org.slf4j.Marker;

@Isolated
@Tag("not-quick")
class HungDiskTest {
    @TempDir
    Path directory;

    @Test
    void aLeaderWhoseDiskHangsIsReplaced() throws Exception {
        var filters = ((LoggerContext) LoggerFactory.getILoggerFactory()).getTurboFilterList();
        try (var nodes = Nodes.started(directory, 3, Limits.USUAL)) {
            int number = nodes.leader();
            RaftNode follower = nodes.node(nodes.follower());
            var disk = new HungDisk("n" + number);
            filters.add(disk);
            try {
                Await.THREADS.until(
                        "a write is taken",
                        () -> follower.submit(RandomCommands.createCluster("after"))
                                .handle((_, failure) -> failure == null)
                                .join());
                assertThat(follower.role().leader()).isNotEqualTo("n" + number);
            } finally {
                filters.remove(disk);
                disk.repaired.complete(true);
            }
        }
    }

    /** Holds the thread that flushes a node's log, at its log statement. */
    private static final class HungDisk extends TurboFilter {
        final CompletableFuture<Boolean> repaired = new CompletableFuture<>();
        private final String prefix;

        HungDisk(String node) {
            this.prefix = node + '@';
        }

        @Override
        public FilterReply decide(
                Marker marker, Logger logger, Level level, String format, Object[] arguments, Throwable cause) {
            if ("{}: flush {}".equals(format) && arguments[0].toString().startsWith(prefix)) {
                repaired.join();
            }
            return FilterReply.NEUTRAL;
        }
    }
}
