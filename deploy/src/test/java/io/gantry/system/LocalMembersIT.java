package io.gantry.system;

import static org.assertj.core.api.Assertions.assertThat;

import io.gantry.common.net.TestPorts;
import java.nio.file.Path;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** {@code gantry members} on an installation of {@code gantry up}. */
@Tag("storage")
class LocalMembersIT {
    @Test
    void aRejectedReplaceDeletesTheNewNodeOnlyIfItWasNotAdded(@TempDir Path directory)
            throws Exception {
        var gantry =
                new GantryScript(
                        directory,
                        directory.resolve("home"),
                        Path.of(System.getProperty("gantry.distribution")),
                        Path.of(System.getProperty("java.home")));
        try {
            gantry.run(
                    "up",
                    "--port=" + TestPorts.reserve(50),
                    "--nodes=2",
                    "--workers=1",
                    "--engine=process");

            // Below three nodes, the add precedes the removal.
            assertThat(gantry.run("members", "replace", "w1", "n3").output())
                    .contains("there is no node w1", "n3 may be a member");
            assertThat(gantry.run("members", "replace", "w1", "n4").output())
                    .contains("there is no node w1", "n4 stopped");

            assertThat(gantry.run("members", "list").output())
                    .containsPattern("n3 +\\w+ +yes")
                    .doesNotContain("n4");
        } finally {
            gantry.run("down", "--wipe");
        }
    }
}
