package io.gantry.control.services.ec2.core;

import static io.gantry.control.services.ec2.Ec2Fixture.code;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.tuple;

import io.gantry.common.model.VpcNetwork;
import io.gantry.control.TestNode;
import io.gantry.control.kernel.state.State;
import io.gantry.control.kernel.state.TestTransactions;
import io.gantry.control.kernel.state.Tx;
import io.gantry.control.services.ec2.Ec2Fixture;
import java.io.IOException;
import java.util.Comparator;
import java.util.List;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Test;
import software.amazon.awssdk.services.ec2.Ec2Client;

@SuppressWarnings("unchecked") // The SDK takes consumers of builders as varargs.
class TaskInterfacesTest {
    private final Ec2Fixture fixture = new Ec2Fixture();
    private final Ec2Client ec2 = fixture.ec2;

    private Tx begin() {
        return TestTransactions.begin(fixture.node.log.state());
    }

    private static TaskInterface attach(Tx tx, String task, String subnet, boolean publicIp, String... groups) {
        return TaskInterfaces.attach(
                tx,
                task,
                subnet,
                new TaskInterfaces.Request(List.of(subnet), List.of(groups), publicIp),
                "192.0.2.1:4789",
                "198.18.0.0/30");
    }

    @Test
    void aSubnetGivesOutAllButFiveAddresses() {
        Tx tx = begin();
        assertThat(IntStream.range(0, 11)
                        .mapToObj(
                                i -> attach(tx, "t" + i, fixture.subnet, false).privateIp()))
                .containsExactlyElementsOf(IntStream.rangeClosed(4, 14)
                        .mapToObj(i -> "10.0.0." + i)
                        .toList());
        assertThat(attach(tx, "late", fixture.subnet, false)).isNull();
        TaskInterfaces.release(tx, "t3");
        assertThat(TaskInterfaces.of(tx, "t3")).isNull();
        assertThat(attach(tx, "late", fixture.subnet, false).privateIp()).isEqualTo("10.0.0.7");
    }

    @Test
    void aFreedAddressIsNotTheNextOne() {
        Tx tx = begin();
        attach(tx, "first", fixture.subnet, false);
        TaskInterfaces.release(tx, "first");
        assertThat(attach(tx, "second", fixture.subnet, false).privateIp()).isEqualTo("10.0.0.5");
    }

    @Test
    void vpcsShareNeitherPublicAddressesNorIdentifiers() {
        String otherVpc = fixture.vpc("10.0.0.0/16");
        String other = fixture.subnet(otherVpc, "10.0.0.0/28");
        Tx tx = begin();
        assertThat(attach(tx, "a", fixture.subnet, true).publicIp()).isEqualTo("198.18.0.2");
        assertThat(attach(tx, "b", other, true)).isNull();
        TaskInterfaces.release(tx, "a");
        assertThat(attach(tx, "b", other, true))
                .extracting(TaskInterface::privateIp, TaskInterface::publicIp)
                .containsExactly("10.0.0.4", "198.18.0.2");
        assertThat(VpcNetworks.of(tx, otherVpc).vni())
                .isNotEqualTo(VpcNetworks.of(tx, fixture.vpc).vni());
    }

    @Test
    void subnetsAndGroupsMustExistInOneVpc() {
        String foreign = ec2.createSecurityGroup(r -> r.groupName("web").description("default VPC"))
                .groupId();
        assertThat(TaskInterfaces.validate(begin(), new TaskInterfaces.Request(List.of("subnet-1"), List.of(), false))
                        .code())
                .isEqualTo("InvalidSubnetID.NotFound");
        assertThat(TaskInterfaces.validate(
                                begin(), new TaskInterfaces.Request(List.of(fixture.subnet), List.of(foreign), false))
                        .message())
                .contains("different VPCs");
    }

