package io.gantry.worker.core;

import io.gantry.common.acs.AcsContainer;
import io.gantry.common.acs.AcsContainer.ContainerDependency;
import io.gantry.common.acs.FirelensTask;
import io.gantry.worker.core.AgentEvent.Health;
import io.gantry.worker.core.LocalContainer.Phase;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import org.jspecify.annotations.Nullable;

/** Decides the order in which the containers of a task start and stop. */
final class Dependencies {

    /** Whether a container may be made now. */
    sealed interface Readiness {

        /** It may. */
        record Ready() implements Readiness {}

        /** Not yet. */
        record Blocked() implements Readiness {}

        /** It never will. */
        record Impossible(String why) implements Readiness {}
    }

    private static final Readiness READY = new Readiness.Ready();
    private static final Readiness BLOCKED = new Readiness.Blocked();

    private Dependencies() {}

    static Readiness readiness(LocalTask task, LocalContainer container, long nowMillis) {
        List<Readiness> all = new ArrayList<>();
        for (ContainerDependency dependency : container.spec().dependsOn()) {
            String name = dependency.containerName();
            all.add(condition(task.container(name), name, dependency.condition(), nowMillis));
        }
        for (String link : container.spec().links()) {
            String name = link.split(":", 2)[0];
            all.add(condition(task.container(name), name, "START", nowMillis));
        }
        for (AcsContainer.VolumeFrom source : container.spec().volumesFrom()) {
            all.add(exists(task, String.valueOf(source.sourceContainer())));
        }
        FirelensTask firelens = FirelensTask.of(task.spec());
        if (firelens != null && firelens.waitsForRouter(container.name())) {
            String router = firelens.router().name();
            all.add(condition(task.container(router), router, "START", nowMillis));
        }
        return worst(all);
    }

    private static Readiness worst(List<Readiness> all) {
        for (Readiness one : all) {
            if (one instanceof Readiness.Impossible) {
                return one;
            }
        }
        return all.contains(BLOCKED) ? BLOCKED : READY;
    }

    private static Readiness exists(LocalTask task, String name) {
        LocalContainer source = task.container(name);
        if (source == null || (source.is(Phase.STOPPED) && source.runtimeId() == null)) {
            return new Readiness.Impossible("volumes of " + name + " will never exist");
        }
        return source.runtimeId() == null ? BLOCKED : READY;
    }

    private static Readiness condition(@Nullable LocalContainer on, String name, String condition, long nowMillis) {
        if (on == null) {
            return new Readiness.Impossible("no container named " + name);
        }
        boolean stopped = on.is(Phase.STOPPED);
        if (stopped && !on.startedOnce()) {
            return new Readiness.Impossible(name + " did not start");
        }
        boolean holds = switch (condition) {
            case "START" -> on.startedOnce();
            case "COMPLETE" -> stopped;
            case "SUCCESS" -> stopped && on.exit() != null && isZero(on.exit().code());
            case "HEALTHY" -> on.is(Phase.RUNNING) && on.health() == Health.HEALTHY;
            default -> false;
        };
        if (holds) {
            return READY;
        }
        if (stopped) {
            return new Readiness.Impossible(name + " ended without reaching " + condition);
        }
        Long deadline = startDeadline(on);
        if (deadline != null && nowMillis >= deadline) {
            return new Readiness.Impossible(name + " did not reach " + condition + " within its start timeout");
        }
        return BLOCKED;
    }

    private static boolean isZero(@Nullable Integer exitCode) {
        return exitCode != null && exitCode == 0;
    }

    /** The deadline for containers that wait for {@code on}; null for none. */
    private static @Nullable Long startDeadline(LocalContainer on) {
        Integer seconds = on.spec().startTimeout();
        RuntimeFacts facts = on.facts();
        if (seconds == null || seconds <= 0 || facts == null || !on.is(Phase.RUNNING)) {
            return null;
        }
        return facts.startedAtMillis() + Duration.ofSeconds(seconds).toMillis();
    }

    /** The earliest time at which waiting for a dependency of {@code container} may end. */
    static @Nullable Long deadline(LocalTask task, LocalContainer container) {
        Long earliest = null;
        for (ContainerDependency dependency : container.spec().dependsOn()) {
            LocalContainer on = task.container(dependency.containerName());
            Long deadline = on == null ? null : startDeadline(on);
            if (deadline != null && (earliest == null || deadline < earliest)) {
                earliest = deadline;
            }
        }
        return earliest;
    }

    /** Whether no container that depends on {@code container} still runs. */
    static boolean mayStop(LocalTask task, LocalContainer container) {
        FirelensTask firelens = container.spec().firelensConfiguration() == null ? null : FirelensTask.of(task.spec());
        for (LocalContainer other : task.containers()) {
            if (!other.is(Phase.STOPPED)
                    && (dependsOn(other.spec(), container.name())
                            || (firelens != null && firelens.waitsForRouter(other.name())))) {
                return false;
            }
        }
        return true;
    }

    private static boolean dependsOn(AcsContainer container, String name) {
        return container.dependsOn().stream().anyMatch(on -> on.containerName().equals(name))
                || container.links().stream().anyMatch(link -> link.split(":", 2)[0].equals(name))
                || container.volumesFrom().stream().anyMatch(source -> name.equals(source.sourceContainer()));
    }
}
