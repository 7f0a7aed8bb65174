package io.gantry.control.services.ec2;

import static io.gantry.control.services.ec2.Ec2Fixture.code;
import static io.gantry.control.services.ec2.Ec2Fixture.filter;
import static io.gantry.control.services.ec2.Ec2Fixture.tag;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.tuple;

import io.gantry.control.TestNode;
import io.gantry.control.kernel.state.Reply;
import io.gantry.control.services.ec2.core.Ec2Change;
import java.io.IOException;
import java.util.List;
import org.junit.jupiter.api.Test;
import software.amazon.awssdk.services.ec2.Ec2Client;
import software.amazon.awssdk.services.ec2.model.AvailabilityZone;
import software.amazon.awssdk.services.ec2.model.CreateNatGatewayRequest;
import software.amazon.awssdk.services.ec2.model.CreateNetworkAclEntryRequest;
import software.amazon.awssdk.services.ec2.model.DescribeNetworkAclsRequest;
import software.amazon.awssdk.services.ec2.model.DescribeSubnetsRequest;
import software.amazon.awssdk.services.ec2.model.Instance;
import software.amazon.awssdk.services.ec2.model.InstanceStateName;
import software.amazon.awssdk.services.ec2.model.IpPermission;
import software.amazon.awssdk.services.ec2.model.NetworkAcl;
import software.amazon.awssdk.services.ec2.model.NetworkInterface;
import software.amazon.awssdk.services.ec2.model.RouteTable;
import software.amazon.awssdk.services.ec2.model.Subnet;
import software.amazon.awssdk.services.ec2.model.TagDescription;
import software.amazon.awssdk.services.ec2.model.UnsuccessfulItem;
import software.amazon.awssdk.services.ec2.model.Vpc;
import software.amazon.awssdk.services.ecs.EcsClient;
import software.amazon.awssdk.services.ecs.model.Attribute;
import software.amazon.awssdk.services.ecs.model.Resource;

@SuppressWarnings("unchecked") // The SDK takes consumers of builders as varargs.
class VpcApiTest {
    private final Ec2Fixture fixture = new Ec2Fixture();
    private final Ec2Client ec2 = fixture.ec2;
    private final String vpc = fixture.vpc;
    private final String subnet = fixture.subnet;

    @Test
    void theDefaultVpcTakesNoStateUntilItIsChanged() throws IOException {
        Ec2Client ireland = fixture.node.client(Ec2Client.builder(), "eu-west-1", TestNode.ACCOUNT);
        List<Subnet> before = ireland.describeSubnets(r -> r.filters(filter("default-for-az", "true")))
                .subnets();
        assertThat(before)
                .extracting(
                        Subnet::availabilityZone,
                        Subnet::availabilityZoneId,
                        Subnet::cidrBlock,
                        Subnet::availableIpAddressCount)
                .containsExactlyInAnyOrder(
                        tuple("eu-west-1a", "euw1-az1", "172.31.0.0/20", 4091),
                        tuple("eu-west-1b", "euw1-az2", "172.31.16.0/20", 4091),
                        tuple("eu-west-1c", "euw1-az3", "172.31.32.0/20", 4091));
        assertThat(ec2.describeVpcs().vpcs())
                .hasSize(2)
                .extracting(Vpc::vpcId)
                .doesNotContain(before.getFirst().vpcId());
        assertThat(fixture.node.log.state().regions().size()).isZero();

        ireland.authorizeSecurityGroupIngress(r ->
                r.groupName("default").ipProtocol("tcp").fromPort(80).toPort(80).cidrIp("0.0.0.0/0"));
        Ec2Client restored = fixture.node.restored().client(Ec2Client.builder(), "eu-west-1", TestNode.ACCOUNT);
        assertThat(restored.describeSubnets().subnets()).isEqualTo(before);
        assertThat(restored.describeSecurityGroups().securityGroups().getFirst().ipPermissions())
                .extracting(IpPermission::ipProtocol)
                .containsExactly("-1", "tcp");
    }

    @Test
    void aDeletedDefaultSubnetStaysDeleted() {
        var defaults = DescribeSubnetsRequest.builder()
                .filters(filter("default-for-az", "true"))
                .build();
        String id = ec2.describeSubnets(defaults).subnets().getFirst().subnetId();
        ec2.deleteSubnet(r -> r.subnetId(id));
        assertThat(ec2.describeSubnets(defaults).subnets()).hasSize(2);
    }

