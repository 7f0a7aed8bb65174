package io.gantry.worker.dataplane;

import static org.assertj.core.api.Assertions.assertThat;

import io.gantry.common.acs.TcsMessage.GantryTrafficMessage;
import io.gantry.common.traffic.TrafficCounts;
import java.io.IOException;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

final class TrafficSpoolTest {
    @Test
    void restartedWorkersSendEachOfTheLastFiveMinutesOnceWithItsAge(@TempDir Path directory) throws IOException {
        long now = 1_800_000_000_000L;
        List<TrafficCounts> counts = List.of(new TrafficCounts(
                "node", "group", Map.of("REQUESTS", 3L), new TrafficCounts.Latency(9, 3, 3, Map.of(28, 3L))));
        for (int i = 70; i > 0; i--) {
            new TrafficSpool(directory).add(new TrafficSpool.Interval(now - i * 5_000L, counts));
        }
        var sent = new ArrayList<GantryTrafficMessage>();

        new TrafficSpool(directory).drain(now, sent::add);
        new TrafficSpool(directory).drain(now, sent::add);

        assertThat(sent)
                .hasSize(60)
                .startsWith(new GantryTrafficMessage(300_000, counts))
                .endsWith(new GantryTrafficMessage(5_000, counts));
    }
}
