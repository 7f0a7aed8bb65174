package io.gantry.worker.volume;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import java.io.IOException;
import java.util.Collections;
import java.util.concurrent.Callable;
import java.util.concurrent.Executors;
import org.junit.jupiter.api.Test;

class KeyedLocksTest {
    private final KeyedLocks<String> locks = new KeyedLocks<>();
    private int count;

    @Test
    void threadsOfOneKeyTakeTurnsAndLeaveNoLockBehind() throws Exception {
        Callable<Boolean> increment = () -> {
            locks.run("a", () -> {
                int seen = count;
                Thread.sleep(1);
                count = seen + 1;
            });
            return true;
        };
        try (var threads = Executors.newFixedThreadPool(8)) {
            threads.invokeAll(Collections.nCopies(100, increment));
        }
        assertThat(count).isEqualTo(100);
        assertThat(locks.size()).isZero();
    }

    @Test
    void aFailureReleasesNestedLocks() {
        assertThatThrownBy(() -> locks.run(
                        "a",
                        () -> locks.run("a", () -> {
                            throw new IOException("full");
                        })))
                .hasMessage("full");
        assertThat(locks.size()).isZero();
    }
}
