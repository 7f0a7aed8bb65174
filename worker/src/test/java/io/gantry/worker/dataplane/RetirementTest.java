package io.gantry.worker.dataplane;

import static org.assertj.core.api.Assertions.assertThat;

import io.gantry.common.traffic.BalancerConfig;
import io.gantry.common.traffic.BalancerNode;
import io.gantry.common.traffic.ServiceConnectNamespace;
import io.gantry.common.traffic.TargetGroupConfig;
import io.gantry.common.traffic.TargetGroupConfig.Target;
import io.gantry.worker.dataplane.DataPlaneFiles.Desired;
import io.gantry.worker.network.WiredBalancerNode;
import java.util.List;
import java.util.Map;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;

final class RetirementTest {
    private static Desired forwardingTo(String address) {
        var target = new Target("task", address, 80, true, false, true);
        var group = new TargetGroupConfig("group", BalancerConfig.Protocol.HTTP, null, Map.of(), null, List.of(target));
        var config =
                new BalancerConfig("lb", BalancerConfig.Type.APPLICATION, "vpc", Map.of(), List.of(), List.of(group));
        var node = new BalancerNode("a", "127.77.0.1", List.of(), List.of("a"), config);
        return new Desired(1, List.of(new WiredBalancerNode(node, "/run/netns/a", null)), null, null, false);
    }

    private static Desired withClients(String... tasks) {
        var clients = Stream.of(tasks)
                .map(task -> new ServiceConnectNamespace.Client(task, "10.0.0.4", List.of()))
                .toList();
        var namespaces = List.of(new ServiceConnectNamespace(List.of(), clients));
        return new Desired(1, List.of(), null, new ServedClients.Desired("clients", namespaces), false);
    }

    @Test
    void aNewClientNeedsTheSuccessorAndANewTargetDoesNot() {
        assertThat(Retirement.needsSuccessor(withClients("a"), withClients("a", "b")))
                .isTrue();
        assertThat(Retirement.needsSuccessor(forwardingTo("10.0.0.4"), withClients("a")))
                .isTrue();
        assertThat(Retirement.needsSuccessor(withClients("a"), withClients("a")))
                .isFalse();
        assertThat(Retirement.needsSuccessor(forwardingTo("10.0.0.4"), forwardingTo("10.0.0.5")))
                .isFalse();
    }

    @Test
    void aRetiredProcessGetsTheLatestTargets() {
        Desired retired = Retirement.retired(forwardingTo("10.0.0.4"), forwardingTo("10.0.0.5"), false);

        assertThat(retired.nodes()
                        .getFirst()
                        .node()
                        .config()
                        .targetGroups()
                        .getFirst()
                        .targets())
                .extracting(Target::address)
                .containsExactly("10.0.0.5");
    }
}
