package io.gantry.control.services.engines.plan;

import io.gantry.common.model.ManagedTasks;
import io.gantry.control.services.ecs.core.state.TaskDefinitionRow;
import io.gantry.control.services.engines.core.Engine;
import io.gantry.control.services.engines.core.ServerSpec;
import java.util.Map;
import java.util.TreeMap;
import org.jspecify.annotations.Nullable;
import software.amazon.awssdk.services.ecs.model.MountPoint;
import software.amazon.awssdk.services.ecs.model.RegisterTaskDefinitionRequest;
import software.amazon.awssdk.services.ecs.model.SystemControl;
import software.amazon.awssdk.services.ecs.model.Volume;

/** Describes the task definition of a server. */
final class EngineTasks {
    static final String VOLUME = "data";
    private static final String DIGEST_LABEL = "gantry.settings";
    private static final String SMALL_LABEL = "gantry.small";
    private static final int STOP_SECONDS = 600;
    private static final int SMALL_CPU_UNITS = 64;

    private EngineTasks() {}

    /** Whether a definition has a spec's settings. A new script or image takes effect with the next reboot. */
    static boolean matches(@Nullable TaskDefinitionRow row, ServerSpec spec) {
        return row != null
                && digest(spec)
                        .equals(row.definition()
                                .containerDefinitions()
                                .getFirst()
                                .dockerLabels()
                                .get(DIGEST_LABEL));
    }

    /** Whether it is the definition of a small standby. */
    static boolean isSmall(@Nullable TaskDefinitionRow row) {
        return row != null
                && row.definition()
                        .containerDefinitions()
                        .getFirst()
                        .dockerLabels()
                        .containsKey(SMALL_LABEL);
    }

    /** What an engine needs to follow a primary. Its tables of connections and locks grow with the class. */
    private static int smallMib(ServerSpec spec) {
        int needed = spec.version().engine() == Engine.POSTGRES ? 128 : 256;
        int full = spec.size().memoryMib();
        return Math.min(full, Math.max(needed, full / 128));
    }

    private static String digest(ServerSpec spec) {
        return ServerSpec.digest(
                spec.size().cpuUnits(),
                spec.size().memoryMib(),
                spec.intent().restarts(),
                String.valueOf(spec.logGroup()));
    }

    /**
     * Takes the operator's image, if there is one. There is no health check, which could interrupt a crash recovery.
     *
     * @param small whether it reserves little, and has small buffers. Its files may still be cached up to the full size
     */
    static RegisterTaskDefinitionRequest definition(
            ServerSpec spec, @Nullable String image, String region, boolean small) {
        Engine engine = spec.version().engine();
        var variables = new TreeMap<>(Map.of(
                "GANTRY_SCRIPT", EngineFiles.script(engine), "GANTRY_ENGINE", engine.id(), "GANTRY_SERVER", spec.id()));
        // A new server and each reboot take the newest image.
        variables.put(
                ManagedTasks.IMAGE_REFRESH, spec.id() + '/' + spec.intent().restarts());
        if (small) {
            variables.put("GANTRY_BUFFER_MIB", Integer.toString(smallMib(spec) / 4));
        }
        var container = spec.version()
                .container(image, variables)
                .user(engine == Engine.POSTGRES ? "0" : "999:999")
                .entryPoint(DesiredState.command())
                .command("supervise")
                .dockerLabels(Map.of(DIGEST_LABEL, digest(spec)))
                .cpu(spec.size().cpuUnits())
                .linuxParameters(linux -> linux.sharedMemorySize(spec.size().memoryMib() / 2))
                .systemControls(SystemControl.builder()
                        .namespace("net.ipv4.tcp_keepalive_time")
                        .value("120")
                        .build())
                .mountPoints(MountPoint.builder()
                        .sourceVolume(VOLUME)
                        .containerPath("/data")
                        .build())
                .restartPolicy(policy -> policy.enabled(true).restartAttemptPeriod(60))
                .stopTimeout(STOP_SECONDS);
        if (small) {
            container
                    .dockerLabels(Map.of(DIGEST_LABEL, digest(spec), SMALL_LABEL, "true"))
                    .cpu(Math.min(SMALL_CPU_UNITS, spec.size().cpuUnits()))
                    .memory(spec.size().memoryMib())
                    .memoryReservation(smallMib(spec));
        }
        String group = spec.logGroup();
        if (group != null) {
            container.logConfiguration(logs -> logs.logDriver("awslogs")
                    .options(Map.of(
                            "awslogs-group",
                            group,
                            "awslogs-region",
                            region,
                            "awslogs-create-group",
                            "true",
                            "awslogs-stream-prefix",
                            spec.id(),
                            "mode",
                            "non-blocking")));
        }
        return RegisterTaskDefinitionRequest.builder()
                .family(spec.id())
                .networkMode("awsvpc")
                .memory(small ? null : Integer.toString(spec.size().memoryMib()))
                .containerDefinitions(container.build())
                .volumes(Volume.builder().name(VOLUME).configuredAtLaunch(true).build())
                .build();
    }
}
