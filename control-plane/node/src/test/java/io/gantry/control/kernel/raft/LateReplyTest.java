package io.gantry.control.kernel.raft;

import static org.assertj.core.api.Assertions.assertThat;

import io.gantry.common.time.Await;
import io.gantry.control.kernel.raft.RaftConfig.Limits;
import io.gantry.control.kernel.raft.transport.RpcChannels;
import java.nio.file.Path;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicBoolean;
import org.apache.ratis.proto.RaftProtos.AppendEntriesRequestProto;
import org.apache.ratis.util.CodeInjectionForTesting;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.api.parallel.Isolated;

@Isolated
@Tag("not-quick")
class LateReplyTest {
    private static final String APPEND = "RaftServerImpl.appendEntries";

    @Test
    void anIdleGroupAddsANodeWhoseFirstReplyTimedOut(@TempDir Path directory) throws Exception {
        var delayed = new AtomicBoolean();
        CodeInjectionForTesting.put(APPEND, (_, _, arguments) -> {
            if (arguments[1] instanceof AppendEntriesRequestProto request
                    && request.getEntriesCount() > 0
                    && delayed.compareAndSet(false, true)) {
                new CompletableFuture<>()
                        .completeOnTimeout(true, RpcChannels.RPC_TIMEOUT.toMillis() + 500, TimeUnit.MILLISECONDS)
                        .join();
            }
            return true;
        });
        try (var nodes = Nodes.founded(directory, 1, 2, Limits.USUAL)) {
            Membership members = nodes.node(nodes.leader()).membership();
            nodes.start(2);
            members.add(nodes.peer(2));
            Await.THREADS.until("the node is a member", () -> members.peers().size() == 2);
            assertThat(delayed).isTrue();
        } finally {
            CodeInjectionForTesting.remove(APPEND);
        }
    }
}
