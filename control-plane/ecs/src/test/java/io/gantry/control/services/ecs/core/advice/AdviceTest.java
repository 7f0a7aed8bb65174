package io.gantry.control.services.ecs.core.advice;

import static org.assertj.core.api.Assertions.assertThat;

import io.gantry.common.model.Resources;
import java.util.Collections;
import java.util.List;
import java.util.Map;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;

final class AdviceTest {
    @Test
    void aRareCpuPeakIsIgnoredAndAMemoryPeakIsNot() {
        List<Double> series = Stream.concat(Stream.of(800.0), Collections.nCopies(99, 100.0).stream())
                .toList();
        var small = new Resources(256, 512);
        var medium = new Resources(256, 1024);

        assertThat(Sizing.of(series, series, 60, List.of()).recommended()).isEqualTo(new Resources(160, 1008));
        assertThat(Sizing.of(series, series, 60, List.of(small, medium, new Resources(512, 1024)))
                        .recommended())
                .isEqualTo(medium);
        assertThat(Sizing.of(series, series, 101, List.of())).isEqualTo(new Sizing(100, null, null));
    }

    @Test
    void tasksAreNotSplitAcrossWorkers() {
        List<Resources> workers = Collections.nCopies(4, new Resources(1000, 1000));

        assertThat(Packing.workersFor(Map.of(new Resources(600, 10), 3, new Resources(0, 300), 6), workers))
                .hasValue(3);
        assertThat(Packing.workersFor(Map.of(new Resources(600, 10), 7), workers))
                .hasValue(7);
        assertThat(Packing.workersFor(Map.of(new Resources(1001, 10), 1), workers))
                .isEmpty();
        assertThat(Packing.workersFor(Map.of(), workers)).hasValue(0);
    }
}
