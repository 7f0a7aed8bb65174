package io.gantry.launcher.lab;

import io.gantry.launcher.lab.fault.FaultKind;
import io.gantry.launcher.lab.kinds.KillTask;
import io.gantry.launcher.lab.kinds.LoseWorker;
import io.gantry.launcher.lab.kinds.LoseZone;
import io.gantry.launcher.lab.kinds.SpotInterruption;
import java.util.List;

/** The only list of the kinds of faults. */
final class FaultKinds {
    static final List<FaultKind> ALL =
            List.of(new KillTask(), new LoseWorker(), new LoseZone(), new SpotInterruption());

    private FaultKinds() {}
}
