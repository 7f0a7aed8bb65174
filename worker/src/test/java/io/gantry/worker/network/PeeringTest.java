package io.gantry.worker.network;

import static org.assertj.core.api.Assertions.assertThat;
import static org.junit.jupiter.api.Assumptions.assumeTrue;

import io.gantry.common.model.VpcNetwork;
import io.gantry.common.model.VpcNetwork.Group;
import io.gantry.common.model.VpcNetwork.Interface;
import io.gantry.common.model.VpcNetwork.PeerRoute;
import io.gantry.common.model.VpcNetwork.Peering;
import io.gantry.common.model.VpcNetwork.Rule;
import java.util.List;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/** Sends real packets between three VPCs, of which the second is the peer of the others. */
@Tag("not-quick")
class PeeringTest {
    /** Has the task aN on the first host and bN on the second. Port 5432 admits only the first VPC's group. */
    private static VpcNetwork vpc(int n, Peering... peerings) {
        String net = "10." + n + ".0.";
        List<String> groups = List.of("sg" + n);
        return new VpcNetwork(
                        "vpc-" + n,
                        n,
                        List.of(net + "0/16"),
                        List.of(
                                new Interface(
                                        "eni-a" + n,
                                        "a" + n,
                                        Testbed.W1,
                                        net + "10",
                                        net + "0/24",
                                        null,
                                        false,
                                        groups),
                                new Interface(
                                        "eni-b" + n,
                                        "b" + n,
                                        Testbed.W2,
                                        net + "11",
                                        net + "0/24",
                                        null,
                                        false,
                                        groups)),
                        List.of(new Group(
                                "sg" + n,
                                List.of(new Rule(6, 80, 80, "10.0.0.0/8", null), new Rule(6, 5432, 5432, null, "sg1")),
                                List.of(new Rule(-1, -1, -1, "0.0.0.0/0", null)))))
                .withPeerings(List.of(peerings));
    }

    private static Peering routed(int from, int to) {
        return new Peering("vpc-" + to, List.of(new PeerRoute("10." + from + ".0.0/24", "10.0.0.0/8")));
    }

    @Test
    void trafficNeedsAPeeringRoutesOnBothSidesAndASecurityGroup() throws Exception {
        String obstacle = HostNetwork.unsupportedReason();
        assumeTrue(obstacle == null, "awsvpc cannot be enforced here: " + obstacle);
        try (var bed = new Testbed()) {
            bed.start();
            bed.apply(vpc(1, routed(1, 2)), vpc(2, routed(2, 1), routed(2, 3)), vpc(3, routed(3, 2)));
            assertThat(bed.call("a1", "tcp:10.2.0.10:80")).isEqualTo("a2 10.1.0.10");
            assertThat(bed.call("a1", "tcp:10.2.0.11:5432")).isEqualTo("b2 10.1.0.10");
            assertThat(bed.call("b3", "tcp:10.2.0.10:80")).isEqualTo("a2 10.3.0.11");
            assertThat(bed.isDenied("b3", "tcp:10.2.0.10:5432")).isTrue();
            assertThat(bed.isDenied("a1", "tcp:10.3.0.10:80")).isTrue();

            bed.restartWorkers();
            bed.apply(vpc(1, routed(1, 2)), vpc(2, new Peering("vpc-1", List.of())), vpc(3));
            assertThat(bed.isDenied("a1", "tcp:10.2.0.11:80")).isTrue();
            assertThat(bed.isDenied("a3", "tcp:10.2.0.10:80")).isTrue();
            assertThat(bed.call("a2", "tcp:10.2.0.11:80")).isEqualTo("b2 10.2.0.10");
        }
    }
}
