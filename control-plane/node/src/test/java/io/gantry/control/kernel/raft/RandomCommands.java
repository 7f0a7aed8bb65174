package io.gantry.control.kernel.raft;

import io.gantry.common.model.HostGuarantee;
import io.gantry.common.model.HostPort;
import io.gantry.common.model.IdSource;
import io.gantry.common.model.Resources;
import io.gantry.common.model.TaskId;
import io.gantry.common.model.WorkerId;
import io.gantry.common.time.VirtualTime;
import io.gantry.control.aws.core.FaultState;
import io.gantry.control.aws.core.RequestFault;
import io.gantry.control.kernel.state.AccountRegion;
import io.gantry.control.kernel.state.Command;
import io.gantry.control.kernel.state.FeatureLevel;
import io.gantry.control.kernel.state.InstallationIdentity;
import io.gantry.control.kernel.state.Policy;
import io.gantry.control.kernel.state.State;
import io.gantry.control.kernel.state.Token;
import io.gantry.control.services.ecs.core.command.ClusterCommand;
import io.gantry.control.services.ecs.core.command.DaemonCommand;
import io.gantry.control.services.ecs.core.command.DefinitionCommand;
import io.gantry.control.services.ecs.core.command.InstanceCommand;
import io.gantry.control.services.ecs.core.command.ServiceCommand;
import io.gantry.control.services.ecs.core.command.TaskCommand;
import io.gantry.control.services.ecs.core.reconcile.ManagedPlan;
import io.gantry.control.services.ecs.core.state.AccountSetting;
import io.gantry.control.services.ecs.core.state.ClusterState;
import io.gantry.control.services.ecs.core.state.Deployment;
import io.gantry.control.services.ecs.core.state.DisconnectPolicy;
import io.gantry.control.services.ecs.core.state.Footprint;
import io.gantry.control.services.ecs.core.state.Job;
import io.gantry.control.services.ecs.core.state.ManagedDaemon;
import io.gantry.control.services.ecs.core.state.ManagedDefinition;
import io.gantry.control.services.ecs.core.state.Provision;
import io.gantry.control.services.ecs.core.state.Rate;
import io.gantry.control.services.ecs.core.state.Service;
import io.gantry.control.services.ecs.core.state.ServiceDeployment;
import io.gantry.control.services.ecs.core.state.ServiceKey;
import io.gantry.control.services.ecs.core.state.Staging;
import io.gantry.control.services.ecs.core.state.Taggable;
import io.gantry.control.services.ecs.core.state.Task;
import io.gantry.control.services.ecs.core.state.TaskDefinitionKey;
import io.gantry.control.services.ecs.core.state.Worker;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.SplittableRandom;
import java.util.function.Supplier;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;
import software.amazon.awssdk.services.ecs.model.AutoScalingGroupProvider;
import software.amazon.awssdk.services.ecs.model.AutoScalingGroupProviderUpdate;
import software.amazon.awssdk.services.ecs.model.CapacityProvider;
import software.amazon.awssdk.services.ecs.model.Cluster;
import software.amazon.awssdk.services.ecs.model.ClusterSetting;
import software.amazon.awssdk.services.ecs.model.ContainerDefinition;
import software.amazon.awssdk.services.ecs.model.DaemonDeploymentConfiguration;
import software.amazon.awssdk.services.ecs.model.DaemonTaskDefinition;
import software.amazon.awssdk.services.ecs.model.DeploymentConfiguration;
import software.amazon.awssdk.services.ecs.model.DeploymentLifecycleHook;
import software.amazon.awssdk.services.ecs.model.ManagedScaling;
import software.amazon.awssdk.services.ecs.model.NetworkBinding;
import software.amazon.awssdk.services.ecs.model.ResourceRequirement;
import software.amazon.awssdk.services.ecs.model.Scale;
import software.amazon.awssdk.services.ecs.model.Tag;
import software.amazon.awssdk.services.ecs.model.TaskDefinition;
import software.amazon.awssdk.services.ecs.model.TaskOverride;
import software.amazon.awssdk.services.ecs.model.TaskSet;

