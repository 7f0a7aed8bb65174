package io.gantry.worker.docker.output;

import static org.assertj.core.api.Assertions.assertThat;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

final class TornLogsTest {
    private static final String RECORD =
            "{\"log\":\"é {\\\"log\\\":\\n\",\"stream\":\"stdout\",\"time\":\"2026-01-01T00:00:00Z\"}\n";

    @TempDir
    private Path directory;

    @Test
    void aRecordThatIsCutAnywhereCostsNoOther() throws IOException {
        for (int kept = 1; kept < RECORD.length() - 1; kept++) {
            for (int zeros : new int[] {0, 3, kept == 5 ? 200_000 : 1}) {
                String damage = RECORD.substring(0, kept) + "\0".repeat(zeros);
                Path log = Files.writeString(directory.resolve("log"), RECORD + damage + RECORD + damage);
                long size = Files.size(log);

                assertThat(TornLogs.repair(log, false)).isPositive();

                assertThat(Files.readString(log).replaceAll("(?m)^ +", "")).isEqualTo(RECORD + RECORD);
                assertThat(log).hasSize(size);
                assertThat(TornLogs.repair(log, false)).isZero();
            }
        }
    }

    @Test
    void aRecordThatIsBeingWrittenStaysAndRotatedFilesAreRepaired() throws IOException {
        Path log = Files.writeString(directory.resolve("log"), "{\"l\0\0{\"log");
        Path rotated = Files.writeString(directory.resolve("log.1"), RECORD + "{\"l");

        assertThat(TornLogs.repair(log, true)).isEqualTo(8);

        assertThat(Files.readString(log)).isEqualTo("     {\"log");
        assertThat(Files.readString(rotated)).isEqualTo(RECORD + "   ");
    }
}
