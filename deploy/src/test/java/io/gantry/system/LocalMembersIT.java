package io.gantry.system;

import static org.assertj.core.api.Assertions.assertThat;

import io.gantry.common.net.TestPorts;
import java.nio.file.Files;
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
            int port = TestPorts.reserve(50);
            var up =
                    gantry.run(
                            "up", "--port=" + port, "--nodes=1", "--workers=1", "--engine=process");
            assertThat(up.code()).as(up.output()).isZero();
            assertThat(gantry.run("members", "add", "n2").code()).isZero();

            // Below three nodes, the add precedes the removal.
            assertThat(gantry.run("members", "replace", "w1", "n3").output())
                    .contains("there is no node w1", "n3 may be a member")
                    .doesNotContain("n3 stopped");
            assertThat(gantry.run("members", "replace", "w1", "n4").output())
                    .contains("there is no node w1", "n4 stopped");

            assertThat(gantry.run("members", "list").output()).contains("n3").doesNotContain("n4");
            assertThat(gantry.run("members", "remove", "n3").output()).contains("n3 is no member");

            // What a change with an unknown outcome can leave.
            Path description = directory.resolve("home/installation.yaml");
            Files.writeString(
                    description, Files.readString(description).replace("n1,n2", "n1,n2,n3"));
            assertThat(gantry.run("members", "remove", "n3").output())
                    .contains("n3 is not a member");
            assertThat(description).content().contains("members: n1,n2\n");
        } finally {
            gantry.run("down", "--wipe");
        }
    }
}
