package io.gantry.simulator.server;

import io.gantry.common.acs.AcsMessage.GantryVolumeMessage;
import io.gantry.common.model.Resources;
import io.gantry.common.model.VpcNetwork;
import io.gantry.control.aws.NodeContext;
import io.gantry.control.services.ecs.EcsModule;
import io.gantry.control.services.ecs.core.state.ClusterState;
import io.gantry.control.services.ecs.core.state.FargatePool;
import io.gantry.control.services.engines.EnginesModule;
import io.gantry.control.services.engines.controller.Prober;
import io.gantry.simulator.check.Invariant;
import io.gantry.simulator.check.Step;
import io.gantry.simulator.engine.Engines;
import io.gantry.simulator.engine.SimulatedProbes;
import io.gantry.simulator.fault.FaultKind;
import io.gantry.simulator.load.Workload;
import io.gantry.simulator.node.WorkerMachine;
import io.gantry.simulator.node.World;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.SplittableRandom;
import java.util.function.Consumer;
import software.amazon.awssdk.services.ecs.model.ContainerDefinition;
import software.amazon.awssdk.services.ecs.model.CreateServiceRequest;
import software.amazon.awssdk.services.ecs.model.ListServicesRequest;
import software.amazon.awssdk.services.ecs.model.ListServicesResponse;
import software.amazon.awssdk.services.ecs.model.RegisterTaskDefinitionRequest;

/** Runs databases, caches and a queue with their writers, beside one service. */
public final class ServerWorkload implements Workload {
    private static final Duration WRITE_INTERVAL = Duration.ofSeconds(1);
    private static final Duration CHECK_INTERVAL = Duration.ofSeconds(5);

    private final World world;
    private final SplittableRandom random;
    private final Api api;
    private final CommitsAreKept commits;
    private final RecoveryFaults faults;
    private final List<Writer> writers = new ArrayList<>();
    private final ServersRecover recovery;
    private final RunningTasksExist tasks;
    private boolean ended;

    /** Adds the workers to a world whose nodes have not started. */
    public ServerWorkload(World world, int workers, int servers, SplittableRandom random, Consumer<String> trace) {
        this.world = world;
        this.random = random;
        var engines = new Engines(world, random.split(), trace);
        world.replaceModules(module -> module instanceof EnginesModule real ? simulated(real, engines) : module);
        for (int i = 0; i < workers; i++) {
            engines.install(world.add(new WorkerMachine.Kind(
                    "default",
                    new Resources(4_096, 16_384),
                    Map.of(
                            VpcNetwork.MODE_ATTRIBUTE,
                            "enforced",
                            FargatePool.ATTRIBUTE,
                            "containers",
                            GantryVolumeMessage.CAPABILITY,
                            "",
                            GantryVolumeMessage.BACKUP_CAPABILITY,
                            "",
                            "ecs.capability.container-ordering",
                            "",
                            "ecs.capability.container-restart-policy",
                            ""))));
        }
        api = new Api(world, random.split(), trace);
        commits = new CommitsAreKept(engines);
        int first = random.nextInt(3);
        for (int i = first; i < first + servers; i++) {
            writers.add(new Writer(world, engines, commits, server(i, workers)));
        }
        faults = new RecoveryFaults(
                world, engines, commits, backup -> writers.forEach(each -> each.restored(backup)), trace);
        recovery = new ServersRecover(world, engines, api, writers, Duration.ofSeconds(random.nextInt(30, 120)), trace);
        tasks = new RunningTasksExist(world);
    }

    /** The models read no password or certificate. */
    private EnginesModule simulated(EnginesModule real, Engines engines) {
        NodeContext node = real.node();
        return new EnginesModule(
                node,
                new Prober(node, new SimulatedProbes(world, engines, node), _ -> Map.of()),
                real.images(),
                real.owners(),
                real.delaysStop());
    }

    /** All queues share one server, so there is only one. */
    private UserServer server(int number, int workers) {
        if (number == 2) {
            return new UserQueue(api, "queue");
        }
        return number % 3 == 1
                ? new UserCache(api, "cache" + number, 1 + random.nextInt(Math.min(3, workers)))
                : new UserDatabase(api, "db" + number + "x", workers > 1 && random.nextInt(4) > 0);
    }

    @Override
    public List<Invariant> invariants() {
        return List.of(new Invariant() {
            @Override
            public void applied(Step step) {
                writers.forEach(writer -> writer.observe(step.after()));
            }
        });
    }

    @Override
    public void begin() {
        faults.begin();
        write();
        api.repeat(CHECK_INTERVAL, this::ensureService);
        for (Writer writer : writers) {
            api.repeat(CHECK_INTERVAL, () -> {
                if (!writer.hasServer()) {
                    writer.server().ensureExists();
                } else if (!ended && random.nextInt(8) == 0) {
                    writer.server().change(random);
                }
            });
        }
    }

    private void write() {
        world.eventQueue().after(WRITE_INTERVAL.toNanos(), this::write);
        commits.check();
        writers.forEach(Writer::write);
    }

    private void ensureService() {
        if (api.call(EcsModule.class, ListServicesRequest.builder().build(), ListServicesResponse.class)
                .serviceArns()
                .isEmpty()) {
            api.change(
                    EcsModule.class,
                    RegisterTaskDefinitionRequest.builder()
                            .family("web")
                            .containerDefinitions(ContainerDefinition.builder()
                                    .name("main")
                                    .image("app")
                                    .memory(64)
                                    .build())
                            .build());
            api.change(
                    EcsModule.class,
                    CreateServiceRequest.builder()
                            .serviceName("web")
                            .taskDefinition("web")
                            .desiredCount(2)
                            .build());
        }
    }

    @Override
    public Runnable inject(FaultKind kind, SplittableRandom draws) {
        return faults.inject(kind, draws);
    }

    @Override
    public void end() {
        ended = true;
        faults.end();
        recovery.begin();
    }

    @Override
    public void sample() {
        tasks.sample(ClusterState.of(world.group().running().getFirst().state()));
    }

    @Override
    public boolean hasConverged() {
        return recovery.holds() && tasks.holds();
    }

    @Override
    public void check() {
        recovery.check();
        tasks.check();
    }
}
