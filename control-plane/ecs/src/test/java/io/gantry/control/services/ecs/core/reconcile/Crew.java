package io.gantry.control.services.ecs.core.reconcile;

import static org.assertj.core.api.Assertions.assertThat;

import io.gantry.control.kernel.state.Command;
import io.gantry.control.services.ecs.core.Audit;
import io.gantry.control.services.ecs.core.Lab;
import io.gantry.control.services.ecs.core.state.Task;
import io.gantry.control.services.ecs.core.state.Task.Status;
import io.gantry.control.services.ecs.core.state.TaskDefinitionKey;
import java.time.Duration;
import java.util.HashSet;
import java.util.List;
import java.util.Set;

/** Simulates the leader and the agents for the one service of a {@link Lab}. */
final class Crew {
    private final Lab lab;
    private int fewestHealthy = Integer.MAX_VALUE;
    private int mostAlive;
    private final Set<TaskDefinitionKey> broken = new HashSet<>();

    Crew(Lab lab) {
        this.lab = lab;
        lab.apply(new Command.RaiseLevel(2));
    }

    /** Tasks of a definition never reach RUNNING from now on. */
    void breaks(TaskDefinitionKey definition) {
        broken.add(definition);
    }

    void mends(TaskDefinitionKey definition) {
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
            boolean observed = obey();
            lab.pass(Duration.ofSeconds(10));
            Audit.check(lab.state());
            watch();
            quiet = planned || observed ? 0 : quiet + 1;
        }
        assertThat(quiet).as("converged").isEqualTo(5);
    }

    /** Applies the next plan; returns whether there was one. */
    boolean reconcile() {
        var plan = Reconciler.next(lab.state(), lab.service(), lab.ids, lab.random);
        if (plan == null) {
            return false;
        }
        lab.apply(plan);
        watch();
        return true;
    }

    /** Reports pending and stopping tasks as their agents would; returns whether there were any. */
    boolean obey() {
        List<Task> unreported = lab.state()
                .tasksOf(Lab.WEB)
                .filter(Task::alive)
                .filter(task -> !task.wanted() || task.last() == Status.PENDING)
                .toList();
        unreported.forEach(task ->
                lab.observe(task.id(), runs(task) ? Status.RUNNING : Status.STOPPED, task.wanted() ? null : 143));
        return !unreported.isEmpty();
    }

    private void watch() {
        ServiceTasks serviceTasks = ServiceTasks.of(lab.state(), lab.service());
        fewestHealthy = Math.min(fewestHealthy, serviceTasks.healthy());
        mostAlive = Math.max(mostAlive, serviceTasks.alive());
    }

    /** Resets the observed minimum and maximum. */
    void watchAnew() {
        fewestHealthy = Integer.MAX_VALUE;
        mostAlive = 0;
    }

    int fewestHealthy() {
        return fewestHealthy;
    }

    int mostAlive() {
        return mostAlive;
    }

    /** The newest event of the service. */
    String said() {
        return lab.service().events().getFirst().message();
    }

    /** Tasks that should run, in the order in which they were made. */
    List<Task> wanted() {
        return lab.state().aliveOf(Lab.WEB).filter(Task::wanted).toList();
    }
}
