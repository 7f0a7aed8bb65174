package io.gantry.control.services.cloudformation.types;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.tuple;

import java.util.List;
import org.junit.jupiter.api.Test;
import software.amazon.awssdk.services.ec2.Ec2Client;
import software.amazon.awssdk.services.ec2.model.Filter;
import software.amazon.awssdk.services.ec2.model.NetworkAcl;
import software.amazon.awssdk.services.ec2.model.NetworkAclEntry;
import software.amazon.awssdk.services.ec2.model.Route;
import software.amazon.awssdk.services.ec2.model.RouteTable;
import software.amazon.awssdk.services.ec2.model.RouteTableAssociation;
import software.amazon.awssdk.services.ec2.model.SecurityGroup;
import software.amazon.awssdk.services.ec2.model.Subnet;
import software.amazon.awssdk.services.ec2.model.Tag;
import software.amazon.awssdk.services.ec2.model.Volume;
import software.amazon.awssdk.services.ec2.model.Vpc;
import software.amazon.awssdk.services.ec2.model.VpcEndpoint;

class Ec2TypesTest {
    private static final String VPC = "Vpc: {Type: AWS::EC2::VPC, Properties: {CidrBlock: 10.1.0.0/16}}\n";
    private static final String NETWORK = """
        Vpc: {Type: AWS::EC2::VPC, Properties: {CidrBlock: %s %s}}
        Range: {Type: AWS::EC2::VPCCidrBlock, Properties: {VpcId: !Ref Vpc, CidrBlock: 10.9.0.0/16}}
        Subnet: {Type: AWS::EC2::Subnet, Properties: {VpcId: !Ref Vpc, CidrBlock: !Select [0, !Cidr [!GetAtt Vpc.CidrBlock, 1, 8]] %s}}
        Gateway: {Type: AWS::EC2::InternetGateway}
        Attachment: {Type: AWS::EC2::VPCGatewayAttachment, Properties: {VpcId: !Ref Vpc, InternetGatewayId: !Ref Gateway}}
        A: {Type: AWS::EC2::RouteTable, Properties: {VpcId: !Ref Vpc}}
        B: {Type: AWS::EC2::RouteTable, Properties: {VpcId: !Ref Vpc}}
        Link: {Type: AWS::EC2::SubnetRouteTableAssociation, Properties: {SubnetId: !Ref Subnet, RouteTableId: !Ref %s}}
        Route: {Type: AWS::EC2::Route, DependsOn: Attachment, Properties: {RouteTableId: !Ref A, DestinationCidrBlock: 0.0.0.0/0, %s}}
        """;
    private static final String TO_INTERNET = "GatewayId: !Ref Gateway";
    private static final String NAT = """
        Address: {Type: AWS::EC2::EIP, Properties: {Domain: vpc, Tags: [{Key: use, Value: %s}]}}
        Nat: {Type: AWS::EC2::NatGateway, Properties: {AllocationId: !GetAtt Address.AllocationId, SubnetId: !Ref Subnet}}
        """;

    private final TestStack stack = new TestStack();
    private final Ec2Client ec2 = stack.node.client(Ec2Client.builder());

