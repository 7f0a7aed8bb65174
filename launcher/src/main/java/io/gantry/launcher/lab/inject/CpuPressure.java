package io.gantry.launcher.lab.inject;

import io.gantry.launcher.lab.fault.Environment;
import io.gantry.launcher.lab.fault.Fault;
import io.gantry.launcher.lab.fault.FaultKind;
import io.gantry.launcher.lab.file.Fields;
import java.util.Map;
import java.util.Objects;

/** Busy processes compete with a service's tasks for their CPU. */
public final class CpuPressure implements FaultKind {
    private static final int MAX_PROCESSES = 256;

    @Override
    public String name() {
        return "cpu-pressure";
    }

    @Override
    public Fault parse(Fields fields) {
        int processes = Objects.requireNonNullElse(
                fields.integer("processes", 1, MAX_PROCESSES),
                Runtime.getRuntime().availableProcessors());
        return PressureFault.parse(fields, Stressor.CPU, _ -> processes);
    }

    @Override
    public void heal(Environment environment, Map<String, String> entry) {
        TaskFollower.stop(entry);
    }
}
