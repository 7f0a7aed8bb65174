package io.gantry.control.services.ecs.core;

import static org.assertj.core.api.Assertions.assertThat;

import io.gantry.common.check.Check;
import io.gantry.common.model.HostPort;
import io.gantry.common.model.IdSource;
import io.gantry.common.model.Resources;
import io.gantry.common.model.TaskId;
import io.gantry.common.model.WorkerId;
import io.gantry.common.time.VirtualTime;
import io.gantry.control.kernel.log.TestStates;
import io.gantry.control.kernel.state.AccountRegion;
import io.gantry.control.kernel.state.Command;
import io.gantry.control.kernel.state.FeatureLevel;
import io.gantry.control.kernel.state.InstallationIdentity;
import io.gantry.control.kernel.state.Outcome;
import io.gantry.control.kernel.state.Reply;
import io.gantry.control.kernel.state.Token;
import io.gantry.control.kernel.state.Transitions;
import io.gantry.control.services.ecs.core.command.ClusterCommand;
import io.gantry.control.services.ecs.core.command.DefinitionCommand;
import io.gantry.control.services.ecs.core.command.EcsReply;
import io.gantry.control.services.ecs.core.command.InstanceCommand;
import io.gantry.control.services.ecs.core.command.ServiceCommand;
import io.gantry.control.services.ecs.core.command.TaskCommand;
import io.gantry.control.services.ecs.core.command.TaskCommand.ContainerSeen;
import io.gantry.control.services.ecs.core.command.TaskCommand.Launch;
import io.gantry.control.services.ecs.core.command.TaskCommand.Observation;
import io.gantry.control.services.ecs.core.command.TaskCommand.Start;
import io.gantry.control.services.ecs.core.reconcile.Launches;
import io.gantry.control.services.ecs.core.state.ClusterState;
import io.gantry.control.services.ecs.core.state.Footprint;
import io.gantry.control.services.ecs.core.state.Service;
import io.gantry.control.services.ecs.core.state.ServiceDeployment;
import io.gantry.control.services.ecs.core.state.ServiceKey;
import io.gantry.control.services.ecs.core.state.ServiceRevision;
import io.gantry.control.services.ecs.core.state.Task;
import io.gantry.control.services.ecs.core.state.TaskDefinitionKey;
import io.gantry.control.services.ecs.core.state.Worker;
import io.gantry.control.services.ecs.core.state.Worker.AgentVersion;
import java.time.Duration;
import java.util.Comparator;
import java.util.List;
import java.util.Map;
import java.util.Random;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;
import software.amazon.awssdk.services.ecs.model.Cluster;
import software.amazon.awssdk.services.ecs.model.ContainerDefinition;
import software.amazon.awssdk.services.ecs.model.DeploymentConfiguration;
import software.amazon.awssdk.services.ecs.model.Tag;
import software.amazon.awssdk.services.ecs.model.TaskDefinition;

/** Applies commands to an ECS state, with a clock that only the test advances. */
public final class CoreFixture {
    public static final String CLUSTER = "demo";
    public static final ServiceKey WEB = new ServiceKey(CLUSTER, "web");
    public static final Footprint SMALL = new Footprint(new Resources(256, 128), List.of(), List.of());

    public final VirtualTime time = new VirtualTime();
    public final Random random;
    public final IdSource ids;
    private final @Nullable AccountRegion namespace;
    private ClusterState state;

    public CoreFixture(long seed) {
        this(seed, null);
    }

    /**
     * Works within one account and region.
     *
     * @param namespace null for the home account and region
     */
    public CoreFixture(long seed, @Nullable AccountRegion namespace) {
        this(seed, namespace, FeatureLevel.LATEST);
    }

