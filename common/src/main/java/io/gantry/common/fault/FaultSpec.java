package io.gantry.common.fault;

import java.util.List;
import org.jspecify.annotations.Nullable;

/** What a fault does. Exactly one member is set. */
public record FaultSpec(
        @Nullable Stress stress,
        @Nullable Kill kill,
        @Nullable PortBlock portBlock,
        @Nullable Degradation degradation,
        @Nullable Isolation isolation,
        @Nullable WorkerLoss workerLoss) {
    /** What a {@link Stress} uses up. */
    public enum Resource {
        CPU,
        MEMORY,
        IO
    }

    /**
     * Load within the limits of a container.
     *
     * @param container null for the first essential one
     * @param workers processes; 0 for one for each processor
     * @param percent of each process's time, of the memory limit, or of the free disk space
     */
    public record Stress(Resource resource, @Nullable String container, int workers, double percent) {}

    /**
     * A signal, which is sent once.
     *
     * @param processName null for the first process of each container
     * @param force SIGKILL instead of SIGTERM
     */
    public record Kill(@Nullable String processName, boolean force) {}

    /** Drops the packets for one destination port. */
    public record PortBlock(boolean egress, boolean tcp, int port) {}

    /**
     * Loses, delays or throttles what a task sends. Zero turns a part off.
     *
     * @param peers addresses, CIDR blocks or domain names; the list may change during the fault, and may be empty
     */
    public record Degradation(
            List<String> peers,
            int flowsPercent,
            double lossPercent,
            long delayMillis,
            long jitterMillis,
            long bitsPerSecond) {}

    /**
     * Drops what a task sends to and receives from some CIDR blocks.
     *
     * @param exempt takes precedence over {@code peers}
     */
    public record Isolation(List<String> peers, List<String> exempt) {}

    /** The worker's tasks and data plane are killed, and it is silent until the fault ends. */
    public record WorkerLoss() {}

    /** Whether it is a network fault that matches no packet. */
    public boolean lacksPeers() {
        return (degradation != null && degradation.peers().isEmpty())
                || (isolation != null && isolation.peers().isEmpty());
    }

    public static FaultSpec of(Stress stress) {
        return new FaultSpec(stress, null, null, null, null, null);
    }

    public static FaultSpec of(Kill kill) {
        return new FaultSpec(null, kill, null, null, null, null);
    }

    public static FaultSpec of(PortBlock block) {
        return new FaultSpec(null, null, block, null, null, null);
    }

    public static FaultSpec of(Degradation degradation) {
        return new FaultSpec(null, null, null, degradation, null, null);
    }

    public static FaultSpec of(Isolation isolation) {
        return new FaultSpec(null, null, null, null, isolation, null);
    }

    public static FaultSpec of(WorkerLoss loss) {
        return new FaultSpec(null, null, null, null, null, loss);
    }
}
