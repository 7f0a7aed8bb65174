package io.gantry.control.services.ecs.api.definition;

import io.gantry.common.model.FirelensOptions;
import io.gantry.common.model.Resources;
import io.gantry.control.services.ecs.core.state.FargateConfinement;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.function.Function;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;
import software.amazon.awssdk.services.ecs.model.ContainerDefinition;
import software.amazon.awssdk.services.ecs.model.EcsException;
import software.amazon.awssdk.services.ecs.model.EphemeralStorage;
import software.amazon.awssdk.services.ecs.model.LinuxParameters;
import software.amazon.awssdk.services.ecs.model.TaskDefinition;
import software.amazon.awssdk.services.ecs.model.Volume;

/**
 * Validates a task definition for Fargate. Unlike in ECS, its network mode may also be {@code bridge} or {@code none}.
 *
 * @see <a href="https://docs.aws.amazon.com/AmazonECS/latest/developerguide/fargate-tasks-services.html">Task
 *     definition differences for Fargate</a>
 */
public final class FargateRules {
    private static final int GIB = 1_024;
    private static final int MIN_STORAGE_GIB = 21;
    private static final int MAX_STORAGE_GIB = 200;
    private static final int MAX_TIMEOUT_SECONDS = 120;
    private static final int MIN_START_TIMEOUT_SECONDS = 2;

    /** The memory that goes with a number of CPU units. */
    private record Memory(int min, int max, int step) {
        boolean allows(int memory) {
            return memory >= min && memory <= max && (memory - min) % step == 0;
        }
    }

    private static final Map<Integer, Memory> SIZES = Map.of(
            512, new Memory(GIB, 4 * GIB, GIB),
            1_024, new Memory(2 * GIB, 8 * GIB, GIB),
            2_048, new Memory(4 * GIB, 16 * GIB, GIB),
            4_096, new Memory(8 * GIB, 30 * GIB, GIB),
            8_192, new Memory(16 * GIB, 60 * GIB, 4 * GIB),
            16_384, new Memory(32 * GIB, 120 * GIB, 8 * GIB));

    private static final List<Integer> MEMORY_AT_MIN_CPU = List.of(512, GIB, 2 * GIB);
    private static final int MIN_CPU_UNITS = 256;

    private FargateRules() {}

    /** All valid sizes, by CPU and then by memory. */
    public static List<Resources> sizes() {
        var sizes = new ArrayList<Resources>();
        MEMORY_AT_MIN_CPU.forEach(memory -> sizes.add(new Resources(MIN_CPU_UNITS, memory)));
        new TreeMap<>(SIZES).forEach((cpu, range) -> {
            for (int memory = range.min(); memory <= range.max(); memory += range.step()) {
                sizes.add(new Resources(cpu, memory));
            }
        });
        return sizes;
    }

    /** Throws for the first violation of Fargate's rules. */
    static void check(TaskDefinition definition, Function<String, EcsException> error) {
        String violation = violation(definition);
        if (violation != null) {
            throw error.apply(violation);
        }
    }

    /** Throws unless the task has one of Fargate's sizes. */
    public static void checkSize(TaskDefinition definition, Function<String, EcsException> error) {
        String violation = size(definition);
        if (violation != null) {
            throw error.apply(violation);
        }
    }

    /** Validates the size of a task's storage. It is only stored: tasks share the worker's disk. */
    static @Nullable EphemeralStorage checkStorage(
            @Nullable EphemeralStorage storage, Function<String, EcsException> error) {
        Integer size = storage == null ? null : storage.sizeInGiB();
        if (size != null && size < MIN_STORAGE_GIB) {
            throw error.apply("EphemeralStorage size should be at least " + MIN_STORAGE_GIB);
        }
        if (size != null && size > MAX_STORAGE_GIB) {
            throw error.apply("EphemeralStorage size should be at most " + MAX_STORAGE_GIB);
        }
        return storage;
    }

