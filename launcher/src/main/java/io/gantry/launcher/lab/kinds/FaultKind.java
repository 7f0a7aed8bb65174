package io.gantry.launcher.lab.kinds;

import io.gantry.launcher.lab.fault.Fault;
import io.gantry.launcher.lab.file.Fields;
import java.util.List;
import java.util.function.Function;

/**
 * A kind of fault in an experiment file.
 *
 * @param name the value of the key {@code kind}
 * @param hasDuration whether it takes the key {@code duration}
 * @param parser reads the keys other than {@code kind}, {@code at} and {@code duration}, without side effects
 */
public record FaultKind(String name, boolean hasDuration, Function<Fields, Fault> parser) {
    /** The only list of the kinds. */
    public static final List<FaultKind> ALL = List.of(
            new FaultKind("kill-task", false, KillTask::parse),
            new FaultKind("lose-worker", true, fields -> WorkerFault.loss(fields, false)),
            new FaultKind("lose-zone", true, fields -> WorkerFault.loss(fields, true)),
            new FaultKind("spot-interruption", true, WorkerFault::interruption),
            new FaultKind("cut-path", true, PathFault::cut),
            new FaultKind("degrade-path", true, PathFault::degradation),
            new FaultKind("cpu-pressure", true, PressureFault::cpu),
            new FaultKind("memory-pressure", true, PressureFault::memory),
            new FaultKind("fis-template", false, FisTemplate::parse));
}
