package io.gantry.launcher.lab;

import io.gantry.launcher.lab.fault.Fault;
import io.gantry.launcher.lab.kinds.FaultKind;
import io.gantry.launcher.lab.load.Load;
import java.net.URI;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import org.jspecify.annotations.Nullable;

/**
 * A validated experiment file.
 *
 * @param url null to load the balancer of the service
 * @param path what is appended to the balancer's URL
 * @param faults in the order of their starts
 * @param limits in each measure's unit
 */
record Experiment(
        String name,
        @Nullable String cluster,
        @Nullable String service,
        @Nullable URI url,
        String path,
        Load load,
        List<Scheduled> faults,
        Map<Measure, Double> limits) {

    /** A fault and its time; the duration is zero for a fault that happens in an instant. */
    record Scheduled(FaultKind kind, Fault fault, Duration at, Duration duration) {
        Duration end() {
            return at.plus(duration);
        }
    }
}
