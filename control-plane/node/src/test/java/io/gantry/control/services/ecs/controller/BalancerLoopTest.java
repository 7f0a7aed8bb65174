package io.gantry.control.services.ecs.controller;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.tuple;

import io.gantry.common.model.HostGuarantee;
import io.gantry.common.model.VpcNetwork;
import io.gantry.common.model.WorkerId;
import io.gantry.common.traffic.BalancerNode;
import io.gantry.common.traffic.TargetReport;
import io.gantry.control.TestNode;
import io.gantry.control.kernel.budget.StateBudget;
import io.gantry.control.kernel.state.Command;
import io.gantry.control.live.LiveStore;
import io.gantry.control.services.ecs.core.command.InstanceCommand;
import io.gantry.control.services.ecs.core.command.InstanceCommand.ConnectWorker;
import io.gantry.control.services.ecs.core.command.InstanceCommand.DisconnectWorker;
import io.gantry.control.services.ecs.core.reconcile.DrainItem;
import io.gantry.control.services.ecs.core.state.Worker;
import io.gantry.control.services.elb.core.BalancerNodes;
import io.gantry.control.services.elb.core.Placement;
import io.gantry.control.services.elb.core.TargetRow;
import io.gantry.control.services.elb.core.Targets;
import java.time.Duration;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Random;
import java.util.Set;
import java.util.TreeMap;
import java.util.function.Supplier;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;
import software.amazon.awssdk.services.ec2.Ec2Client;
import software.amazon.awssdk.services.ec2.model.NetworkInterface;
import software.amazon.awssdk.services.ec2.model.Subnet;
import software.amazon.awssdk.services.ecs.EcsClient;
import software.amazon.awssdk.services.ecs.model.Attribute;
import software.amazon.awssdk.services.ecs.model.Resource;
import software.amazon.awssdk.services.elasticloadbalancingv2.ElasticLoadBalancingV2Client;
import software.amazon.awssdk.services.elasticloadbalancingv2.model.Action;
import software.amazon.awssdk.services.elasticloadbalancingv2.model.LoadBalancer;
import software.amazon.awssdk.services.elasticloadbalancingv2.model.TargetDescription;

/** The placement of balancers and the health of their targets, with workers that only register. */
final class BalancerLoopTest {
    private TestNode node = new TestNode();
    private final EcsClient ecs = node.client(EcsClient.builder());
    private final Ec2Client ec2 = node.client(Ec2Client.builder(), "eu-west-1", TestNode.ACCOUNT);
    private final ElasticLoadBalancingV2Client elb =
            node.client(ElasticLoadBalancingV2Client.builder(), "eu-west-1", TestNode.ACCOUNT);
    private int workers;

    @Test
    void aBalancerOfAnotherRegionGetsTwoNodesInDifferentSubnetsWithItsGroups() {
        List<WorkerId> hosts = List.of(worker(), worker(), worker());
        LoadBalancer balancer = create();
        assertThat(balancer.dnsName()).isEqualTo("192.0.2.225");
        assertThat(nodes())
                .hasSize(2)
                .extracting(Placement.Node::worker)
                .isSubsetOf(hosts)
                .doesNotHaveDuplicates();
        assertThat(interfaces())
                .hasSize(2)
                .extracting(NetworkInterface::subnetId)
                .doesNotHaveDuplicates();
        assertThat(state()).isEqualTo("provisioning");
        report(nodes().getFirst(), "port in use");
        assertThat(state()).isEqualTo("active_impaired");
        report(nodes().getLast(), null);
        assertThat(state()).isEqualTo("active");

        String group = ec2.createSecurityGroup(r -> r.groupName("front").description("front"))
                .groupId();
        elb.setSecurityGroups(r -> r.loadBalancerArn(balancer.loadBalancerArn()).securityGroups(group));
        pass(1);
        assertThat(interfaces())
                .flatExtracting(NetworkInterface::groups)
                .extracting(each -> each.groupId())
                .containsExactly(group, group);

        elb.deleteLoadBalancer(r -> r.loadBalancerArn(balancer.loadBalancerArn()));
        assertThat(interfaces()).isEmpty();
        assertThat(create().dnsName()).isEqualTo("192.0.2.225");
    }

