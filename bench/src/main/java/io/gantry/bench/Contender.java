package io.gantry.bench;

import java.io.IOException;
import java.time.Duration;
import java.util.List;

/**
 * One of two that do the same work.
 *
 * @param processes that do it; what they use is counted
 */
record Contender(List<Process> processes, Work work) {
    /** Of processor time, what still goes into compiling when that hardly shows any more. */
    static final double COMPILED = 0.04;

    /** The same for work that is too slow, or leaves too much behind, to be done until then. */
    static final double MOSTLY_COMPILED = 0.15;

    /** Does some work, and tells how that went. */
    interface Work {
        Measured measure() throws Exception;
    }

    /**
     * One run.
     *
     * @param cpuMicros that the processes used for each call
     */
    record Run(Measured measured, double cpuMicros) {}

    Run run() throws Exception {
        long before = cpuNanos();
        Measured measured = work.measure();
        double used = cpuNanos() - before;
        return new Run(measured, used / 1e3 / Math.max(1, measured.calls()));
    }

    /**
     * Works until its code is compiled, which takes minutes while the processors are busy. That it gets no faster does
     * not tell: one run differs from the next by more than it gains.
     *
     * @param share of the processor time that may still go into compiling, from 0 to 1
     */
    void warmUp(double share) throws Exception {
        boolean compiling = true;
        while (compiling) {
            long used = cpuNanos();
            double compiled = compilingMillis();
            work.measure();
            compiling = compilingMillis() - compiled > share * (cpuNanos() - used) / 1e6;
        }
    }

    private double compilingMillis() throws IOException {
        double millis = 0;
        for (Process process : processes) {
            millis += new NodeThreads(process).compilingMillis();
        }
        return millis;
    }

    private long cpuNanos() {
        return processes.stream().mapToLong(Contender::cpuNanos).sum();
    }

    /** What a process has used of the processors since it began. */
    private static long cpuNanos(Process process) {
        return process.info().totalCpuDuration().orElse(Duration.ZERO).toNanos();
    }
}