/** Commands of all kinds that mostly make sense in a given state. */
public final class RandomCommands {
    private static final Footprint SMALL =
            new Footprint(new Resources(64, 32), List.of(HostPort.tcp(8080)), List.of("ecs.capability.x"));

    private static final Duration STEP = Duration.ofMillis(100);
    private static final AccountRegion HOME = new AccountRegion("us-east-1", "000000000000");
    private static final AccountRegion ELSEWHERE = new AccountRegion("eu-west-1", "999988887777");

    private final VirtualTime time = new VirtualTime();
    private final SplittableRandom random;
    private final IdSource ids;

    RandomCommands(long seed) {
        random = new SplittableRandom(seed);
        ids = new IdSource(time, random);
    }

    public static Command createCluster(String name) {
        return new ClusterCommand.CreateCluster(Cluster.builder()
                .clusterName(name)
                .tags(Tag.builder().key("name").value(name).build())
                .build());
    }

    private Command key() {
        String id = "AKIA" + random.nextInt(5);
        return random.nextInt(3) == 0
                ? new Command.DeleteAccountKey(id)
                : new Command.CreateAccountKey(new InstallationIdentity.AccessKey(id, "secret"), ELSEWHERE.account());
    }

    Command next(State state) {
        time.advance(STEP);
        if (!FeatureLevel.MINIMUM.isIn(state.level())) {
            return new Command.RaiseLevel(FeatureLevel.LATEST.number());
        }
        if (state.realm() == null) {
            return found();
        }
        AccountRegion home = state.realm().home();
        if (home.equals(HOME) && random.nextInt(8) == 0) {
            return random.nextInt(8) == 0 ? key() : new Command.Within(ELSEWHERE, next(state.in(ELSEWHERE)));
        }
        List<Supplier<Command>> choices = List.of(
                () -> createCluster("c" + random.nextInt(4)),
                RandomCommands::found,
                this::register,
                () -> registerWorker(state),
                () -> connect(state),
                () -> connect(state),
                () -> run(state),
                () -> run(state),
                () -> run(state),
                () -> runJobs(state),
                () -> placeJobs(state),
                () -> observe(state),
                () -> observe(state),
                () -> new TaskCommand.StopTask(task(state), "UserInitiated", "why not"),
                () -> createService(state),
                () -> updateService(state),
                () -> commit(state),
                () -> commit(state),
                () -> commit(state),
                () -> disconnect(state),
                () -> new InstanceCommand.ReconcileWorker(worker(state), session(state), List.of(task(state))),
                () -> new InstanceCommand.DeregisterWorker(worker(state), random.nextBoolean()),
                () -> new ServiceCommand.DeleteService(service(state), random.nextBoolean()),
                () -> new ServiceCommand.StopServiceDeployment(
                        random.nextInt(4) > 0 ? new ServiceDeployment.Key(service(state), "x") : deployment(state),
                        random.nextBoolean()),
                () -> new ServiceCommand.ContinueServiceDeployment(
                        deployment(state), hook(state), random.nextBoolean()),
                () -> new ServiceCommand.ReportHook(
                        deployment(state),
                        hook(state),
                        any(Stream.of(Staging.HookStatus.values()), () -> Staging.HookStatus.FAILED),
                        random.nextInt(60_000),
                        null),
                () -> createTaskSet(state),
                () -> createTaskSet(state),
                () -> new ServiceCommand.ScaleTaskSet(service(state), taskSet(state), percent()),
                () -> new ServiceCommand.LeadTaskSet(service(state), taskSet(state)),
                () -> new ServiceCommand.DeleteTaskSet(service(state), taskSet(state), random.nextBoolean()),
                () -> new ClusterCommand.DeleteCluster("c" + random.nextInt(8)),
                () -> new DefinitionCommand.DeregisterTaskDefinition(definition(state)),
                Command.Tick::new,
                () -> new Command.Idempotent(call(), register()),
                () -> new Command.Idempotent(call(), registerWorker(state)),
                () -> new InstanceCommand.LoseWorker(worker(state), session(state), random.nextInt(100_000)),
                () -> new Command.RaiseLevel(random.nextInt(3)),
                () -> new TaskCommand.ProtectTasks(List.of(task(state)), random.nextInt(3) * 1_000L),
                () -> new InstanceCommand.SetWorkerStatus(
                        List.of(worker(state)), random.nextInt(4) > 0 ? Worker.Status.ACTIVE : Worker.Status.DRAINING),
                () -> makeRoom(state),
                () -> commit(state),
                () -> commit(state),
                () -> random.nextInt(4) > 0 ? commit(state) : drain(state),
                () -> new InstanceCommand.SetWorkerStatus(List.of(worker(state)), Worker.Status.ACTIVE),
                () -> new InstanceCommand.PutAttributes(List.of(attribute(state))),
                () -> new InstanceCommand.DeleteAttributes(List.of(attribute(state))),
                () -> new ClusterCommand.CreateCapacityProvider(provider()),
                () -> new ClusterCommand.UpdateCapacityProvider("p" + random.nextInt(3), change()),
                () -> new ClusterCommand.DeleteCapacityProvider("p" + random.nextInt(3)),
                () -> new ClusterCommand.SetClusterCapacity(
                        cluster(state), List.of("p" + random.nextInt(3), "FARGATE"), List.of()),
                () -> random.nextInt(5) > 0
                        ? run(state)
                        : new InstanceCommand.InterruptWorker(worker(state), random.nextInt(200_000)),
                () -> changeTags(state),
                () -> changeSettings(state),
                () -> registerDaemon(),
                () -> new DaemonCommand.DeleteDaemonTaskDefinition(daemonDefinition(state)),
                // Rarely, as other tasks have to wait for daemons.
                () -> random.nextInt(6) > 0 ? run(state) : createDaemon(state),
                () -> new DaemonCommand.UpdateDaemon(daemon(state), daemonSpec(state), ids.deployment()),
                () -> random.nextInt(3) > 0
                        ? advance(state)
                        : new DaemonCommand.DeleteDaemon(daemon(state), ids.deployment()),
                () -> advance(state),
                () -> advance(state),
                () -> changeFaults(state),
                () -> new Command.SetPolicy(new Policy(3_600_000L + random.nextInt(100_000))
                        .withTrafficEncryption(true)
                        .withRequiredGuarantees(List.of(HostGuarantee.VOLUME_ENCRYPTION))));
        return choices.get(random.nextInt(choices.size())).get();
    }