    @Test
    void aVpcIsDeletedOnlyWhenEmptyAndLeavesNothing() {
        String gateway = fixture.internetGateway();
        assertThat(code(() -> ec2.deleteVpc(r -> r.vpcId(vpc)))).isEqualTo("DependencyViolation");
        ec2.deleteSubnet(r -> r.subnetId(subnet));
        assertThat(code(() -> ec2.deleteVpc(r -> r.vpcId(vpc)))).isEqualTo("DependencyViolation");
        assertThat(ec2.describeSecurityGroups(r -> r.filters(filter("vpc-id", vpc)))
                        .securityGroups())
                .hasSize(1);
        ec2.detachInternetGateway(r -> r.internetGatewayId(gateway).vpcId(vpc));
        ec2.deleteVpc(r -> r.vpcId(vpc));
        assertThat(code(() -> ec2.describeVpcs(r -> r.vpcIds(vpc)))).isEqualTo("InvalidVpcID.NotFound");
        assertThat(ec2.describeRouteTables().routeTables()).hasSize(1);
        assertThat(ec2.describeNetworkAcls().networkAcls()).hasSize(1);
        assertThat(ec2.describeSecurityGroupRules(_ -> {}).securityGroupRules()).hasSize(2);
    }

    @Test
    void rangesAreValidated() {
        assertThat(code(() -> fixture.vpc("10.0.0.0/8"))).isEqualTo("InvalidVpc.Range");
        assertThat(code(() -> fixture.vpc("127.0.0.0/16"))).isEqualTo("InvalidVpc.Range");
        assertThat(code(() -> fixture.vpc("10.0.0.256/16"))).isEqualTo("InvalidParameterValue");
        assertThat(code(() -> fixture.subnet(vpc, "10.0.0.0/24"))).isEqualTo("InvalidSubnet.Conflict");
        assertThat(code(() -> fixture.subnet(vpc, "10.1.0.0/24"))).isEqualTo("InvalidSubnet.Range");

        String association = ec2.associateVpcCidrBlock(r -> r.vpcId(vpc).cidrBlock("10.1.0.0/16"))
                .cidrBlockAssociation()
                .associationId();
        String secondary = fixture.subnet(vpc, "10.1.0.0/24");
        assertThat(code(() -> ec2.disassociateVpcCidrBlock(r -> r.associationId(association))))
                .isEqualTo("InvalidCidrBlock.InUse");
        ec2.deleteSubnet(r -> r.subnetId(secondary));
        ec2.disassociateVpcCidrBlock(r -> r.associationId(association));
        assertThat(ec2.describeVpcs(r -> r.vpcIds(vpc)).vpcs().getFirst().cidrBlockAssociationSet())
                .hasSize(1);
    }

    @Test
    void whatWouldBeIgnoredIsRejected() {
        String gateway = fixture.internetGateway();
        String table = ec2.createRouteTable(r -> r.vpcId(vpc)).routeTable().routeTableId();
        assertThat(code(() -> ec2.createVpc(r -> r.cidrBlock("10.0.0.0/16").ipv6IpamPoolId("ipam-pool-1"))))
                .isEqualTo("UnsupportedOperation");
        assertThat(code(() -> ec2.createRoute(r -> r.routeTableId(table)
                        .destinationCidrBlock("192.0.2.0/24")
                        .gatewayId(gateway))))
                .isEqualTo("UnsupportedOperation");
        assertThat(code(() -> ec2.describeVpcs(r -> r.filters(filter("colour", "red")))))
                .isEqualTo("InvalidParameterValue");
        assertThat(code(() -> ec2.createSubnet(r -> r.vpcId(vpc)))).isEqualTo("MissingParameter");
        assertThat(code(() -> ec2.deleteSubnet(r -> r.subnetId(subnet).dryRun(true))))
                .isEqualTo("DryRunOperation");
        assertThat(ec2.describeSubnets(r -> r.subnetIds(subnet)).subnets()).hasSize(1);
    }

    @Test
    void aChangeThatWasValidatedAgainstAnOlderStateIsRejected() {
        var stale = new Ec2Change(Ec2Change.revisionOf(fixture.node.log.state()), List.of(), List.of());
        fixture.group("later");
        assertThat(((Reply.Rejected) fixture.node.submit(stale)).code()).isEqualTo("VersionConflict");
    }

