package io.gantry.control.services.cloudformation.controller;

import io.gantry.control.services.cloudformation.core.ProgressCommands.FinishPhase;
import io.gantry.control.services.cloudformation.core.ProgressCommands.Outputs;
import io.gantry.control.services.cloudformation.core.ResourceRow;
import io.gantry.control.services.cloudformation.core.StackRow;
import io.gantry.control.services.cloudformation.core.StackState;
import io.gantry.control.services.cloudformation.core.Status;
import io.gantry.control.services.cloudformation.deployment.OutputValue;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.TreeMap;
import java.util.stream.Stream;

/** Ends a phase, after evaluating the outputs if the template was applied. */
record PhaseFinisher(PhaseRun run) {
    /** Returns whether the phase has ended. */
    boolean finish() {
        StackRow stack = run.stack();
        boolean applied = stack.status().phase() == Status.Phase.APPLY
                && StackState.resources(run.state(), stack).stream()
                        .allMatch(row -> row.progress() == ResourceRow.Progress.DONE);
        Outputs outputs = null;
        String failure = null;
        try {
            outputs = applied ? outputs() : null;
        } catch (RuntimeException failed) {
            if (PhaseRun.isTransient(failed)) {
                throw failed;
            }
            failure = run.reason(failed, Stream.empty());
        }
        return run.commit(new FinishPhase(stack.key(), stack.progress().version(), outputs, failure));
    }

    private Outputs outputs() {
        List<OutputValue> values = run.template().outputs(run.lookups()).stream()
                .map(output -> new OutputValue(
                        output.key(),
                        Objects.requireNonNull(output.value()),
                        output.description(),
                        output.exportName()))
                .toList();
        Map<String, String> before =
                exports(run.documents().readList(run.stack().outputs(), OutputValue.class));
        Map<String, String> after = exports(values);
        return new Outputs(
                values.isEmpty() ? null : run.documents().write(values),
                List.copyOf(after.keySet()),
                after.keySet().stream()
                        .filter(name -> !Objects.equals(after.get(name), before.get(name)))
                        .toList());
    }

    private static Map<String, String> exports(List<OutputValue> outputs) {
        var exports = new TreeMap<String, String>();
        for (OutputValue output : outputs) {
            if (output.exportName() != null) {
                exports.put(output.exportName(), output.value());
            }
        }
        return exports;
    }
}
