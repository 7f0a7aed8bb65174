package io.gantry.control.services.ecs.agent.telemetry;

import io.gantry.common.model.Reasons;
import io.gantry.common.model.WorkerId;
import io.gantry.control.kernel.log.CommandLog;
import io.gantry.control.kernel.state.AccountRegion;
import io.gantry.control.kernel.state.State;
import io.gantry.control.live.LiveStore.MachineHealth;
import io.gantry.control.live.LiveStore.PartHealth;
import io.gantry.control.services.ecs.core.command.SetImpairment;
import io.gantry.control.services.ecs.core.state.ClusterState;
import io.gantry.control.services.ecs.core.state.Impairment;
import io.gantry.control.services.ecs.core.state.Worker;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import org.jspecify.annotations.Nullable;

/**
 * Submits a command when the status that an agent reports for its container runtime differs from the state. Agents
 * repeat their status, so a report that is ignored or lost is made up for. Thread-safe.
 */
final class ImpairmentReporter {
    /** A worker that keeps failing and recovering causes two log entries in this time. */
    private static final long MIN_IMPAIRED_MILLIS = 15_000;

    private static final int MAX_REASON_LENGTH = 200;

    private final CommandLog commands;
    private final Set<WorkerId> inFlight = ConcurrentHashMap.newKeySet();

    ImpairmentReporter(CommandLog commands) {
        this.commands = commands;
    }

    void report(State root, AccountRegion region, WorkerId id, MachineHealth health) {
        Worker worker = ClusterState.of(root.in(region)).workers().get(id);
        if (worker == null || worker.status() == Worker.Status.INACTIVE) {
            return;
        }
        SetImpairment change = health.parts().stream()
                .filter(part -> part.type().equals("CONTAINER_RUNTIME"))
                .findFirst()
                .map(part -> change(worker, part, health.atMillis()))
                .orElse(null);
        if (change != null && inFlight.add(id)) {
            CommandLog log = ClusterState.of(root).isHome(region) ? commands : commands.within(region);
            var _ = log.submit(change).whenComplete((_, _) -> inFlight.remove(id));
        }
    }

    private static @Nullable SetImpairment change(Worker worker, PartHealth part, long nowMillis) {
        Impairment known = worker.impairment();
        // This node's clock may be far behind the log's.
        if (known != null && Math.abs(nowMillis - known.sinceMillis()) < MIN_IMPAIRED_MILLIS) {
            return null;
        }
        return switch (part.status()) {
            case "OK" -> known == null ? null : new SetImpairment(worker.id(), null);
            case "IMPAIRED" -> {
                String reason = reason(part.reason());
                yield known != null && known.reason().equals(reason) ? null : new SetImpairment(worker.id(), reason);
            }
            default -> null;
        };
    }

    private static String reason(@Nullable String reported) {
        return reported == null || reported.isBlank()
                ? "its container runtime fails the agent's health check"
                : Reasons.truncate(reported, MAX_REASON_LENGTH);
    }
}
