package io.gantry.control.services.ecs.agent.payload;

import io.gantry.common.acs.AcsContainer;
import io.gantry.control.kernel.state.Policy;
import io.gantry.control.services.ecs.core.state.TaskDefinitionRow;
import java.util.TreeMap;
import software.amazon.awssdk.services.ecs.model.ContainerDefinition;

/** Tells workers to run no early health checks, where the installation has AWS's timing. */
final class HealthCheckTiming {
    private HealthCheckTiming() {}

    static TaskDefinitionRow of(Policy policy, TaskDefinitionRow row) {
        if (!policy.waitsForTimers()) {
            return row;
        }
        return row.with(row.definition().toBuilder()
                .containerDefinitions(row.definition().containerDefinitions().stream()
                        .map(each -> each.healthCheck() == null ? each : labelled(each))
                        .toList())
                .build());
    }

    private static ContainerDefinition labelled(ContainerDefinition container) {
        var labels = new TreeMap<>(container.dockerLabels());
        labels.put(AcsContainer.AWS_TIMING_LABEL, "true");
        return container.toBuilder().dockerLabels(labels).build();
    }
}
