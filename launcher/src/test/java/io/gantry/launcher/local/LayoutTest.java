package io.gantry.launcher.local;

import static org.assertj.core.api.Assertions.assertThat;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.attribute.PosixFilePermissions;
import java.util.List;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

class LayoutTest {
    @Test
    void dataSettingsAndLogsArePrivateAlsoIfTheyExist(@TempDir Path home) throws IOException {
        Files.setPosixFilePermissions(
                Files.createDirectory(home.resolve("data")), PosixFilePermissions.fromString("rwxr-xr-x"));
        new Layout(home).create();
        for (String name : List.of("data", "conf", "logs")) {
            assertThat(PosixFilePermissions.toString(Files.getPosixFilePermissions(home.resolve(name))))
                    .as(name)
                    .isEqualTo("rwx------");
        }
    }
}
