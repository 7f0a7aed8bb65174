package io.gantry.control.machines;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

final class MachineProgramTest {
    private static MachineProgram script(String text, int seconds) {
        return new MachineProgram(List.of("/bin/sh", "-c", text, "script"), Duration.ofSeconds(seconds));
    }

    @Test
    void passesTextUnchanged(@TempDir Path directory) throws Exception {
        Path file = directory.resolve("seen");
        script("read -r token; echo \"$1 $2 $MACHINE_GROUP $token\" > \"$FILE\"", 60)
                .run("launch", "i-1", Map.of("MACHINE_GROUP", "$(id); *", "FILE", file.toString()), "t0ken");
        assertThat(file).hasContent("launch i-1 $(id); * t0ken");
    }

    @Test
    void aFailureHasTheOutputWithoutTheToken() {
        assertThatThrownBy(() -> script("echo no room for; cat; exit 3", 60).run("launch", "i-1", Map.of(), "t0ken"))
                .hasMessage("The provider's launch exited with status 3: no room for (redacted)");
    }

    @Test
    void aProgramThatHangsIsKilled() {
        assertThatThrownBy(() -> script("sleep 600", 1).run("terminate", "i-1", Map.of(), ""))
                .hasMessageContaining("did not finish within 1 seconds");
    }
}
