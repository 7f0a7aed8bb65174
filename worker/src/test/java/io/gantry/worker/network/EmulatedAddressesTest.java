package io.gantry.worker.network;

import static org.assertj.core.api.Assertions.assertThat;

import io.gantry.common.model.VpcNetwork;
import io.gantry.common.model.VpcNetwork.Interface;
import io.gantry.common.traffic.BalancerConfig;
import io.gantry.common.traffic.BalancerNode;
import io.gantry.common.traffic.TargetGroupConfig;
import io.gantry.common.traffic.TargetGroupConfig.Target;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.Test;

class EmulatedAddressesTest {
    private static Interface eni(String task, String address, String publicIp) {
        return new Interface("eni-" + task, task, "", address, "10.0.1.0/24", publicIp, true, List.of());
    }

    private static Target target(String address, boolean inVpc) {
        return new Target(address, address, 8080, inVpc, false, true);
    }

    @Test
    void targetsAreCalledWhereTheirPortsArePublished() {
        var vpc = new VpcNetwork(
                "vpc",
                1,
                List.of("10.0.0.0/16"),
                List.of(eni("a", "10.0.1.4", "127.78.1.4"), eni("b", "10.0.1.5", null)),
                List.of());
        var group = new TargetGroupConfig(
                "group",
                BalancerConfig.Protocol.HTTP,
                "HTTP1",
                Map.of(),
                null,
                List.of(
                        target("10.0.1.4", true),
                        target("10.0.1.5", true),
                        target("10.0.1.6", true),
                        target("127.0.0.1", false)));
        var config =
                new BalancerConfig("arn", BalancerConfig.Type.APPLICATION, "vpc", Map.of(), List.of(), List.of(group));

        WiredBalancerNode wired =
                EmulatedAddresses.wire(new BalancerNode("node", "127.77.0.1", List.of(), List.of(), config), vpc);

        List<Target> targets = wired.node().config().targetGroups().getFirst().targets();
        assertThat(wired.namespace()).isNull();
        assertThat(targets).extracting(Target::key).containsExactly("10.0.1.4", "10.0.1.5", "127.0.0.1");
        assertThat(targets).noneMatch(Target::inVpc);
        assertThat(targets.get(0).address()).isEqualTo("127.78.1.4");
        assertThat(targets.get(1).address()).matches("127\\.1[2-9]\\d\\.\\d+\\.\\d+");
    }
}
