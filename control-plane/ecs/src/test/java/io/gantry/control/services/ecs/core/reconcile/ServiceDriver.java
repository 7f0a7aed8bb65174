package io.gantry.control.services.ecs.core.reconcile;

import static org.assertj.core.api.Assertions.assertThat;

import io.gantry.control.services.ecs.core.CoreFixture;
import io.gantry.control.services.ecs.core.StateInvariants;
import io.gantry.control.services.ecs.core.state.Task;
import io.gantry.control.services.ecs.core.state.Task.Status;
import io.gantry.control.services.ecs.core.state.TaskDefinitionKey;
import java.time.Duration;
import java.util.HashSet;
import java.util.List;
import java.util.Set;

/** Simulates the leader and the agents for the one service of a {@link CoreFixture}. */
final class ServiceDriver {
    private final CoreFixture fixture;
    private int minHealthy = Integer.MAX_VALUE;
    private int maxAlive;
    private final Set<TaskDefinitionKey> broken = new HashSet<>();

    ServiceDriver(CoreFixture fixture) {
        this.fixture = fixture;
    }

    /** Tasks of a definition never reach RUNNING from now on. */
    void breakDefinition(TaskDefinitionKey definition) {
        broken.add(definition);
    }

    void heal(TaskDefinitionKey definition) {
        broken.remove(definition);
    }

    private boolean runs(Task task) {
        return task.wanted() && !broken.contains(task.taskDefinition());
    }

    /** Reconciles, reports and advances time until nothing changes. */
    void converge() {
        int quiet = 0;
        for (int i = 0; i < 200 && quiet < 5; i++) {
            boolean planned = reconcile();
            boolean observed = runAgents();
            fixture.pass(Duration.ofSeconds(10));
            StateInvariants.check(fixture.state());
            trackBounds();
            quiet = planned || observed ? 0 : quiet + 1;
        }
        assertThat(quiet).as("converged").isEqualTo(5);
    }

    /** Applies the next plan; returns whether there was one. */
    boolean reconcile() {
        var plan = Reconciler.next(fixture.state(), fixture.service(), fixture.ids, fixture.random);
        if (plan == null) {
            return false;
        }
        fixture.apply(plan);
        trackBounds();
        return true;
    }

    /** Reports pending and stopping tasks as their agents would; returns whether there were any. */
    boolean runAgents() {
        List<Task> unreported = fixture.state()
                .tasksOf(CoreFixture.WEB)
                .filter(Task::alive)
                .filter(task -> !task.wanted() || task.last() == Status.PENDING)
                .toList();
        unreported.forEach(task ->
                fixture.observe(task.id(), runs(task) ? Status.RUNNING : Status.STOPPED, task.wanted() ? null : 143));
        return !unreported.isEmpty();
    }

    private void trackBounds() {
        ServiceTasks serviceTasks = ServiceTasks.of(fixture.state(), fixture.service());
        minHealthy = Math.min(minHealthy, serviceTasks.healthy());
        maxAlive = Math.max(maxAlive, serviceTasks.alive());
    }

    /** Resets the observed minimum and maximum. */
    void resetBounds() {
        minHealthy = Integer.MAX_VALUE;
        maxAlive = 0;
    }

    int minHealthy() {
        return minHealthy;
    }

    int maxAlive() {
        return maxAlive;
    }

    /** The newest event of the service. */
    String latestEvent() {
        return fixture.service().events().getFirst().message();
    }

    /** Tasks that should run, in the order in which they were made. */
    List<Task> wanted() {
        return fixture.state().aliveOf(CoreFixture.WEB).filter(Task::wanted).toList();
    }
}