    private Command changeTags(State state) {
        return switch (random.nextInt(3)) {
            case 0 -> new ClusterCommand.UntagResource(taggable(state), List.of("k" + random.nextInt(9)));
            case 1 -> new DefinitionCommand.DeleteTaskDefinitions(List.of(definition(state)));
            default -> new ClusterCommand.TagResource(taggable(state), List.of(tag()));
        };
    }

    private Command changeSettings(State state) {
        return switch (random.nextInt(3)) {
            case 0 -> new ClusterCommand.DeleteAccountSetting(setting());
            case 1 -> new ClusterCommand.PutAccountSetting(new AccountSetting(setting(), "v" + random.nextInt(3)));
            default ->
                new ClusterCommand.UpdateCluster(
                        cluster(state),
                        Cluster.builder()
                                .settings(ClusterSetting.builder()
                                        .value("enabled")
                                        .build())
                                .build());
        };
    }

    private AccountSetting.Key setting() {
        return new AccountSetting.Key("arn" + random.nextInt(3), "name" + random.nextInt(3));
    }

    private Taggable taggable(State state) {
        Taggable.Kind kind = any(Stream.of(Taggable.Kind.values()), () -> Taggable.Kind.CLUSTER);
        return switch (kind) {
            case CLUSTER -> Taggable.of(Taggable.Kind.CLUSTER, cluster(state));
            case SERVICE -> Taggable.of(Taggable.Kind.SERVICE, service(state));
            case TASK -> Taggable.of(Taggable.Kind.TASK, task(state));
            case TASK_DEFINITION -> Taggable.of(Taggable.Kind.TASK_DEFINITION, definition(state));
            case CONTAINER_INSTANCE -> Taggable.of(Taggable.Kind.CONTAINER_INSTANCE, worker(state));
            case CAPACITY_PROVIDER -> Taggable.of(Taggable.Kind.CAPACITY_PROVIDER, "p" + random.nextInt(3));
            case TASK_SET -> Taggable.taskSet(service(state), 1 + random.nextInt(9));
            case DAEMON -> Taggable.of(Taggable.Kind.DAEMON, daemon(state));
            case DAEMON_TASK_DEFINITION -> Taggable.of(Taggable.Kind.DAEMON_TASK_DEFINITION, daemonDefinition(state));
        };
    }

