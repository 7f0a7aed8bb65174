package io.gantry.launcher.lab;

import io.gantry.launcher.lab.fault.FaultKind;
import java.util.List;

/** The only list of the kinds of faults. */
final class FaultKinds {
    static final List<FaultKind> ALL = List.of();

    private FaultKinds() {}
}
