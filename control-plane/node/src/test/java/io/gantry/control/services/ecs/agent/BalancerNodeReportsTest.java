package io.gantry.control.services.ecs.agent;

import static org.assertj.core.api.Assertions.assertThat;

import io.gantry.common.acs.AcsCodec;
import io.gantry.common.acs.AcsMessage;
import io.gantry.common.acs.AcsMessage.GantryBalancerMessage;
import io.gantry.common.acs.AcsMessage.GantryBalancerPatchMessage;
import io.gantry.common.acs.BalancerReportSender;
import io.gantry.common.model.VpcNetwork;
import io.gantry.common.model.WorkerId;
import io.gantry.common.traffic.BalancerNode;
import io.gantry.common.traffic.BalancerNodeReport;
import io.gantry.common.traffic.TargetReport;
import io.gantry.control.TestNode;
import io.gantry.control.kernel.state.Command;
import io.gantry.control.services.ecs.core.command.InstanceCommand.ConnectWorker;
import io.gantry.control.services.ecs.core.state.Worker;
import io.gantry.control.services.elb.core.BalancerNodes;
import io.gantry.control.services.elb.core.BalancerNodes.NodeStatus;
import io.gantry.control.services.elb.core.Placement;
import java.time.Duration;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Random;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;
import software.amazon.awssdk.services.ec2.Ec2Client;
import software.amazon.awssdk.services.ec2.model.Subnet;
import software.amazon.awssdk.services.ecs.EcsClient;
import software.amazon.awssdk.services.ecs.model.Attribute;
import software.amazon.awssdk.services.ecs.model.Resource;
import software.amazon.awssdk.services.elasticloadbalancingv2.ElasticLoadBalancingV2Client;

/** The status of a balancer node on its way from a worker's session to its row. */
final class BalancerNodeReportsTest {
    private final TestNode node = new TestNode();
    private final List<AcsMessage> sent = new ArrayList<>();
    private final Map<String, TargetReport> targets = new HashMap<>();
    private WorkerId worker;
    private Placement placement;
    private String id;
    private WorkerSession session;
    private BalancerReportSender sender;

    @BeforeEach
    void placeBalancer() {
        EcsClient ecs = node.client(EcsClient.builder());
        ecs.createCluster(r -> r.clusterName("default"));
        String arn = ecs.registerContainerInstance(r -> r.totalResources(resource("CPU"), resource("MEMORY"))
                        .attributes(
                                attribute(VpcNetwork.TUNNEL_ATTRIBUTE, "192.0.2.1:8703"),
                                attribute(BalancerNode.RANGE_ATTRIBUTE, "192.0.2.224/28")))
                .containerInstance()
                .containerInstanceArn();
        worker = WorkerId.parse(arn.substring(arn.lastIndexOf('/') + 1));
        connect();
        node.time.advance(Duration.ofSeconds(1));
        List<String> subnets = node.client(Ec2Client.builder()).describeSubnets().subnets().stream()
                .map(Subnet::subnetId)
                .limit(2)
                .toList();
        node.client(ElasticLoadBalancingV2Client.builder())
                .createLoadBalancer(r -> r.name("shop").subnets(subnets));
        node.time.advance(Duration.ofSeconds(1));
        placement = BalancerNodes.placements(node.log.state()).findFirst().orElseThrow();
        id = placement.nodeOn(worker).id();
    }

    private static Resource resource(String name) {
        return Resource.builder().name(name).type("INTEGER").integerValue(1024).build();
    }

    private static Attribute attribute(String name, String value) {
        return Attribute.builder().name(name).value(value).build();
    }

    private void connect() {
        node.submit(new ConnectWorker(worker, "n1", new Worker.AgentVersion(null, null, null)));
        session = node.logic
                .ecs()
                .sessions()
                .open(worker, node.log.ecs().workers().get(worker).session(), new Outbound() {
                    @Override
                    public void send(AcsMessage message) {}

                    @Override
                    public boolean writable() {
                        return true;
                    }

                    @Override
                    public void close(String reason) {}
                });
        sender = new BalancerReportSender(message -> {
            sent.add(message);
            session.received(AcsCodec.decode(AcsCodec.encode(message)));
        });
    }

    private void report(String error, Duration at) {
        var report = new BalancerNodeReport(id, error, List.copyOf(targets.values()));
        var foreign = new BalancerNodeReport("of-another-worker", null, List.of());
        sender.send(
                new GantryBalancerMessage(error == null ? List.of(report) : List.of(report, foreign)), at.toNanos());
    }

    private NodeStatus row() {
        node.time.settle();
        return node.log.state().in(placement.region()).get(BalancerNodes.STATUS, id);
    }

    @ParameterizedTest
    @ValueSource(longs = {1, 2, 3})
    void theRowEqualsTheLastStatusThroughChangesAndReconnects(long seed) {
        var random = new Random(seed);
        for (int step = 0; step < 300; step++) {
            String key = "target" + random.nextInt(10);
            switch (random.nextInt(3)) {
                case 0 -> targets.remove(key);
                case 1 -> targets.put(key, new TargetReport(key, true, null, null));
                default -> targets.put(key, new TargetReport(key, false, "Target.Timeout", "Request timed out"));
            }
            if (random.nextInt(20) == 0) {
                connect();
            }
            String error = random.nextInt(10) == 0 ? "port in use" : null;
            report(error, Duration.ofSeconds(step));
            if (random.nextBoolean()) {
                assertThat(row()).as("step %d", step).isEqualTo(new NodeStatus(id, error, targets));
            }
        }
        assertThat(sent).hasAtLeastOneElementOfType(GantryBalancerPatchMessage.class);
    }

    @Test
    void onlyTheChangeIsSentUntilAWholeStatusRepairsTheRow() {
        for (int i = 0; i < 1_000; i++) {
            targets.put("target" + i, new TargetReport("target" + i, true, null, null));
        }
        report(null, Duration.ZERO);
        targets.remove("target7");
        report(null, Duration.ofSeconds(1));
        assertThat(AcsCodec.encode(sent.getLast())).hasSizeLessThan(200);
        assertThat(row().targets()).isEqualTo(targets);

        node.submit(new Command.Within(
                placement.region(), new BalancerNodes.ReportNode(id, null, List.of(), List.of("target8"))));
        session.received(new GantryBalancerPatchMessage(List.of("{")));
        report(null, Duration.ofMinutes(1));
        assertThat(row().targets()).isEqualTo(targets);
    }
}