    @Test
    void aTaskInTheDefaultVpcIsDescribedAndKeepsItsSubnet() throws IOException {
        String subnet = ec2.describeSubnets(r -> r.filters(Ec2Fixture.filter("cidr-block", "172.31.16.0/20")))
                .subnets()
                .getFirst()
                .subnetId();
        Tx tx = begin();
        assertThat(TaskInterfaces.zoneOf(tx, subnet)).isEqualTo("us-east-1b");
        TaskInterface attached = attach(tx, "task", subnet, true);
        assertThat(attached.mac()).matches("02(:[0-9a-f]{2}){5}");
        assertThat(VpcNetworks.of(tx, attached.vpcId()).interfaces())
                .extracting(VpcNetwork.Interface::publicIp, VpcNetwork.Interface::egress)
                .containsExactly(tuple("198.18.0.2", true));

        Ec2Client later = new TestNode(TestTransactions.commit(tx)).restored().client(Ec2Client.builder());
        assertThat(later.describeNetworkInterfaces(r -> r.networkInterfaceIds(attached.id()))
                        .networkInterfaces())
                .extracting(
                        row -> row.privateDnsName(),
                        row -> row.association().publicIp(),
                        row -> row.groups().getFirst().groupName())
                .containsExactly(tuple("ip-172-31-16-4.ec2.internal", "198.18.0.2", "default"));
        assertThat(code(() -> later.deleteSubnet(r -> r.subnetId(subnet)))).isEqualTo("DependencyViolation");
    }

    /** The public address and egress of a task that asks for a public address, then of one that does not. */
    private List<String> reach() {
        Tx tx = begin();
        attach(tx, "public", fixture.subnet, true);
        attach(tx, "private", fixture.subnet, false);
        return VpcNetworks.of(tx, fixture.vpc).interfaces().stream()
                .sorted(Comparator.comparing(VpcNetwork.Interface::privateIp))
                .map(row -> row.publicIp() + " " + row.egress())
                .toList();
    }

    @Test
    void egressFollowsTheDefaultRoute() {
        String gateway = fixture.internetGateway();
        String table =
                ec2.createRouteTable(r -> r.vpcId(fixture.vpc)).routeTable().routeTableId();
        ec2.createRoute(
                r -> r.routeTableId(table).destinationCidrBlock("0.0.0.0/0").gatewayId(gateway));
        assertThat(reach()).containsExactly("null false", "null false");
        ec2.associateRouteTable(r -> r.routeTableId(table).subnetId(fixture.subnet));
        assertThat(reach()).containsExactly("198.18.0.2 true", "null false");

        String allocation = ec2.allocateAddress().allocationId();
        String outer = fixture.subnet(fixture.vpc, "10.0.1.0/24");
        String nat = ec2.createNatGateway(r -> r.subnetId(outer).allocationId(allocation))
                .natGateway()
                .natGatewayId();
        ec2.replaceRoute(
                r -> r.routeTableId(table).destinationCidrBlock("0.0.0.0/0").natGatewayId(nat));
        assertThat(reach()).containsExactly("null true", "null true");
        ec2.deleteNatGateway(r -> r.natGatewayId(nat));
        assertThat(reach()).containsExactly("null false", "null false");
    }

    @Test
    void workersGetTheRulesOfTheGroupsInUse() {
        String web = fixture.group("web");
        State before = fixture.node.log.state();
        fixture.subnet(fixture.vpc, "10.0.1.0/24");
        assertThat(VpcNetworks.changed(before, fixture.node.log.state())).isFalse();
        ec2.authorizeSecurityGroupIngress(r -> r.groupId(web)
                .ipPermissions(p -> p.ipProtocol("tcp")
                        .fromPort(80)
                        .toPort(81)
                        .userIdGroupPairs(pair -> pair.groupId(web))
                        .ipv6Ranges(range -> range.cidrIpv6("::/0"))));
        assertThat(VpcNetworks.changed(before, fixture.node.log.state())).isTrue();
        Tx tx = begin();
        attach(tx, "task", fixture.subnet, false, web);
        assertThat(VpcNetworks.of(tx, fixture.vpc).groups())
                .containsExactly(new VpcNetwork.Group(
                        web,
                        List.of(new VpcNetwork.Rule(6, 80, 81, null, web)),
                        List.of(new VpcNetwork.Rule(-1, -1, -1, "0.0.0.0/0", null))));
    }
}
