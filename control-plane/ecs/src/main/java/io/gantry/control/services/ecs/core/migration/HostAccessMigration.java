package io.gantry.control.services.ecs.core.migration;

import io.gantry.common.model.HostAccess;
import io.gantry.control.kernel.state.FeatureLevel.Feature;
import io.gantry.control.kernel.state.Tx;
import io.gantry.control.services.ecs.core.schedule.HostAccessNeeds;
import io.gantry.control.services.ecs.core.state.EcsTables;
import io.gantry.control.services.ecs.core.state.Footprint;
import io.gantry.control.services.ecs.core.state.TaskDefinitionRow;
import java.util.Arrays;
import java.util.List;
import java.util.Map;
import java.util.stream.Stream;

/** Adds host access requirements to task definitions that feature level 1 stored without them. */
public final class HostAccessMigration {

    private HostAccessMigration() {}

    /** Runs when a worker registers, since only a worker that forbids something needs them. */
    public static void run(Tx tx, Map<String, String> workerAttributes) {
        if (!tx.has(Feature.HOST_ACCESS_REQUIREMENTS)
                || Arrays.stream(HostAccess.values())
                        .noneMatch(access -> workerAttributes.containsKey(access.attribute()))) {
            return;
        }
        for (TaskDefinitionRow row : tx.get(EcsTables.TASK_DEFINITIONS).values().toList()) {
            Footprint old = row.footprint();
            List<String> needed = HostAccessNeeds.of(row.definition());
            if (!old.attributes().containsAll(needed)) {
                List<String> attributes = Stream.concat(old.attributes().stream(), needed.stream())
                        .distinct()
                        .toList();
                var footprint = new Footprint(old.resources(), old.ports(), attributes, old.gpus(), old.network());
                tx.put(
                        EcsTables.TASK_DEFINITIONS,
                        new TaskDefinitionRow(row.key(), row.definition(), row.tags(), footprint));
            }
        }
    }
}
