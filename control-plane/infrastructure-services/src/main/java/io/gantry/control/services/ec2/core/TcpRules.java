package io.gantry.control.services.ec2.core;

import io.gantry.common.model.IpRange;
import io.gantry.control.kernel.resource.Resource;
import io.gantry.control.kernel.state.View;
import java.util.List;
import java.util.function.Predicate;
import software.amazon.awssdk.services.ec2.model.SecurityGroupRule;

/** Evaluates security groups for connections that pass no VPC router. */
public final class TcpRules {
    private TcpRules() {}

    /** Whether a rule of the groups covers a TCP port and a peer, by one of the peer's groups or by a range. */
    public static boolean allow(
            View view,
            List<String> groups,
            boolean egress,
            int port,
            List<String> peerGroups,
            Predicate<IpRange> hasPeer) {
        return groups.stream()
                .flatMap(group -> Ec2State.rulesOf(view, group))
                .map(Resource::model)
                .filter(rule -> rule.isEgress() == egress && covers(rule, port))
                .anyMatch(rule -> rule.referencedGroupInfo() != null
                        ? peerGroups.contains(rule.referencedGroupInfo().groupId())
                        : rule.cidrIpv4() != null && hasPeer.test(IpRange.ipv4(rule.cidrIpv4())));
    }

    private static boolean covers(SecurityGroupRule rule, int port) {
        return switch (rule.ipProtocol()) {
            case "-1" -> true;
            case "tcp", "6" -> rule.fromPort() <= port && port <= rule.toPort();
            default -> false;
        };
    }
}
