package io.gantry.launcher.lab.inject;

import io.gantry.launcher.lab.fault.Environment;
import io.gantry.launcher.lab.fault.Fault;
import io.gantry.launcher.lab.fault.FaultKind;
import io.gantry.launcher.lab.file.Fields;
import io.gantry.launcher.text.Failure;
import java.util.Map;
import java.util.Objects;

/** A share of the memory limit of a service's tasks is taken from them. */
public final class MemoryPressure implements FaultKind {
    private static final double DEFAULT_PERCENT = 80;

    @Override
    public String name() {
        return "memory-pressure";
    }

    @Override
    public Fault parse(Fields fields) {
        double percent = Objects.requireNonNullElse(fields.percent("memory"), DEFAULT_PERCENT);
        if (percent < 1) {
            throw fields.invalid("memory", "must be at least 1%");
        }
        return PressureFault.parse(fields, Stressor.MEMORY, cgroups -> Math.round(limit(cgroups) * percent / 100));
    }

    private static long limit(Cgroups cgroups) {
        return cgroups.memoryLimit()
                .orElseThrow(
                        () -> new Failure("This fault needs a memory limit: set memory on the task or the container."));
    }

    @Override
    public void heal(Environment environment, Map<String, String> entry) {
        TaskFollower.stop(entry);
    }
}
