package io.gantry.control.services.ecs.api.task;

import io.gantry.common.model.WorkerId;
import io.gantry.control.aws.JsonForm;
import io.gantry.control.services.ecs.api.common.ApiContext;
import io.gantry.control.services.ecs.api.common.ApiErrors;
import io.gantry.control.services.ecs.api.common.CapacityChoice;
import io.gantry.control.services.ecs.api.common.EcsArns;
import io.gantry.control.services.ecs.api.common.EcsRequest;
import io.gantry.control.services.ecs.api.common.FallbackRules;
import io.gantry.control.services.ecs.api.common.JobRules;
import io.gantry.control.services.ecs.api.common.Refs;
import io.gantry.control.services.ecs.api.common.Views;
import io.gantry.control.services.ecs.api.instance.ContainerInstances;
import io.gantry.control.services.ecs.core.capacity.Capacity;
import io.gantry.control.services.ecs.core.command.TaskCommand.Launch;
import io.gantry.control.services.ecs.core.schedule.Constraints;
import io.gantry.control.services.ecs.core.schedule.Demand;
import io.gantry.control.services.ecs.core.schedule.Plan;
import io.gantry.control.services.ecs.core.schedule.Planner;
import io.gantry.control.services.ecs.core.schedule.Preference;
import io.gantry.control.services.ecs.core.schedule.Refusal;
import io.gantry.control.services.ecs.core.state.Cluster;
import io.gantry.control.services.ecs.core.state.ClusterState;
import io.gantry.control.services.ecs.core.state.GantryTag;
import io.gantry.control.services.ecs.core.state.TaskDefinitionRow;
import io.gantry.control.services.ecs.core.state.Worker;
import java.util.ArrayList;
import java.util.List;
import software.amazon.awssdk.services.ecs.model.Failure;
import software.amazon.awssdk.services.ecs.model.RunTaskRequest;
import software.amazon.awssdk.services.ecs.model.StartTaskRequest;
import software.amazon.awssdk.services.ecs.model.StartTaskResponse;

/**
 * Handles one StartTask call, whose caller chooses the container instances. They must meet the task definition's
 * requirements and constraints; placement strategies do not apply.
 */
final class StartTask {
    private static final int MAX_ROUNDS = 4;
    private static final int MAX_INSTANCES = 10;
    private static final int MAX_STARTED_BY_LENGTH = 36;

    private final EcsRequest log;
    private final StartTaskRequest request;
    private final ClusterState initialState;
    private final String cluster;
    private final TaskDefinitionRow definition;
    private final Launch launch;
    private final TaskStarter starter;
    private final List<Failure> failures = new ArrayList<>();

    /** Checks the request against a state. */
    StartTask(ApiContext context, EcsRequest log, ClusterState state, StartTaskRequest request) {
        this.log = log;
        this.request = request;
        this.initialState = state;
        checkBefore(request);
        RunTaskRequest same = asRunTask(request);
        RunTaskRules.checkBefore(same);
        var refs = new Refs(EcsArns.of(state));
        Cluster found = refs.cluster(state, request.cluster());
        this.cluster = found.name();
        this.definition = refs.activeDefinition(state, request.taskDefinition());
        CapacityChoice capacity = CapacityChoice.of(List.of());
        this.launch = RunTaskRules.launch(state, same, cluster, definition, capacity, log.hostRights())
                .by(log.launchedBy());
        JobRules.rejectJobTags(launch.tags(), "StartTask");
        FallbackRules.check(request.tags(), GantryTag.Place.TASK, capacity, found);
        this.starter =
                new TaskStarter(context, log, cluster, definition, launch, log.call(), JsonForm.fingerprint(request));
    }

    private static void checkBefore(StartTaskRequest request) {
        if (request.containerInstances().isEmpty()) {
            throw ApiErrors.invalid("Container Instances cannot be empty.");
        }
        if (request.containerInstances().size() > MAX_INSTANCES) {
            throw ApiErrors.invalid("Container Instances cannot have more than 10 elements.");
        }
        if (request.startedBy() != null && request.startedBy().length() > MAX_STARTED_BY_LENGTH) {
            throw ApiErrors.invalid("'startedBy' can have up to 36 characters.");
        }
    }

    /** The equivalent RunTask request; shared members mean the same in both. */
    private static RunTaskRequest asRunTask(StartTaskRequest request) {
        return RunTaskRequest.builder()
                .cluster(request.cluster())
                .taskDefinition(request.taskDefinition())
                .enableECSManagedTags(request.enableECSManagedTags())
                .enableExecuteCommand(request.enableExecuteCommand())
                .group(request.group())
                .networkConfiguration(request.networkConfiguration())
                .overrides(request.overrides())
                .propagateTags(request.propagateTags())
                .referenceId(request.referenceId())
                .startedBy(request.startedBy())
                .tags(request.tags())
                .volumeConfigurations(request.volumeConfigurations())
                .build();
    }

    StartTaskResponse run() {
        if (!starter.isRepetition(initialState)) {
            start(chosen());
        }
        return StartTaskResponse.builder()
                .tasks(starter.described(log.state()))
                .failures(failures)
                .build();
    }

    /** The requested container instances that exist; the others become failures. */
    private List<WorkerId> chosen() {
        EcsArns names = EcsArns.of(initialState);
        var refs = new Refs(names);
        var chosen = new ArrayList<WorkerId>();
        for (String given : request.containerInstances()) {
            Worker worker = ContainerInstances.find(initialState, refs.instance(cluster, given), cluster);
            if (worker == null) {
                String id = refs.instanceId(cluster, given);
                failures.add(Views.missing(names.instance(cluster, id)));
            } else {
                chosen.add(worker.id());
            }
        }
        return chosen;
    }

    private void start(List<WorkerId> chosen) {
        List<WorkerId> left = chosen;
        for (int round = 0; round < MAX_ROUNDS && !left.isEmpty(); round++) {
            Plan plan = Planner.at(round == 0 ? initialState : log.state(), demand(left.size()), left);
            plan.refusals().forEach(this::fail);
            if (plan.places().isEmpty()) {
                return;
            }
            TaskStarter.Outcome outcome = starter.propose(plan.places());
            left = outcome.own() ? outcome.refused() : List.of();
        }
        left.forEach(worker -> fail(new Refusal(worker, Refusal.Reason.INACTIVE)));
    }

    private Demand demand(int count) {
        return new Demand(
                cluster,
                launch.footprint(),
                count,
                launch.group(),
                Constraints.all(definition.definition(), List.of()),
                List.of(),
                Capacity.of(launch.launchType(), null),
                Preference.of(launch.tags(), initialState.clusters().get(cluster)));
    }

    private void fail(Refusal refusal) {
        failures.add(Failure.builder()
                .arn(EcsArns.of(initialState).instance(cluster, refusal.worker()))
                .reason(refusal.reason().code())
                .detail(refusal.reason().detail())
                .build());
    }
}