    @Test
    void aDisconnectedNodeIsRemovedOnlyAfterItsReplacementServes() {
        WorkerId lost = worker();
        worker();
        create();
        nodes().forEach(each -> report(each, null));
        WorkerId spare = worker();
        disconnect(lost);
        pass(25);
        assertThat(placement().nodeOn(spare)).isNull();
        pass(100);
        assertThat(placement().nodeOn(lost).retired()).isFalse();
        report(placement().nodeOn(spare), null);
        assertThat(placement().nodeOn(lost).retired()).isTrue();
        assertThat(interfaces()).hasSize(3);
        pass(31);
        assertThat(placement().nodeOn(lost)).isNull();
        assertThat(interfaces()).hasSize(2);
    }

    @Test
    void aRestoredBalancerKeepsItsAddressAndLeavesAWorkerThatHasGoneSince() {
        WorkerId gone = worker();
        WorkerId kept = worker();
        String address = create().dnsName();
        nodes().forEach(each -> report(each, null));
        WorkerId spare = worker();
        Placement.Node unchanged = placement().nodeOn(kept);

        node = node.restoredFrom(node.log.state());
        List.of(kept, spare)
                .forEach(id -> node.submit(new ConnectWorker(id, "n1", new Worker.AgentVersion(null, null, null))));
        pass(35);
        report(placement().nodeOn(spare), null);
        pass(35);

        assertThat(placement().address()).isEqualTo(address);
        assertThat(placement().nodeOn(gone)).isNull();
        assertThat(nodes()).hasSize(2).contains(unchanged).noneMatch(Placement.Node::retired);
    }

    @Test
    void aDrainRetiresANodeOnceTheOnlyOtherWorkerServesAndNeverTheLast() {
        WorkerId first = worker();
        WorkerId second = worker();
        create();
        report(placement().nodeOn(first), null);
        node.submit(new InstanceCommand.DrainWorker(first, 0, null));
        pass(5);
        assertThat(placement().nodeOn(first).retired()).isFalse();

        report(placement().nodeOn(second), null);
        assertThat(DrainItem.balancersOn(node.log.state(), first))
                .extracting(DrainItem::status)
                .containsExactly("finishes its requests.");
        node.submit(new InstanceCommand.DrainWorker(second, 0, null));
        pass(60);
        assertThat(DrainItem.balancersOn(node.log.state(), first)).isEmpty();
        assertThat(DrainItem.balancersOn(node.log.state(), second))
                .singleElement()
                .matches(DrainItem::blocked);
        assertThat(state()).isEqualTo("active");

        node.submit(new InstanceCommand.DrainWorker(second, 10_000, null));
        assertThat(DrainItem.on(node.log.state(), second, new Random(1))).hasSize(1);
        pass(15);
        assertThat(DrainItem.on(node.log.state(), second, new Random(1)))
                .as("after the deadline")
                .isEmpty();
    }

    @Test
    void aBalancerLeavesWorkersThatLackTheRequiredEncryption() {
        WorkerId plain = worker();
        WorkerId encrypting = worker(HostGuarantee.TRAFFIC_ENCRYPTION.capability());
        create();
        nodes().forEach(each -> report(each, null));
        worker();
        node.submit(new Command.SetPolicy(node.log
                .state()
                .policy()
                .withTrafficEncryption(true)
                .withRequiredGuarantees(List.of(HostGuarantee.TRAFFIC_ENCRYPTION))));
        pass(1);
        assertThat(nodes())
                .extracting(Placement.Node::worker, Placement.Node::retired)
                .containsExactlyInAnyOrder(tuple(plain, true), tuple(encrypting, false));
    }

