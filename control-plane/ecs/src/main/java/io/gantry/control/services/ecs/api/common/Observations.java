package io.gantry.control.services.ecs.api.common;

import io.gantry.control.kernel.state.AccountRegion;
import io.gantry.control.services.ecs.core.command.TaskCommand.Observation;
import java.util.concurrent.CompletableFuture;

/** Where reports on tasks go; many reports may share one command. */
public interface Observations {

    /** Completes once the report is committed, or exceptionally if it may be lost. */
    CompletableFuture<Void> report(Observation observation);

    /** Where reports on tasks of another region or account go. */
    Observations in(AccountRegion namespace);
}
