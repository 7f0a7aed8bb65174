package io.gantry.worker.network;

import io.gantry.common.model.IpRange;
import io.gantry.common.model.VpcNetwork;
import io.gantry.common.model.VpcNetwork.Interface;
import io.gantry.common.traffic.BalancerConfig;
import io.gantry.common.traffic.BalancerNode;
import io.gantry.common.traffic.TargetGroupConfig;
import io.gantry.common.traffic.TargetGroupConfig.Target;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.stream.Stream;

/** Finds where this machine reaches tasks when awsvpc is emulated. Pure. */
final class EmulatedAddresses {
    /** 127.128.0.0/10 is clear of the launcher's ranges and of Service Connect. */
    private static final IpRange RANGE = IpRange.ipv4("127.128.0.0/10");

    private static final int RANGE_SIZE = 1 << 22;

    private EmulatedAddresses() {}

    /** Where a task's ports are published: its public address, or else one of the loopback. */
    static String of(Interface eni) {
        return eni.publicIp() != null
                ? eni.publicIp()
                : RANGE.host(Math.floorMod(NetworkNames.hash(eni.task()), RANGE_SIZE));
    }

    /** A balancer node that calls its targets from the host. */
    static WiredBalancerNode wire(BalancerNode node, VpcNetwork vpc) {
        var published = new HashMap<String, String>();
        vpc.interfaces().forEach(eni -> published.put(eni.privateIp(), of(eni)));
        BalancerConfig config = node.config();
        List<TargetGroupConfig> groups = config.targetGroups().stream()
                .map(group -> translate(group, published))
                .toList();
        var translated = new BalancerConfig(
                config.arn(), config.type(), config.vpcId(), config.attributes(), config.listeners(), groups);
        return new WiredBalancerNode(
                new BalancerNode(node.id(), node.address(), node.ingress(), node.nodes(), translated, node.shared()),
                null,
                null);
    }

    private static TargetGroupConfig translate(TargetGroupConfig group, Map<String, String> published) {
        return new TargetGroupConfig(
                group.arn(),
                group.protocol(),
                group.protocolVersion(),
                group.attributes(),
                group.healthCheck(),
                group.targets().stream()
                        .flatMap(target -> translate(target, published))
                        .toList());
    }

    /** Leaves out an address that no task has: from the host, it would be another machine's. */
    private static Stream<Target> translate(Target target, Map<String, String> published) {
        String address = target.inVpc() ? published.get(target.address()) : target.address();
        return address == null
                ? Stream.empty()
                : Stream.of(
                        new Target(target.key(), address, target.port(), false, target.draining(), target.healthy()));
    }
}
