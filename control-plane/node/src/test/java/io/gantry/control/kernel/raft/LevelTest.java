package io.gantry.control.kernel.raft;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.gantry.common.time.Await;
import io.gantry.control.kernel.raft.RaftConfig.Limits;
import io.gantry.control.kernel.raft.codec.Release;
import io.gantry.control.kernel.state.AccountRegion;
import io.gantry.control.kernel.state.Command;
import io.gantry.control.kernel.state.FeatureLevel;
import io.gantry.control.kernel.state.Schema;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.concurrent.TimeUnit;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.api.parallel.Execution;
import org.junit.jupiter.api.parallel.ExecutionMode;

@Execution(ExecutionMode.CONCURRENT)
@Tag("not-quick")
class LevelTest {
    private static final int PREVIOUS = FeatureLevel.MINIMUM.number();
    private static final Release OLD = new Release("1.0", PREVIOUS);
    private static final Release NEW = new Release("2.0", PREVIOUS + 2);

    @TempDir
    Path directory;

    /** A group of which one node's program is older. */
    private Nodes mixed() throws Exception {
        var nodes = new Nodes(directory, 3, Limits.USUAL);
        nodes.release(1, NEW);
        nodes.release(2, NEW);
        nodes.release(3, OLD);
        nodes.startAll();
        nodes.leader();
        return nodes;
    }

    private static int common(RaftNode node) throws Exception {
        return node.commonLevel().get(10, TimeUnit.SECONDS);
    }

    @Test
    void theCommonLevelIsWhatTheOldestNodeKnows() throws Exception {
        try (Nodes nodes = mixed()) {
            for (RaftNode node : nodes.running()) {
                assertThat(common(node)).isEqualTo(PREVIOUS);
            }
            nodes.crash(3);
            assertThat(common(nodes.node(1)))
                    .as("n3 may return with its release")
                    .isEqualTo(PREVIOUS);
            nodes.release(3, NEW);
            nodes.start(3);
            nodes.leader();
            Await.THREADS.until("all answer", () -> nodes.node(1).commonLevel().join() == NEW.level());
        }
    }

    @Test
    void aNodeStopsBesideAReleaseBeforeThePreviousOne() throws Exception {
        try (var nodes = new Nodes(directory, 3, Limits.USUAL)) {
            nodes.release(3, new Release("0.9", PREVIOUS - 1));
            RaftNode older = nodes.start(3);
            assertThat(nodes.start(1).failure().get(10, TimeUnit.SECONDS))
                    .hasMessageContaining("a release before 0.4.0 still runs on n3")
                    .hasMessageContaining("Stop all nodes and workers");
            assertThat(older.failure()).isNotDone();
        }
    }

    @Test
    void aNodeThatKnowsLessThanTheInstallationDoesStopsAndDoesNotStartAgain() throws Exception {
        try (Nodes nodes = mixed()) {
            RaftNode old = nodes.node(3);
            nodes.node(1).submit(new Command.RaiseLevel(PREVIOUS + 1)).get(10, TimeUnit.SECONDS);
            assertThat(old.failure().get(10, TimeUnit.SECONDS))
                    .hasMessageContaining("feature level 5, which release 1.0 (up to level 4)");
            Await.THREADS.until("closed", () -> old.catchUp().isCompletedExceptionally());
            nodes.crash(3);
            // Acknowledged is what the leader applied; a follower does so a moment later.
            Await.THREADS.until("level raised", () -> nodes.node(1).state().level() == PREVIOUS + 1);

            // One that has seen the level, started with an older release.
            int downgraded = nodes.follower();
            Path mark = nodes.directory(downgraded).resolve("feature-level");
            Await.THREADS.until(
                    "the level to be noted",
                    () -> Files.exists(mark) && Files.readString(mark).equals("5\n"));
            nodes.crash(downgraded);
            nodes.release(downgraded, OLD);
            assertThatThrownBy(() -> nodes.start(downgraded))
                    .isInstanceOf(IOException.class)
                    .hasMessageContaining("feature level 5, which release 1.0 (up to level 4)")
                    .hasMessageContaining("start a release that does");
            nodes.release(downgraded, NEW);
            nodes.start(downgraded).catchUp().get(10, TimeUnit.SECONDS);
        }
    }

    @Test
    void kindsOfALaterLevelAreKnownAsSuch() {
        Schema schema = Schema.installed();
        var tick = new Command.Tick();
        var region = new AccountRegion("eu-west-1", "123456789012");
        assertThat(schema.levelOf(new Command.Within(region, tick))).isEqualTo(1);
        assertThat(schema.levelOf(new Command.Within(region, Command.Atomic.of(List.of(tick)))))
                .isEqualTo(2);
        for (Command command : Specimens.ofAll(schema.commands())) {
            assertThat(schema.levelOf(command)).isBetween(1, Release.OWN.level());
        }
    }
}
