package io.gantry.control.services.ecs.core.reconcile;

import static org.assertj.core.api.Assertions.assertThat;

import io.gantry.control.services.ecs.core.CoreFixture;
import io.gantry.control.services.ecs.core.StateInvariants;
import io.gantry.control.services.ecs.core.command.ServiceCommand.CommitPlan;
import io.gantry.control.services.ecs.core.state.Priority;
import io.gantry.control.services.ecs.core.state.Service;
import io.gantry.control.services.ecs.core.state.ServiceKey;
import io.gantry.control.services.ecs.core.state.Task;
import io.gantry.control.services.ecs.core.state.Task.Status;
import java.time.Duration;
import java.util.Comparator;
import java.util.List;

/** Simulates the leader and the agents for all services of a {@link CoreFixture}, planning in order of priority. */
final class MultiServiceDriver {
    private final CoreFixture fixture;

    MultiServiceDriver(CoreFixture fixture) {
        this.fixture = fixture;
    }

    /** Reconciles, reports and advances time until nothing changes. */
    void converge() {
        int quiet = 0;
        for (int i = 0; i < 300 && quiet < 12; i++) {
            boolean planned = reconcile();
            boolean observed = runAgents();
            fixture.pass(Duration.ofSeconds(10));
            StateInvariants.check(fixture.state());
            quiet = planned || observed ? 0 : quiet + 1;
        }
        assertThat(quiet).as("converged").isEqualTo(12);
    }

    /** Reconciles the services; returns whether there was a plan. */
    boolean reconcile() {
        List<Service> services = fixture.state()
                .services()
                .values()
                .sorted(Comparator.comparingInt((Service each) -> -Priority.of(fixture.state(), each)))
                .toList();
        boolean planned = false;
        for (Service each : services) {
            planned |= reconcile(each.key());
        }
        return planned;
    }

    boolean reconcile(ServiceKey key) {
        Service service = fixture.state().services().get(key);
        CommitPlan plan =
                service == null ? null : Reconciler.next(fixture.state(), service, fixture.ids, fixture.random);
        if (plan != null) {
            fixture.apply(plan);
        }
        return plan != null;
    }

    /** Reports pending and stopping tasks as their agents would; returns whether there were any. */
    boolean runAgents() {
        List<Task> unreported = fixture.state()
                .aliveIn(CoreFixture.CLUSTER)
                .filter(task -> !task.wanted() || task.last() == Status.PENDING)
                .toList();
        unreported.forEach(task -> fixture.observe(
                task.id(), task.wanted() ? Status.RUNNING : Status.STOPPED, task.wanted() ? null : 143));
        return !unreported.isEmpty();
    }

    /** Tasks of a service that should run. */
    List<Task> wanted(ServiceKey key) {
        return fixture.state().aliveOf(key).filter(Task::wanted).toList();
    }
}