    @Test
    void tagsAreFilteredAndPaged() {
        String other = ec2.createVpc(r -> r.cidrBlock("10.0.0.0/16")
                        .tagSpecifications(s -> s.resourceType("vpc").tags(tag("Name", "web-2"))))
                .vpc()
                .vpcId();
        ec2.createTags(r -> r.resources(vpc, subnet).tags(tag("Name", "web-1"), tag("note", "<a&b>")));
        assertThat(ec2.describeVpcsPaginator(r -> r.maxResults(1).filters(filter("tag:Name", "web-*")))
                        .vpcs())
                .extracting(Vpc::vpcId)
                .containsExactlyInAnyOrder(vpc, other);
        ec2.deleteTags(r -> r.resources(vpc).tags(tag("Name", "web-1"), tag("note", "different")));
        assertThat(ec2.describeTagsPaginator(r -> r.maxResults(1).filters(filter("resource-id", vpc, subnet)))
                        .tags())
                .extracting(TagDescription::resourceTypeAsString, TagDescription::value)
                .containsExactly(tuple("subnet", "web-1"), tuple("subnet", "<a&b>"), tuple("vpc", "<a&b>"));
        assertThat(code(() -> ec2.createTags(r -> r.resources(vpc).tags(tag("aws:x", "")))))
                .isEqualTo("InvalidParameterValue");
    }

    @Test
    void aTagThatXmlCannotCarryIsRejected() {
        assertThat(code(() -> ec2.createTags(r -> r.resources(vpc).tags(tag("k", "a\u0001")))))
                .isEqualTo("InvalidParameterValue");
    }

    @Test
    void aNatGatewayHoldsItsAddressesUntilItIsDeleted() throws IOException {
        String allocation = ec2.allocateAddress().allocationId();
        var request = CreateNatGatewayRequest.builder()
                .subnetId(subnet)
                .allocationId(allocation)
                .clientToken("once")
                .build();
        String nat = ec2.createNatGateway(request).natGateway().natGatewayId();
        assertThat(ec2.createNatGateway(request).natGateway().natGatewayId()).isEqualTo(nat);
        assertThat(ec2.describeNatGateways(r -> r.filter(filter("subnet-id", "other")))
                        .natGateways())
                .isEmpty();
        assertThat(fixture.node
                        .restored()
                        .client(Ec2Client.builder())
                        .describeNetworkInterfaces()
                        .networkInterfaces())
                .extracting(
                        NetworkInterface::privateIpAddress,
                        row -> row.association().publicIp())
                .containsExactly(tuple("10.0.0.4", "203.0.113.1"));
        assertThat(code(() -> ec2.releaseAddress(r -> r.allocationId(allocation))))
                .isEqualTo("InvalidIPAddress.InUse");
        assertThat(code(() -> ec2.deleteSubnet(r -> r.subnetId(subnet)))).isEqualTo("DependencyViolation");
        ec2.deleteNatGateway(r -> r.natGatewayId(nat));
        ec2.releaseAddress(r -> r.allocationId(allocation));
        ec2.deleteSubnet(r -> r.subnetId(subnet));
        assertThat(ec2.describeAddresses().addresses()).isEmpty();
    }

    @Test
    void aRouteTableAssociationMovesAndEndsWithItsSubnet() {
        String first = ec2.createRouteTable(r -> r.vpcId(vpc)).routeTable().routeTableId();
        String second = ec2.createRouteTable(r -> r.vpcId(vpc)).routeTable().routeTableId();
        String association = ec2.associateRouteTable(r -> r.routeTableId(first).subnetId(subnet))
                .associationId();
        assertThat(code(() ->
                        ec2.associateRouteTable(r -> r.routeTableId(second).subnetId(subnet))))
                .isEqualTo("Resource.AlreadyAssociated");
        ec2.replaceRouteTableAssociation(r -> r.associationId(association).routeTableId(second));
        assertThat(ec2.describeRouteTables(r -> r.filters(filter("association.subnet-id", subnet)))
                        .routeTables())
                .extracting(RouteTable::routeTableId)
                .containsExactly(second);
        assertThat(code(() -> ec2.deleteRouteTable(r -> r.routeTableId(second))))
                .isEqualTo("DependencyViolation");
        ec2.deleteSubnet(r -> r.subnetId(subnet));
        ec2.deleteRouteTable(r -> r.routeTableId(second));
    }

