package io.gantry.control.peer;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.gantry.control.kernel.log.LogUnavailable;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.atomic.AtomicInteger;
import org.junit.jupiter.api.Test;

final class DataSyncTest {
    @Test
    void aNodeThatIsBehindGetsTimeToCatchUp() {
        var reads = new AtomicInteger();
        DataSync.catchUp(() -> reads.incrementAndGet() < 5 ? behind() : CompletableFuture.completedFuture(true));
        assertThat(reads).hasValue(5);
    }

    @Test
    void aNodeThatStaysBehindSaysSo() {
        assertThatThrownBy(() -> DataSync.catchUp(DataSyncTest::behind)).hasMessageContaining("is behind");
    }

    private static CompletableFuture<Boolean> behind() {
        return CompletableFuture.failedFuture(new LogUnavailable("this node is behind"));
    }
}
