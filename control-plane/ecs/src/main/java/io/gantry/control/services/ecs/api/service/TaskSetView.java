package io.gantry.control.services.ecs.api.service;

import io.gantry.common.check.Check;
import io.gantry.control.services.ecs.api.common.EcsArns;
import io.gantry.control.services.ecs.api.common.Views;
import io.gantry.control.services.ecs.core.capacity.Capacity;
import io.gantry.control.services.ecs.core.capacity.Platform;
import io.gantry.control.services.ecs.core.state.Deployment;
import io.gantry.control.services.ecs.core.state.ServiceKey;
import io.gantry.control.services.ecs.core.state.TaskSet;
import java.util.ArrayList;
import java.util.List;
import software.amazon.awssdk.services.ecs.model.StabilityStatus;

/** Task sets as ECS describes them. */
final class TaskSetView {
    private final EcsArns names;

    TaskSetView(EcsArns names) {
        this.names = names;
    }

    software.amazon.awssdk.services.ecs.model.TaskSet of(ServiceKey service, Deployment deployment, boolean tagged) {
        TaskSet set = Check.present(deployment.set(), deployment.id());
        return named(set.spec().toBuilder(), service, deployment.number())
                .status(set.status().name())
                .taskDefinition(names.taskDefinition(deployment.taskDefinition()))
                .computedDesiredCount(deployment.desired())
                .pendingCount(deployment.pending())
                .runningCount(deployment.running())
                .createdAt(Views.time(deployment.createdAtMillis()))
                .updatedAt(Views.time(deployment.updatedAtMillis()))
                .platformVersion(Platform.of(launchType(set), set.spec().platformVersion()))
                .loadBalancers(new ArrayList<>(set.spec().loadBalancers()))
                .serviceRegistries(new ArrayList<>(set.spec().serviceRegistries()))
                .stabilityStatus(set.steady() ? StabilityStatus.STEADY_STATE : StabilityStatus.STABILIZING)
                .stabilityStatusAt(Views.time(set.stabilityAtMillis()))
                .tags(tagged ? set.tags() : List.of())
                .build();
    }

    /** Describes a task set that was removed before the response to its deletion. */
    software.amazon.awssdk.services.ecs.model.TaskSet gone(ServiceKey service, long number) {
        return named(software.amazon.awssdk.services.ecs.model.TaskSet.builder(), service, number)
                .status(TaskSet.Status.DRAINING.name())
                .computedDesiredCount(0)
                .pendingCount(0)
                .runningCount(0)
                .build();
    }

    private software.amazon.awssdk.services.ecs.model.TaskSet.Builder named(
            software.amazon.awssdk.services.ecs.model.TaskSet.Builder builder, ServiceKey service, long number) {
        return builder.id("ecs-svc/" + number)
                .taskSetArn(names.taskSet(service, number))
                .serviceArn(names.service(service))
                .clusterArn(names.cluster(service.cluster()));
    }

    private static String launchType(TaskSet set) {
        var strategy = set.spec().capacityProviderStrategy();
        return strategy.isEmpty()
                ? String.valueOf(set.spec().launchTypeAsString())
                : Capacity.launchTypeOf(strategy.getFirst().capacityProvider());
    }
}