    @Test
    void healthChangesWhenTheConnectedNodesAgree() {
        worker();
        worker();
        String group = targetGroup();
        elb.registerTargets(r -> r.targetGroupArn(group)
                .targets(TargetDescription.builder().id("172.31.0.100").build()));
        String key = Targets.ofGroup(node.log.state().in(placement().region()), group)
                .findFirst()
                .orElseThrow()
                .registrationKey();
        var healthy = new TargetReport(key, true, null, null);
        var unhealthy = new TargetReport(key, false, "Target.Timeout", "Request timed out");
        Placement.Node one = nodes().getFirst();
        Placement.Node other = nodes().getLast();

        report(other, null);
        report(one, null, healthy);
        assertThat(health(group)).isEqualTo("initial");
        report(other, null, healthy);
        assertThat(health(group)).isEqualTo("healthy");
        report(one, null, unhealthy);
        assertThat(health(group)).isEqualTo("healthy");
        disconnect(other.worker());
        pass(1);
        assertThat(health(group)).isEqualTo("unhealthy");
    }

    @ParameterizedTest
    @ValueSource(booleans = {true, false})
    void aDrainEndsEarlyOnlyIfEveryNodeSaysThatTheTargetIsIdle(boolean allSay) {
        worker();
        worker();
        String group = targetGroup();
        var target = TargetDescription.builder().id("172.31.0.100").build();
        elb.registerTargets(r -> r.targetGroupArn(group).targets(target));
        Supplier<List<TargetRow>> rows =
                () -> Targets.ofGroup(node.log.state().in(placement().region()), group)
                        .toList();
        TargetReport idle = TargetReport.idle(rows.get().getFirst().registrationKey());
        elb.deregisterTargets(r -> r.targetGroupArn(group).targets(target));

        report(nodes().getFirst(), null, idle);
        assertThat(health(group)).isEqualTo("draining");
        if (allSay) {
            report(nodes().getLast(), null, idle);
        } else {
            disconnect(nodes().getLast().worker());
            pass(290);
            assertThat(health(group)).isEqualTo("draining");
            pass(10);
        }
        assertThat(rows.get()).isEmpty();
    }

    @Test
    void healthFollowsRandomReportsErrorsAndDisconnects() {
        worker();
        worker();
        String group = targetGroup();
        for (String address : List.of("172.31.0.100", "172.31.0.101", "172.31.0.102")) {
            elb.registerTargets(r -> r.targetGroupArn(group)
                    .targets(TargetDescription.builder().id(address).build()));
        }
        var expected = new TreeMap<String, TargetRow.Health>();
        Targets.ofGroup(node.log.state().in(placement().region()), group)
                .forEach(target -> expected.put(target.registrationKey(), TargetRow.Health.INITIAL));
        List<String> keys = List.copyOf(expected.keySet());
        List<Map<String, Boolean>> results = List.of(new HashMap<>(), new HashMap<>());
        boolean[] connected = {true, true};
        boolean[] failing = {false, false};
        nodes().forEach(each -> report(each, null));
        var budget = new StateBudget(node.log, node.log::state, 1, Set.of());
        var random = new Random(1);
        for (int step = 0; step < 400; step++) {
            int i = random.nextInt(2);
            Placement.Node from = nodes().get(i);
            String key = keys.get(random.nextInt(keys.size()));
            var changed = new ArrayList<TargetReport>();
            var removed = new ArrayList<String>();
            switch (random.nextInt(6)) {
                case 0 -> {
                    connected[i] = !connected[i];
                    if (connected[i]) {
                        node.submit(new ConnectWorker(from.worker(), "n1", new Worker.AgentVersion(null, null, null)));
                    } else {
                        disconnect(from.worker());
                    }
                }
                case 1 -> failing[i] = !failing[i];
                case 2 -> {
                    results.get(i).remove(key);
                    removed.add(key);
                }
                default -> {
                    results.get(i).put(key, random.nextBoolean());
                    changed.add(new TargetReport(key, results.get(i).get(key), null, null));
                }
            }
            node.submit(new Command.Within(
                    placement().region(),
                    new BalancerNodes.ReportNode(from.id(), failing[i] ? "port in use" : null, changed, removed)));
            pass(1);
            assertThat(budget.measure())
                    .as("the estimate that follows the changes")
                    .isEqualTo(new StateBudget(node.log, node.log::state, 1, Set.of()).measure());
            for (String each : keys) {
                var votes = new HashSet<Boolean>();
                for (int voter = 0; voter < 2; voter++) {
                    if (connected[voter]
                            && (!failing[voter] || results.get(voter).containsKey(each))) {
                        votes.add(results.get(voter).get(each));
                    }
                }
                if (votes.size() == 1 && !votes.contains(null)) {
                    expected.put(each, votes.contains(true) ? TargetRow.Health.HEALTHY : TargetRow.Health.UNHEALTHY);
                }
                assertThat(Targets.find(node.log.state().in(placement().region()), each)
                                .health())
                        .as("step %d", step)
                        .isEqualTo(expected.get(each));
            }
        }
    }

