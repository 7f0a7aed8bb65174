package io.gantry.simulator;

import io.gantry.common.model.WorkerId;
import io.gantry.control.services.ecs.core.state.Service;
import io.gantry.control.services.ecs.core.state.Task;
import io.gantry.control.services.ecs.core.state.Worker;
import io.gantry.simulator.check.Invariant;
import io.gantry.simulator.check.Step;
import io.gantry.simulator.node.WorkerMachine;
import io.gantry.simulator.node.World;
import java.util.List;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;

/** Writes a trace line for the changes that commands make to tasks, services and container instances. */
public final class TraceWriter implements Invariant {
    private final World world;
    private final Consumer<String> trace;

    public TraceWriter(World world, Consumer<String> trace) {
        this.world = world;
        this.trace = trace;
    }

    @Override
    public void applied(Step step) {
        var workers = step.before().workers();
        step.after().workers().forEachChange(workers, (id, now) -> traceChange(id, workers.get(id), now));
        step.forEachTask(this::traceChange);
        var services = step.before().services();
        step.after().services().forEachChange(services, (key, now) -> traceChange(services.get(key), now));
    }

    /** The name of a container instance's simulated machine, or else its id. */
    private String name(WorkerId id) {
        for (WorkerMachine machine : world.workers()) {
            String arn = machine.arn();
            if (arn != null && arn.endsWith(id.toString())) {
                return machine.name();
            }
        }
        return id.toString();
    }

    private void traceChange(WorkerId id, @Nullable Worker was, @Nullable Worker now) {
        if (now == null) {
            trace.accept(name(id) + " is forgotten");
            return;
        }
        if (was == null || was.session() != now.session() || was.connected() != now.connected()) {
            trace.accept("%s %s"
                    .formatted(
                            name(id),
                            now.connected()
                                    ? "is connected to " + now.node()
                                    : was == null ? "has registered" : "is away"));
        }
        if (was != null && (was.status() != now.status() || was.lost() != now.lost())) {
            trace.accept(name(id) + " is " + (now.lost() ? "LOST" : now.status()));
        }
    }

    private void traceChange(@Nullable Task was, @Nullable Task now) {
        if (now == null || (was != null && hasSameStatus(was, now))) {
            return;
        }
        String reason = now.stoppedReason();
        trace.accept("task %s of %s on %s is %s%s%s"
                .formatted(
                        now.id(),
                        now.group(),
                        name(now.worker()),
                        now.last(),
                        now.alive() && !now.wanted() ? ", to be stopped" : "",
                        reason == null ? "" : ": " + reason));
    }

    private static boolean hasSameStatus(Task was, Task now) {
        return was.last() == now.last() && was.wanted() == now.wanted();
    }

    private void traceChange(@Nullable Service was, @Nullable Service now) {
        if (now == null) {
            return;
        }
        List<Service.Event> before = was == null ? List.of() : was.events();
        for (Service.Event event : now.events()) {
            if (!before.isEmpty() && event.id().equals(before.getFirst().id())) {
                return;
            }
            trace.accept(event.message());
        }
    }
}
