package io.gantry.control.services.ecs.api;

import io.gantry.control.kernel.log.CommandLog;
import io.gantry.control.kernel.state.AccountRegion;
import io.gantry.control.services.ecs.api.common.Observations;
import io.gantry.control.services.ecs.core.command.TaskCommand.Observation;
import io.gantry.control.services.ecs.core.command.TaskCommand.ObserveTasks;
import java.util.List;
import java.util.concurrent.CompletableFuture;

/** Puts each report into a command of its own. */
public record SingleReports(CommandLog log) implements Observations {

    @Override
    public CompletableFuture<Void> report(Observation observation) {
        return log.submit(new ObserveTasks(List.of(observation))).thenApply(_ -> null);
    }

    @Override
    public Observations in(AccountRegion namespace) {
        return new SingleReports(log.within(namespace));
    }
}