    @Test
    void networkIsUpdatedInPlaceAndRemovedPropertiesReturnToTheirDefaults() {
        stack.deploy(
                NETWORK.formatted(
                                "10.1.0.0/16",
                                ", EnableDnsHostnames: true, Tags: [{Key: a, Value: 1}, {Key: b, Value: 2}]",
                                ", MapPublicIpOnLaunch: true",
                                "A",
                                TO_INTERNET)
                        + NAT.formatted("one"),
                "Vpc.DefaultSecurityGroup",
                "Subnet.AvailabilityZone");
        String vpc = stack.id("Vpc");
        assertThat(hasHostnames()).isTrue();
        assertThat(subnet().mapPublicIpOnLaunch()).isTrue();
        assertThat(subnet().availabilityZone()).isEqualTo(stack.attribute("Subnet.AvailabilityZone"));
        assertThat(ec2.describeSecurityGroups(r -> r.filters(filter("vpc-id", vpc)))
                        .securityGroups())
                .extracting(SecurityGroup::groupId)
                .containsExactly(stack.attribute("Vpc.DefaultSecurityGroup"));
        assertThat(table("A").routes()).extracting(Route::gatewayId).contains(stack.id("Gateway"));
        assertThat(ec2.describeNatGateways()
                        .natGateways()
                        .getFirst()
                        .natGatewayAddresses()
                        .getFirst()
                        .publicIp())
                .isEqualTo(stack.id("Address"));

        stack.deploy(NETWORK.formatted("10.1.0.0/16", ", Tags: [{Key: b, Value: 3}]", "", "B", "NatGatewayId: !Ref Nat")
                + NAT.formatted("two"));
        assertThat(stack.id("Vpc")).isEqualTo(vpc);
        assertThat(hasHostnames()).isFalse();
        assertThat(subnet().mapPublicIpOnLaunch()).isFalse();
        assertThat(ec2.describeVpcs(r -> r.vpcIds(vpc)).vpcs().getFirst().tags())
                .extracting(Tag::key, Tag::value)
                .containsExactly(tuple("b", "3"));
        assertThat(ec2.describeAddresses().addresses().getFirst().tags())
                .extracting(Tag::value)
                .containsExactly("two");
        assertThat(table("A").routes()).extracting(Route::natGatewayId).contains(stack.id("Nat"));
        assertThat(table("B").associations())
                .extracting(RouteTableAssociation::subnetId)
                .containsExactly(stack.id("Subnet"));

        assertThat(stack.fail(NETWORK.formatted("10.2.0.0/16", "", "", "B", TO_INTERNET)
                        + NAT.formatted("two").replace("Nat: {", "Nat: {DependsOn: Attachment, ")))
                .contains("mapped public address");
        assertThat(attachedVpc()).isEqualTo(vpc);

        stack.delete();
        assertThat(ec2.describeNatGateways().natGateways()).isEmpty();
        assertThat(ec2.describeAddresses().addresses()).isEmpty();
        assertOnlyTheDefaultVpcIsLeft();
    }

    @Test
    void newRangeReplacesTheNetworkAndRollbackRestoresIt() {
        stack.deploy(NETWORK.formatted("10.1.0.0/16", "", "", "A", TO_INTERNET));
        String first = stack.id("Vpc");
        for (String range : List.of("10.1.0.0/16", "10.2.0.0/16")) {
            stack.fail(NETWORK.formatted(range, "", "", "B", TO_INTERNET) + TestStack.failingAfter("Link, Route"));
            assertThat(table("A").associations())
                    .extracting(RouteTableAssociation::subnetId)
                    .containsExactly(stack.id("Subnet"));
            assertThat(attachedVpc()).isEqualTo(first);
        }

        stack.deploy(NETWORK.formatted("10.2.0.0/16", "", "", "A", TO_INTERNET));
        assertThat(subnet().cidrBlock()).isEqualTo("10.2.0.0/24");
        assertThat(attachedVpc()).isEqualTo(stack.id("Vpc"));
        assertThat(ec2.describeVpcs().vpcs()).extracting(Vpc::vpcId).doesNotContain(first);
        stack.delete();
        assertOnlyTheDefaultVpcIsLeft();
    }

