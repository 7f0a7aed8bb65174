package io.gantry.control.services.ecs.core.state;

import io.gantry.common.model.WorkerId;
import java.util.Collections;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import org.jspecify.annotations.Nullable;
import software.amazon.awssdk.services.ecs.model.TaskOverride;

/**
 * The properties of a task that are fixed at placement.
 *
 * @param footprint what it has set aside on its worker
 * @param service null for a task started by itself
 * @param deployment number of the deployment that started it, 0 without service
 * @param launchType EC2, FARGATE or EXTERNAL
 * @param gpus ids of the GPUs that it has to itself, by the name of the container
 * @param loss when it is given up because nothing is heard of its worker; null for never
 * @param provision its capacity beyond the launch type; null for nothing special
 * @param attachment its network interface; null unless it uses awsvpc
 * @param launchedBy the launching principal: the user or session that ran it, encoded; null for an account's own key or
 *     a service
 */
public record TaskOrigin(
        String cluster,
        TaskDefinitionKey taskDefinition,
        WorkerId worker,
        Footprint footprint,
        @Nullable ServiceKey service,
        long deployment,
        String group,
        @Nullable String startedBy,
        String launchType,
        @Nullable TaskOverride overrides,
        boolean executeCommand,
        Map<String, List<String>> gpus,
        @Nullable DisconnectPolicy loss,
        @Nullable Provision provision,
        @Nullable InterfaceAttachment attachment,
        @Nullable String launchedBy) {
    public TaskOrigin {
        var sorted = new TreeMap<String, List<String>>();
        gpus.forEach((container, ids) -> sorted.put(container, List.copyOf(ids)));
        gpus = sorted.isEmpty() ? Map.of() : Collections.unmodifiableMap(sorted);
    }

    /** Ids of the GPUs of all its containers. */
    public List<String> gpuIds() {
        return gpus.values().stream().flatMap(List::stream).toList();
    }

    /** The same on another container instance. */
    TaskOrigin on(WorkerId other) {
        return with(other, loss);
    }

    TaskOrigin with(DisconnectPolicy next) {
        return with(worker, next);
    }

    private TaskOrigin with(WorkerId other, @Nullable DisconnectPolicy nextLoss) {
        return new TaskOrigin(
                cluster,
                taskDefinition,
                other,
                footprint,
                service,
                deployment,
                group,
                startedBy,
                launchType,
                overrides,
                executeCommand,
                gpus,
                nextLoss,
                provision,
                attachment,
                launchedBy);
    }
}
