import type { IpPermission, Tag } from "@aws-sdk/client-ec2";
import { call } from "../../api/calls";
import type { Wire } from "../../api/models";
import { Listing } from "../../components/Listing";
import { Page } from "../../components/Page";

const nameIn = (tags: Wire<Tag>[] | undefined) => tags?.find((tag) => tag.Key === "Name")?.Value;

function Permissions({ of = [] }: { of: Wire<IpPermission>[] | undefined }) {
    if (of.length === 0) return "none";
    return of.map(({ IpProtocol, FromPort, ToPort, IpRanges = [], Ipv6Ranges = [], UserIdGroupPairs = [] }, index) => {
        const ports =
            IpProtocol === "-1" ? "all" : `${IpProtocol} ${FromPort === ToPort ? FromPort : `${FromPort}–${ToPort}`}`;
        const peers = [
            ...IpRanges.map((each) => each.CidrIp),
            ...Ipv6Ranges.map((each) => each.CidrIpv6),
            ...UserIdGroupPairs.map((each) => each.GroupId),
        ];
        return (
            <div key={index}>
                {ports}: {peers.join(", ")}
            </div>
        );
    });
}

export default function Networks() {
    return (
        <Page title="Networks">
            <Listing
                title="VPCs"
                label="VPCs"
                source={["ec2", "vpcs"]}
                load={async () => (await call("ec2", "describeVpcs", {})).Vpcs}
                id={(vpc) => `${vpc.VpcId} ${nameIn(vpc.Tags) ?? ""}`}
                empty="This region has no VPC."
                columns={{
                    VPC: (vpc) => vpc.VpcId,
                    Name: (vpc) => nameIn(vpc.Tags) ?? (vpc.IsDefault && "default"),
                    Addresses: (vpc) => vpc.CidrBlock,
                }}
            />
            <Listing
                title="Subnets"
                label="subnets"
                source={["ec2", "subnets"]}
                load={async () => (await call("ec2", "describeSubnets", {})).Subnets}
                id={(subnet) => `${subnet.SubnetId} ${subnet.VpcId} ${nameIn(subnet.Tags) ?? ""}`}
                empty="This region has no subnet."
                columns={{
                    Subnet: (subnet) => subnet.SubnetId,
                    Name: (subnet) => nameIn(subnet.Tags),
                    VPC: (subnet) => subnet.VpcId,
                    Zone: (subnet) => subnet.AvailabilityZone,
                    Addresses: (subnet) => subnet.CidrBlock,
                    Free: (subnet) => subnet.AvailableIpAddressCount,
                }}
            />
            <Listing
                title="Security groups"
                label="security groups"
                source={["ec2", "groups"]}
                load={async () => (await call("ec2", "describeSecurityGroups", {})).SecurityGroups}
                id={(group) => `${group.GroupId} ${group.VpcId} ${group.GroupName}`}
                empty="This region has no security group."
                columns={{
                    Group: (group) => group.GroupId,
                    Name: (group) => group.GroupName,
                    VPC: (group) => group.VpcId,
                    Inbound: (group) => <Permissions of={group.IpPermissions} />,
                    Outbound: (group) => <Permissions of={group.IpPermissionsEgress} />,
                }}
            />
        </Page>
    );
}
