package io.gantry.control.kernel.raft;

import static io.gantry.control.kernel.raft.MembershipTest.SMALL;
import static io.gantry.control.kernel.raft.MembershipTest.assertMembers;
import static io.gantry.control.kernel.raft.MembershipTest.ended;
import static io.gantry.control.kernel.raft.MembershipTest.leader;
import static io.gantry.control.kernel.raft.MembershipTest.write;
import static org.assertj.core.api.Assertions.assertThat;
import static org.junit.platform.commons.support.ReflectionSupport.invokeMethod;

import io.gantry.common.time.Await;
import io.gantry.control.kernel.raft.Membership.Progress;
import io.gantry.control.kernel.raft.RaftConfig.Limits;
import java.io.File;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import org.apache.ratis.server.leader.LogAppender;
import org.apache.ratis.server.leader.LogAppenderBase;
import org.apache.ratis.server.storage.FileInfo;
import org.apache.ratis.util.DataQueue;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.api.parallel.Execution;
import org.junit.jupiter.api.parallel.ExecutionMode;

/** Changes of members after the leader has failed to send its log or snapshot. */
@Execution(ExecutionMode.CONCURRENT)
@Tag("not-quick")
class ReplicationFailureTest {
    @TempDir
    Path directory;

    @Test
    void aLostMemberCanBeReplacedAfterItsAppenderFailed() throws Exception {
        try (var nodes = Nodes.founded(directory, 3, 4, Limits.USUAL)) {
            RaftNode leader = nodes.node(nodes.leader());
            write(leader, "before");
            List<LogAppender> failed = leader.appenders();
            assertThat(failed).hasSize(2);
            Await.THREADS.until(
                    "all entries are acknowledged", () -> failed.stream().noneMatch(LogAppender::hasAppendEntries));
            int lost = nodes.follower();
            nodes.crash(lost);
            for (LogAppender appender : failed) {
                failAtNextEntry(appender);
            }
            write(leader, "after");
            Await.THREADS.until(
                    "both appenders are restarted",
                    () -> failed.stream().noneMatch(LogAppender::isRunning)
                            && leader.appenders().size() == 2);

            nodes.start(4);
            leader.membership().replace("n" + lost, nodes.peer(4));
            assertThat(ended(nodes).text()).isEmpty();
            Await.THREADS.until("an appender stops", () -> leader.appenders().size() == 2);
            assertThat(leader.appenders())
                    .extracting(appender -> appender.getFollowerId().toString())
                    .contains("n4")
                    .doesNotContain("n" + lost);
        }
    }

    @Test
    void anAddFailsWhileTheLeaderCannotReadItsLog() throws Exception {
        try (var nodes = Nodes.founded(directory, 1, 2, Limits.USUAL)) {
            write(nodes.node(nodes.leader()), "first");
            // A new term closes the segment.
            nodes.crash(1);
            nodes.start(1);
            write(nodes.node(nodes.leader()), "second");
            Path segment = evictFirstSegment(nodes.node(1));
            Path moved = Files.move(segment, directory.resolve("segment"));

            nodes.start(2);
            leader(nodes).add(nodes.peer(2));
            assertFailsToSend(nodes);

            Files.move(moved, segment);
            leader(nodes).add(nodes.peer(2));
            assertThat(ended(nodes).text()).isEmpty();
            assertMembers(nodes, "n1", "n2");
        }
    }

    @Test
    void anAddFailsIfTheLeadersSnapshotIsTruncated() throws Exception {
        assertAddFailsWithSnapshot(5 << 20, 6 << 20);
    }

    @Test
    void anAddFailsIfTheLeadersSnapshotIsCorrupt() throws Exception {
        assertAddFailsWithSnapshot(5 << 20, 5 << 20);
    }

    /** Both sizes exceed a chunk, so that the new node acknowledges a part of each attempt. */
    private void assertAddFailsWithSnapshot(int actualBytes, long expectedBytes) throws Exception {
        try (var nodes = Nodes.founded(directory, 1, 2, SMALL)) {
            RaftNode first = nodes.node(nodes.leader());
            nodes.createClusters(first, 150);
            Await.THREADS.until("snapshot taken", () -> first.stats().snapshotIndex() > 0);
            var snapshot = first.group().division().getStateMachine().getLatestSnapshot();
            FileInfo file = snapshot.getFiles().getFirst();
            Files.write(file.getPath(), new byte[actualBytes]);
            var size = FileInfo.class.getDeclaredField("fileSize");
            size.setAccessible(true);
            size.set(file, expectedBytes);

            nodes.start(2);
            first.membership().add(nodes.peer(2));
            assertFailsToSend(nodes);
            var storage = nodes.node(2).group().division().getRaftStorage();
            assertThat(storage.getStorageDir().getTmpDir().list()).hasSize(1);
        }
    }

    /** The leader retries first, and then waits for Ratis' timeout. */
    private static void assertFailsToSend(Nodes nodes) {
        Membership leader = leader(nodes);
        Await.atMost(Duration.ofSeconds(60))
                .until("the add fails", () -> leader.view().change().progress() == Progress.FAILED);
        assertThat(leader.view().change().text()).contains("the leader failed to send");
        assertThat(leader.peers()).containsExactly(nodes.peer(1));
    }

    /** Leaves an entry in the appender's buffer, as a failed read of the log does. */
    @SuppressWarnings("unchecked")
    private static void failAtNextEntry(LogAppender appender) throws Exception {
        var field = LogAppenderBase.class.getDeclaredField("buffer");
        field.setAccessible(true);
        ((DataQueue<Object>) field.get(appender)).offer(appender.getRaftLog().getEntryWithData(0));
    }

    /** Returns the file that Ratis then has to read. */
    private static Path evictFirstSegment(RaftNode node) throws Exception {
        Object cache = call(node.group().division().getRaftLog(), "getRaftLogCache");
        Object segment = invokeMethod(cache.getClass().getDeclaredMethod("getSegment", long.class), cache, 0L);
        call(segment, "evictCache");
        return ((File) call(segment, "getFile")).toPath();
    }

    private static Object call(Object target, String method) throws Exception {
        return invokeMethod(target.getClass().getDeclaredMethod(method), target);
    }
}
