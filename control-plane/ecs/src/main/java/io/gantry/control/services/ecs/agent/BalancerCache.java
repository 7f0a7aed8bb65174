package io.gantry.control.services.ecs.agent;

import io.gantry.common.model.IpRange;
import io.gantry.common.model.VpcNetwork;
import io.gantry.common.model.WorkerId;
import io.gantry.common.patch.KeyedList;
import io.gantry.common.traffic.BalancerAddress;
import io.gantry.common.traffic.BalancerConfig;
import io.gantry.common.traffic.BalancerNode;
import io.gantry.control.aws.crypto.KeyUnavailableException;
import io.gantry.control.kernel.resource.Resource;
import io.gantry.control.kernel.state.State;
import io.gantry.control.services.acm.CertificateKeys;
import io.gantry.control.services.ec2.core.VpcNetworks;
import io.gantry.control.services.ecs.core.state.Worker;
import io.gantry.control.services.elb.core.BalancerConfigs;
import io.gantry.control.services.elb.core.BalancerNodes;
import io.gantry.control.services.elb.core.ElbState;
import io.gantry.control.services.elb.core.Placement;
import io.gantry.control.services.elb.core.SharedBalancers;
import io.gantry.control.services.elb.core.TargetRow;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeMap;
import java.util.function.Function;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;
import software.amazon.awssdk.services.elasticloadbalancingv2.model.IpAddressType;
import software.amazon.awssdk.services.elasticloadbalancingv2.model.LoadBalancer;
import software.amazon.awssdk.services.elasticloadbalancingv2.model.LoadBalancerSchemeEnum;

/** The balancers that a node has rendered, kept up to date target by target. */
final class BalancerCache {
    private static final Logger log = LoggerFactory.getLogger(BalancerCache.class);

    /** The rules of a balancer without security groups. */
    private static final List<VpcNetwork.Rule> ALLOW_ALL = List.of(new VpcNetwork.Rule(-1, -1, -1, "0.0.0.0/0", null));

    private static final VpcNetwork.Rule ALLOW_IPV6 = new VpcNetwork.Rule(-1, -1, -1, "::/0", null);

    private final CertificateKeys keys;

    /** By ARN; without those that lack a certificate. */
    private final Map<String, BalancerConfig> configs = new HashMap<>();

    private final Set<String> undecrypted = new HashSet<>();
    private @Nullable Map<WorkerId, List<Placement>> placements;

    BalancerCache(CertificateKeys keys) {
        this.keys = keys;
    }

    void update(State before, State root, List<RegionChange> changes) {
        if (root.differsFrom(before, BalancerNodes.PLACEMENTS)) {
            placements = null;
        }
        for (RegionChange change : changes) {
            if (configs.isEmpty() || BalancerConfigs.configChanged(change.before(), change.after())) {
                configs.clear();
                return;
            }
            for (TargetRow target : BalancerConfigs.changedTargets(change.before(), change.after())) {
                configs.replaceAll((_, config) -> BalancerConfigs.with(change.after(), config, target));
            }
        }
    }

    /** The balancers that have a node on a worker. */
    List<Placement> placedOn(State root, WorkerId worker) {
        if (placements == null) {
            var byWorker = new HashMap<WorkerId, List<Placement>>();
            BalancerNodes.placements(root)
                    .forEach(placement -> placement
                            .nodes()
                            .forEach(balancerNode -> byWorker.computeIfAbsent(
                                            balancerNode.worker(), _ -> new ArrayList<>())
                                    .add(placement)));
            placements = byWorker;
        }
        return placements.getOrDefault(worker, List.of());
    }

    /** Whether certificates of a worker wait for an encryption key, whose arrival changes no state. */
    boolean lacksKeys(List<BalancerNode> rendered) {
        return rendered.stream()
                .anyMatch(balancerNode ->
                        !configs.containsKey(balancerNode.config().arn()));
    }

