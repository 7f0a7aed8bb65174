package io.gantry.simulator.node;

import io.gantry.common.model.IdSource;
import io.gantry.common.wire.Api;
import io.gantry.common.wire.Authentication;
import io.gantry.common.wire.Dispatcher;
import io.gantry.common.wire.HttpReply;
import io.gantry.common.wire.HttpRequest;
import io.gantry.common.wire.Identity;
import io.gantry.control.NodeLogic;
import io.gantry.control.NodeLogic.Choices;
import io.gantry.control.aws.NodeContext;
import io.gantry.control.aws.api.ApiCatalog;
import io.gantry.control.aws.api.ServiceModule;
import io.gantry.control.kernel.raft.codec.Release;
import io.gantry.control.kernel.raft.snapshot.SnapshotImage;
import io.gantry.control.kernel.state.InstallationIdentity;
import io.gantry.control.kernel.state.State;
import io.gantry.control.kernel.tls.NodeTls;
import io.gantry.control.live.LiveStore;
import io.gantry.control.services.ecs.EcsModule;
import io.gantry.control.services.ecs.api.common.Endpoints;
import io.gantry.control.services.ecs.core.state.ClusterState;
import io.gantry.control.services.engines.client.EngineSettings;
import io.gantry.control.services.sts.oidc.DocumentFetcher;
import io.gantry.simulator.log.Group;
import io.gantry.simulator.log.LogDisk;
import io.gantry.simulator.log.LogNode;
import io.gantry.simulator.time.Host;
import io.gantry.simulator.time.Program;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.SplittableRandom;
import java.util.concurrent.CompletableFuture;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;
import software.amazon.awssdk.core.SdkPojo;

/** The machine of a node, across restarts. It runs the classes of real nodes. */
public final class ControlNode {
    /** The identity of new installations. */
    public static final InstallationIdentity DEFAULT_IDENTITY = new InstallationIdentity(
            "us-east-1", "123456789012", new InstallationIdentity.AccessKey("AKIASIMULATED", "secret"));

    private final Host host;

    private final World world;
    private final SplittableRandom random;
    private final LogNode.Limits limits;
    private LogDisk disk;
    private @Nullable Incarnation incarnation;

    /**
     * One run of the node's process, from start to exit.
     *
     * @param program the process, which can be killed or paused
     */
    private record Incarnation(
            Program program,
            LogNode log,
            NodeLogic logic,
            Dispatcher dispatcher,
            Map<Class<?>, Dispatcher> byService,
            NodeContext context) {}

    public ControlNode(World world, String id, LogNode.Limits limits, SplittableRandom random) {
        this.world = world;
        this.random = random;
        this.limits = limits;
        this.host = new Host(id, world.eventQueue(), random.split());
        this.disk = new LogDisk(world.eventQueue(), random.split());
        ClusterState first = world.initialConditions().state();
        if (first.realm() != null) {
            disk.begin(SnapshotImage.beginningWith(first.state()));
        }
    }

    public String id() {
        return host.name();
    }

    public Host host() {
        return host;
    }

    public LogDisk disk() {
        return disk;
    }

    /** The node's log while it runs; null while it does not. */
    public @Nullable LogNode log() {
        return incarnation == null ? null : incarnation.log();
    }

    @Nullable Program program() {
        return incarnation == null ? null : incarnation.program();
    }

    @Nullable NodeContext context() {
        return incarnation == null ? null : incarnation.context();
    }

    EcsModule logic() {
        return running().logic().ecs();
    }

    private Incarnation running() {
        Incarnation current = incarnation;
        if (current == null) {
            throw new IllegalStateException(id() + " does not run");
        }
        return current;
    }

    public boolean runs() {
        return incarnation != null;
    }

