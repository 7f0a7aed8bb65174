package io.gantry.worker.volume;

import static org.assertj.core.api.Assertions.assertThat;

import io.gantry.worker.linux.Syscalls.Extent;
import org.junit.jupiter.api.Test;

final class DirtyBlocksTest {
    @Test
    void writesAreRoundedToBlocksAndTakenOnce() {
        var dirty = new DirtyBlocks(20_992);
        dirty.add(new Extent(3_584, 4_608));
        dirty.add(new Extent(20_480, 20_992));
        assertThat(dirty.take(8_192)).isEqualTo(new Extent(20_480, 20_992));
        assertThat(dirty.take(20_992)).isNull();
        assertThat(dirty.take(0)).isEqualTo(new Extent(0, 8_192));
        assertThat(dirty.bytes()).isZero();
    }

    @Test
    void theLastSectorOfTheLargestVolumeIsTaken() {
        long size = 64L << 40;
        var dirty = new DirtyBlocks(size);
        dirty.add(new Extent(size - 512, size));
        assertThat(dirty.take(0)).isEqualTo(new Extent(size - (4 << 20), size));
    }
}