    private Command registerDaemon() {
        var container = ContainerDefinition.builder()
                .name("main")
                .image("agent")
                .essential(true)
                .build();
        return new DaemonCommand.RegisterDaemonTaskDefinition(
                DaemonTaskDefinition.builder().family("d").build(),
                TaskDefinition.builder()
                        .family("d")
                        .containerDefinitions(container)
                        .build(),
                List.of(tag()),
                new Footprint(new Resources(16, 16), List.of(), List.of()));
    }

    private TaskDefinitionKey daemonDefinition(State state) {
        return any(
                ClusterState.of(state).managed().definitions().values().map(ManagedDefinition::key),
                () -> TaskDefinitionKey.ofDaemon("d", 1));
    }

    private ServiceKey daemon(State state) {
        return any(
                ClusterState.of(state).managed().daemons().values().map(ManagedDaemon::key),
                () -> ServiceKey.ofDaemon("c", "d"));
    }

    private DaemonCommand.DaemonSpec daemonSpec(State state) {
        return new DaemonCommand.DaemonSpec(
                daemonDefinition(state),
                List.of("FARGATE"),
                random.nextBoolean(),
                random.nextBoolean(),
                random.nextBoolean(),
                DaemonDeploymentConfiguration.builder()
                        .drainPercent(random.nextInt(101) * 1.0)
                        .bakeTimeInMinutes(random.nextInt(2))
                        .build());
    }

    private Command createDaemon(State state) {
        return new DaemonCommand.CreateDaemon(
                ServiceKey.ofDaemon(cluster(state), "d" + random.nextInt(3)),
                daemonSpec(state),
                List.of(tag()),
                ids.deployment(),
                null,
                "print");
    }

    private Command advance(State state) {
        ServiceKey key = daemon(state);
        @Nullable ManagedDaemon known = ClusterState.of(state).managed().daemons().get(key);
        @Nullable Command step = known == null ? null : ManagedPlan.next(ClusterState.of(state), known, ids);
        return step == null ? new DaemonCommand.AdvanceDaemon(key, random.nextInt(3), List.of()) : step;
    }

    private CapacityProvider provider() {
        return CapacityProvider.builder()
                .name("p" + random.nextInt(3))
                .autoScalingGroupProvider(AutoScalingGroupProvider.builder()
                        .autoScalingGroupArn("arn")
                        .managedScaling(scaling())
                        .build())
                .tags(tag())
                .build();
    }

    private AutoScalingGroupProviderUpdate change() {
        return AutoScalingGroupProviderUpdate.builder()
                .managedScaling(scaling())
                .build();
    }

    private ManagedScaling scaling() {
        return ManagedScaling.builder().targetCapacity(1 + random.nextInt(100)).build();
    }

    private InstanceCommand.NamedAttribute attribute(State state) {
        String name = "custom" + random.nextInt(12);
        return new InstanceCommand.NamedAttribute(worker(state), name, "v" + random.nextInt(3));
    }

    private Token call() {
        return new Token("call/x", "id" + random.nextInt(20));
    }

    static Command found() {
        return new Command.FoundRealm(new InstallationIdentity(
                "us-east-1", "000000000000", new InstallationIdentity.AccessKey("AKIA", "secret")));
    }

    private Command register() {
        var container = ContainerDefinition.builder()
                .name("main")
                .image("busybox")
                .command("sleep", "60")
                .essential(true)
                .memory(32)
                .resourceRequirements(
                        ResourceRequirement.builder().type("GPU").value("1").build())
                .dockerLabels(Map.of("a", "b"))
                .build();
        var definition = TaskDefinition.builder()
                .family("f" + random.nextInt(3))
                .containerDefinitions(container)
                .build();
        return new DefinitionCommand.RegisterTaskDefinition(definition, List.of(tag()), SMALL);
    }

