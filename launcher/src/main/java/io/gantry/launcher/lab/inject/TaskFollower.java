package io.gantry.launcher.lab.inject;

import io.gantry.launcher.client.ClusterReader;
import io.gantry.launcher.lab.fault.Environment;
import io.gantry.launcher.text.TerminalText;
import java.time.Duration;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeMap;
import java.util.UUID;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.locks.LockSupport;
import java.util.function.Consumer;
import software.amazon.awssdk.services.ecs.model.Task;

/** Keeps a fault applied to the tasks of services, including those that start meanwhile. */
final class TaskFollower {
    private static final String KEY = "follower";
    private static final Duration INTERVAL = Duration.ofMillis(500);

    /** Lets the command end the fault on schedule, before it expires by itself. */
    private static final Duration GRACE = Duration.ofSeconds(2);

    /** A fault is healed by its journal entry, which can only name the follower. */
    private static final Map<String, TaskFollower> ACTIVE = new ConcurrentHashMap<>();

    /** The part of a fault that changes tasks. Called by one thread at a time. */
    interface Injector {
        /**
         * Brings one task up to date.
         *
         * @param all the tasks of the services that have not stopped, placed or not
         * @param lifetime after which the change must end by itself
         */
        void reconcile(Task task, List<Task> all, Duration lifetime, Consumer<Map<String, String>> journal);

        /** Ends what no journal entry undoes. */
        default void close() {}
    }

    private final Environment environment;
    private final List<String> services;
    private final Injector injector;
    private final Consumer<Map<String, String>> journal;
    private final Duration duration;
    private final Set<String> warnings = new HashSet<>();
    private List<Task> tasks = List.of();
    private long startNanos;
    private boolean stopped;

    private TaskFollower(
            Environment environment,
            List<String> services,
            Injector injector,
            Duration duration,
            Consumer<Map<String, String>> journal) {
        this.environment = environment;
        this.services = services;
        this.injector = injector;
        this.duration = duration;
        this.journal = journal;
    }

    /** Applies the fault to the current tasks, and follows the services until {@link #stop}. */
    static void start(
            Environment environment,
            List<String> services,
            Injector injector,
            Duration duration,
            Consumer<Map<String, String>> journal) {
        String id = UUID.randomUUID().toString();
        var follower = new TaskFollower(environment, services, injector, duration, values -> {
            var entry = new HashMap<>(values);
            entry.put(KEY, id);
            journal.accept(entry);
        });
        ACTIVE.put(id, follower);
        follower.begin();
        Thread.ofPlatform().daemon().name("fault-follower").start(follower::follow);
    }

    /** Stops the follower that wrote a journal entry, if it is in this process. */
    static void stop(Map<String, String> entry) {
        TaskFollower follower = ACTIVE.remove(entry.getOrDefault(KEY, ""));
        if (follower != null) {
            follower.end();
        }
    }

    private synchronized void begin() {
        refresh();
        journal.accept(Map.of());
        startNanos = System.nanoTime();
        tasks.forEach(this::reconcile);
    }

    private synchronized void end() {
        stopped = true;
        injector.close();
    }

    private synchronized boolean isActive() {
        return !stopped && remaining().isPositive();
    }

    private Duration remaining() {
        return duration.minusNanos(System.nanoTime() - startNanos);
    }

    private void follow() {
        while (isActive()) {
            LockSupport.parkNanos(INTERVAL.toNanos());
            warnOnFailure(this::refresh);
            tasks.forEach(task -> warnOnFailure(() -> reconcile(task)));
        }
    }

    /** A task that drains is no longer listed, but still serves. */
    private void refresh() {
        ClusterReader reader = environment.remote().reader();
        var current = new TreeMap<String, Task>();
        services.forEach(service ->
                reader.tasks(environment.cluster(), service).forEach(task -> current.put(task.taskArn(), task)));
        List<String> unlisted = tasks.stream()
                .map(Task::taskArn)
                .filter(arn -> !current.containsKey(arn))
                .toList();
        reader.describedTasks(environment.cluster(), unlisted).forEach(task -> current.put(task.taskArn(), task));
        tasks = current.values().stream()
                .filter(task -> !"STOPPED".equals(task.lastStatus()))
                .toList();
    }

    private synchronized void reconcile(Task task) {
        if (isActive()) {
            injector.reconcile(task, tasks, remaining().plus(GRACE), journal);
        }
    }

    private void warnOnFailure(Runnable step) {
        try {
            step.run();
        } catch (RuntimeException failed) {
            String message = TerminalText.line(String.valueOf(failed.getMessage()));
            if (isActive() && warnings.add(message)) {
                System.err.println("Warning: the fault may miss a task. " + message);
            }
        }
    }
}
