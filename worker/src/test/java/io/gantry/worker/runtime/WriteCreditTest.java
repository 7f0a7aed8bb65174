package io.gantry.worker.runtime;

import static org.assertj.core.api.Assertions.assertThat;

import io.gantry.worker.runtime.OutputReader.Chunk;
import io.gantry.worker.runtime.OutputReader.Position;
import io.gantry.worker.runtime.StreamPeer.Output;
import org.junit.jupiter.api.Test;

final class WriteCreditTest {
    private static final String MEBIBYTE = "x".repeat(1 << 20);

    private final WriteCredit credit = new WriteCredit();

    /** How many mebibytes the container may write, up to 100. */
    private int write(long nowMillis) {
        int count = 0;
        while (count < 100 && !credit.holds(nowMillis)) {
            credit.wrote(MEBIBYTE, nowMillis);
            count++;
        }
        return count;
    }

    private void read(long writtenMillis, long nowMillis) {
        credit.read(new Chunk(Output.STDOUT, writtenMillis, MEBIBYTE, Position.START), nowMillis);
    }

    @Test
    void aContainerWritesAsFastAsItsOutputIsRead() {
        credit.reset(0);
        assertThat(write(60_000)).isEqualTo(16);
        read(60_000, 69_000);
        assertThat(write(78_000)).isEqualTo(1);
    }

    @Test
    void aStalledReaderReleasesTheContainerUntilItReadsAgain() {
        assertThat(write(1_000)).isEqualTo(16);
        assertThat(write(11_001)).isEqualTo(100);

        read(1_000, 20_000);
        assertThat(write(20_000)).isEqualTo(16);
        read(1_000, 21_000);
        assertThat(write(21_000)).as("the backlog comes first").isZero();
    }

    @Test
    void shortLinesCountWithTheirRecords() {
        credit.wrote("\n".repeat(1 << 20), 0);
        assertThat(credit.holds(0)).isTrue();
    }
}
