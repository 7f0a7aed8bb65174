package io.gantry.control.services.ecs.api.task;

import io.gantry.control.services.ecs.api.common.EcsArns;
import io.gantry.control.services.ecs.core.schedule.Refusal;
import io.gantry.control.services.ecs.core.state.ClusterState;
import io.gantry.control.services.ecs.core.state.FargatePool;
import io.gantry.control.services.ecs.core.state.TaskDefinitionKey;
import java.util.List;
import software.amazon.awssdk.services.ecs.model.Failure;

/** Builds the {@code failures} of a RunTask response. */
final class RunTaskFailures {
    private RunTaskFailures() {}

    /** The failure for a container instance that could not take the task. */
    static Failure of(EcsArns names, String cluster, Refusal refusal) {
        return failure(
                        names.instance(cluster, refusal.worker()),
                        refusal.reason().code())
                .copy(failure -> failure.detail(refusal.reason().detail()));
    }

    /** The failures for providers without container instances. */
    static List<Failure> empty(EcsArns names, List<String> providers) {
        return providers.stream()
                .map(each -> failure(names.capacityProvider(each), "EMPTY CAPACITY PROVIDER"))
                .toList();
    }

    /** The failure when no container instance serves Fargate. */
    static Failure noFargate(ClusterState state, TaskDefinitionKey definition) {
        return failure(EcsArns.of(state).taskDefinition(definition), FargatePool.unavailable(state));
    }

    private static Failure failure(String arn, String reason) {
        return Failure.builder().arn(arn).reason(reason).build();
    }
}
