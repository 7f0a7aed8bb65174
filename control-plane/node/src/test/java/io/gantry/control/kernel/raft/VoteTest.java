package io.gantry.control.kernel.raft;

import static org.assertj.core.api.Assertions.assertThat;

import io.gantry.common.time.Await;
import io.gantry.control.kernel.raft.RaftConfig.Limits;
import io.gantry.control.kernel.raft.disk.VoteFile;
import io.gantry.control.services.ecs.core.state.ClusterState;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.concurrent.TimeUnit;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.api.parallel.Execution;
import org.junit.jupiter.api.parallel.ExecutionMode;

@Execution(ExecutionMode.CONCURRENT)
@Tag("not-quick")
class VoteTest {
    @TempDir
    Path directory;

    @Test
    void aNodeThatCannotWriteItsVoteDownDoesNotGiveIt() throws Exception {
        try (var nodes = Nodes.started(directory, 3, Limits.USUAL)) {
            int leader = nodes.leader();
            MembershipTest.write(nodes.node(leader), "before");
            for (int number : nodes.numbers()) {
                Files.createDirectory(nodes.voteUnderWay(number));
            }
            nodes.crash(leader);
            Await.THREADS.until(
                    "one gives up",
                    () -> nodes.running().stream()
                            .anyMatch(node -> node.failure().isDone()));
            assertThat(nodes.running()).noneMatch(node -> node.role().leading());

            nodes.crashAll();
            for (int number = 1; number <= 3; number++) {
                Files.delete(nodes.voteUnderWay(number));
            }
            nodes.startAll();
            RaftNode again = nodes.node(nodes.leader());
            assertThat(ClusterState.of(again.state()).clusters().get("before")).isNotNull();
        }
    }

    @Test
    void aVoteThatIsEmptyAsAFullDiskLeavesItIsMendedWithALaterTerm() throws Exception {
        try (var nodes = Nodes.started(directory, 1, Limits.USUAL)) {
            RaftNode node = nodes.node(nodes.leader());
            MembershipTest.write(node, "before");
            long term = node.stats().term();
            Path current = LogCheckTest.group(nodes.directory(1)).resolve("current");
            Files.write(current.resolve("raft-meta"), new byte[0]);
            assertThat(node.failure().get(10, TimeUnit.SECONDS)).hasMessageContaining("is damaged");
            nodes.crash(1);
            assertThat(VoteFile.read(current)).isEqualTo(new VoteFile(term + 1, ""));
            RaftNode again = nodes.start(1);
            nodes.leader();
            assertThat(again.stats().term()).isGreaterThan(term + 1);
            assertThat(ClusterState.of(again.state()).clusters().get("before")).isNotNull();
        }
    }

    @Test
    void aTermThatCouldNotBeWrittenIsPastWhenTheNodeStartsAgain() throws Exception {
        Files.writeString(directory.resolve("raft-meta"), "term=4\nvotedFor=n2\n");
        VoteFile.mend(directory, 4);
        assertThat(VoteFile.read(directory)).isEqualTo(new VoteFile(4, "n2"));
        VoteFile.mend(directory, 6);
        assertThat(VoteFile.read(directory)).isEqualTo(new VoteFile(7, ""));
    }
}