    private Command registerWorker(State state) {
        return new InstanceCommand.RegisterWorker(
                ids.worker(),
                false,
                cluster(state),
                Map.of("ecs.capability.x", "", "zone", "z" + random.nextInt(3), "gantry.capability.lease", ""),
                List.of(tag()),
                new Resources(4096, 8192),
                List.of(HostPort.tcp(22), HostPort.udp(53)),
                random.nextBoolean() ? "token" + random.nextLong() : null,
                random.nextBoolean() ? List.of("gpu-b", "gpu-a") : List.of());
    }

    private Command connect(State state) {
        return new InstanceCommand.ConnectWorker(worker(state), "n1", new Worker.AgentVersion("1.2", null, "20.10"));
    }

    private Command disconnect(State state) {
        return new InstanceCommand.DisconnectWorker(worker(state), session(state));
    }

    private Command run(State state) {
        @Nullable Token token = random.nextBoolean() ? new Token("run c", "t" + random.nextInt(1000)) : null;
        return new TaskCommand.RunTasks(
                cluster(state),
                definition(state),
                token,
                "print",
                random.nextBoolean(),
                launch(),
                starts(state, 1 + random.nextInt(3)));
    }

    private Command runJobs(State state) {
        Tag queue = Tag.builder()
                .key("gantry:queue")
                .value("q:" + random.nextInt(3))
                .build();
        Tag wait = Tag.builder().key("gantry:wait-for-capacity").value("9s").build();
        Tag again = Tag.builder().key("gantry:retries").value("2").build();
        var ask = new Job.Ask(
                definition(state),
                SMALL,
                "family:f",
                random.nextBoolean() ? "me" : null,
                "EC2",
                null,
                random.nextBoolean(),
                random.nextBoolean() ? List.of(queue, again) : List.of(wait, again),
                List.of(),
                List.of());
        List<TaskCommand.Newcomer> newcomers = starts(state, 1 + random.nextInt(3)).stream()
                .map(each -> new TaskCommand.Newcomer(
                        each.task(), each.containers(), random.nextBoolean() ? each.worker() : null, each.provision()))
                .toList();
        return new TaskCommand.RunJobs(cluster(state), ask, null, "print", random.nextBoolean(), newcomers);
    }

    private Command placeJobs(State state) {
        String cluster = cluster(state);
        return new TaskCommand.PlaceJobs(
                cluster,
                ClusterState.of(state)
                        .jobs()
                        .waitingIn(cluster)
                        .limit(3)
                        .map(job -> new TaskCommand.Placing(job.id(), worker(state)))
                        .toList());
    }

    private TaskCommand.Launch launch() {
        var overrides = TaskOverride.builder().cpu("64").build();
        return new TaskCommand.Launch(
                "family:f",
                random.nextBoolean() ? "me" : null,
                "EC2",
                random.nextBoolean() ? overrides : null,
                random.nextBoolean(),
                tagsOfTasks(),
                false,
                new Footprint(new Resources(16, 16), List.of(), List.of(), random.nextInt(3) / 2),
                random.nextBoolean() ? new DisconnectPolicy(60_000, random.nextBoolean()) : null,
                random.nextBoolean() ? List.of("attribute:zone != z0") : List.of());
    }

    private List<TaskCommand.Start> starts(State state, int count) {
        return IntStream.range(0, count)
                .mapToObj(i -> new TaskCommand.Start(
                        ids.task(),
                        worker(state),
                        List.of(Task.Container.placed("main", ids.uuid(), true, Task.Health.UNKNOWN)),
                        random.nextInt(4) > 0 ? null : new Provision("FARGATE", "1.4.0", false)))
                .toList();
    }

    private Command observe(State state) {
        Task.Status status = any(Stream.of(Task.Status.values()), () -> Task.Status.PENDING);
        var binding = NetworkBinding.builder().containerPort(80).hostPort(32768).build();
        var seen = new TaskCommand.ContainerSeen(
                "main",
                status,
                status == Task.Status.STOPPED ? 137 : null,
                null,
                "abc",
                random.nextBoolean() ? digest() : null,
                random.nextBoolean() ? List.of(binding) : null,
                Task.Health.HEALTHY);
        return new TaskCommand.ObserveTasks(
                List.of(new TaskCommand.Observation(task(state), status, null, List.of(seen), 1, 2, 0)));
    }

