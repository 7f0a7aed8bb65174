package io.gantry.bench;

import static org.assertj.core.api.Assertions.assertThatThrownBy;

import java.io.IOException;
import java.nio.file.Path;
import java.util.List;
import java.util.concurrent.locks.LockSupport;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;

class ChildTest {
    /** Fails after it has started a thread that keeps the JVM alive, as servers do. */
    static final class Failing {
        private Failing() {}

        public static void main(String[] arguments) {
            Thread.ofPlatform().start(() -> LockSupport.parkNanos(30_000_000_000L));
            throw new IllegalStateException("the port is taken");
        }
    }

    @Test
    @Timeout(value = 20, threadMode = Timeout.ThreadMode.SEPARATE_THREAD)
    void aChildWhoseMainThrowsFailsTheBenchmarkWithTheCause(@TempDir Path directory) throws IOException {
        try (Scratch scratch = Scratch.in(directory)) {
            Child child = scratch.start("n0", Failing.class, List.of(), List.of());
            assertThatThrownBy(() -> child.ask("leads")).hasMessageContaining("the port is taken");
        }
    }
}
