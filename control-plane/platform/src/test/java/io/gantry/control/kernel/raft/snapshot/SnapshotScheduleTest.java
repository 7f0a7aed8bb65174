package io.gantry.control.kernel.raft.snapshot;

import static org.assertj.core.api.Assertions.assertThat;

import java.time.Duration;
import org.junit.jupiter.api.Test;

class SnapshotScheduleTest {
    private static final long MIB = 1 << 20;

    private final SnapshotSchedule schedule =
            new SnapshotSchedule(new SnapshotTaker.Thresholds(20_000, 64 * MIB, Duration.ofHours(1)), 0);
    private long bytes;
    private int second;

    /** The second in which a snapshot of 800 MiB becomes due, or -1. */
    private int write(int seconds, long bytesPerSecond) {
        for (int i = 0; i < seconds; i++) {
            bytes += bytesPerSecond;
            second++;
            if (schedule.isDue(
                    1_000L * second,
                    bytes,
                    () -> 800 * MIB,
                    Duration.ofSeconds(second).toNanos())) {
                return second;
            }
        }
        return -1;
    }

    @Test
    void aBusyNodeWaitsUntilTheLogIsAsLargeAsTheSnapshot() {
        assertThat(write(1_000, MIB)).isEqualTo(800);
    }

    @Test
    void aLongLogIsCompactedOnceWritesSubside() {
        assertThat(write(300, MIB)).isEqualTo(-1);
        assertThat(write(60, 1_000)).isEqualTo(310);
    }

    @Test
    void aShortLogWaitsForTheHour() {
        assertThat(write(30, MIB)).isEqualTo(-1);
        assertThat(write(4_000, 1_000)).isEqualTo(3_600);
    }
}
