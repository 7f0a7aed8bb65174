package io.gantry.control.kernel.raft;

import static org.assertj.core.api.Assertions.assertThat;

import io.gantry.control.kernel.raft.RaftConfig.Limits;
import java.nio.file.Path;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.api.parallel.Isolated;

/** Stops this whole process for longer than the election timeout, as a hypervisor may. */
@Isolated
@Tag("not-quick")
class PausedProcessTest {
    @TempDir
    Path directory;

    @Test
    void noLeaderIsDeposedByAPauseThatAllItsNodesShare() throws Exception {
        try (var single = Nodes.started(directory.resolve("one"), 1, Limits.USUAL);
                var three = Nodes.started(directory.resolve("three"), 3, Limits.USUAL)) {
            RaftNode alone = single.node(single.leader());
            RaftNode leader = three.node(three.leader());
            MembershipTest.write(leader, "before");
            long aloneTerm = alone.stats().term();
            long term = leader.stats().term();

            String pause = "kill -STOP $PPID; sleep 2.5; kill -CONT $PPID; sleep 1";
            assertThat(new ProcessBuilder("sh", "-c", pause).start().waitFor()).isZero();

            MembershipTest.write(alone, "after");
            MembershipTest.write(leader, "after");
            assertThat(alone.stats().term()).isEqualTo(aloneTerm);
            assertThat(leader.stats().term()).isEqualTo(term);
        }
    }
}
