package io.gantry.worker.dataplane;

import static org.assertj.core.api.Assertions.assertThat;

import io.gantry.common.patch.KeyedList;
import io.gantry.common.traffic.BalancerNodeReport;
import io.gantry.common.traffic.TargetReport;
import io.gantry.worker.dataplane.DataPlaneFiles.Desired;
import io.gantry.worker.dataplane.DataPlaneFiles.Status;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.attribute.PosixFilePermissions;
import java.util.List;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

final class StateFileTest {
    @TempDir
    Path directory;

    private static Desired desired(long sequence) {
        return new Desired(sequence, List.of(), List.of(), ServedClients.Desired.NOTHING, false);
    }

    @Test
    void changesAreAppendedUntilAnotherReleaseWritesTheWholeState() throws IOException {
        var files = new DataPlaneFiles(directory.resolve("data-plane"));
        var worker = files.desiredFile();
        var process = files.desiredFile();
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

    @Test
    void onlyTheHealthOfTargetsLagsInTheWholeStatus() throws IOException {
        var files = new DataPlaneFiles(directory.resolve("data-plane"));
        var process = files.statusFile();
        var worker = files.statusFile();
        process.write(status(null, "a"));
        process.write(status(null, "b"));
        assertThat(worker.read()).isEqualTo(status(null, "b"));
        assertThat(DataPlaneFiles.read(files.status(), Status.class)).isEqualTo(status(null, "a"));

        process.write(status("port in use", "b"));
        assertThat(DataPlaneFiles.read(files.status(), Status.class)).isEqualTo(status("port in use", "b"));
        Files.delete(files.status());
        assertThat(worker.read()).isNull();
    }

    private static Status status(String error, String target) {
        var targets = KeyedList.of(List.of(new TargetReport(target, true, null, null)), TargetReport::key);
        return new Status(
                KeyedList.of(List.of(new BalancerNodeReport("n", error, targets)), BalancerNodeReport::id), List.of());
    }
}
