package io.gantry.simulator.load;

import io.gantry.control.kernel.resource.ResourceCommands;
import io.gantry.control.kernel.state.Command;
import io.gantry.control.kernel.state.InstallationIdentity;
import io.gantry.control.kernel.state.State;
import io.gantry.control.services.ec2.core.DefaultVpc;
import io.gantry.control.services.ec2.core.Ec2Change;
import io.gantry.control.services.ec2.core.Ec2State;
import io.gantry.control.services.ec2.core.VpcRows;
import io.gantry.simulator.log.LogNode;
import io.gantry.simulator.node.World;
import java.time.Duration;
import java.util.List;
import org.jspecify.annotations.Nullable;
import software.amazon.awssdk.services.ecs.model.NetworkConfiguration;

/** Creates the subnets of awsvpc tasks. They are small, so that addresses run out and are reused. */
final class Subnets {
    /** In a zone that has workers. */
    private static final String ZONAL = "subnet-00000000000000001";

    /** In a zone without workers, so that all serve it. */
    private static final String SHARED = "subnet-00000000000000002";

    private static final long RETRY_NANOS = Duration.ofSeconds(2).toNanos();

    private Subnets() {}

    /** Whether the tasks of a family use awsvpc: every third service, and the jobs of every other user. */
    static boolean usesAwsvpc(String family) {
        return family.endsWith("-s2") || family.matches("u\\d*[13579]-job");
    }

    /** Null for a family that does not use awsvpc. */
    static @Nullable NetworkConfiguration of(String family) {
        return usesAwsvpc(family)
                ? NetworkConfiguration.builder()
                        .awsvpcConfiguration(vpc -> vpc.subnets(ZONAL, SHARED))
                        .build()
                : null;
    }

    /** Proposes the subnets until a node has them. */
    static void create(World world) {
        for (LogNode node : world.group().running()) {
            State state = node.state();
            InstallationIdentity identity = state.realm();
            if (Ec2State.SUBNETS.find(state, SHARED) != null) {
                return;
            }
            if (identity != null && node.role().leading()) {
                var writes = List.of(
                        put(state, identity, ZONAL, "172.31.100.0/28", "zone-0"),
                        put(state, identity, SHARED, "172.31.101.0/28", "us-east-1a"));
                var _ = node.submit(new Ec2Change(Ec2Change.revisionOf(state), writes, List.of()));
            }
        }
        world.eventQueue().after(RETRY_NANOS, () -> create(world));
    }

    private static Command.Atomic.Step put(
            State state, InstallationIdentity identity, String id, String cidr, String zone) {
        return new Command.Atomic.Step(new ResourceCommands.PutResource(
                VpcRows.subnet(identity.home(), id, DefaultVpc.id(state), cidr, zone, false)));
    }
}
