package io.gantry.launcher.lab;

import io.gantry.launcher.lab.fault.FaultKind;
import io.gantry.launcher.lab.inject.CpuPressure;
import io.gantry.launcher.lab.inject.CutPath;
import io.gantry.launcher.lab.inject.DegradePath;
import io.gantry.launcher.lab.inject.MemoryPressure;
import io.gantry.launcher.lab.kinds.KillTask;
import io.gantry.launcher.lab.kinds.LoseWorker;
import io.gantry.launcher.lab.kinds.LoseZone;
import io.gantry.launcher.lab.kinds.SpotInterruption;
import java.util.List;

/** The only list of the kinds of faults. */
final class FaultKinds {
    static final List<FaultKind> ALL = List.of(
            new KillTask(),
            new LoseWorker(),
            new LoseZone(),
            new SpotInterruption(),
            new CutPath(),
            new DegradePath(),
            new CpuPressure(),
            new MemoryPressure());

    private FaultKinds() {}
}
