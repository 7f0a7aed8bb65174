package io.gantry.simulator.forecast;

import io.gantry.common.model.Resources;
import io.gantry.common.model.VpcNetwork;
import io.gantry.common.traffic.BalancerNode;
import io.gantry.control.kernel.raft.Backup;
import io.gantry.control.kernel.raft.snapshot.SnapshotImage;
import io.gantry.control.services.ecs.controller.HookTargets;
import io.gantry.control.services.ecs.core.state.ClusterState;
import io.gantry.simulator.log.LogNode;
import io.gantry.simulator.node.ControlNode;
import io.gantry.simulator.node.Image;
import io.gantry.simulator.node.InitialConditions;
import io.gantry.simulator.node.WorkerMachine;
import io.gantry.simulator.node.World;
import io.gantry.simulator.time.EventQueue;
import java.io.IOException;
import java.io.OutputStream;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.time.Instant;
import java.util.Map;
import java.util.Objects;
import java.util.SplittableRandom;
import software.amazon.awssdk.core.SdkPojo;

/** A simulated installation that tests configure through the API and then take snapshots of. */
final class SourceInstallation {
    private static final long SECOND_NANOS = 1_000_000_000;

    private final EventQueue eventQueue = new EventQueue();
    private final ServiceMonitor monitor = new ServiceMonitor(ClusterState.EMPTY, eventQueue, _ -> {});
    private final World world = new World(
            new SplittableRandom(1),
            1,
            new LogNode.Limits(1_000, 100),
            monitor,
            eventQueue,
            new InitialConditions(ClusterState.EMPTY, Image::of, new HookTargets(Map.of()), true));
    private final Environment environment = new Environment(world, monitor, ForecastRequest.Assumptions.DEFAULT);

    /** Starts an installation with one container instance in each of the zones. */
    static SourceInstallation with(Resources each, String... zones) {
        var installation = new SourceInstallation();
        installation.world.nodes().forEach(ControlNode::start);
        for (String zone : zones) {
            Map<String, String> attributes = Map.of(
                    Machines.ZONE,
                    zone,
                    "rack",
                    "r1",
                    VpcNetwork.MODE_ATTRIBUTE,
                    "enforced",
                    BalancerNode.RANGE_ATTRIBUTE,
                    "127.77.0.0/24");
            installation
                    .world
                    .add(new WorkerMachine.Kind("default", each, attributes))
                    .start();
        }
        return installation.pass(Duration.ofSeconds(30));
    }

    SourceInstallation pass(Duration time) {
        for (int second = 0; second < time.toSeconds(); second++) {
            long end = eventQueue.nowNanos() + SECOND_NANOS;
            while (eventQueue.next(end)) {
                monitor.throwIfFailed();
            }
            environment.tick();
        }
        return this;
    }

    /** Calls an operation that must succeed. */
    <T extends SdkPojo> T answer(SdkPojo request, Class<T> response) {
        var result = world.nodes().iterator().next().call(request);
        pass(Duration.ofSeconds(1));
        return response.cast(result.getNow(null));
    }

    /** Calls an operation that must succeed, and waits for its effects. */
    SourceInstallation call(SdkPojo request, Class<? extends SdkPojo> response) {
        Objects.requireNonNull(answer(request, response));
        return pass(Duration.ofMinutes(2));
    }

    void send(SdkPojo request) {
        Objects.requireNonNull(answer(request, SdkPojo.class));
    }

    Instant now() {
        return Instant.ofEpochMilli(eventQueue.nowMillis());
    }

    /** The state, by way of a file as operators save it. */
    ClusterState saved(Path directory) throws IOException {
        Path file = Files.createTempFile(directory, "snapshot", "");
        ClusterState state = ClusterState.of(world.group().running().getFirst().state());
        try (OutputStream out = Files.newOutputStream(file)) {
            SnapshotImage.beginningWith(state.state()).writeTo(out, state.nowMillis());
        }
        return ClusterState.of(Backup.read(file));
    }
}