    /** At an earlier feature level, for tests about replay and upgrades. */
    public CoreFixture(long seed, @Nullable AccountRegion namespace, FeatureLevel level) {
        state = ClusterState.of(TestStates.at(level));
        this.namespace = namespace;
        random = new Random(seed);
        ids = new IdSource(time, random);
        apply(new Command.FoundRealm(
                new InstallationIdentity("us-east-1", "123456789012", new InstallationIdentity.AccessKey("A", "S"))));
        apply(new ClusterCommand.CreateCluster(
                Cluster.builder().clusterName(CLUSTER).build()));
    }

    public ClusterState state() {
        return namespace == null ? state : state.in(namespace);
    }

    /** The whole state, including other accounts and regions. */
    public ClusterState globalState() {
        return state;
    }

    /** Replaces the state. */
    public void setState(ClusterState other) {
        state = other;
        time.advance(Duration.ofMillis(Math.max(0, other.nowMillis() - time.nowMillis())));
    }

    public Reply apply(Command command) {
        Command meant = namespace == null || command instanceof Command.FoundRealm
                ? command
                : new Command.Within(namespace, command);
        Outcome outcome = Transitions.apply(state.state(), meant, time.nowMillis());
        state = ClusterState.of(outcome.state());
        return outcome.reply();
    }

    /** Lets time pass, with the ticks that a leader would propose. */
    public void pass(Duration duration) {
        time.advance(duration);
        apply(new Command.Tick());
    }

    public WorkerId worker(int cpuUnits, int memoryMib, Map<String, String> attributes) {
        return worker(cpuUnits, memoryMib, attributes, List.of());
    }

    public WorkerId worker(int cpuUnits, int memoryMib, Map<String, String> attributes, List<String> gpus) {
        WorkerId id = ids.worker();
        var resources = new Resources(cpuUnits, memoryMib);
        apply(registration(id, false, attributes, resources, gpus));
        connect(id);
        return id;
    }

    /** Registers the worker again, with other GPUs. */
    public void reregister(WorkerId id, List<String> gpus) {
        Worker known = machine(id);
        apply(registration(id, true, known.attributes(), known.total(), gpus));
    }

    private static Command registration(
            WorkerId id, boolean again, Map<String, String> attributes, Resources resources, List<String> gpus) {
        List<HostPort> reserved = List.of(HostPort.tcp(22));
        return new InstanceCommand.RegisterWorker(
                id, again, CLUSTER, attributes, List.of(), resources, reserved, null, gpus);
    }

    public long connect(WorkerId worker) {
        Reply reply = apply(new InstanceCommand.ConnectWorker(worker, "n1", new AgentVersion("1", "hash", "20")));
        return ((EcsReply.Connected) reply).session();
    }

    public TaskDefinitionKey definition(String family, Footprint footprint) {
        var definition = TaskDefinition.builder()
                .family(family)
                .containerDefinitions(
                        ContainerDefinition.builder()
                                .name("main")
                                .image("busybox")
                                .essential(true)
                                .build(),
                        ContainerDefinition.builder()
                                .name("side")
                                .image("busybox")
                                .essential(false)
                                .build())
                .build();
        return definition(definition, footprint);
    }

    public TaskDefinitionKey definition(TaskDefinition definition, Footprint footprint) {
        Reply reply = apply(new DefinitionCommand.RegisterTaskDefinition(definition, List.of(), footprint));
        return ((EcsReply.Registered) reply).key();
    }

    /** Proposes one task on one worker. */
    public TaskCommand.RunTasks run(TaskDefinitionKey definition, WorkerId worker, @Nullable String token) {
        var row = Check.present(state().taskDefinitions().get(definition), definition);
        return new TaskCommand.RunTasks(
                CLUSTER,
                definition,
                token == null ? null : new Token("RunTask/" + CLUSTER, token),
                "fingerprint",
                false,
                new Launch(
                        "family:" + definition.family(), null, "EC2", null, false, List.of(), false, row.footprint()),
                List.of(new Start(ids.task(), worker, Launches.containers(row, ids))));
    }

    public TaskId started(Reply reply) {
        assertThat(reply).isInstanceOf(EcsReply.Started.class);
        return ((EcsReply.Started) reply).started().getFirst();
    }