    @Test
    void inlineRulesChangeWithoutTouchingSeparateOnes() {
        String group = VPC + """
            Group: {Type: AWS::EC2::SecurityGroup, Properties: {GroupDescription: web, VpcId: !Ref Vpc, SecurityGroupIngress: [%s] %s}}
            Self: {Type: AWS::EC2::SecurityGroupIngress, Properties: {GroupId: !Ref Group, SourceSecurityGroupId: !Ref Group, IpProtocol: udp, FromPort: %3$s, ToPort: %3$s %4$s}}
            """;
        String http = "{IpProtocol: tcp, FromPort: 80, ToPort: 80, CidrIp: 0.0.0.0/0, Description: %s}";
        stack.deploy(group.formatted(
                http.formatted("old") + ", {IpProtocol: 6, FromPort: 22, ToPort: 22, CidrIpv6: '::/0'}",
                ", SecurityGroupEgress: [{IpProtocol: tcp, FromPort: 443, ToPort: 443, CidrIp: 0.0.0.0/0}]",
                53,
                ", Description: dns"));
        assertThat(rules())
                .containsExactlyInAnyOrder("in tcp 80 old", "in tcp 22 null", "in udp 53 dns", "out tcp 443 null");

        stack.deploy(group.formatted(http.formatted("new"), "", 53, ""));
        assertThat(rules()).containsExactlyInAnyOrder("in tcp 80 new", "in udp 53 null", "out -1 -1 null");

        assertThat(stack.fail(group.formatted(
                        "{IpProtocol: tcp, FromPort: 1, ToPort: 1, CidrIp: 0.0.0.0/0}, {IpProtocol: tcp, FromPort: 2, ToPort: 2, CidrIp: nonsense}",
                        "",
                        53,
                        "")))
                .contains("nonsense");
        assertThat(rules()).containsExactlyInAnyOrder("in tcp 80 new", "in udp 53 null", "out -1 -1 null");

        stack.deploy(group.formatted("", "", 54, ""));
        assertThat(rules()).containsExactlyInAnyOrder("in udp 54 null", "out -1 -1 null");
        stack.delete();
        assertOnlyTheDefaultVpcIsLeft();
    }

    @Test
    void separateEgressRuleRemovesTheDefaultOne() {
        stack.deploy(VPC + """
            Group: {Type: AWS::EC2::SecurityGroup, Properties: {GroupDescription: balancer, VpcId: !Ref Vpc}}
            Out: {Type: AWS::EC2::SecurityGroupEgress, Properties: {GroupId: !Ref Group, DestinationSecurityGroupId: !GetAtt Vpc.DefaultSecurityGroup, IpProtocol: tcp, FromPort: 8080, ToPort: 8080}}
            Plain: {Type: AWS::EC2::SecurityGroup, Properties: {GroupDescription: in the default VPC, GroupName: plain}}
            """);
        assertThat(rules()).containsExactly("out tcp 8080 null");
        assertThat(stack.id("Plain")).isEqualTo("plain");
        stack.delete();
        assertOnlyTheDefaultVpcIsLeft();
    }

    @Test
    void aclsAndEndpoints() {
        String template = NETWORK.formatted("10.1.0.0/16", "", "", "A", TO_INTERNET) + """
            One: {Type: AWS::EC2::NetworkAcl, Properties: {VpcId: !Ref Vpc}}
            Two: {Type: AWS::EC2::NetworkAcl, Properties: {VpcId: !Ref Vpc}}
            Entry: {Type: AWS::EC2::NetworkAclEntry, Properties: {NetworkAclId: !Ref %1$s, RuleNumber: 100, Protocol: -1, RuleAction: allow, CidrBlock: 0.0.0.0/0}}
            AclLink: {Type: AWS::EC2::SubnetNetworkAclAssociation, Properties: {NetworkAclId: !Ref %1$s, SubnetId: !Ref Subnet}}
            S3: {Type: AWS::EC2::VPCEndpoint, Properties: {VpcId: !Ref Vpc, ServiceName: com.amazonaws.us-east-1.s3, %2$s}}
            Ecr: {Type: AWS::EC2::VPCEndpoint, Properties: {VpcId: !Ref Vpc, ServiceName: com.amazonaws.us-east-1.ecr.api, VpcEndpointType: Interface, SubnetIds: [!Ref Subnet] %3$s}}
            """;
        stack.deploy(template.formatted(
                "One",
                "RouteTableIds: [!Ref A], PolicyDocument: {Statement: [{Sid: Mine, Effect: Allow, Principal: '*', Action: '*', Resource: '*'}]}",
                ", PrivateDnsEnabled: true"));
        assertThat(endpoint("S3").policyDocument()).contains("Mine");
        assertThat(endpoint("Ecr").privateDnsEnabled()).isTrue();

        stack.deploy(template.formatted("Two", "RouteTableIds: [!Ref B]", ""));
        assertThat(endpoint("S3").routeTableIds()).containsExactly(stack.id("B"));
        assertThat(endpoint("S3").policyDocument()).isNull();
        assertThat(endpoint("Ecr").privateDnsEnabled()).isFalse();
        assertThat(endpoint("Ecr").subnetIds()).containsExactly(stack.id("Subnet"));
        NetworkAcl acl = ec2.describeNetworkAcls(r -> r.filters(filter("association.subnet-id", stack.id("Subnet"))))
                .networkAcls()
                .getFirst();
        assertThat(acl.networkAclId()).isEqualTo(stack.id("Two"));
        assertThat(acl.entries()).extracting(NetworkAclEntry::ruleNumber).contains(100);
        stack.delete();
        assertThat(ec2.describeVpcEndpoints().vpcEndpoints()).isEmpty();
        assertOnlyTheDefaultVpcIsLeft();
    }

