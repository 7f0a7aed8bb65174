package io.gantry.worker;

import static org.assertj.core.api.Assertions.assertThat;

import io.gantry.worker.linux.DiskSpace;
import java.nio.charset.StandardCharsets;
import java.nio.file.Path;
import java.util.List;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

final class ImpairmentCheckTest {
    @ParameterizedTest
    @CsvSource({
        "100000, 255, 0, 0, the disk of /data is full",
        "100000, 256, 0, 0,",
        "100, 4, 0, 0, the disk of /data is full",
        "100, 5, 0, 0,",
        "100000, 50000, 1000000, 999, the disk of /data is out of inodes",
        "100000, 50000, 1000000, 1000,",
        "100000, 50000, 2000, 500,"
    })
    void aDiskIsFullBelowBothAnAmountAndAShare(long mib, long freeMib, long inodes, long freeInodes, String reason) {
        var disk = new DiskSpace(mib << 20, freeMib << 20, inodes, freeInodes);
        var check = new ImpairmentCheck(() -> true, List.of(Path.of("/data")), _ -> disk);
        assertThat(check.reason()).isEqualTo(reason);
    }

    @Test
    void theEngineMayMissOneCall() {
        var answers = List.of(false, true, false, false).iterator();
        var check = new ImpairmentCheck(answers::next, List.of(), DiskSpace::of);
        assertThat(check.reason()).isNull();
        assertThat(check.reason()).isEqualTo("its container engine does not answer");
    }

    @Test
    void aDirectoryThatThisProcessCannotSeeIsNotFull(@TempDir Path directory) {
        var check = new ImpairmentCheck(() -> true, List.of(directory.resolve("none")), DiskSpace::of);
        assertThat(check.reason()).isNull();
    }

    @Test
    void inodesAreThoseThatStatShows() throws Exception {
        // The numbers of /dev do not change while other tests write files.
        Process stat = new ProcessBuilder("stat", "-f", "-c", "%c %d", "/dev").start();
        String shown = new String(stat.getInputStream().readAllBytes(), StandardCharsets.UTF_8);
        DiskSpace disk = DiskSpace.of(Path.of("/dev"));
        assertThat(disk.inodes() + " " + disk.freeInodes()).isEqualTo(shown.strip());
    }
}
