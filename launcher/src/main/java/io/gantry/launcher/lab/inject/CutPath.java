package io.gantry.launcher.lab.inject;

import io.gantry.launcher.lab.fault.Environment;
import io.gantry.launcher.lab.fault.Fault;
import io.gantry.launcher.lab.fault.FaultKind;
import io.gantry.launcher.lab.file.Fields;
import io.gantry.worker.network.Impairment;
import java.util.Map;

/** All packets between the tasks of two services are lost. */
public final class CutPath implements FaultKind {
    @Override
    public String name() {
        return "cut-path";
    }

    @Override
    public Fault parse(Fields fields) {
        return PathFault.parse(fields, Impairment.Effect.loss(100));
    }

    @Override
    public void heal(Environment environment, Map<String, String> entry) {
        PathFault.heal(entry);
    }
}