    private String digest() {
        return "sha256:" + Integer.toHexString(random.nextInt(16)).repeat(64);
    }

    /** Of one of the services that have task sets, if there are any. */
    private ServiceKey external(State state) {
        return any(
                ClusterState.of(state)
                        .services()
                        .values()
                        .filter(Service::external)
                        .map(Service::key),
                () -> service(state));
    }

    private long taskSet(State state) {
        return any(
                ClusterState.of(state)
                        .services()
                        .values()
                        .filter(Service::external)
                        .flatMap(each -> each.deployments().stream())
                        .map(Deployment::number),
                () -> ids.deployment());
    }

    private Scale percent() {
        return Scale.builder().value(random.nextInt(101) * 1.0).unit("PERCENT").build();
    }

    private Command createTaskSet(State state) {
        var spec = TaskSet.builder()
                .externalId("release")
                .taskDefinition("f:1")
                .launchType("EC2")
                .scale(percent())
                .build();
        @Nullable Token token = random.nextBoolean() ? new Token("set c", "t" + random.nextInt(1000)) : null;
        return new ServiceCommand.CreateTaskSet(
                external(state), ids.deployment(), definition(state), spec, List.of(tag()), token, "print");
    }

    private Command createService(State state) {
        if (random.nextInt(4) == 0) {
            return new ServiceCommand.CreateService(
                    new ServiceKey(cluster(state), "s" + random.nextInt(5)),
                    software.amazon.awssdk.services.ecs.model.Service.builder()
                            .deploymentController(d -> d.type("EXTERNAL"))
                            .build(),
                    random.nextInt(6),
                    List.of(tag()),
                    null,
                    0,
                    null,
                    "print");
        }
        var spec = software.amazon.awssdk.services.ecs.model.Service.builder()
                .serviceName("s")
                .schedulingStrategy(random.nextInt(8) > 0 ? "REPLICA" : "DAEMON")
                .deploymentConfiguration(random.nextInt(4) > 0 ? breaker() : blueGreen())
                .build();
        return new ServiceCommand.CreateService(
                new ServiceKey(cluster(state), "s" + random.nextInt(5)),
                spec,
                random.nextInt(6),
                List.of(tag()),
                definition(state),
                ids.deployment(),
                null,
                "print");
    }

    private DeploymentConfiguration breaker() {
        return DeploymentConfiguration.builder()
                .deploymentCircuitBreaker(b -> b.enable(random.nextBoolean()).rollback(random.nextBoolean()))
                .build();
    }

    private static DeploymentConfiguration blueGreen() {
        return DeploymentConfiguration.builder()
                .strategy("BLUE_GREEN")
                .bakeTimeInMinutes(1)
                .lifecycleHooks(DeploymentLifecycleHook.builder()
                        .targetType("PAUSE")
                        .lifecycleStagesWithStrings("PRE_SCALE_UP")
                        .build())
                .build();
    }

    private Command updateService(State state) {
        ServiceKey key = service(state);
        @Nullable Service known = ClusterState.of(state).services().get(key);
        return new ServiceCommand.UpdateService(
                key,
                known == null ? 0 : known.version(),
                known == null
                        ? software.amazon.awssdk.services.ecs.model.Service.builder()
                                .build()
                        : controlled(known.spec()),
                random.nextInt(6),
                definition(state),
                ids.deployment());
    }

    /** Sometimes in other hands than before. */
    private software.amazon.awssdk.services.ecs.model.Service controlled(
            software.amazon.awssdk.services.ecs.model.Service spec) {
        return random.nextInt(4) > 0
                ? spec
                : spec.toBuilder()
                        .deploymentController(d -> d.type(random.nextBoolean() ? "EXTERNAL" : "ECS"))
                        .build();
    }