    /**
     * A worker's node of a balancer; null if the balancer is gone.
     *
     * @param vpcs finds a VPC of the balancer's account and region by its id
     */
    @Nullable BalancerNode get(State root, Placement placement, Worker worker, Function<String, VpcNetwork> vpcs) {
        Placement.Node balancerNode = placement.nodeOn(worker.id());
        State state = root.in(placement.region());
        Resource<ElbState.BalancerRow> row = ElbState.BALANCERS.find(state, placement.balancerArn());
        if (balancerNode == null || row == null) {
            return null;
        }
        BalancerConfig config = config(state, placement.balancerArn());
        KeyedList<VpcNetwork.Group> known =
                KeyedList.from(vpcs.apply(config.vpcId()).groups());
        List<String> groups = row.model().balancer().securityGroups();
        var ingress = new ArrayList<>(
                groups.isEmpty()
                        ? ALLOW_ALL
                        : groups.stream()
                                .distinct()
                                .sorted()
                                .flatMap(id -> Stream.ofNullable(known.find(id)))
                                .flatMap(group -> group.ingress().stream())
                                .toList());
        if (row.model().balancer().scheme() == LoadBalancerSchemeEnum.INTERNAL) {
            // In AWS, no route leads to it from outside, so such a rule is written for the VPC alone.
            ingress.removeIf(rule -> IpRange.ANYWHERE.equals(rule.cidr()));
        }
        BalancerNode.Shared shared = shared(root, row.model().balancer(), worker);
        if (shared != null && shared.ipv6()) {
            ingress.addAll(groups.isEmpty() ? List.of(ALLOW_IPV6) : VpcNetworks.ipv6Ingress(state, groups));
        }
        if (isCutOff(vpcs.apply(config.vpcId()), balancerNode)) {
            ingress.clear();
        }
        return new BalancerNode(
                balancerNode.id(),
                shared == null || placement.isIn(worker.attributes().get(BalancerNode.RANGE_ATTRIBUTE))
                        ? placement.address()
                        : "",
                List.copyOf(ingress),
                placement.nodes().stream().map(Placement.Node::id).toList(),
                balancerNode.retired() ? config.withoutListeners() : config,
                shared);
    }

    /** Clients outside the VPC do not pass the router, which enforces network ACLs. */
    private static boolean isCutOff(VpcNetwork vpc, Placement.Node balancerNode) {
        return !vpc.acls().isEmpty()
                && vpc.interfaces().stream()
                        .filter(eni -> eni.task().equals(balancerNode.id()))
                        .anyMatch(eni -> vpc.acls().stream()
                                .anyMatch(acl -> acl.subnetCidr().equals(eni.subnetCidr())));
    }

    private static BalancerNode.@Nullable Shared shared(State root, LoadBalancer balancer, Worker worker) {
        SharedBalancers.Row row = root.get(SharedBalancers.TABLE, balancer.loadBalancerArn());
        return row == null || BalancerAddress.in(worker.attributes()).isEmpty()
                ? null
                : new BalancerNode.Shared(
                        row.account(), row.names(), row.ports(), balancer.ipAddressType() == IpAddressType.DUALSTACK);
    }

    /** Leaves out a certificate whose key cannot be decrypted, so that the worker still gets everything else. */
    private BalancerConfig config(State state, String balancerArn) {
        BalancerConfig config = configs.get(balancerArn);
        if (config != null) {
            return config;
        }
        var failures = new TreeMap<String, String>();
        config = BalancerConfigs.render(state, balancerArn, arn -> {
            try {
                return keys.find(state, arn);
            } catch (KeyUnavailableException unavailable) {
                failures.put(arn, String.valueOf(unavailable.getMessage()));
                return null;
            }
        });
        if (failures.isEmpty()) {
            configs.put(balancerArn, config);
            undecrypted.remove(balancerArn);
        } else if (undecrypted.add(balancerArn)) {
            log.atWarn().addKeyValue("certificates", failures).log("cannot decrypt private keys, retrying");
        }
        return config;
    }
}
