package io.gantry.launcher;

import static org.assertj.core.api.Assertions.assertThat;

import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.attribute.PosixFilePermissions;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

@Tag("default")
final class OperatingSystemIT {
    @Test
    void anotherSystemIsRejectedBeforeAnyOtherProgramRuns(@TempDir Path path) throws Exception {
        Path uname = Files.writeString(path.resolve("uname"), "#!/bin/sh\necho Darwin\n");
        Files.setPosixFilePermissions(uname, PosixFilePermissions.fromString("rwx------"));
        // The check must not need a current bash either.
        var builder =
                new ProcessBuilder("/bin/sh", System.getProperty("gantry.script"), "version").redirectErrorStream(true);
        builder.environment().put("PATH", path.toString());
        Process process = builder.start();

        assertThat(new String(process.getInputStream().readAllBytes(), StandardCharsets.UTF_8))
                .startsWith("Gantry needs Linux, and this is Darwin.")
                .hasLineCount(1);
        assertThat(process.waitFor()).isEqualTo(1);
    }
}
