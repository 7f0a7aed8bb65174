package io.gantry.control.kernel.raft.transport;

import static io.gantry.control.kernel.raft.transport.Proxies.proxy;
import static org.assertj.core.api.Assertions.assertThat;

import java.util.ArrayList;
import java.util.List;
import org.apache.ratis.server.leader.FollowerInfo;
import org.apache.ratis.server.leader.LeaderState;
import org.apache.ratis.server.leader.LogAppender;
import org.junit.jupiter.api.Test;

class RestartingAppenderTest {
    private final List<String> calls = new ArrayList<>();
    private int created;

    @Test
    void aStopReachesTheLatestAppenderAndPreventsRestarts() {
        LogAppender appender = RestartingAppender.create(proxy(LeaderState.class, (_, _, _) -> null), this::recording);
        appender.start();
        appender.getLeaderState().restart(appender);
        var _ = appender.stopAsync();
        appender.getLeaderState().restart(appender);
        assertThat(calls).containsExactly("start 1", "start 2", "stopAsync 2");
    }

    private LogAppender recording(LeaderState leader) {
        int number = ++created;
        return proxy(LogAppender.class, (_, method, _) -> {
            if (!method.getName().startsWith("get")) {
                calls.add(method.getName() + " " + number);
            }
            return switch (method.getName()) {
                case "getLeaderState" -> leader;
                case "getFollower" -> proxy(FollowerInfo.class, (_, _, _) -> 0L);
                default -> null;
            };
        });
    }
}
