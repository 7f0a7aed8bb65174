package io.gantry.worker.core;

import io.gantry.common.acs.AcsTask;
import io.gantry.common.model.ImageFallback;
import java.util.List;
import org.jspecify.annotations.Nullable;

/** An input of the worker's state machine. Events may arrive late or twice. */
public sealed interface AgentEvent {

    /** Whether it need not be journaled, as the runtime lists its containers after a restart. */
    default boolean isRecoverableFromRuntime() {
        return this instanceof Created;
    }

    /** The control plane wants this task running or stopped. */
    record Assigned(AcsTask task) implements AgentEvent {}

    /** The control plane gives a task a lease, or takes it away. */
    record LeaseChanged(String taskArn, @Nullable Long leaseMillis) implements AgentEvent {}

    /** The worker began; this is what its runtime still has. Comes first, once. */
    record Restarted(List<FoundContainer> found) implements AgentEvent {
        public Restarted {
            found = List.copyOf(found);
        }
    }

    /** The image is on this machine. */
    record Pulled(
            ContainerKey key,
            @Nullable String imageDigest,
            @Nullable ImageFallback fallback) implements AgentEvent {
        public Pulled(ContainerKey key, @Nullable String imageDigest) {
            this(key, imageDigest, null);
        }
    }

    /** The container exists and has not begun. */
    record Created(ContainerKey key, String runtimeId) implements AgentEvent {}

    /** The container runs. */
    record Started(ContainerKey key, RuntimeFacts facts) implements AgentEvent {}

    /** The container ended. */
    record Exited(ContainerKey key, FoundContainer.Exit exit) implements AgentEvent {}

    /** The runtime could not do what an action asked for. */
    record Failed(ContainerKey key, Stage stage, String error) implements AgentEvent {}

    /** An action was cancelled before it began, and had no effect. */
    record Cancelled(ContainerKey key, Stage stage) implements AgentEvent {}

    /** The container's health check came to another result. */
    record HealthChanged(
            ContainerKey key,
            Health health,
            @Nullable String output,
            @Nullable Integer exitCode) implements AgentEvent {

        /** A result whose exit code is not known. */
        public HealthChanged(ContainerKey key, Health health, @Nullable String output) {
            this(key, health, output, null);
        }
    }

    /** The control plane took over a report. */
    record ReportAcknowledged(String taskArn, long reportNumber) implements AgentEvent {}

    /** Time has passed. */
    record Tick() implements AgentEvent {}

    /**
     * The machine's clock was set, so what is due at a time of the old clock must be due at another.
     *
     * @param millis by which the clock is ahead of what it would have shown
     */
    record ClockJumped(long millis) implements AgentEvent {}

    /**
     * The lease of this worker has not been renewed for so long: tasks that are over by that are being ended from
     * outside.
     */
    record LeaseAged(long ageMillis) implements AgentEvent {}

    /** A task uses more than it may, and must stop. */
    record LimitExceeded(String taskArn, String reason) implements AgentEvent {}

    /** What failed. */
    enum Stage {
        PULL,
        CREATE,
        START,
        STOP
    }

    /** What a health check says. */
    enum Health {
        UNKNOWN,
        HEALTHY,
        UNHEALTHY
    }
}
