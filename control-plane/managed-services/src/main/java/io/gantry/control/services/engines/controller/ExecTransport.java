package io.gantry.control.services.engines.controller;

import io.gantry.control.kernel.state.AccountRegion;
import io.gantry.control.services.ecs.core.state.Task;
import io.gantry.control.services.ecs.stream.TaskCommands;
import io.gantry.control.services.engines.core.Report;
import io.gantry.control.services.engines.plan.DesiredState;
import java.time.Duration;
import java.util.concurrent.CompletableFuture;
import org.jspecify.annotations.Nullable;

/** Probes through the exec streams of workers. */
public record ExecTransport(TaskCommands commands) implements ProbeTransport {
    @Override
    public CompletableFuture<Report> probe(AccountRegion region, Task task, @Nullable Update update, Duration timeout) {
        return commands.run(
                        region,
                        task,
                        update == null ? DesiredState.command("probe") : DesiredState.command("probe", update.stamp()),
                        update == null ? "" : update.text(),
                        timeout)
                .thenApply(Report::parse);
    }
}