    public Task task(TaskId id) {
        return Check.present(state().tasks().get(id), id);
    }

    public Worker machine(WorkerId id) {
        return Check.present(state().workers().get(id), id);
    }

    public Service service() {
        return Check.present(state().services().get(WEB), WEB);
    }

    public Reply createService(TaskDefinitionKey definition, int desired, int min, int max) {
        return createService(
                definition,
                desired,
                configuration -> configuration.minimumHealthyPercent(min).maximumPercent(max));
    }

    /** Creates a service with a deployment configuration. */
    public Reply createService(
            TaskDefinitionKey definition, int desired, Consumer<DeploymentConfiguration.Builder> configuration) {
        return createService(definition, desired, spec -> spec.deploymentConfiguration(configuration), WEB);
    }

    /** A service of a certain configuration. */
    public Reply createService(
            TaskDefinitionKey definition,
            int desired,
            Consumer<software.amazon.awssdk.services.ecs.model.Service.Builder> configure,
            ServiceKey key) {
        return createService(definition, desired, configure, key, Map.of());
    }

    /** A service with tags. */
    public Reply createService(
            TaskDefinitionKey definition,
            int desired,
            Consumer<software.amazon.awssdk.services.ecs.model.Service.Builder> configure,
            ServiceKey key,
            Map<String, String> tags) {
        var spec = software.amazon.awssdk.services.ecs.model.Service.builder()
                .serviceName(key.name())
                .taskDefinition(definition.toString());
        configure.accept(spec);
        return apply(new ServiceCommand.CreateService(
                key, spec.build(), desired, tags(tags), definition, ids.deployment(), null, ""));
    }

    public static List<Tag> tags(Map<String, String> tags) {
        return tags.entrySet().stream()
                .map(each ->
                        Tag.builder().key(each.getKey()).value(each.getValue()).build())
                .toList();
    }

    /** A service of any configuration; the name comes from here. */
    public Reply createService(
            software.amazon.awssdk.services.ecs.model.Service spec, TaskDefinitionKey definition, int desired) {
        var named = spec.toBuilder().serviceName(WEB.name()).build();
        return apply(new ServiceCommand.CreateService(
                WEB, named, desired, List.of(), definition, ids.deployment(), null, ""));
    }

    public Reply updateService(TaskDefinitionKey definition, int desired, boolean deploy) {
        Service service = service();
        return apply(new ServiceCommand.UpdateService(
                WEB,
                service.version(),
                service.spec().toBuilder().taskDefinition(definition.toString()).build(),
                desired,
                definition,
                deploy ? ids.deployment() : 0));
    }

    /** The service deployment that was begun last. */
    public ServiceDeployment latestDeployment() {
        return state().releases()
                .deploymentsOf(WEB)
                .max(Comparator.comparingLong(
                        (ServiceDeployment each) -> each.times().created()))
                .orElseThrow();
    }

    /** The service deployment that brings, or brought, a revision. */
    public ServiceDeployment deploymentOf(long revision) {
        var key = ServiceDeployment.Key.of(new ServiceRevision.Key(WEB, revision));
        return Check.present(state().releases().deployments().get(key), key);
    }

    /** Reports the status of a task and of the given containers, as an agent would. */
    public void report(TaskId id, Task.Status status, @Nullable String reason, ContainerSeen... containers) {
        apply(new TaskCommand.ObserveTasks(List.of(new Observation(id, status, reason, List.of(containers), 0, 0, 0))));
    }

    /** An agent reports a status of a task and of all its containers. */
    public void observe(TaskId id, Task.Status status, @Nullable Integer exitCode) {
        List<ContainerSeen> containers = task(id).containers().stream()
                .map(each -> new ContainerSeen(each.name(), status, exitCode, null, null, null, null, null))
                .toList();
        apply(new TaskCommand.ObserveTasks(List.of(new Observation(id, status, null, containers, 0, 0, 0))));
    }
}
