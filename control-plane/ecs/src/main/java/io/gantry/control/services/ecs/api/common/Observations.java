package io.gantry.control.services.ecs.api.common;

import io.gantry.control.kernel.state.AccountRegion;
import io.gantry.control.services.ecs.core.command.TaskCommand.Observation;
import java.util.concurrent.CompletableFuture;

/** Submits agents' reports on tasks; many reports may share one command. */
public interface Observations {

    /** Completes once the report is committed, or exceptionally if it may be lost. */
    CompletableFuture<Void> report(Observation observation);

    /** The same for tasks of another account or region. */
    Observations in(AccountRegion namespace);
}
