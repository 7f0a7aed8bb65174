package io.gantry.control.services.ecs.agent;

import static org.assertj.core.api.Assertions.assertThat;

import io.gantry.common.acs.AcsCodec;
import io.gantry.common.acs.AcsMessage;
import io.gantry.common.acs.NetworkPatchReceiver;
import io.gantry.common.model.HostPortAccess;
import io.gantry.common.model.VpcNetwork;
import io.gantry.common.model.WorkerId;
import io.gantry.common.traffic.BalancerNode;
import io.gantry.control.TestNode;
import io.gantry.control.services.elb.ElbFixture;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.Test;
import software.amazon.awssdk.services.ec2.Ec2Client;
import software.amazon.awssdk.services.ecs.EcsClient;

/** What a worker is told about the clients outside its VPCs. */
@SuppressWarnings("unchecked") // The SDK takes several lambdas as an array.
final class OutsideCallersTest implements Outbound {
    private final NetworkPatchReceiver networks = new NetworkPatchReceiver(network -> this.sent = network, _ -> {});
    private final ElbFixture fixture = new ElbFixture();
    private final TestNode node = fixture.node;
    private final Ec2Client ec2 = fixture.ec2;
    private final EcsClient ecs = node.client(EcsClient.builder());
    private AcsMessage.GantryNetworkMessage sent;

    private void connect(Map<String, String> attributes) {
        ecs.createCluster(r -> r.clusterName("default"));
        WorkerId worker = fixture.connectWorker(ecs, attributes);
        node.logic
                .ecs()
                .sessions()
                .open(worker, node.log.ecs().workers().get(worker).session(), this);
        pass();
    }

    private void connectBalancerHost() {
        connect(Map.of(
                VpcNetwork.MODE_ATTRIBUTE,
                "enforced",
                VpcNetwork.TUNNEL_ATTRIBUTE,
                "192.0.2.1:8703",
                BalancerNode.RANGE_ATTRIBUTE,
                "192.0.2.128/28"));
    }

    private void pass() {
        node.time.advance(Duration.ofSeconds(2));
    }

    private void createBalancer(String type, String scheme, String... cidrs) {
        String group = ec2.createSecurityGroup(
                        r -> r.vpcId(fixture.vpc).groupName("front").description("front"))
                .groupId();
        for (String cidr : cidrs) {
            ec2.authorizeSecurityGroupIngress(r ->
                    r.groupId(group).ipProtocol("tcp").fromPort(80).toPort(80).cidrIp(cidr));
        }
        fixture.elb.createLoadBalancer(r -> r.name("front")
                .type(type)
                .scheme(scheme)
                .subnets(fixture.subnets)
                .securityGroups(cidrs.length == 0 ? List.of() : List.of(group)));
        pass();
    }

    private List<String> admitted() {
        return sent.balancers().getFirst().ingress().stream()
                .map(VpcNetwork.Rule::cidr)
                .toList();
    }

    @Test
    void anInternalBalancerAdmitsOnlyNamedRangesFromOutsideAndAllOfItsVpc() {
        connectBalancerHost();
        createBalancer("application", "internal", "0.0.0.0/0", "192.0.2.0/24");
        assertThat(admitted()).containsExactly("192.0.2.0/24");
        assertThat(sent.vpcs().getFirst().groups().getFirst().ingress())
                .extracting(VpcNetwork.Rule::cidr)
                .contains("0.0.0.0/0");
    }

    @Test
    void anInternalBalancerWithoutGroupsAdmitsOnlyItsVpc() {
        connectBalancerHost();
        createBalancer("network", "internal");
        assertThat(admitted()).isEmpty();
        assertThat(sent.vpcs().getFirst().balancers().getFirst().open()).isTrue();
    }

    @Test
    void aNetworkAclBlocksEachDirectionUntilItHasAnEntry() {
        connectBalancerHost();
        createBalancer("application", "internet-facing", "0.0.0.0/0");
        assertThat(admitted()).containsExactly("0.0.0.0/0");
        assertThat(sent.vpcs().getFirst().acls()).isEmpty();

        var links = ec2.describeNetworkAcls(r -> r.filters(f -> f.name("vpc-id").values(fixture.vpc)))
                .networkAcls()
                .getFirst()
                .associations();
        String acl =
                ec2.createNetworkAcl(r -> r.vpcId(fixture.vpc)).networkAcl().networkAclId();
        links.forEach(link -> ec2.replaceNetworkAclAssociation(
                r -> r.associationId(link.networkAclAssociationId()).networkAclId(acl)));
        allow(acl, true);
        assertThat(sent.vpcs().getFirst().acls())
                .containsExactlyInAnyOrder(
                        new VpcNetwork.SubnetAcl("10.0.0.0/24", false, true),
                        new VpcNetwork.SubnetAcl("10.0.1.0/24", false, true));
        assertThat(admitted()).isEmpty();

        allow(acl, false);
        assertThat(sent.vpcs().getFirst().acls()).isEmpty();
        assertThat(admitted()).containsExactly("0.0.0.0/0");
    }

    private void allow(String acl, boolean egress) {
        ec2.createNetworkAclEntry(r -> r.networkAclId(acl)
                .egress(egress)
                .ruleNumber(100)
                .protocol("-1")
                .ruleAction("allow")
                .cidrBlock("0.0.0.0/0"));
        pass();
    }

    @Test
    void hostPortsAdmitTheWorkersThatAreRegisteredButNotThoseOfOtherTenants() {
        connect(Map.of(HostPortAccess.MODE_ATTRIBUTE, "filtered", HostPortAccess.SOURCE_ATTRIBUTE, "192.0.2.1"));
        WorkerId peer = fixture.connectWorker(
                ecs,
                Map.of(
                        VpcNetwork.TUNNEL_ATTRIBUTE,
                        "192.0.2.2:8703",
                        "gantry.network.balancer-address.1",
                        "2001:db8::2"));
        EcsClient tenant = node.client(EcsClient.builder(), TestNode.REGION, "210987654321");
        tenant.createCluster(r -> r.clusterName("default"));
        tenant.registerContainerInstance(
                r -> r.attributes(a -> a.name(HostPortAccess.SOURCE_ATTRIBUTE).value("198.51.100.1"))
                        .totalResources(
                                c -> c.name("CPU").type("INTEGER").integerValue(1),
                                m -> m.name("MEMORY").type("INTEGER").integerValue(1)));
        pass();
        assertThat(sent.hostPorts().machines()).containsExactlyInAnyOrder("192.0.2.1", "192.0.2.2", "2001:db8::2");

        ecs.deregisterContainerInstance(
                r -> r.containerInstance(peer.toString()).force(true));
        pass();
        assertThat(sent.hostPorts().machines()).containsExactly("192.0.2.1");
    }

    @Override
    public void send(AcsMessage message) {
        if (AcsCodec.decode(AcsCodec.encode(message)) instanceof AcsMessage.GantryNetworkPatchMessage patch) {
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
