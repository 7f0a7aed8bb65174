package io.gantry.control.services.ecs.core.reconcile;

import static org.assertj.core.api.Assertions.assertThat;

import io.gantry.common.check.Check;
import io.gantry.common.model.TaskId;
import io.gantry.common.model.WorkerId;
import io.gantry.control.kernel.state.Reply;
import io.gantry.control.services.ecs.core.CoreFixture;
import io.gantry.control.services.ecs.core.StateInvariants;
import io.gantry.control.services.ecs.core.capacity.Capacity;
import io.gantry.control.services.ecs.core.command.ClusterCommand;
import io.gantry.control.services.ecs.core.command.DaemonCommand;
import io.gantry.control.services.ecs.core.command.EcsReply;
import io.gantry.control.services.ecs.core.command.InstanceCommand;
import io.gantry.control.services.ecs.core.state.Footprint;
import io.gantry.control.services.ecs.core.state.ManagedDaemon;
import io.gantry.control.services.ecs.core.state.ManagedDeployment;
import io.gantry.control.services.ecs.core.state.ManagedRevision;
import io.gantry.control.services.ecs.core.state.Service;
import io.gantry.control.services.ecs.core.state.ServiceKey;
import io.gantry.control.services.ecs.core.state.Task;
import io.gantry.control.services.ecs.core.state.Task.Status;
import io.gantry.control.services.ecs.core.state.TaskDefinitionKey;
import io.gantry.control.services.ecs.core.state.Worker;
import java.time.Duration;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;
import software.amazon.awssdk.services.ecs.model.CapacityProvider;
import software.amazon.awssdk.services.ecs.model.ContainerDefinition;
import software.amazon.awssdk.services.ecs.model.DaemonDeploymentConfiguration;
import software.amazon.awssdk.services.ecs.model.DaemonTaskDefinition;
import software.amazon.awssdk.services.ecs.model.HealthCheck;
import software.amazon.awssdk.services.ecs.model.Tag;
import software.amazon.awssdk.services.ecs.model.TaskDefinition;

/** Simulates the leader and the agents for the managed daemons and services of a {@link CoreFixture}. */
final class DaemonDriver {
    static final String POOL = "pool";
    static final ServiceKey AGENT = ServiceKey.ofDaemon(CoreFixture.CLUSTER, "agent");

    final CoreFixture fixture;
    private final Set<TaskDefinitionKey> broken = new HashSet<>();
    private int maxDraining;

    DaemonDriver(CoreFixture fixture) {
        this.fixture = fixture;
        fixture.apply(new ClusterCommand.CreateCapacityProvider(
                CapacityProvider.builder().name(POOL).build()));
        fixture.apply(new ClusterCommand.CreateCapacityProvider(
                CapacityProvider.builder().name("other").build()));
        fixture.apply(new ClusterCommand.SetClusterCapacity(CoreFixture.CLUSTER, List.of(POOL, "other"), List.of()));
    }

    WorkerId worker() {
        return worker(POOL);
    }

    WorkerId worker(String provider) {
        return fixture.worker(1024, 1024, Map.of(Capacity.PROVIDER_ATTRIBUTE, provider));
    }

    TaskDefinitionKey definition() {
        return definition(CoreFixture.SMALL, null);
    }

    TaskDefinitionKey definition(Footprint footprint, @Nullable HealthCheck check) {
        var container = ContainerDefinition.builder()
                .name("main")
                .image("agent:1")
                .essential(true)
                .healthCheck(check)
                .build();
        Reply reply = fixture.apply(new DaemonCommand.RegisterDaemonTaskDefinition(
                DaemonTaskDefinition.builder().family("agent").build(),
                TaskDefinition.builder()
                        .family("agent")
                        .containerDefinitions(container)
                        .build(),
                List.of(),
                footprint));
        return ((EcsReply.Registered) reply).key();
    }

    static DaemonCommand.DaemonSpec spec(
            TaskDefinitionKey definition, Consumer<DaemonDeploymentConfiguration.Builder> configuration) {
        var built = DaemonDeploymentConfiguration.builder().drainPercent(25.0);
        configuration.accept(built);
        return new DaemonCommand.DaemonSpec(definition, List.of(POOL), true, true, false, built.build());
    }

    Reply create(TaskDefinitionKey definition) {
        return create(spec(definition, _ -> {}));
    }

    Reply create(DaemonCommand.DaemonSpec spec) {
        Tag tag = Tag.builder().key("team").value("a").build();
        return fixture.apply(
                new DaemonCommand.CreateDaemon(AGENT, spec, List.of(tag), fixture.ids.deployment(), null, ""));
    }

