package io.gantry.control.kernel.log;

import io.gantry.control.kernel.resource.ModelPatch;
import io.gantry.control.kernel.resource.ResourceCommands.PatchResource;
import io.gantry.control.kernel.resource.ResourceCommands.PutResource;
import io.gantry.control.kernel.state.Command;
import io.gantry.control.kernel.state.Reply;
import io.gantry.control.kernel.state.State;
import java.util.concurrent.CompletableFuture;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/**
 * A log that proposes each {@link PutResource} with long lists as a {@link PatchResource}, so that an entry does not
 * grow with the history of a resource.
 */
public final class PatchingLog implements CommandLog {
    private final CommandLog log;
    private final Supplier<State> state;

    /** The state may be stale: a row of another version is logged whole. */
    public PatchingLog(CommandLog log, Supplier<State> state) {
        this.log = log;
        this.state = state;
    }

    @Override
    public CompletableFuture<Committed> submit(Command command) {
        return log.submit(patched(command, state));
    }

    @Override
    public Reply.@Nullable Rejected admit(Command command) {
        return log.admit(command);
    }

    /** Reads the state only for a long list, because the view of another region is a copy. */
    private static Command patched(Command command, Supplier<State> state) {
        return switch (command) {
            case PutResource put
            when ModelPatch.appliesTo(put.resource().model()) -> PatchResource.replacing(put, state.get());
            case Command.Idempotent(var call, var nested) -> new Command.Idempotent(call, patched(nested, state));
            case Command.Within(var region, var nested) ->
                new Command.Within(region, patched(nested, () -> state.get().in(region)));
            case Command.Atomic(var steps) ->
                new Command.Atomic(steps.stream()
                        .map(step -> patched(step.command(), state))
                        .map(Command.Atomic.Step::new)
                        .toList());
            default -> command;
        };
    }
}