    private Command commit(State state) {
        ServiceKey key = service(state);
        @Nullable Service known = ClusterState.of(state).services().get(key);
        List<TaskId> running = ClusterState.of(state)
                .tasksOf(key)
                .filter(Task::wanted)
                .limit(1)
                .map(Task::id)
                .toList();
        return new ServiceCommand.CommitPlan(
                key,
                known == null ? 0 : known.version(),
                launch(),
                starts(state, random.nextInt(3)),
                random.nextInt(4) == 0 ? running : List.of(),
                random.nextInt(4) == 0 ? "was unable to place a task" : null,
                known == null || !known.byLanes() || known.deployments().isEmpty()
                        ? 0
                        : known.primary().number(),
                random.nextInt(4) == 0 ? List.of(eviction(state)) : List.of());
    }

    private TaskCommand.Eviction eviction(State state) {
        @Nullable Task victim = ClusterState.of(state).tasks().get(task(state));
        return victim == null
                ? new TaskCommand.Eviction(worker(state), List.of())
                : new TaskCommand.Eviction(victim.worker(), List.of(victim.id()));
    }

    private Command makeRoom(State state) {
        return new TaskCommand.MakeRoom(cluster(state), launch(), 1 + random.nextInt(3), List.of(eviction(state)));
    }

    private Command drain(State state) {
        return new InstanceCommand.DrainWorker(
                worker(state), random.nextInt(2) * 30_000L, random.nextBoolean() ? new Rate(1, 10_000) : null);
    }

    private Command changeFaults(State state) {
        String id = any(state.get(FaultState.TABLE).values().map(RequestFault::id), () -> "f-none");
        return switch (random.nextInt(5)) {
            case 0 -> new FaultState.RemoveRequestFault(random.nextInt(4) > 0 ? id : null);
            case 1 -> new FaultState.UseRequestFault(id);
            default ->
                new FaultState.AddRequestFault(
                        new RequestFault(
                                "f-" + random.nextInt(9),
                                "RunTask",
                                "ThrottlingException",
                                0.5,
                                100,
                                200,
                                "default",
                                random.nextInt(3),
                                random.nextBoolean(),
                                0),
                        random.nextInt(2) * 5_000L);
        };
    }

    private List<Tag> tagsOfTasks() {
        var priority = Tag.builder()
                .key("gantry:priority")
                .value(Integer.toString(random.nextInt(101)))
                .build();
        return random.nextBoolean() ? List.of(tag()) : List.of(tag(), priority);
    }

    private Tag tag() {
        return Tag.builder().key("k" + random.nextInt(9)).value("Grüße").build();
    }

    private String cluster(State state) {
        return any(
                ClusterState.of(state)
                        .clusters()
                        .values()
                        .filter(c -> c.active())
                        .map(c -> c.name()),
                () -> "none");
    }

    private WorkerId worker(State state) {
        return any(ClusterState.of(state).workers().values().map(Worker::id), ids::worker);
    }

    private long session(State state) {
        return any(ClusterState.of(state).workers().values().map(Worker::session), () -> 0L);
    }

    private TaskId task(State state) {
        return any(ClusterState.of(state).tasks().values().map(Task::id), ids::task);
    }

    private ServiceKey service(State state) {
        return any(ClusterState.of(state).services().values().map(Service::key), () -> new ServiceKey("c", "s"));
    }

    private ServiceDeployment.Key deployment(State state) {
        return any(
                ClusterState.of(state).releases().deployments().values().map(ServiceDeployment::key),
                () -> new ServiceDeployment.Key(service(state), "x"));
    }

    private String hook(State state) {
        return any(
                ClusterState.of(state)
                        .releases()
                        .deployments()
                        .values()
                        .map(ServiceDeployment::staging)
                        .filter(Objects::nonNull)
                        .flatMap(staging -> staging.hooks().stream())
                        .map(Staging.Hook::id),
                () -> "none");
    }

    private TaskDefinitionKey definition(State state) {
        return any(
                ClusterState.of(state)
                        .taskDefinitions()
                        .values()
                        .map(row -> row.key())
                        .filter(key -> !key.isDaemon()),
                () -> new TaskDefinitionKey("f", 1));
    }

    private <T> T any(Stream<T> all, Supplier<T> otherwise) {
        List<T> list = all.toList();
        return list.isEmpty() ? otherwise.get() : list.get(random.nextInt(list.size()));
    }
}
