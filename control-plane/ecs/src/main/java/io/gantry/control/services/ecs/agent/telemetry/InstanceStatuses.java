package io.gantry.control.services.ecs.agent.telemetry;

import io.gantry.common.acs.TcsMessage.InstanceStatus;
import io.gantry.control.live.LiveStore.MachineHealth;
import io.gantry.control.live.LiveStore.PartHealth;
import java.util.List;
import java.util.Locale;
import org.jspecify.annotations.Nullable;

/** Converts the instance statuses that agents report to the types and statuses of the API. */
final class InstanceStatuses {

    private InstanceStatuses() {}

    static MachineHealth health(List<InstanceStatus> reported, long nowMillis) {
        return new MachineHealth(reported.stream().map(InstanceStatuses::part).toList(), nowMillis);
    }

    private static PartHealth part(InstanceStatus reported) {
        return new PartHealth(
                type(reported.type()),
                status(reported.status()),
                reported.statusReason(),
                millis(reported.lastUpdated()),
                millis(reported.lastStatusChange()));
    }

    /** Agents write ContainerRuntime where the API has CONTAINER_RUNTIME. */
    private static String type(@Nullable String reported) {
        return reported == null
                ? "UNKNOWN"
                : reported.replaceAll("(?<=[a-z0-9])(?=[A-Z])", "_").toUpperCase(Locale.ROOT);
    }

    private static String status(@Nullable String reported) {
        return switch (reported) {
            case "OK", "IMPAIRED", "INITIALIZING" -> reported;
            case null, default -> "INSUFFICIENT_DATA";
        };
    }

    private static long millis(@Nullable Double seconds) {
        return seconds == null ? 0 : Math.round(seconds * 1_000);
    }
}
