package io.gantry.control.services.ecs.core.schedule;

import io.gantry.common.model.WorkerId;
import io.gantry.control.services.ecs.core.state.ClusterState;
import io.gantry.control.services.ecs.core.state.LaunchFailures;
import io.gantry.control.services.ecs.core.state.Worker;
import java.util.ArrayList;
import java.util.List;
import java.util.Locale;
import java.util.Set;
import java.util.stream.Stream;
import software.amazon.awssdk.services.ecs.model.PlacementStrategy;
import software.amazon.awssdk.services.ecs.model.PlacementStrategyType;

/**
 * One sort key of the placement strategies. New tasks go where its value is lowest, and scale-in stops tasks where it
 * is highest. Ties go to the next criterion, and are finally broken at random, or in the order of
 * {@link StandbyWorkers}.
 *
 * @see <a href="https://docs.aws.amazon.com/AmazonECS/latest/developerguide/task-placement-strategies.html">Task
 *     placement strategies</a>
 */
sealed interface Criterion {
    String ZONE = "ecs.availability-zone";
    String ATTRIBUTE = "attribute:";

    /** In words, for explanations. */
    String text();

    /** Even over the values of an attribute: tasks of the group on all container instances with the same. */
    record SpreadOver(String attribute) implements Criterion {
        @Override
        public String text() {
            return "spread(" + ATTRIBUTE + attribute + ")";
        }
    }

    /** A criterion whose value depends on one container instance alone. */
    sealed interface PerInstance extends Criterion {
        long of(Worker worker, int ofGroup);
    }

    /** Away from tasks of other groups; beyond ECS. */
    record Avoid(List<String> groups) implements PerInstance {
        @Override
        public long of(Worker worker, int ofGroup) {
            return here(worker).isEmpty() ? 0 : 1;
        }

        /** Those of the groups that a container instance has tasks of. */
        List<String> here(Worker worker) {
            return groups.stream()
                    .filter(group -> worker.groups().of(group) > 0)
                    .toList();
        }

        @Override
        public String text() {
            return "avoid(" + String.join(",", groups) + ")";
        }
    }

    /** Away from the workers that have just failed to start a task of the group. */
    record AvoidFailed(Set<WorkerId> workers) implements PerInstance {
        @Override
        public long of(Worker worker, int ofGroup) {
            return workers.contains(worker.id()) ? 1 : 0;
        }

        @Override
        public String text() {
            return "avoid(failed starts)";
        }
    }

    /** Even over the container instances. */
    record SpreadInstances() implements PerInstance {
        @Override
        public long of(Worker worker, int ofGroup) {
            return ofGroup;
        }

        @Override
        public String text() {
            return "spread(instanceId)";
        }
    }

    /** Prefers the least free CPU. */
    record PackCpu() implements PerInstance {
        @Override
        public long of(Worker worker, int ofGroup) {
            return worker.free().cpuUnits();
        }

        @Override
        public String text() {
            return "binpack(cpu)";
        }
    }

    /** Prefers the least free memory. */
    record PackMemory() implements PerInstance {
        @Override
        public long of(Worker worker, int ofGroup) {
            return worker.free().memoryMib();
        }

        @Override
        public String text() {
            return "binpack(memory)";
        }
    }

    /**
     * The criteria of the strategies, the most important first; those after {@code random} are ignored. The default is
     * ECS's for services: spread over zones, then over container instances. RunTask, for which ECS documents no
     * default, uses the same.
     */
    static List<Criterion> of(List<PlacementStrategy> strategies) {
        if (strategies.isEmpty()) {
            return List.of(new SpreadOver(ZONE), new SpreadInstances());
        }
        var criteria = new ArrayList<Criterion>();
        for (PlacementStrategy strategy : strategies) {
            if (strategy.type() == PlacementStrategyType.RANDOM) {
                break;
            }
            criteria.add(of(strategy));
        }
        return List.copyOf(criteria);
    }

    /** The same, but first of all away from groups that are to be avoided. */
    static List<Criterion> of(List<PlacementStrategy> strategies, List<String> avoid) {
        List<Criterion> criteria = of(strategies);
        return avoid.isEmpty()
                ? criteria
                : Stream.concat(Stream.of(new Avoid(avoid)), criteria.stream()).toList();
    }

    /** The criteria for new tasks. A retry goes to another worker if one has room. */
    static List<Criterion> forPlacing(ClusterState state, Demand demand) {
        List<Criterion> criteria = of(demand.strategies(), demand.preference().avoid());
        Set<WorkerId> failed = LaunchFailures.workersOf(state, demand.cluster(), demand.group());
        return failed.isEmpty()
                ? criteria
                : Stream.concat(Stream.of(new AvoidFailed(failed)), criteria.stream())
                        .toList();
    }

    private static Criterion of(PlacementStrategy strategy) {
        String field = strategy.field() == null ? "" : strategy.field();
        return switch (strategy.type()) {
            case SPREAD ->
                field.startsWith(ATTRIBUTE)
                        ? new SpreadOver(field.substring(ATTRIBUTE.length()))
                        : new SpreadInstances();
            case BINPACK -> field.toLowerCase(Locale.ROOT).equals("cpu") ? new PackCpu() : new PackMemory();
            case RANDOM, UNKNOWN_TO_SDK_VERSION -> throw new AssertionError("strategy was not validated: " + strategy);
        };
    }
}
