package io.gantry.launcher;

import static org.assertj.core.api.Assertions.assertThat;

import io.gantry.control.startup.HeapGrowth;
import io.gantry.launcher.local.Distribution;
import java.lang.management.ManagementFactory;
import java.lang.management.MemoryPoolMXBean;
import java.nio.file.Path;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.locks.LockSupport;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** How a heap grows is up to the JVM and its options, so this takes a process with a node's. */
@Tag("not-quick")
class HeapGrowthTest {
    private static final int MIB = 1 << 20;

    @ParameterizedTest
    @ValueSource(strings = {"work", "state"})
    void theYoungGenerationBeginsSmallAndGrowsWith(String cause) throws Exception {
        Process busy = new ProcessBuilder(
                        Distribution.java().toString(),
                        "@" + Path.of("../deploy/src/main/dist/jvm/control-plane.args"),
                        "-cp",
                        System.getProperty("java.class.path"),
                        Busy.class.getName(),
                        cause)
                .start();
        try {
            assertThat(busy.waitFor(1, TimeUnit.MINUTES)).as("it has grown").isTrue();
            assertThat(busy.exitValue()).isZero();
            assertThat(Long.parseLong(busy.inputReader().readLine())).isLessThan(10L * MIB);
        } finally {
            busy.destroyForcibly();
        }
    }

    /** Prints how much room new objects have, and makes garbage or keeps a state until that is much more. */
    static final class Busy {
        /** As much as a node that has just begun. */
        static final byte[] ALIVE = new byte[20 * MIB];

        static volatile byte[] garbage = {};
        static volatile byte[][] state = {};

        private Busy() {}

        public static void main(String[] arguments) {
            MemoryPoolMXBean eden = ManagementFactory.getMemoryPoolMXBeans().stream()
                    .filter(pool -> pool.getName().contains("Eden"))
                    .findFirst()
                    .orElseThrow();
            System.out.println(eden.getUsage().getCommitted());
            HeapGrowth.whenBusy();
            boolean works = arguments[0].equals("work");
            state = new byte[works ? 0 : 500][100_000];
            while (eden.getUsage().getCommitted() < 64L * MIB) {
                if (works) {
                    garbage = new byte[10_000];
                } else {
                    LockSupport.parkNanos(10_000_000);
                }
            }
        }
    }
}
