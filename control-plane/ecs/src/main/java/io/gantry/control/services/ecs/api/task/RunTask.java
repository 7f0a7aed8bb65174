package io.gantry.control.services.ecs.api.task;

import io.gantry.common.model.WorkerId;
import io.gantry.control.aws.JsonForm;
import io.gantry.control.kernel.state.Token;
import io.gantry.control.services.ecs.api.common.ApiContext;
import io.gantry.control.services.ecs.api.common.ApiErrors;
import io.gantry.control.services.ecs.api.common.CapacityChoice;
import io.gantry.control.services.ecs.api.common.EcsArns;
import io.gantry.control.services.ecs.api.common.EcsRequest;
import io.gantry.control.services.ecs.api.common.FallbackRules;
import io.gantry.control.services.ecs.api.common.JobRules;
import io.gantry.control.services.ecs.api.common.Refs;
import io.gantry.control.services.ecs.api.common.Tokens;
import io.gantry.control.services.ecs.core.capacity.Capacity;
import io.gantry.control.services.ecs.core.capacity.Platform;
import io.gantry.control.services.ecs.core.capacity.Split;
import io.gantry.control.services.ecs.core.command.TaskCommand.Launch;
import io.gantry.control.services.ecs.core.command.TaskCommand.Newcomer;
import io.gantry.control.services.ecs.core.reconcile.Launches;
import io.gantry.control.services.ecs.core.schedule.Constraints;
import io.gantry.control.services.ecs.core.schedule.Demand;
import io.gantry.control.services.ecs.core.schedule.Preference;
import io.gantry.control.services.ecs.core.schedule.Refusal;
import io.gantry.control.services.ecs.core.schedule.SplitPlan;
import io.gantry.control.services.ecs.core.state.Cluster;
import io.gantry.control.services.ecs.core.state.ClusterState;
import io.gantry.control.services.ecs.core.state.GantryTag;
import io.gantry.control.services.ecs.core.state.Job;
import io.gantry.control.services.ecs.core.state.Provision;
import io.gantry.control.services.ecs.core.state.TaskDefinitionRow;
import java.util.Comparator;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;
import software.amazon.awssdk.services.ecs.model.Failure;
import software.amazon.awssdk.services.ecs.model.RunTaskRequest;
import software.amazon.awssdk.services.ecs.model.RunTaskResponse;

/**
 * Handles one RunTask call. The node that receives it plans and proposes; placements whose resources were taken
 * meanwhile are rejected at apply, and planned again.
 */
final class RunTask {
    private static final int MAX_ROUNDS = 4;

    /** Only the container instances that came closest to fitting are reported. */
    private static final int MAX_FAILURES = 100;

    private final ApiContext context;
    private final EcsRequest log;
    private final RunTaskRequest request;
    private final ClusterState initialState;
    private final String cluster;
    private final TaskDefinitionRow definition;
    private final CapacityChoice capacity;
    private final Launch launch;
    private final TaskStarter starter;
    private final Job.@Nullable Ask job;
    private Map<WorkerId, Refusal> refusals = Map.of();
    private List<Failure> empty = List.of();

    /** Checks the request against a state. */
    RunTask(ApiContext context, EcsRequest log, ClusterState state, RunTaskRequest request) {
        this.context = context;
        this.log = log;
        this.request = request;
        this.initialState = state;
        RunTaskRules.checkBefore(request);
        var refs = new Refs(EcsArns.of(state));
        Cluster found = refs.cluster(state, request.cluster());
        this.cluster = found.name();
        this.definition = refs.activeDefinition(state, request.taskDefinition());
        this.capacity = RunTaskRules.capacity(request, found, definition);
        FallbackRules.check(request.tags(), GantryTag.Place.TASK, capacity, found);
        this.launch = RunTaskRules.launch(state, request, cluster, definition, capacity, log.hostRights())
                .by(log.launchedBy());
        this.job = JobRules.ask(request, definition, launch, JobRules.scalesOut(state, capacity));
        Token given = Tokens.of("RunTask", cluster, request.clientToken(), 64);
        this.starter = new TaskStarter(
                context,
                log,
                cluster,
                definition,
                launch,
                given == null ? log.call() : given,
                JsonForm.fingerprint(request));
    }

