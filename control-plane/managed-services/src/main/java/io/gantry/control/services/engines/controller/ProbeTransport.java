package io.gantry.control.services.engines.controller;

import io.gantry.control.kernel.state.AccountRegion;
import io.gantry.control.services.ecs.core.state.Task;
import io.gantry.control.services.engines.core.Report;
import java.time.Duration;
import java.util.concurrent.CompletableFuture;
import org.jspecify.annotations.Nullable;

/** Carries probes to the script in a member's container. */
public interface ProbeTransport {
    /**
     * A desired state.
     *
     * @param text the shell assignments of {@code DesiredState.render}
     */
    record Update(String stamp, String text) {}

    /**
     * Gives the update, if there is one, to a running task, and then reads its report. If there is none within the
     * timeout, it gives {@link Report#slow} for a task that shows signs of life, and fails otherwise. The update may
     * still arrive then.
     */
    CompletableFuture<Report> probe(AccountRegion region, Task task, @Nullable Update update, Duration timeout);
}