    private String targetGroup() {
        LoadBalancer balancer = create();
        String group = elb.createTargetGroup(r -> r.name("web")
                        .vpcId(balancer.vpcId())
                        .targetType("ip")
                        .protocol("HTTP")
                        .port(80))
                .targetGroups()
                .getFirst()
                .targetGroupArn();
        elb.createListener(r -> r.loadBalancerArn(balancer.loadBalancerArn())
                .protocol("HTTP")
                .port(80)
                .defaultActions(
                        Action.builder().type("forward").targetGroupArn(group).build()));
        return group;
    }

    private WorkerId worker() {
        return worker("plain");
    }

    private WorkerId worker(String capability) {
        ecs.createCluster(r -> r.clusterName("default"));
        String arn = ecs.registerContainerInstance(r -> r.cluster("default")
                        .totalResources(resource("CPU"), resource("MEMORY"))
                        .attributes(
                                attribute(capability, "true"),
                                attribute(VpcNetwork.TUNNEL_ATTRIBUTE, "192.0.2." + ++workers + ":8703"),
                                attribute(BalancerNode.RANGE_ATTRIBUTE, "192.0.2.224/28")))
                .containerInstance()
                .containerInstanceArn();
        WorkerId id = WorkerId.parse(arn.substring(arn.lastIndexOf('/') + 1));
        node.submit(new ConnectWorker(id, "n1", new Worker.AgentVersion(null, null, null)));
        pass(1);
        return id;
    }

    private static Resource resource(String name) {
        return Resource.builder().name(name).type("INTEGER").integerValue(1024).build();
    }

    private static Attribute attribute(String name, String value) {
        return Attribute.builder().name(name).value(value).build();
    }

    private void disconnect(WorkerId id) {
        node.submit(new DisconnectWorker(id, node.log.ecs().workers().get(id).session()));
    }

    /** Advances the time, with heartbeats for the connected workers. */
    private void pass(int seconds) {
        for (int second = 0; second < seconds; second++) {
            node.log
                    .ecs()
                    .workers()
                    .forEach((id, worker) -> node.context
                            .live()
                            .heartbeats(Map.of(
                                    id, new LiveStore.Heartbeat(worker.session(), "n1", node.time.nowMillis()))));
            node.time.advance(Duration.ofSeconds(1));
        }
    }

    private LoadBalancer create() {
        List<String> subnets = ec2.describeSubnets().subnets().stream()
                .map(Subnet::subnetId)
                .limit(2)
                .toList();
        LoadBalancer balancer = elb.createLoadBalancer(r -> r.name("shop").subnets(subnets))
                .loadBalancers()
                .getFirst();
        pass(1);
        return balancer;
    }

    private void report(Placement.Node from, String error, TargetReport... targets) {
        node.submit(new Command.Within(
                placement().region(), new BalancerNodes.ReportNode(from.id(), error, List.of(targets), List.of())));
        pass(1);
    }

    private Placement placement() {
        return BalancerNodes.placements(node.log.state()).findFirst().orElseThrow();
    }

    private List<Placement.Node> nodes() {
        return placement().nodes();
    }

    private List<NetworkInterface> interfaces() {
        return ec2.describeNetworkInterfaces().networkInterfaces();
    }

    private String state() {
        return elb.describeLoadBalancers().loadBalancers().getFirst().state().codeAsString();
    }

    private String health(String group) {
        return elb.describeTargetHealth(r -> r.targetGroupArn(group))
                .targetHealthDescriptions()
                .getFirst()
                .targetHealth()
                .stateAsString();
    }
}
