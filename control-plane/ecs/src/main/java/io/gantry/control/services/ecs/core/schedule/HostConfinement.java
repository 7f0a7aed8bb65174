package io.gantry.control.services.ecs.core.schedule;

import io.gantry.control.services.ecs.core.state.ClusterState;
import io.gantry.control.services.ecs.core.state.FargatePool;
import io.gantry.control.services.ecs.core.state.Footprint;
import io.gantry.control.services.ecs.core.state.HostGrants;
import io.gantry.control.services.ecs.core.state.ServiceKey;
import io.gantry.control.services.ecs.core.state.TaskDefinitionRow;
import io.gantry.control.services.ecs.core.state.Worker;
import software.amazon.awssdk.services.ecs.model.Compatibility;
import software.amazon.awssdk.services.ecs.model.TaskDefinition;

/**
 * Keeps the tasks of a launching principal without {@link #ACTION} from the hosts of nodes and of the Fargate pool,
 * which hold the data of others. Such a task has one of two requirements among the attributes of its footprint.
 */
public final class HostConfinement {
    public static final String ACTION = "gantry:AccessHost";

    /** The attribute in which a node says at registration whether a worker's machine has a node. */
    public static final String BESIDE_NODE = "gantry.beside-node";

    /** The capability of a worker that runs every task as a process. */
    public static final String PROCESS_ENGINE = "gantry.capability.process-engine";

    /** The requirement of a task that asks for host access. */
    static final String DEDICATED = "gantry.dedicated-worker";

    /** The requirement of any other task. */
    static final String ISOLATED = "gantry.isolating-worker";

    private HostConfinement() {}

    /** Whether a definition asks for more than Fargate gives to anybody. */
    public static boolean asksForHost(TaskDefinition definition) {
        return !HostAccessNeeds.of(definition).isEmpty()
                && !definition.compatibilities().contains(Compatibility.FARGATE);
    }

    /** The footprint of a task whose launching principal lacks the action. */
    public static Footprint confined(Footprint footprint, TaskDefinition definition) {
        String requirement = asksForHost(definition) ? DEDICATED : ISOLATED;
        return footprint.attributes().contains(requirement) ? footprint : footprint.requiring(requirement);
    }

    /** A definition with the footprint that it has in a service or daemon. */
    public static TaskDefinitionRow in(ClusterState state, ServiceKey service, TaskDefinitionRow row) {
        return HostGrants.allows(state.state(), service, row.key())
                ? row
                : new TaskDefinitionRow(
                        row.key(), row.definition(), row.tags(), confined(row.footprint(), row.definition()));
    }

    /** Whether a worker has no node and is not in the Fargate pool, like a container instance on AWS. */
    public static boolean isDedicated(Worker worker) {
        // Amazon's agent has the attribute only if it is true. Gantry's worker lacks it until its upgrade.
        String besideNode = worker.attributes()
                .getOrDefault(BESIDE_NODE, Boolean.toString(worker.attributes().containsKey(FargatePool.ATTRIBUTE)));
        return besideNode.equals("false") && !FargatePool.isProxy(worker) && !FargatePool.isOffered(worker);
    }

    /** Whether a worker can run a definition's tasks, but only for a principal with the action. */
    public static boolean isReserved(Worker worker, TaskDefinitionRow row) {
        return Fit.hasAttributes(worker, row.footprint()) && needsAction(worker, row.definition());
    }

    /** Whether a task of a definition can reach the data of others on a worker. */
    public static boolean needsAction(Worker worker, TaskDefinition definition) {
        return !(asksForHost(definition) ? isDedicated(worker) : isolates(worker));
    }

    static boolean isolates(Worker worker) {
        return !worker.attributes().containsKey(PROCESS_ENGINE) || isDedicated(worker);
    }
}
