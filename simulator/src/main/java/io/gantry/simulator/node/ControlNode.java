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
import io.gantry.control.aws.crypto.Keyring;
import io.gantry.control.kernel.raft.codec.Release;
import io.gantry.control.kernel.raft.snapshot.SnapshotImage;
import io.gantry.control.kernel.state.InstallationIdentity;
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
    public static final InstallationIdentity REALM = new InstallationIdentity(
            "us-east-1", "123456789012", new InstallationIdentity.AccessKey("AKIASIMULATED", "secret"));

    private final Host host;
    private final LogDisk disk;
    private final World world;
    private final SplittableRandom random;
    private final LogNode.Limits limits;
    private @Nullable Life life;

    /**
     * One run of the node's process, from start to exit.
     *
     * @param program the process, which can be killed or paused
     */
    private record Life(Program program, LogNode log, NodeLogic logic, Dispatcher dispatcher, NodeContext context) {}

    public ControlNode(World world, String id, LogNode.Limits limits, SplittableRandom random) {
        this.world = world;
        this.random = random;
        this.limits = limits;
        this.host = new Host(id, world.agenda(), random.split());
        this.disk = new LogDisk(world.agenda(), random.split());
        ClusterState first = world.beginning().state();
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
        return life == null ? null : life.log();
    }

    @Nullable Program program() {
        return life == null ? null : life.program();
    }

    @Nullable NodeContext context() {
        return life == null ? null : life.context();
    }

    EcsModule logic() {
        return running().logic().ecs();
    }

    private Life running() {
        Life current = life;
        if (current == null) {
            throw new IllegalStateException(id() + " does not run");
        }
        return current;
    }

    public boolean runs() {
        return life != null;
    }

    /** Starts the node, unless it runs or its disk is full. */
    public void start() {
        if (life != null || disk.isFull()) {
            return;
        }
        var program = new Program(host, world::bug);
        Group group = world.group();
        var log = new LogNode(id(), group, program, disk, limits, random.split(), world.observer());
        LiveStore live = world.board().join(id());
        program.onEnd(live::close);
        SplittableRandom own = random.split();
        var loops = new NodeContext.Loops(program.loop(), program.loop(), program.loop());
        var ids = new IdSource(host.clock(), own);
        // Its calls stay unbound, so no webhook or operation is called on a user's behalf.
        var context = new NodeContext(
                id(),
                log,
                log,
                live,
                host.clock(),
                ids,
                own,
                loops,
                world.strands(),
                world.storage(),
                Keyring.inMemory());
        NodeLogic logic = NodeLogic.start(
                context,
                log.clock(),
                () -> CompletableFuture.completedFuture(Release.OWN.level()),
                new Choices(
                        world.beginning()::realm,
                        world.policy(),
                        new EcsModule.Settings(
                                new Addresses(id()),
                                world.hooks(),
                                world.beginning().hooks(),
                                false,
                                world.provider()),
                        DocumentFetcher.OFFLINE,
                        NodeTls.off(),
                        null,
                        world.scalingTiming(),
                        List.of(),
                        EngineSettings.DEFAULT));
        // Simulated clients and workers call only ECS; building all APIs would take a tenth of a
        // run.
        Dispatcher dispatcher = dispatcher(new ApiCatalog(List.of(logic.ecs())).apis());
        life = new Life(program, log, logic, dispatcher, context);
        log.start();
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

    /** SIGKILL. */
    public void kill() {
        end(Program::kill, false);
    }

    /** The machine loses power, and with it writes that are not yet durable. */
    public void losePower() {
        end(Program::vanish, true);
    }

    private void end(Consumer<Program> how, boolean power) {
        Life last = life;
        if (last != null) {
            life = null;
            how.accept(last.program());
            disk.crash(power);
        }
    }

    /** SIGSTOP of the node, and SIGCONT. */
    public void pause(boolean now) {
        Life current = life;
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
        Life current = running();
        return CompletableFuture.supplyAsync(
                () -> dispatcher(new ApiCatalog(current.logic().modules()).apis())
                        .call(Identity.ANONYMOUS, request, Map.of()),
                body -> current.program().act(() -> world.strands().begin(current.program(), body)));
    }

    /** Handles a request that has arrived; the answer may never come. */
    void serve(HttpRequest request, Consumer<HttpReply> answer) {
        Life current = running();
        Runnable dispatch = () -> answer.accept(current.dispatcher().dispatch(request));
        current.program().act(() -> world.strands().begin(current.program(), dispatch));
    }
}
