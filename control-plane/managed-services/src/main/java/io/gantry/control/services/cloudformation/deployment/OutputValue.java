package io.gantry.control.services.cloudformation.deployment;

import io.gantry.control.kernel.state.View;
import io.gantry.control.services.cloudformation.core.Exports;
import io.gantry.control.services.cloudformation.core.StackRow;
import io.gantry.control.services.cloudformation.core.StackState;
import org.jspecify.annotations.Nullable;

/** An output of a deployed stack. */
public record OutputValue(
        String key,
        String value,
        @Nullable String description,
        @Nullable String exportName) {
    /** The value of an export; null if there is none. */
    public static @Nullable String exported(View state, StackDocuments documents, String name) {
        Exports.ExportRow export = state.get(Exports.EXPORTS, name);
        StackRow stack = export == null ? null : state.get(StackState.STACKS, export.stack());
        return stack == null
                ? null
                : documents.readList(stack.outputs(), OutputValue.class).stream()
                        .filter(output -> name.equals(output.exportName()))
                        .map(OutputValue::value)
                        .findFirst()
                        .orElse(null);
    }
}
