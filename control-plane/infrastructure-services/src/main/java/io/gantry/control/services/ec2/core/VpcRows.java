package io.gantry.control.services.ec2.core;

import static io.gantry.control.services.ec2.core.Ec2State.GROUPS;
import static io.gantry.control.services.ec2.core.Ec2State.VPCS;

import io.gantry.common.model.IpRange;
import io.gantry.control.kernel.resource.Resource;
import io.gantry.control.kernel.state.AccountRegion;
import java.util.ArrayList;
import java.util.List;
import java.util.TreeSet;
import software.amazon.awssdk.services.ec2.model.HostnameType;
import software.amazon.awssdk.services.ec2.model.InternetGateway;
import software.amazon.awssdk.services.ec2.model.InternetGatewayAttachment;
import software.amazon.awssdk.services.ec2.model.NetworkAcl;
import software.amazon.awssdk.services.ec2.model.NetworkAclEntry;
import software.amazon.awssdk.services.ec2.model.Route;
import software.amazon.awssdk.services.ec2.model.RouteTable;
import software.amazon.awssdk.services.ec2.model.RouteTableAssociation;
import software.amazon.awssdk.services.ec2.model.RuleAction;
import software.amazon.awssdk.services.ec2.model.SecurityGroup;
import software.amazon.awssdk.services.ec2.model.SecurityGroupRule;
import software.amazon.awssdk.services.ec2.model.Subnet;

/** Builds new resources, for requests and for the default VPC. */
public final class VpcRows {
    /** The number of the last entry of a network ACL, which denies everything. */
    public static final int FINAL_ACL_ENTRY = 32_767;

    private VpcRows() {}

    /** A VPC with its main route table, default network ACL, and default security group. */
    public static List<Resource<?>> vpc(Resource<VpcConfig> vpc, List<Route> routes) {
        String id = vpc.id();
        String table = Ec2Ids.derive("rtb", id);
        var main = RouteTableAssociation.builder()
                .main(true)
                .routeTableAssociationId(Ec2Ids.derive("rtbassoc", id))
                .build();
        String group = defaultGroupId(id);
        var mainTable =
                RouteTable.builder().vpcId(id).routes(routes).associations(main).build();
        SecurityGroupRule allowOwnGroup = allTraffic(group)
                .isEgress(false)
                .referencedGroupInfo(peer -> peer.groupId(group))
                .build();
        return List.of(
                vpc,
                inVpc(id, table, mainTable),
                networkAcl(defaultAclId(id), id, true),
                group(group, id, "default", "default VPC security group"),
                rule(Ec2Ids.derive("sgr", group + "/in"), allowOwnGroup),
                defaultEgress(group));
    }

    public static String defaultGroupId(String vpcId) {
        return Ec2Ids.derive("sg", vpcId);
    }

    public static String defaultAclId(String vpcId) {
        return Ec2Ids.derive("acl", vpcId);
    }

    /** A resource that refers to its VPC. */
    public static <M> Resource<M> inVpc(String vpcId, String id, M model) {
        return Resource.of(id, model).withReferences(List.of(VPCS.reference(vpcId)));
    }

    public static Resource<Subnet> subnet(
            AccountRegion region, String id, String vpcId, String cidr, String zone, boolean isDefault) {
        return inVpc(
                vpcId,
                id,
                Subnet.builder()
                        .vpcId(vpcId)
                        .cidrBlock(cidr)
                        .availabilityZone(zone)
                        .availabilityZoneId(Zones.idOf(region.region(), zone))
                        .defaultForAz(isDefault)
                        .mapPublicIpOnLaunch(isDefault)
                        .privateDnsNameOptionsOnLaunch(options -> options.hostnameType(HostnameType.IP_NAME)
                                .enableResourceNameDnsARecord(false)
                                .enableResourceNameDnsAAAARecord(false))
                        .build());
    }

    public static Resource<NetworkAcl> networkAcl(String id, String vpcId, boolean isDefault) {
        var entries = new ArrayList<NetworkAclEntry>();
        for (boolean egress : List.of(true, false)) {
            var all = NetworkAclEntry.builder().egress(egress).protocol("-1").cidrBlock(IpRange.ANYWHERE);
            if (isDefault) {
                entries.add(all.ruleNumber(100).ruleAction(RuleAction.ALLOW).build());
            }
            entries.add(
                    all.ruleNumber(FINAL_ACL_ENTRY).ruleAction(RuleAction.DENY).build());
        }
        return inVpc(
                vpcId,
                id,
                NetworkAcl.builder()
                        .vpcId(vpcId)
                        .isDefault(isDefault)
                        .entries(entries)
                        .build());
    }

    public static Resource<SecurityGroup> group(String id, String vpcId, String name, String description) {
        return inVpc(
                vpcId,
                id,
                SecurityGroup.builder()
                        .vpcId(vpcId)
                        .groupName(name)
                        .description(description)
                        .build());
    }

    /** The rule with which every group starts. */
    public static Resource<SecurityGroupRule> defaultEgress(String groupId) {
        return rule(
                Ec2Ids.derive("sgr", groupId + "/out"),
                allTraffic(groupId).isEgress(true).cidrIpv4(IpRange.ANYWHERE).build());
    }

    /** A rule that refers to its group and to the group that it names. */
    public static Resource<SecurityGroupRule> rule(String id, SecurityGroupRule rule) {
        var groups = new TreeSet<String>(List.of(rule.groupId()));
        if (rule.referencedGroupInfo() != null) {
            groups.add(rule.referencedGroupInfo().groupId());
        }
        return Resource.of(id, rule)
                .withReferences(groups.stream().map(GROUPS::reference).toList());
    }

    private static SecurityGroupRule.Builder allTraffic(String groupId) {
        return SecurityGroupRule.builder()
                .groupId(groupId)
                .ipProtocol("-1")
                .fromPort(-1)
                .toPort(-1);
    }

    public static InternetGateway attachedGateway(String vpcId) {
        var attachment = InternetGatewayAttachment.builder()
                .vpcId(vpcId)
                .state("available")
                .build();
        return InternetGateway.builder().attachments(attachment).build();
    }
}
