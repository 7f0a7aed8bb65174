package io.gantry.worker.docker.cgroup;

import io.gantry.common.acs.AcsTask;

/**
 * The limits on all containers of a task together.
 *
 * @param vcpus processors at most, 0 for no limit
 * @param shares weight against other tasks, in the scale of cgroup version 1
 * @param memoryBytes 0 for no limit
 * @param processes processes and threads; 0 for no limit
 */
public record TaskLimits(double vcpus, long shares, long memoryBytes, long processes) {
    static final long PERIOD_MICROS = 100_000;
    private static final long MIN_QUOTA_MICROS = 1_000;
    private static final int SHARES_OF_CPU = 1024;
    private static final long MIN_SHARES = 2;
    private static final long MAX_SHARES = 262_144;

    /** A task without a limit of its own weighs as much as its containers together. */
    public static TaskLimits of(AcsTask task) {
        Double cpu = task.cpu();
        Integer memory = task.memory();
        double vcpus = cpu == null ? 0 : cpu;
        long ofContainers = task.containers().stream()
                .mapToLong(one -> Math.max(MIN_SHARES, one.cpu() == null ? 0 : one.cpu()))
                .sum();
        long shares = vcpus > 0 ? Math.round(vcpus * SHARES_OF_CPU) : ofContainers;
        return new TaskLimits(
                vcpus,
                Math.clamp(shares, MIN_SHARES, MAX_SHARES),
                memory == null ? 0 : (long) memory << 20,
                task.onFargate() ? ProcessLimit.of(memory) : 0);
    }

    /** Processor time per {@link #PERIOD_MICROS}; -1 for no limit. */
    long quotaMicros() {
        return vcpus > 0 ? Math.max(MIN_QUOTA_MICROS, Math.round(vcpus * PERIOD_MICROS)) : -1;
    }

    /** The weight in the scale of cgroup version 2, which only weighs tasks against each other. */
    long weight() {
        return 1 + (shares - MIN_SHARES) * 9_999 / (MAX_SHARES - MIN_SHARES);
    }
}
