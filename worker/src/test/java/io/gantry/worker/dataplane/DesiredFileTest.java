package io.gantry.worker.dataplane;

import static org.assertj.core.api.Assertions.assertThat;

import io.gantry.worker.dataplane.DataPlaneFiles.Desired;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.attribute.PosixFilePermissions;
import java.util.List;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

final class DesiredFileTest {
    @TempDir
    Path directory;

    private static Desired desired(long sequence) {
        return new Desired(sequence, List.of(), List.of(), ServedClients.Desired.NOTHING, false);
    }

    @Test
    void changesAreAppendedUntilAnotherReleaseWritesTheWholeState() throws IOException {
        var files = new DataPlaneFiles(directory.resolve("data-plane"));
        var worker = new DesiredFile(files);
        var process = new DesiredFile(files);
        assertThat(process.read()).isNull();
        worker.write(desired(1));
        worker.write(desired(2));
        assertThat(process.read()).isEqualTo(desired(2));
        assertThat(DataPlaneFiles.read(files.desired(), Desired.class)).isEqualTo(desired(1));
        assertThat(Files.getPosixFilePermissions(files.desiredLog()))
                .isEqualTo(PosixFilePermissions.fromString("rw-------"));

        files.other().prepareToReplace(files);
        assertThat(DataPlaneFiles.read(files.other().desired(), Desired.class)).isEqualTo(desired(2));

        DataPlaneFiles.write(files.desired(), desired(3));
        assertThat(process.read()).isEqualTo(desired(3));
        worker.write(desired(4));
        assertThat(process.read()).isEqualTo(desired(4));
        worker.writeWhole(desired(5));
        assertThat(process.read()).isEqualTo(desired(5));
        assertThat(files.desiredLog()).doesNotExist();
    }
}
