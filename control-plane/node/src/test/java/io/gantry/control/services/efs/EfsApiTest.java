package io.gantry.control.services.efs;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.gantry.control.TestNode;
import java.util.List;
import org.assertj.core.api.ThrowableAssert.ThrowingCallable;
import org.junit.jupiter.api.Test;
import software.amazon.awssdk.awscore.exception.AwsServiceException;
import software.amazon.awssdk.services.ec2.Ec2Client;
import software.amazon.awssdk.services.efs.EfsClient;
import software.amazon.awssdk.services.efs.model.EfsException;
import software.amazon.awssdk.services.efs.model.FileSystemAlreadyExistsException;
import software.amazon.awssdk.services.efs.model.FileSystemDescription;
import software.amazon.awssdk.services.efs.model.LifecyclePolicy;

@SuppressWarnings("unchecked") // The SDK takes several lambdas as an array.
final class EfsApiTest {
    private final TestNode node = new TestNode();
    private final EfsClient efs = node.client(EfsClient.builder());
    private final Ec2Client ec2 = node.client(Ec2Client.builder());
    private final String id;

    EfsApiTest() {
        node.waive("efs-encryption");
        id = efs.createFileSystem(r -> r.creationToken("data")
                        .encrypted(true)
                        .tags(t -> t.key("Name").value("shop")))
                .fileSystemId();
    }

    private static void rejected(int status, String code, ThrowingCallable call) {
        assertThatThrownBy(call)
                .isInstanceOfSatisfying(
                        AwsServiceException.class,
                        error -> assertThat(error.statusCode()
                                        + " "
                                        + error.awsErrorDetails().errorCode())
                                .isEqualTo(status + " " + code));
    }

    private String subnet(String vpc, String cidr, String zone) {
        return ec2.createSubnet(r -> r.vpcId(vpc).cidrBlock(cidr).availabilityZone(TestNode.REGION + zone))
                .subnet()
                .subnetId();
    }

    @Test
    void aFileSystemAndItsPoliciesSurviveASnapshot() throws Exception {
        String policy =
                "{\"Statement\": {\"Effect\": \"Allow\", \"Principal\": \"*\", \"Action\": \"elasticfilesystem:ClientMount\"}}";
        rejected(404, "PolicyNotFound", () -> efs.describeFileSystemPolicy(r -> r.fileSystemId(id)));
        rejected(
                400,
                "InvalidPolicyException",
                () -> efs.putFileSystemPolicy(r -> r.fileSystemId(id).policy("{")));
        rejected(
                400,
                "BadRequest",
                () -> efs.updateFileSystem(r -> r.fileSystemId(id).throughputMode("provisioned")));
        efs.putFileSystemPolicy(r -> r.fileSystemId(id).policy(policy));
        efs.putLifecycleConfiguration(
                r -> r.fileSystemId(id).lifecyclePolicies(p -> p.transitionToIA("AFTER_30_DAYS")));
        efs.putBackupPolicy(r -> r.fileSystemId(id).backupPolicy(p -> p.status("ENABLED")));
        efs.updateFileSystem(r -> r.fileSystemId(id).throughputMode("elastic"));
        efs.tagResource(r -> r.resourceId(id)
                .tags(t -> t.key("a").value("1"), t -> t.key("b").value("2")));
        efs.untagResource(r -> r.resourceId(id).tagKeys("a"));

        EfsClient restored = node.restored().client(EfsClient.builder());
        FileSystemDescription found = restored.describeFileSystems(r -> r.creationToken("data"))
                .fileSystems()
                .getFirst();
        assertThat(found.fileSystemArn())
                .isEqualTo("arn:aws:elasticfilesystem:%s:%s:file-system/%s", TestNode.REGION, TestNode.ACCOUNT, id);
        assertThat(List.of(found.name(), found.throughputModeAsString(), found.encrypted()))
                .isEqualTo(List.of("shop", "elastic", true));
        assertThat(restored.describeFileSystemPolicy(r -> r.fileSystemId(found.fileSystemArn()))
                        .policy())
                .isEqualTo(policy);
        assertThat(restored.describeLifecycleConfiguration(r -> r.fileSystemId(id))
                        .lifecyclePolicies())
                .extracting(LifecyclePolicy::transitionToIAAsString)
                .containsExactly("AFTER_30_DAYS");
        assertThat(restored.describeBackupPolicy(r -> r.fileSystemId(id))
                        .backupPolicy()
                        .statusAsString())
                .isEqualTo("ENABLED");
        assertThat(restored.listTagsForResourcePaginator(r -> r.resourceId(id).maxResults(1)).stream()
                        .map(page -> page.tags().getFirst().key()))
                .containsExactly("Name", "b");
    }