    RunTaskResponse run() {
        if (starter.isRepetition(initialState)) {
            return response(false);
        }
        int count = Objects.requireNonNullElse(request.count(), 1);
        var preemption = new RunTaskPreemption(context, log, cluster, launch);
        ClusterState state = initialState;
        int rounds = 0;
        while (rounds < MAX_ROUNDS && starter.count() < count) {
            int missing = count - starter.count();
            SplitPlan plan = plan(state, missing);
            preemption.preempt(state, plan);
            if (plan.places().isEmpty() && !mayWait()) {
                if (!preemption.await()) {
                    break;
                }
            } else if (propose(plan, state, missing)) {
                rounds++;
            } else {
                break;
            }
            state = log.state();
        }
        return response(true);
    }

    /** Proposes a plan; returns whether another round may place the remaining tasks. */
    private boolean propose(SplitPlan plan, ClusterState state, int count) {
        if (job == null) {
            return starter.propose(plan.places(), this::provision).own();
        }
        Split split = split(state);
        List<Newcomer> newcomers =
                JobRules.newcomers(job, plan, split == null ? null : split.next(count), this::newcomer);
        return !newcomers.isEmpty() && starter.propose(job, newcomers);
    }

    private Newcomer newcomer(JobRules.Spot spot) {
        return spot.taking(
                context.ids().task(), Launches.containers(definition, context.ids()), provision(spot.provider()));
    }

    private boolean mayWait() {
        return job != null && job.terms().mayWait();
    }

    private SplitPlan plan(ClusterState state, int count) {
        var demand = new Demand(
                cluster,
                launch.footprint(),
                count,
                launch.group(),
                Constraints.all(definition.definition(), request.placementConstraints()),
                request.placementStrategy(),
                Capacity.of(capacity.launchType(), null),
                Preference.of(launch.tags(), state.clusters().get(cluster)));
        SplitPlan plan = SplitPlan.of(state, demand, split(state), context.random());
        if (plan.places().isEmpty() && plan.refusals().isEmpty() && starter.count() == 0) {
            rejectWithoutInstances();
        }
        empty = RunTaskFailures.empty(EcsArns.of(state), plan.empty());
        Map<WorkerId, Refusal> found = new LinkedHashMap<>();
        plan.refusals().forEach(refusal -> found.put(refusal.worker(), refusal));
        refusals = found;
        return plan;
    }

    /** Counts the tasks already started, so that all tasks of the request keep the ratio. */
    private @Nullable Split split(ClusterState state) {
        return capacity.strategy().isEmpty() ? null : Split.of(capacity.strategy(), starter.tasks(state));
    }

    /**
     * Rejects a request without container instances, unless it may wait or uses Fargate, whose instances are not the
     * cluster's.
     */
    private void rejectWithoutInstances() {
        if (!capacity.isFargate() && !mayWait()) {
            throw ApiErrors.invalid("No Container Instances were found in your "
                    + (capacity.strategy().isEmpty() ? "cluster." : "capacity provider."));
        }
    }

    private @Nullable Provision provision(@Nullable String provider) {
        String platform = Platform.of(capacity.launchType(), request.platformVersion());
        return provider == null && platform == null ? null : new Provision(provider, platform, false);
    }

    private RunTaskResponse response(boolean first) {
        ClusterState state = log.state();
        return RunTaskResponse.builder()
                .tasks(starter.described(state))
                .failures(first ? failures(state) : List.of())
                .build();
    }

    private List<Failure> failures(ClusterState state) {
        if (starter.count() >= Objects.requireNonNullElse(request.count(), 1)) {
            return List.of();
        }
        EcsArns names = EcsArns.of(state);
        if (refusals.isEmpty() && empty.isEmpty() && capacity.isFargate()) {
            return List.of(RunTaskFailures.noFargate(state, definition.key()));
        }
        Stream<Failure> instances = refusals.values().stream()
                .sorted(Comparator.comparing(Refusal::reason).reversed())
                .limit(MAX_FAILURES)
                .map(each -> RunTaskFailures.of(names, cluster, each));
        return Stream.concat(instances, empty.stream()).toList();
    }
}
