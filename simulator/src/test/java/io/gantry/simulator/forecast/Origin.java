package io.gantry.simulator.forecast;

import static org.assertj.core.api.Assertions.assertThat;

import io.gantry.common.model.Resources;
import io.gantry.control.kernel.raft.Backup;
import io.gantry.control.kernel.raft.ReplicatedState.Applied;
import io.gantry.control.kernel.raft.snapshot.SnapshotImage;
import io.gantry.control.kernel.state.Command;
import io.gantry.control.services.ecs.core.state.ClusterState;
import io.gantry.simulator.load.Client;
import io.gantry.simulator.load.Client.Result;
import io.gantry.simulator.log.LogNode;
import io.gantry.simulator.node.ControlNode;
import io.gantry.simulator.node.WorkerMachine;
import io.gantry.simulator.node.World;
import io.gantry.worker.core.ContainerKey;
import java.io.IOException;
import java.io.OutputStream;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.SplittableRandom;
import software.amazon.awssdk.core.SdkPojo;

/** An installation that users have worked with, to make snapshots of. */
final class Origin {
    private final World world =
            new World(new SplittableRandom(1), 1, new LogNode.Limits(1_000, 100), new Nobody());
    private final Client client = new Client(world, "user", new SplittableRandom(2));

    private static final class Nobody implements World.Observer {

        @Override
        public void bug(Throwable bug) {
            throw new AssertionError(bug);
        }

        @Override
        public void container(String worker, ContainerKey container, boolean runs) {}

        @Override
        public void applied(String node, List<Command> commands, Applied done) {}
    }

    /** Starts an installation with one machine in each of the zones. */
    static Origin with(Resources each, String... zones) {
        var origin = new Origin();
        origin.world.nodes().forEach(ControlNode::start);
        for (String zone : zones) {
            origin.world
                    .add(
                            new WorkerMachine.Kind(
                                    "default", each, Map.of(Machines.ZONE, zone, "rack", "r1")))
                    .start();
        }
        origin.pass(Duration.ofSeconds(30));
        return origin;
    }

    /** Lets time pass. */
    Origin pass(Duration time) {
        long end = world.agenda().nowNanos() + time.toNanos();
        while (world.agenda().next(end)) {
            // The agenda says it all.
        }
        return this;
    }

    /** Calls an operation that must succeed, and gives its consequences time. */
    <T extends SdkPojo> Origin call(SdkPojo request, Class<T> response) {
        var results = new java.util.ArrayList<Result<T>>();
        client.call(request, response, results::add);
        pass(Duration.ofMinutes(3));
        assertThat(results).singleElement().isInstanceOf(Result.Done.class);
        return this;
    }

    /** The state, by way of a file as operators save it. */
    ClusterState saved(Path directory) throws IOException {
        Path file = directory.resolve("snapshot");
        ClusterState state = ClusterState.of(world.group().running().getFirst().state());
        try (OutputStream out = Files.newOutputStream(file)) {
            SnapshotImage.beginningWith(state.state()).writeTo(out, state.nowMillis());
        }
        return ClusterState.of(Backup.read(file));
    }
}
