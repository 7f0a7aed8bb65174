package io.gantry.control.kernel.raft;

import static org.assertj.core.api.Assertions.assertThat;

import io.gantry.control.kernel.log.ApplyListener;
import io.gantry.control.kernel.raft.RaftConfig.Limits;
import io.gantry.control.kernel.tls.NodeTls;
import java.lang.reflect.Proxy;
import java.nio.file.Path;
import java.time.Duration;
import java.util.concurrent.CompletableFuture;
import org.apache.ratis.server.RaftServer;
import org.apache.ratis.server.leader.FollowerInfo;
import org.apache.ratis.server.leader.LeaderState;
import org.apache.ratis.server.leader.LogAppender;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

@Tag("not-quick")
class DeposedLeaderTest {
    @TempDir
    Path directory;

    @Test
    void anAppenderThatHearsOfANewTermDoesNotWaitForTheLeaderWhoWaitsForIt() throws Exception {
        RaftConfig config = new Nodes(directory, 3, Limits.USUAL).config(1);
        try (var data = DataDirectory.open(config.dataDirectory(), 0)) {
            var parts = new NodeParts(config, data, ApplyListener.NOBODY, NodeTls.off());
            try {
                parts.server.start();
                RaftServer.Division division = parts.server.getDivision(Group.FOUNDED);
                LogAppender appender = parts.server
                        .getFactory()
                        .newLogAppender(division, idle(LeaderState.class), idle(FollowerInfo.class));

                // As Ratis does while a leader steps down.
                synchronized (division) {
                    assertThat(CompletableFuture.supplyAsync(() -> appender.onFollowerTerm(2)))
                            .succeedsWithin(Duration.ofSeconds(30));
                }
            } finally {
                parts.close();
            }
        }
    }

    private static <T> T idle(Class<T> type) {
        return type.cast(Proxy.newProxyInstance(type.getClassLoader(), new Class<?>[] {type}, (_, _, _) -> null));
    }
}
