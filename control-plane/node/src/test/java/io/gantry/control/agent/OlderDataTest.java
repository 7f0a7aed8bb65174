package io.gantry.control.agent;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.gantry.common.time.Await;
import io.gantry.control.config.ControlPlaneConfig.Auth;
import io.gantry.control.kernel.raft.Backup;
import io.gantry.control.kernel.raft.snapshot.SnapshotImage;
import io.gantry.control.kernel.state.FeatureLevel;
import io.gantry.control.services.ecs.core.CoreFixture;
import java.io.IOException;
import java.io.OutputStream;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import software.amazon.awssdk.services.ecs.model.EcsException;
import tools.jackson.databind.json.JsonMapper;

/** Starts a node on data whose feature level is below the minimum. */
@Tag("not-quick")
class OlderDataTest {
    @TempDir
    Path directory;

    @BeforeEach
    void restore() throws IOException {
        Path file = directory.resolve("snapshot");
        var old = new CoreFixture(1, null, FeatureLevel.V2);
        try (OutputStream out = Files.newOutputStream(file)) {
            SnapshotImage.beginningWith(old.state().state()).writeTo(out);
        }
        Backup.restore(file, List.of(directory.resolve("data")));
    }

    @Test
    void itIsRaisedAndServed() throws IOException {
        try (ControlNode node = ControlNode.alone(directory, Auth.NONE)) {
            assertThat(node.ecs.listClusters().clusterArns())
                    .singleElement()
                    .asString()
                    .endsWith("/demo");
            assertThat(level(node)).isEqualTo(FeatureLevel.LATEST.number());
        }
    }

    @Test
    void untilThenCallsAreRejectedAndTheStatusPageAnswers() throws IOException {
        try (ControlNode node = ControlNode.abandoned(directory, Auth.NONE)) {
            Await.THREADS.until("the data to be loaded", () -> level(node) == 2);
            assertThatThrownBy(node.ecs::listClusters)
                    .isInstanceOfSatisfying(
                            EcsException.class,
                            rejected -> assertThat(rejected.statusCode()).isEqualTo(503))
                    .hasMessageContaining("The data is of a release before 0.4.0");
        }
    }

    private static int level(ControlNode node) throws IOException {
        try (var page = node.url.resolve("/status").toURL().openStream()) {
            return JsonMapper.shared().readTree(page).path("level").asInt();
        }
    }
}
