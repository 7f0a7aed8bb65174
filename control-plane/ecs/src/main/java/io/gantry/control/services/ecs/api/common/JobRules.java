package io.gantry.control.services.ecs.api.common;

import io.gantry.common.model.TaskId;
import io.gantry.common.model.WorkerId;
import io.gantry.control.services.ecs.core.command.TaskCommand.Launch;
import io.gantry.control.services.ecs.core.command.TaskCommand.Newcomer;
import io.gantry.control.services.ecs.core.schedule.Constraints;
import io.gantry.control.services.ecs.core.schedule.SplitPlan;
import io.gantry.control.services.ecs.core.schedule.SplitPlan.Place;
import io.gantry.control.services.ecs.core.state.ClusterState;
import io.gantry.control.services.ecs.core.state.Job;
import io.gantry.control.services.ecs.core.state.JobTags;
import io.gantry.control.services.ecs.core.state.Provision;
import io.gantry.control.services.ecs.core.state.Task;
import io.gantry.control.services.ecs.core.state.TaskDefinitionRow;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.function.Function;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;
import software.amazon.awssdk.services.ecs.model.ManagedScalingStatus;
import software.amazon.awssdk.services.ecs.model.RunTaskRequest;
import software.amazon.awssdk.services.ecs.model.Tag;

/** Validates the tags that make a task a job, and builds the jobs of a RunTask call. */
public final class JobRules {
    private static final String PROVISIONING_TIMEOUT = "30m";

    private JobRules() {}

    /** Whether a provider of the strategy has managed scaling, so that tasks wait for it. */
    public static boolean scalesOut(ClusterState state, CapacityChoice capacity) {
        return capacity.strategy().stream()
                .flatMap(item -> Stream.ofNullable(state.capacityProviders().get(item.capacityProvider())))
                .flatMap(provider -> Stream.ofNullable(provider.spec().autoScalingGroupProvider()))
                .anyMatch(group -> group.managedScaling().status() == ManagedScalingStatus.ENABLED);
    }

    /** Rejects job tags in an operation other than RunTask, where they would have no effect. */
    public static void rejectJobTags(List<Tag> tags, String operation) {
        tags.forEach(tag -> rejectJobTagKey(String.valueOf(tag.key()), operation));
    }

    public static void rejectJobTagKey(String key, String operation) {
        if (JobTags.USER_KEYS.contains(key) || JobTags.SYSTEM_KEYS.contains(key)) {
            throw ApiErrors.invalid("The tag %s is only for RunTask: %s cannot act on it.".formatted(key, operation));
        }
    }

    /** The specification of a request's jobs; null if it starts plain tasks. */
    public static Job.@Nullable Ask ask(
            RunTaskRequest request, TaskDefinitionRow definition, Launch launch, boolean scalesOut) {
        var tags = new ArrayList<>(launch.tags());
        if (scalesOut && !JobTags.of(tags).mayWait()) {
            tags.add(Tag.builder().key(JobTags.WAIT).value(PROVISIONING_TIMEOUT).build());
        }
        if (JobTags.of(tags).isNone()) {
            return null;
        }
        return new Job.Ask(
                definition.key(),
                launch.footprint(),
                launch.group(),
                launch.startedBy(),
                launch.launchType(),
                launch.overrides(),
                launch.executeCommand(),
                tags,
                Constraints.all(definition.definition(), request.placementConstraints()),
                request.placementStrategy(),
                launch.launchedBy());
    }

    /**
     * The new jobs of a request: those that are placed, and those that have to wait.
     *
     * @param shares how many tasks each provider should serve
     * @param make a task for a place, whose worker may be missing
     */
    public static List<Newcomer> newcomers(
            Job.Ask ask, SplitPlan plan, @Nullable Map<String, Integer> shares, Function<Spot, Newcomer> make) {
        var newcomers = new ArrayList<Newcomer>();
        plan.places().forEach(place -> newcomers.add(make.apply(Spot.of(place))));
        if (!ask.terms().mayWait()) {
            return newcomers;
        }
        if (shares == null) {
            for (int i = 0; i < plan.unplaced(); i++) {
                newcomers.add(make.apply(new Spot(null, null)));
            }
            return newcomers;
        }
        var left = new LinkedHashMap<>(shares);
        plan.places().forEach(place -> left.merge(String.valueOf(place.provider()), -1, Integer::sum));
        left.forEach((provider, count) -> {
            for (int i = 0; i < count; i++) {
                newcomers.add(make.apply(new Spot(null, provider)));
            }
        });
        return newcomers;
    }

    /** A job's placement; the worker is null while the job waits. */
    public record Spot(@Nullable WorkerId worker, @Nullable String provider) {
        static Spot of(Place place) {
            return new Spot(place.worker(), place.provider());
        }

        public Newcomer taking(TaskId task, List<Task.Container> containers, @Nullable Provision provision) {
            return new Newcomer(task, containers, worker, provision);
        }
    }
}
