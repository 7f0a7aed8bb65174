package io.gantry.worker;

import io.gantry.common.acs.AcsTask;
import io.gantry.worker.core.AgentAction;
import io.gantry.worker.core.AgentEvent;
import io.gantry.worker.core.AgentState;
import io.gantry.worker.core.ContainerKey;
import io.gantry.worker.core.LocalContainer;
import io.gantry.worker.core.LocalTask;
import io.gantry.worker.core.TaskStatus;
import io.gantry.worker.fence.Fence;
import io.gantry.worker.runtime.ContainerRuntime;
import java.io.IOException;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.List;
import java.util.Objects;
import java.util.Set;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Starts containers of leased tasks only while the lease is valid, and only after the guard covers them. Other
 * containers start at once.
 */
final class LeasedStarts {
    private static final Logger log = LoggerFactory.getLogger(LeasedStarts.class);

    private final Fence fence;
    private final ContainerRuntime runtime;
    private final Consumer<AgentEvent> events;
    private final List<AgentAction.Start> held = new ArrayList<>();

    LeasedStarts(Fence fence, ContainerRuntime runtime, Consumer<AgentEvent> events) {
        this.fence = fence;
        this.runtime = runtime;
        this.events = events;
    }

    void begin(AgentAction.Start order, @Nullable LocalTask task) {
        Long lease = task == null ? null : task.spec().leaseMillis();
        if (lease == null) {
            runtime.start(order);
        } else if (fence.ageMillis() >= lease) {
            held.add(order);
        } else if (cover(order.key(), order.runtimeId(), lease)) {
            runtime.start(order);
        }
    }

    private boolean cover(ContainerKey key, String runtimeId, long lease) {
        try {
            fence.cover(key.fileName(), lease, runtime.guardTarget(runtimeId));
            return true;
        } catch (IOException failure) {
            String error = "CannotStartContainerError: nothing guards it: " + failure.getMessage();
            events.accept(new AgentEvent.Failed(key, AgentEvent.Stage.START, error));
            return false;
        }
    }

    /** The container engine may have recreated the container to start it. */
    void began(AgentEvent.Started started, @Nullable LocalTask task) {
        Long lease = task == null ? null : task.spec().leaseMillis();
        if (lease != null) {
            cover(started.key(), started.facts().runtimeId(), lease);
        }
    }

    void uncover(AcsTask task) {
        task.containers().forEach(one -> fence.uncover(new ContainerKey(task.arn(), one.name()).fileName()));
    }

    /** Updates the guard for a task's started containers; true if {@code lease} is in force. */
    boolean enforce(@Nullable LocalTask task, @Nullable Long lease) {
        if (task == null || !Objects.equals(task.spec().leaseMillis(), lease)) {
            return false;
        }
        if (lease == null) {
            uncover(task.spec());
            return true;
        }
        try {
            for (LocalContainer container : task.containers()) {
                String runtimeId = container.runtimeId();
                if (runtimeId != null && container.status() != TaskStatus.STOPPED) {
                    fence.cover(task.key(container).fileName(), lease, runtime.guardTarget(runtimeId));
                }
            }
            return true;
        } catch (IOException failure) {
            log.atWarn().setCause(failure).addKeyValue("task", task.arn()).log("cannot fence the task");
            return false;
        }
    }

    /** Begins what has waited for a lease, unless its task is to stop by now. */
    void review(AgentState state) {
        List<AgentAction.Start> waiting = List.copyOf(held);
        held.clear();
        for (AgentAction.Start order : waiting) {
            LocalTask task = state.tasks().get(order.key().taskArn());
            if (task == null || task.stopWanted()) {
                events.accept(new AgentEvent.Cancelled(order.key(), AgentEvent.Stage.START));
            } else {
                begin(order, task);
            }
        }
    }

    /** After a restart: containers that have ended meanwhile need no guard. */
    void adopt(AgentState state) {
        Set<String> known = new HashSet<>();
        for (LocalTask task : state.open().values().toList()) {
            for (LocalContainer container : task.containers()) {
                if (task.spec().leaseMillis() != null && container.status() != TaskStatus.STOPPED) {
                    known.add(task.key(container).fileName());
                }
            }
        }
        fence.retain(known);
        fence.watch();
    }
}