    Reply update(TaskDefinitionKey definition) {
        return update(spec(definition, _ -> {}));
    }

    Reply update(DaemonCommand.DaemonSpec spec) {
        return fixture.apply(new DaemonCommand.UpdateDaemon(AGENT, spec, fixture.ids.deployment()));
    }

    Reply delete() {
        return fixture.apply(new DaemonCommand.DeleteDaemon(AGENT, fixture.ids.deployment()));
    }

    void breakDefinition(TaskDefinitionKey definition) {
        broken.add(definition);
    }

    void heal(TaskDefinitionKey definition) {
        broken.remove(definition);
    }

    void set(WorkerId worker, Worker.Status status) {
        fixture.apply(new InstanceCommand.SetWorkerStatus(List.of(worker), status));
    }

    /** Reconciles, reports and advances time until nothing changes. */
    void converge() {
        int quiet = 0;
        for (int i = 0; i < 400 && quiet < 7; i++) {
            quiet = round(Duration.ofSeconds(5)) ? 0 : quiet + 1;
        }
        assertThat(quiet).as("converged").isEqualTo(7);
    }

    /** Whether anything happened. */
    boolean round(Duration pause) {
        boolean planned = plan();
        boolean observed = runAgents();
        fixture.pass(pause);
        StateInvariants.check(fixture.state());
        maxDraining = Math.max(maxDraining, draining().size());
        return planned || observed;
    }

    /** Applies the leader's proposals until there are none. */
    boolean plan() {
        boolean any = false;
        for (int i = 0; i < 50; i++) {
            boolean now = false;
            for (ManagedDaemon daemon :
                    fixture.state().managed().daemons().values().toList()) {
                var step = ManagedPlan.next(fixture.state(), daemon, fixture.ids);
                if (step != null) {
                    fixture.apply(step);
                    now = true;
                }
            }
            for (Service service : fixture.state().services().values().toList()) {
                var plan = Reconciler.next(fixture.state(), service, fixture.ids, fixture.random);
                if (plan != null && i < 3) {
                    fixture.apply(plan);
                    now = true;
                }
            }
            if (!now) {
                return any;
            }
            any = true;
            maxDraining = Math.max(maxDraining, draining().size());
        }
        throw new AssertionError("there is no end to the plans");
    }

    private boolean runAgents() {
        List<Task> unreported = fixture.state()
                .tasks()
                .values()
                .filter(Task::alive)
                .filter(task -> !task.wanted() || task.last() == Status.PENDING)
                .filter(task -> fixture.machine(task.worker()).connected())
                .toList();
        for (Task task : unreported) {
            boolean runs = task.wanted() && !broken.contains(task.taskDefinition());
            fixture.observe(task.id(), runs ? Status.RUNNING : Status.STOPPED, task.wanted() ? null : (Integer) 143);
        }
        return !unreported.isEmpty();
    }

    ManagedDaemon daemon() {
        return Check.present(fixture.state().managed().daemons().get(AGENT), AGENT);
    }

    ManagedRevision revision() {
        return Check.present(fixture.state().managed().revision(AGENT, daemon().target()), daemon());
    }

    ManagedDeployment deployment() {
        return deployment(daemon().latest());
    }

    ManagedDeployment deployment(String id) {
        var key = new ManagedDeployment.Key(AGENT, id);
        return Check.present(fixture.state().managed().deployments().get(key), key);
    }

    List<Task> tasks() {
        return fixture.state().aliveOf(AGENT).filter(Task::wanted).toList();
    }

    List<WorkerId> places() {
        return tasks().stream().map(Task::worker).sorted().toList();
    }

    Task on(WorkerId worker) {
        return tasks().stream()
                .filter(task -> task.worker().equals(worker))
                .findFirst()
                .orElseThrow();
    }

    /** Tries to start a task other than the daemon's on a worker. */
    @Nullable TaskId startOtherTask(WorkerId worker) {
        TaskDefinitionKey job = fixture.definition("job", CoreFixture.SMALL);
        Reply reply = fixture.apply(fixture.run(job, worker, null));
        List<TaskId> started = ((EcsReply.Started) reply).started();
        return started.isEmpty() ? null : started.getFirst();
    }

    List<WorkerId> draining() {
        return fixture.state()
                .workers()
                .values()
                .filter(worker -> worker.status() == Worker.Status.DRAINING)
                .map(Worker::id)
                .toList();
    }

    /** The maximum number of workers that were draining at the same time. */
    int maxDraining() {
        return maxDraining;
    }
}
