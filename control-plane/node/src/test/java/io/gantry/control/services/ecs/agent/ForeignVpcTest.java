package io.gantry.control.services.ecs.agent;

import static org.assertj.core.api.Assertions.assertThat;

import io.gantry.common.acs.AcsMessage;
import io.gantry.common.acs.NetworkPatchReceiver;
import io.gantry.common.model.VpcNetwork;
import io.gantry.common.model.WorkerId;
import io.gantry.control.TestNode;
import io.gantry.control.services.elb.ElbFixture;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;
import software.amazon.awssdk.services.ec2.Ec2Client;
import software.amazon.awssdk.services.ecs.EcsClient;
import software.amazon.awssdk.services.ecs.model.ContainerDefinition;
import software.amazon.awssdk.services.ecs.model.NetworkConfiguration;

final class ForeignVpcTest implements Outbound {
    private final NetworkPatchReceiver networks =
            new NetworkPatchReceiver(network -> this.sent = network.vpcs(), _ -> {});
    private final ElbFixture fixture = new ElbFixture();
    private final TestNode node = fixture.node;
    private List<VpcNetwork> sent = List.of();

    @ParameterizedTest
    @ValueSource(booleans = {false, true})
    void aPoolWorkerLearnsWhichVpcsAreOfAnotherAccount(boolean foreign) {
        var sessions = new Sessions(node.log, node.log, node.context.live(), node.time, node.time, "n1");
        sessions.start();
        EcsClient home = node.client(EcsClient.builder());
        home.createCluster(r -> r.clusterName("default"));
        WorkerId worker = fixture.connectWorker(
                home,
                Map.of(
                        VpcNetwork.MODE_ATTRIBUTE,
                        "enforced",
                        VpcNetwork.TUNNEL_ATTRIBUTE,
                        "192.0.2.1:8703",
                        "ecs.capability.task-cpu-mem-limit",
                        "yes",
                        "gantry.fargate-pool",
                        "containers",
                        "gantry.fargate-pool.account.210987654321",
                        "yes"));
        sessions.open(worker, node.log.ecs().workers().get(worker).session(), this);
        node.time.advance(Duration.ofSeconds(2));

        String account = foreign ? "210987654321" : node.log.state().realm().account();
        EcsClient ecs = node.client(EcsClient.builder(), "eu-west-3", account);
        Ec2Client ec2 = node.client(Ec2Client.builder(), "eu-west-3", account);
        String vpc = ec2.createVpc(r -> r.cidrBlock("10.0.0.0/16")).vpc().vpcId();
        String subnet = ec2.createSubnet(r -> r.vpcId(vpc).cidrBlock("10.0.0.0/24"))
                .subnet()
                .subnetId();
        ecs.createCluster(r -> r.clusterName("default"));
        ecs.registerTaskDefinition(r -> r.family("web")
                .networkMode("awsvpc")
                .cpu("256")
                .memory("512")
                .containerDefinitions(
                        ContainerDefinition.builder().name("main").image("web").build()));
        var network = NetworkConfiguration.builder()
                .awsvpcConfiguration(a -> a.subnets(subnet))
                .build();
        var started =
                ecs.runTask(r -> r.taskDefinition("web").launchType("FARGATE").networkConfiguration(network));
        assertThat(started.failures()).isEmpty();
        node.time.advance(Duration.ofSeconds(1));

        assertThat(sent).extracting(VpcNetwork::foreign).containsExactly(foreign);
    }

    @Override
    public void send(AcsMessage message) {
        if (message instanceof AcsMessage.GantryNetworkPatchMessage patch) {
            networks.received(patch);
        }
    }

    @Override
    public boolean writable() {
        return true;
    }

    @Override
    public void close(String reason) {
        throw new AssertionError(reason);
    }
}
