package io.gantry.control.aws;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.gantry.common.wire.Caller;
import io.gantry.common.wire.Identity;
import io.gantry.control.TestNode;
import java.util.concurrent.CompletableFuture;
import java.util.function.Supplier;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;

@Timeout(120)
final class RowQueuesTest {
    private final RequestContexts contexts = new RequestContexts(new TestNode().context, false);

    @Test
    void aStalledWriteDelaysOnlyItsRowAndIsNotOvertaken() {
        var started = new CompletableFuture<Boolean>();
        var release = new CompletableFuture<String>();
        Supplier<String> stall = () -> {
            started.complete(true);
            return release.join();
        };
        var stalled = CompletableFuture.supplyAsync(() -> write("a", stall), Thread::startVirtualThread);
        started.join();

        assertThat(write("b", () -> "other")).isEqualTo("other");
        // The second one must also wait for the stalled write, not only for the first one.
        for (int attempt = 0; attempt < 2; attempt++) {
            assertThatThrownBy(() -> write("a", () -> "early")).hasMessageContaining("try again");
        }

        release.complete("first");
        assertThat(stalled.join()).isEqualTo("first");
        assertThat(write("a", () -> "next")).isEqualTo("next");
    }

    @Test
    void aFailedWriteReleasesItsRow() {
        Supplier<String> fail = () -> {
            throw new IllegalStateException("failed");
        };
        assertThatThrownBy(() -> write("a", fail)).hasMessage("failed");
        assertThat(write("a", () -> "next")).isEqualTo("next");
    }

    private String write(String row, Supplier<String> write) {
        RequestContext context = contexts.reading(new Caller(Identity.ANONYMOUS, _ -> null));
        return contexts.rows().run(context, row, write);
    }
}
