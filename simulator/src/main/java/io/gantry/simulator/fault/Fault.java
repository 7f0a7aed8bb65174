package io.gantry.simulator.fault;

/**
 * A fault that is injected for a limited time.
 *
 * @param number identifies it within a plan
 * @param atMillis since the beginning of the simulation
 * @param draw the seed that selects its targets and severity
 */
public record Fault(int number, FaultKind kind, long atMillis, long forMillis, long draw) {

    @Override
    public String toString() {
        return "#%d %s for %.1f s".formatted(number, kind, forMillis / 1_000.0);
    }
}