    @Test
    void aCreationTokenIsUniqueAndListingsArePaged() {
        assertThatThrownBy(() -> efs.createFileSystem(r -> r.creationToken("data")))
                .isInstanceOfSatisfying(
                        FileSystemAlreadyExistsException.class,
                        error -> assertThat(error.fileSystemId()).isEqualTo(id));
        String second = efs.createFileSystem(r -> r.creationToken("second")).fileSystemId();
        assertThat(efs.describeFileSystemsPaginator(r -> r.maxItems(1)).stream()
                        .map(page -> page.fileSystems().getFirst().fileSystemId()))
                .containsExactlyInAnyOrder(id, second);
    }

    @Test
    void aMountTargetHoldsAnAddressItsGroupsAndItsFileSystem() {
        String vpc = ec2.createVpc(r -> r.cidrBlock("10.0.0.0/16")).vpc().vpcId();
        String subnet = subnet(vpc, "10.0.1.0/24", "a");
        String sameZone = subnet(vpc, "10.0.2.0/24", "a");
        String otherVpc =
                subnet(ec2.createVpc(r -> r.cidrBlock("10.1.0.0/16")).vpc().vpcId(), "10.1.1.0/24", "b");
        String group = ec2.createSecurityGroup(
                        r -> r.vpcId(vpc).groupName("efs").description("efs"))
                .groupId();
        String second = efs.createFileSystem(r -> r.creationToken("second")).fileSystemId();
        var created =
                efs.createMountTarget(r -> r.fileSystemId(id).subnetId(subnet).ipAddress("10.0.1.77"));
        String target = created.mountTargetId();
        efs.modifyMountTargetSecurityGroups(r -> r.mountTargetId(target).securityGroups(group));

        assertThat(efs.describeMountTargetSecurityGroups(r -> r.mountTargetId(target))
                        .securityGroups())
                .containsExactly(group);
        rejected(
                409,
                "MountTargetConflict",
                () -> efs.createMountTarget(r -> r.fileSystemId(id).subnetId(sameZone)));
        rejected(
                409,
                "MountTargetConflict",
                () -> efs.createMountTarget(r -> r.fileSystemId(id).subnetId(otherVpc)));
        rejected(
                409,
                "IpAddressInUse",
                () -> efs.createMountTarget(
                        r -> r.fileSystemId(second).subnetId(subnet).ipAddress("10.0.1.77")));
        rejected(
                400,
                "BadRequest",
                () -> efs.createMountTarget(
                        r -> r.fileSystemId(second).subnetId(subnet).ipAddress("10.0.1.1")));
        rejected(
                400,
                "SubnetNotFound",
                () -> efs.createMountTarget(r -> r.fileSystemId(id).subnetId("subnet-00000000")));
        rejected(
                400,
                "SecurityGroupNotFound",
                () -> efs.createMountTarget(
                        r -> r.fileSystemId(second).subnetId(otherVpc).securityGroups(group)));
        assertThat(ec2.describeNetworkInterfaces().networkInterfaces())
                .extracting(eni -> eni.networkInterfaceId() + ' ' + eni.privateIpAddress())
                .containsExactly(created.networkInterfaceId() + " 10.0.1.77");
        rejected(400, "DependencyViolation", () -> ec2.deleteSecurityGroup(r -> r.groupId(group)));

        String accessPoint = efs.createAccessPoint(r -> r.fileSystemId(id)).accessPointId();
        rejected(409, "FileSystemInUse", () -> efs.deleteFileSystem(r -> r.fileSystemId(id)));
        assertThat(efs.describeMountTargets(r -> r.accessPointId(accessPoint)).mountTargets())
                .hasSize(1);
        efs.deleteMountTarget(r -> r.mountTargetId(target));
        efs.deleteFileSystem(r -> r.fileSystemId(id));
        ec2.deleteSubnet(r -> r.subnetId(subnet));
        rejected(404, "AccessPointNotFound", () -> efs.describeAccessPoints(r -> r.accessPointId(accessPoint)));
        rejected(404, "MountTargetNotFound", () -> efs.deleteMountTarget(r -> r.mountTargetId(target)));
    }

    @Test
    void anAccessPointCannotLeaveItsFileSystem() {
        for (String path : List.of("/..", "/a/../..", "relative", "/a\0b")) {
            assertThatThrownBy(
                            () -> efs.createAccessPoint(r -> r.fileSystemId(id).rootDirectory(d -> d.path(path))))
                    .isInstanceOfSatisfying(
                            EfsException.class,
                            error -> assertThat(error.statusCode()).isEqualTo(400));
        }
    }
}
