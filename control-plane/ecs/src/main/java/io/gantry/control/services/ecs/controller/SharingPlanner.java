package io.gantry.control.services.ecs.controller;

import io.gantry.common.check.Check;
import io.gantry.common.dns.DnsConfig;
import io.gantry.common.traffic.BalancerAddress;
import io.gantry.control.kernel.state.Command;
import io.gantry.control.kernel.state.State;
import io.gantry.control.services.acm.core.AcmeDomain;
import io.gantry.control.services.ecs.agent.RegionChange;
import io.gantry.control.services.ecs.core.state.Worker;
import io.gantry.control.services.elb.core.BalancerNodes;
import io.gantry.control.services.elb.core.ElbState;
import io.gantry.control.services.elb.core.Placement;
import io.gantry.control.services.elb.core.SharedBalancers;
import io.gantry.control.services.route53.core.ZoneRenderer;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.TreeSet;
import software.amazon.awssdk.services.elasticloadbalancingv2.model.IpAddressType;

/** Keeps the {@link SharedBalancers} in step with the workers' addresses and the names that balancers claim. Pure. */
final class SharingPlanner {
    private SharingPlanner() {}

    /** Names are examined only if what they derive from has changed since {@code planned}. */
    static List<Command> plan(State planned, State root, List<AcmeDomain> domains, long nowMillis) {
        var commands = new ArrayList<Command>();
        var hosts = new BalancerHosts(root, nowMillis);
        SharedBalancers.Pool pool = pool(hosts.sharing());
        if (!pool.equals(SharedBalancers.pool(root))) {
            commands.add(new SharedBalancers.SetPool(pool));
        }
        var shared = new ArrayList<Placement>();
        BalancerNodes.placements(root).forEach(placement -> {
            var balancer = ElbState.BALANCERS.find(root.in(placement.region()), placement.balancerArn());
            if (balancer != null
                    && SharedBalancers.isEligible(balancer)
                    && hosts.sharing().stream().anyMatch(worker -> hosts.admits(worker, placement))) {
                shared.add(placement);
            } else if (root.get(SharedBalancers.TABLE, placement.balancerArn()) != null
                    && !hosts.sharing().isEmpty()) {
                // Without any such worker, a balancer keeps its names and ports until one joins.
                commands.add(new SharedBalancers.Remove(placement.balancerArn()));
            }
        });
        boolean changed = !shared.isEmpty() && configChanged(planned, root);
        Map<String, SharedNames.Granted> granted =
                changed ? SharedNames.grant(root, shared, new DomainOwners(root, domains)) : Map.of();
        for (Placement placement : shared) {
            String arn = placement.balancerArn();
            SharedBalancers.Row row = root.get(SharedBalancers.TABLE, arn);
            SharedNames.Granted known = row == null
                    ? new SharedNames.Granted(List.of(), List.of())
                    : new SharedNames.Granted(row.names(), row.rejections());
            SharedNames.Granted names = granted.getOrDefault(arn, known);
            List<String> addresses = addresses(root, hosts, placement);
            if (row == null
                    || !names.equals(known)
                    || !addresses.equals(row.addresses())
                    || (changed && !row.ports().equals(SharedBalancers.ports(root.in(placement.region()), arn)))) {
                commands.add(new Command.Within(
                        placement.region(),
                        new SharedBalancers.Put(arn, names.names(), names.rejections(), addresses)));
            }
        }
        return commands;
    }

    private static boolean configChanged(State planned, State root) {
        return planned.realm() == null || RegionChange.any(planned, root, ZoneRenderer::configChanged);
    }

    private static SharedBalancers.Pool pool(List<Worker> workers) {
        var addresses = new TreeSet<String>();
        var nameServers = new TreeSet<String>();
        for (Worker worker : workers) {
            for (BalancerAddress address : BalancerAddress.in(worker.attributes())) {
                addresses.add(address.published());
                if ((address.local() + ":53").equals(worker.attributes().get(DnsConfig.LISTENER_ATTRIBUTE))) {
                    nameServers.add(address.published());
                }
            }
        }
        return new SharedBalancers.Pool(List.copyOf(addresses), List.copyOf(nameServers));
    }

    /** Those of the workers that serve the balancer and stay; if there is none, of those that host it or may do so. */
    private static List<String> addresses(State root, BalancerHosts hosts, Placement placement) {
        State state = root.in(placement.region());
        if (!SharedBalancers.hasAllPorts(state, placement.balancerArn())) {
            return List.of();
        }
        List<Worker> admitting = hosts.sharing().stream()
                .filter(worker -> hosts.admits(worker, placement))
                .toList();
        List<Worker> serving = admitting.stream()
                .filter(worker -> {
                    Placement.Node node = placement.nodeOn(worker.id());
                    return node != null && hosts.isWanted(placement, node) && BalancerNodes.serves(state, node);
                })
                .toList();
        var balancer = Check.present(ElbState.BALANCERS.find(state, placement.balancerArn()), placement.balancerArn());
        boolean ipv6 = balancer.model().balancer().ipAddressType() == IpAddressType.DUALSTACK;
        List<Worker> hosting = admitting.stream()
                .filter(worker -> placement.nodeOn(worker.id()) != null)
                .toList();
        return (!serving.isEmpty() ? serving : !hosting.isEmpty() ? hosting : admitting)
                .stream()
                        .flatMap(worker -> BalancerAddress.in(worker.attributes()).stream())
                        .filter(address -> ipv6 || !address.ipv6())
                        .map(BalancerAddress::toString)
                        .distinct()
                        .sorted()
                        .toList();
    }
}