    @Test
    void volumeGrowsAndIsNeverReplaced() {
        String volume =
                "Disk: {Type: AWS::EC2::Volume, Properties: {AvailabilityZone: us-east-1%s, Size: %d, VolumeType: gp3}}";
        stack.deploy(volume.formatted("a", 1));
        String id = stack.id("Disk");
        stack.deploy(volume.formatted("a", 2));
        assertThat(stack.fail(volume.formatted("b", 2))).contains("cannot be changed");
        assertThat(ec2.describeVolumes().volumes())
                .extracting(Volume::volumeId, Volume::size)
                .containsExactly(tuple(id, 2));
        stack.delete();
        assertThat(ec2.describeVolumes().volumes()).isEmpty();
    }

    private void assertOnlyTheDefaultVpcIsLeft() {
        assertThat(ec2.describeVpcs().vpcs()).extracting(Vpc::isDefault).containsExactly(true);
        assertThat(ec2.describeInternetGateways().internetGateways()).hasSize(1);
        assertThat(ec2.describeSecurityGroups().securityGroups()).hasSize(1);
    }

    private boolean hasHostnames() {
        return ec2.describeVpcAttribute(r -> r.vpcId(stack.id("Vpc")).attribute("enableDnsHostnames"))
                .enableDnsHostnames()
                .value();
    }

    private String attachedVpc() {
        return ec2.describeInternetGateways(r -> r.internetGatewayIds(stack.id("Gateway")))
                .internetGateways()
                .getFirst()
                .attachments()
                .getFirst()
                .vpcId();
    }

    private Subnet subnet() {
        return ec2.describeSubnets(r -> r.subnetIds(stack.id("Subnet")))
                .subnets()
                .getFirst();
    }

    private RouteTable table(String name) {
        return ec2.describeRouteTables(r -> r.routeTableIds(stack.id(name)))
                .routeTables()
                .getFirst();
    }

    private VpcEndpoint endpoint(String name) {
        return ec2.describeVpcEndpoints(r -> r.vpcEndpointIds(stack.id(name)))
                .vpcEndpoints()
                .getFirst();
    }

    private List<String> rules() {
        return ec2
                .describeSecurityGroupRules(r -> r.filters(filter("group-id", stack.id("Group"))))
                .securityGroupRules()
                .stream()
                .map(rule -> "%s %s %s %s"
                        .formatted(
                                rule.isEgress() ? "out" : "in", rule.ipProtocol(), rule.fromPort(), rule.description()))
                .toList();
    }

    private static Filter filter(String name, String value) {
        return Filter.builder().name(name).values(value).build();
    }
}