    /** Starts the node, unless it runs or its disk is full. */
    public void start() {
        if (incarnation != null || disk.isFull()) {
            return;
        }
        var program = new Program(host, world::bug);
        Group group = world.group();
        var log = new LogNode(id(), group, program, disk, limits, random.split(), world.observer());
        LiveStore live = world.liveStore().join(id());
        program.onEnd(live::close);
        SplittableRandom own = random.split();
        var loops = new NodeContext.Loops(program.loop(), program.loop(), program.loop());
        var ids = new IdSource(log.clock().node(), own);
        // Its calls stay unbound, so no webhook or operation is called on a user's behalf.
        var context = new NodeContext(
                id(),
                log,
                log,
                live,
                log.clock().node(),
                ids,
                own,
                loops,
                world.coroutines(),
                storage(program),
                world.keyring());
        NodeLogic logic = NodeLogic.start(
                context,
                log.clock(),
                () -> CompletableFuture.completedFuture(Release.OWN.level()),
                new Choices(
                        world.initialConditions()::identity,
                        world.policy(),
                        new EcsModule.Settings(
                                new Addresses(id()),
                                world.hooks(),
                                world.initialConditions().hooks(),
                                world.provider()),
                        DocumentFetcher.OFFLINE,
                        NodeTls.off(),
                        null,
                        world.scalingTiming(),
                        List.of(),
                        EngineSettings.DEFAULT,
                        null),
                world.modules());
        // Simulated clients and workers call only ECS; building all APIs would take a tenth of a
        // run.
        Dispatcher dispatcher = dispatcher(new ApiCatalog(List.of(logic.ecs())).apis());
        incarnation = new Incarnation(
                program, log, logic, dispatcher, new HashMap<>(Map.of(EcsModule.class, dispatcher)), context);
        log.start();
    }

    /** The shared object store. Work that may block runs as a coroutine of this node. */
    private NodeContext.Storage storage(Program program) {
        NodeContext.Storage shared = world.storage();
        return new NodeContext.Storage(
                shared.blobs(),
                shared.logQuotaBytes(),
                shared.limits(),
                work -> world.coroutines().begin(program, work));
    }

    private static Dispatcher dispatcher(List<Api> apis) {
        return new Dispatcher(Authentication.none(), apis, (_, _, _, _) -> {});
    }

    private record Addresses(String id) implements Endpoints {

        @Override
        public String agents() {
            return "http://" + id + "/acs/";
        }

        @Override
        public String telemetry() {
            return "http://" + id + "/tcs/";
        }
    }

    /** Stops the node, and gives it a new disk with a backup. */
    void restore(State backup) {
        kill();
        disk = new LogDisk(world.eventQueue(), random.split());
        disk.begin(SnapshotImage.beginningWith(backup));
    }

    /** SIGKILL. */
    public void kill() {
        end(Program::kill, false);
    }

    /** The machine loses power, and with it writes that are not yet durable. */
    public void losePower() {
        end(Program::killSilently, true);
    }

    private void end(Consumer<Program> how, boolean power) {
        Incarnation last = incarnation;
        if (last != null) {
            incarnation = null;
            how.accept(last.program());
            disk.crash(power);
        }
    }

    /** SIGSTOP of the node, and SIGCONT. */
    public void pause(boolean now) {
        Incarnation current = incarnation;
        if (current != null) {
            if (now) {
                current.program().pause();
            } else {
                current.program().resume();
            }
        }
    }

    /** Calls an operation of any service on this node, without the network. */
    public CompletableFuture<SdkPojo> call(SdkPojo request) {
        return call(ServiceModule.class, request);
    }

    /** The same, but builds only the APIs of the modules of a class, which is much faster. */
    public CompletableFuture<SdkPojo> call(Class<? extends ServiceModule> service, SdkPojo request) {
        Incarnation current = running();
        Dispatcher dispatcher = current.byService()
                .computeIfAbsent(
                        service,
                        _ -> dispatcher(new ApiCatalog(current.logic().modules().stream()
                                        .filter(service::isInstance)
                                        .toList())
                                .apis()));
        return CompletableFuture.supplyAsync(
                () -> dispatcher.call(Identity.ANONYMOUS, request, Map.of()),
                body -> current.program().act(() -> world.coroutines().begin(current.program(), body)));
    }

    /** Handles a request that has arrived; the answer may never come. */
    void serve(HttpRequest request, Consumer<HttpReply> answer) {
        Incarnation current = running();
        Runnable dispatch = () -> answer.accept(current.dispatcher().dispatch(request));
        current.program().act(() -> world.coroutines().begin(current.program(), dispatch));
    }
}
