package io.gantry.control.services.ec2;

import static io.gantry.control.services.ec2.Ec2Fixture.code;
import static io.gantry.control.services.ec2.Ec2Fixture.filter;
import static org.assertj.core.api.Assertions.assertThat;

import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;
import software.amazon.awssdk.services.ec2.model.DescribeImagesRequest;
import software.amazon.awssdk.services.ec2.model.IpPermission;
import software.amazon.awssdk.services.ec2.model.PrefixListId;
import software.amazon.awssdk.services.ssm.SsmClient;

/** What plans and syntheses read. */
final class Ec2LookupsTest {
    private final Ec2Fixture f = new Ec2Fixture();

    @Test
    void regionsTypesAndPrefixListsAreThoseOfAws() {
        assertThat(f.ec2.describeRegions().regions())
                .extracting(each -> each.regionName())
                .contains("eu-west-1", "ap-southeast-2")
                .doesNotContain("aws-global", "cn-north-1");
        var type = f.ec2.describeInstanceTypes(r -> r.instanceTypesWithStrings("m4.large"))
                .instanceTypes()
                .getFirst();
        assertThat(type.memoryInfo().sizeInMiB()).isEqualTo(8_192);
        assertThat(f.ec2.describeInstanceTypeOfferings(
                                r -> r.locationType("availability-zone").filters(filter("instance-type", "t3.micro")))
                        .instanceTypeOfferings())
                .hasSize(3);
        String list = f.ec2.describeManagedPrefixLists(
                        r -> r.filters(filter("prefix-list-name", "com.amazonaws.us-east-1.s3")))
                .prefixLists()
                .getFirst()
                .prefixListId();
        var rule = IpPermission.builder()
                .ipProtocol("-1")
                .prefixListIds(PrefixListId.builder().prefixListId(list).build())
                .build();
        String group = f.group("web");
        f.ec2.authorizeSecurityGroupIngress(r -> r.groupId(group).ipPermissions(rule));
        assertThat(f.ec2.describeSecurityGroups(r -> r.groupIds(group))
                        .securityGroups()
                        .getFirst()
                        .ipPermissions()
                        .getFirst()
                        .prefixListIds())
                .isEqualTo(rule.prefixListIds());
    }

    @Test
    void aSearchForAnImageFindsTheSameOneEachTime() {
        var search = DescribeImagesRequest.builder()
                .owners("099720109477")
                .filters(filter("name", "ubuntu/*-arm64-*"))
                .build();
        var image = f.ec2.describeImages(search).images().getFirst();
        assertThat(image.name()).matches("ubuntu/.*-arm64-.*");
        assertThat(image.architectureAsString()).isEqualTo("arm64");
        assertThat(image.ownerId()).isEqualTo("099720109477");
        assertThat(f.ec2.describeImages(search).images()).containsExactly(image);
    }

    @ParameterizedTest
    @ValueSource(
            strings = {
                "ami-amazon-linux-latest/al2023-ami-kernel-6.1-x86_64",
                "bottlerocket/aws-ecs-2/x86_64/latest/image_id",
                "canonical/ubuntu/server/jammy/stable/current/amd64/hvm/ebs-gp2/ami-id",
                "debian/release/12/latest/amd64"
            })
    void publicParametersNameAnImage(String name) {
        assertThat(f.node.client(SsmClient.builder())
                        .getParameter(r -> r.name("/aws/service/" + name))
                        .parameter()
                        .value())
                .matches("ami-[0-9a-f]{17}");
    }

    @Test
    void aSubnetMayNameAZoneOfTheLargestRegion() {
        assertThat(f.ec2.createSubnet(
                                r -> r.vpcId(f.vpc).cidrBlock("10.0.1.0/24").availabilityZone("us-east-1f"))
                        .subnet()
                        .availabilityZone())
                .isEqualTo("us-east-1f");
    }

    @Test
    void theRangesOfAVpcAndItsPeersDiffer() {
        String peer = f.vpc("10.1.0.0/16");
        f.ec2.createVpcPeeringConnection(r -> r.vpcId(f.vpc).peerVpcId(peer));
        assertThat(code(() -> f.ec2.createVpcPeeringConnection(
                        r -> r.vpcId(f.vpc("10.1.0.0/24")).peerVpcId(f.vpc))))
                .isEqualTo("InvalidParameterValue");
        assertThat(code(() -> f.ec2.associateVpcCidrBlock(r -> r.vpcId(peer).cidrBlock("10.0.9.0/24"))))
                .isEqualTo("InvalidParameterValue");
    }
}