    @Test
    void aNetworkAclAcceptsOnlyEntriesThatAllowEverything() {
        String acl = ec2.createNetworkAcl(r -> r.vpcId(vpc)).networkAcl().networkAclId();
        var all = CreateNetworkAclEntryRequest.builder()
                .networkAclId(acl)
                .ruleNumber(100)
                .egress(false)
                .protocol("-1")
                .ruleAction("allow")
                .cidrBlock("0.0.0.0/0")
                .build();
        assertThat(code(() -> ec2.createNetworkAclEntry(
                        all.toBuilder().ruleAction("deny").build())))
                .isEqualTo("UnsupportedOperation");
        assertThat(code(() -> ec2.createNetworkAclEntry(
                        all.toBuilder().cidrBlock("10.0.0.0/8").build())))
                .isEqualTo("UnsupportedOperation");
        ec2.createNetworkAclEntry(all);
        assertThat(code(() -> ec2.createNetworkAclEntry(all))).isEqualTo("NetworkAclEntryAlreadyExists");

        var ofSubnet = DescribeNetworkAclsRequest.builder()
                .filters(filter("association.subnet-id", subnet))
                .build();
        String association = ec2.describeNetworkAcls(ofSubnet)
                .networkAcls()
                .getFirst()
                .associations()
                .getFirst()
                .networkAclAssociationId();
        ec2.replaceNetworkAclAssociation(r -> r.associationId(association).networkAclId(acl));
        assertThat(ec2.describeNetworkAcls(ofSubnet).networkAcls())
                .extracting(NetworkAcl::networkAclId, row -> row.entries().size())
                .containsExactly(tuple(acl, 3));
    }

    @Test
    void anEndpointKeepsItsSubnetsFromBeingDeleted() {
        String id = ec2.createVpcEndpoint(r -> r.vpcId(vpc)
                        .serviceName("com.amazonaws.us-east-1.logs")
                        .vpcEndpointType("Interface")
                        .subnetIds(subnet))
                .vpcEndpoint()
                .vpcEndpointId();
        assertThat(code(() -> ec2.deleteSubnet(r -> r.subnetId(subnet)))).isEqualTo("DependencyViolation");
        ec2.modifyVpcEndpoint(r -> r.vpcEndpointId(id).removeSubnetIds(subnet));
        ec2.deleteSubnet(r -> r.subnetId(subnet));
        assertThat(ec2.deleteVpcEndpoints(r -> r.vpcEndpointIds(id, "vpce-1")).unsuccessful())
                .extracting(UnsuccessfulItem::resourceId)
                .containsExactly("vpce-1");
        assertThat(ec2.describeVpcEndpoints().vpcEndpoints()).isEmpty();
    }

    @Test
    void aContainerInstanceIsAnInstanceAndAddsItsZone() {
        EcsClient ecs = fixture.node.client(EcsClient.builder());
        ecs.createCluster(r -> r.clusterName("default"));
        String id = ecs.registerContainerInstance(r -> r.totalResources(
                                Resource.builder()
                                        .name("CPU")
                                        .type("INTEGER")
                                        .integerValue(1024)
                                        .build(),
                                Resource.builder()
                                        .name("MEMORY")
                                        .type("INTEGER")
                                        .integerValue(1024)
                                        .build())
                        .attributes(
                                Attribute.builder()
                                        .name("ecs.availability-zone")
                                        .value("rack-7")
                                        .build(),
                                Attribute.builder()
                                        .name("gantry.network.tunnel")
                                        .value("192.0.2.7:4789")
                                        .build()))
                .containerInstance()
                .ec2InstanceId();
        Instance instance = ec2.describeInstances(r -> r.instanceIds(id))
                .reservations()
                .getFirst()
                .instances()
                .getFirst();
        assertThat(instance.privateIpAddress()).isEqualTo("192.0.2.7");
        assertThat(instance.state().name()).isEqualTo(InstanceStateName.RUNNING);
        assertThat(code(() -> ec2.describeInstances(r -> r.instanceIds("i-1"))))
                .isEqualTo("InvalidInstanceID.NotFound");
        assertThat(ec2.describeAvailabilityZones().availabilityZones())
                .extracting(AvailabilityZone::zoneName)
                .containsExactly("us-east-1a", "us-east-1b", "us-east-1c", "rack-7");
    }
}