    /** Why tasks of the definition cannot run on Fargate; null if they can. */
    public static @Nullable String violation(TaskDefinition definition) {
        String size = size(definition);
        if (size != null) {
            return size;
        }
        if ("host".equals(definition.networkModeAsString())) {
            return "Fargate does not support network mode 'host'.";
        }
        if (definition.pidMode() != null && !"task".equals(definition.pidModeAsString())) {
            return "Fargate only supports pidMode 'task'.";
        }
        if (definition.ipcMode() != null) {
            return "Fargate does not support 'ipcMode'.";
        }
        return Stream.concat(
                        definition.volumes().stream().map(FargateRules::volumeViolation),
                        definition.containerDefinitions().stream().map(FargateRules::container))
                .filter(text -> !text.isEmpty())
                .findFirst()
                .orElse(null);
    }

    /** The validation error of a volume; empty for none. */
    private static String volumeViolation(Volume volume) {
        if (volume.dockerVolumeConfiguration() != null) {
            return volumes("dockerVolumeConfiguration");
        }
        return volume.host() != null && volume.host().sourcePath() != null ? volumes("host.sourcePath") : "";
    }

    private static @Nullable String size(TaskDefinition definition) {
        if (definition.cpu() == null) {
            return "Fargate requires that 'cpu' be defined at the task level.";
        }
        if (definition.memory() == null) {
            return "Fargate requires that 'memory' be defined at the task level.";
        }
        int cpu = Integer.parseInt(definition.cpu());
        int memory = Integer.parseInt(definition.memory());
        Memory allowed = SIZES.get(cpu);
        boolean fits =
                cpu == MIN_CPU_UNITS ? MEMORY_AT_MIN_CPU.contains(memory) : allowed != null && allowed.allows(memory);
        return fits ? null : "No Fargate configuration exists for given values.";
    }

    private static String volumes(String member) {
        return "Fargate does not support '" + member + "' of volumes.";
    }

    /** The validation error of a container; empty for none. */
    private static String container(ContainerDefinition container) {
        if (Boolean.TRUE.equals(container.privileged())) {
            return unsupported("privileged", container);
        }
        if (!container.links().isEmpty()) {
            return unsupported("links", container);
        }
        if (!container.dockerSecurityOptions().isEmpty()) {
            return unsupported("dockerSecurityOptions", container);
        }
        if (!container.resourceRequirements().isEmpty()) {
            return unsupported("resourceRequirements", container);
        }
        if (container.firelensConfiguration() != null
                && "s3".equals(container.firelensConfiguration().options().get(FirelensOptions.CONFIG_TYPE))) {
            return "Fargate launch type does not support FirelensConfiguration config file from 's3'.";
        }
        if (isBeyond(container.stopTimeout(), 0)) {
            return "Fargate supports a 'stopTimeout' of up to 120 seconds: container '" + container.name() + "'.";
        }
        if (isBeyond(container.startTimeout(), MIN_START_TIMEOUT_SECONDS)) {
            return "Fargate supports a 'startTimeout' from 2 to 120 seconds: container '" + container.name() + "'.";
        }
        String logging = FargateConfinement.logViolation(container.logConfiguration());
        if (logging != null) {
            return logging;
        }
        String parameter = linux(container.linuxParameters());
        return parameter == null ? "" : unsupported("linuxParameters." + parameter, container);
    }

    private static boolean isBeyond(@Nullable Integer seconds, int min) {
        return seconds != null && (seconds < min || seconds > MAX_TIMEOUT_SECONDS);
    }

    private static String unsupported(String member, ContainerDefinition container) {
        return "Fargate does not support '" + member + "': container '" + container.name() + "'.";
    }

    /** The parameter that Fargate does not have; null for none. */
    private static @Nullable String linux(@Nullable LinuxParameters linux) {
        if (linux == null) {
            return null;
        }
        if (!linux.devices().isEmpty()) {
            return "devices";
        }
        if (linux.sharedMemorySize() != null) {
            return "sharedMemorySize";
        }
        if (linux.maxSwap() != null || linux.swappiness() != null) {
            return "maxSwap";
        }
        boolean more = linux.capabilities() != null
                && linux.capabilities().add().stream().anyMatch(name -> !name.equals("SYS_PTRACE"));
        return more ? "capabilities.add" : null;
    }
}
