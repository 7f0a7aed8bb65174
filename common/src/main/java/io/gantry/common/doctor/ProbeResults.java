package io.gantry.common.doctor;

import java.util.Collection;
import java.util.List;

/** Fails a probe after several misses in a row, and passes it at a success. Not thread-safe. */
public final class ProbeResults {
    private final Streaks<Probe> misses;
    private List<Probe> passed = List.of();
    private List<Probe> failed = List.of();

    public ProbeResults(int maxMisses) {
        misses = new Streaks<>(maxMisses);
    }

    /** Records a round in which all planned probes but the missed ones succeeded. */
    public void record(List<Probe> planned, Collection<Probe> missed) {
        misses.observe(missed);
        failed = planned.stream().filter(misses::isConfirmed).toList();
        passed = planned.stream()
                .filter(probe -> !missed.contains(probe) || passed.contains(probe))
                .filter(probe -> !misses.isConfirmed(probe))
                .toList();
    }

    public List<Probe> passed() {
        return passed;
    }

    public List<Probe> failed() {
        return failed;
    }
}
