package io.gantry.control.services.ebs;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.gantry.control.TestNode;
import io.gantry.control.services.sts.Iam;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import software.amazon.awssdk.auth.credentials.AwsBasicCredentials;
import software.amazon.awssdk.services.ecs.EcsClient;
import software.amazon.awssdk.services.ecs.model.ServiceVolumeConfiguration;
import software.amazon.awssdk.services.ecs.model.Tag;
import software.amazon.awssdk.services.ecs.model.TaskVolumeConfiguration;
import software.amazon.awssdk.services.iam.IamClient;

class VolumePermissionsTest extends EbsFixture {
    private final IamClient iam = node.client(IamClient.builder());
    private final String volume =
            ec2.createVolume(r -> r.availabilityZone("us-east-1a").size(1)).volumeId();
    private final String snapshot = snapshot(volume).snapshotId();
    private EcsClient user;

    @BeforeEach
    void createUser() {
        worker(10);
        iam.createUser(r -> r.userName("dev"));
        var key = iam.createAccessKey(r -> r.userName("dev")).accessKey();
        user = node.client(
                EcsClient.builder(),
                TestNode.REGION,
                AwsBasicCredentials.create(key.accessKeyId(), key.secretAccessKey()));
        allow("ecs:*", "*");
    }

    private void allow(String action, String resource) {
        String policy = """
     {"Version": "2012-10-17", "Statement": [{"Effect": "Allow", "Action": "%s", "Resource": "%s"}]}
     """.formatted(action, resource);
        iam.putUserPolicy(
                r -> r.userName("dev").policyName(action.substring(0, 3)).policyDocument(policy));
    }

    private void runFromSnapshot() {
        var configuration = TaskVolumeConfiguration.builder()
                .name("data")
                .managedEBSVolume(v -> v.roleArn(ROLE).snapshotId(snapshot))
                .build();
        assertThat(user.runTask(r -> r.taskDefinition("db").volumeConfigurations(configuration))
                        .tasks())
                .hasSize(1);
    }

    private String createService(String name, Tag tag) {
        var configuration = ServiceVolumeConfiguration.builder()
                .name("data")
                .managedEBSVolume(v -> v.roleArn(ROLE).sizeInGiB(1))
                .build();
        return user.createService(r -> r.serviceName(name)
                        .taskDefinition("db")
                        .desiredCount(0)
                        .volumeConfigurations(configuration)
                        .tags(tag))
                .service()
                .serviceArn();
    }

    @Test
    void aRoleThatMayRestoreTheSnapshotNeedsOnlyPassRole() {
        iam.createRole(r -> r.roleName("ecsInfrastructureRole").assumeRolePolicyDocument("""
     {"Version": "2012-10-17", "Statement": [{"Effect": "Allow", "Action": "sts:AssumeRole", "Principal": {"Service": "ecs.amazonaws.com"}}]}
     """));
        assertThatThrownBy(this::runFromSnapshot).hasMessageContaining("iam:PassRole");
        allow("iam:PassRole", ROLE);
        assertThatThrownBy(this::runFromSnapshot).hasMessageContaining("ec2:CreateVolume");
        iam.attachRolePolicy(r -> r.roleName("ecsInfrastructureRole")
                .policyArn("arn:aws:iam::aws:policy/service-role/AmazonECSInfrastructureRolePolicyForVolumes"));
        runFromSnapshot();
        pass(1);
        assertThat(ecs.listTasks().taskArns()).hasSize(1);
    }

    @ParameterizedTest
    @CsvSource({
        "ecs, ec2:CreateVolume, *:snapshot/*, snapshot/",
        "ecs, ec2:CreateVolume, *:volume/*, ec2:CreateVolume",
        "ecs, ec2:AttachVolume, *:volume/*, ec2:AttachVolume",
        "ec2, ec2:Other, *:*, trust policy"
    })
    void aTaskStopsIfItsInfrastructureRoleIsDenied(String trusted, String action, String resource, String reason) {
        new Iam(iam)
                .role(
                        "ecsInfrastructureRole",
                        Iam.trust("Service", trusted + ".amazonaws.com"),
                        Iam.allow("ec2:*", "*"),
                        Iam.allow(action, "arn:aws:ec2:*:" + resource).replace("Allow", "Deny"));
        String task = run(1, v -> v.snapshotId(snapshot)).tasks().getFirst().taskArn();

        assertThat(ecs.describeTasks(r -> r.tasks(task)).tasks().getFirst().stoppedReason())
                .contains("cannot attach EBS volume data", reason);
    }

    @Test
    void withoutTheRoleASnapshotNeedsCreateVolume() {
        allow("iam:PassRole", ROLE);
        assertThatThrownBy(this::runFromSnapshot).hasMessageContaining("ec2:CreateVolume");
        allow("ec2:CreateVolume", "arn:aws:ec2:us-east-1::snapshot/" + snapshot);
        runFromSnapshot();
    }

    @Test
    void aTagThatNamesAVolumeNeedsAttachVolume() {
        allow("iam:PassRole", ROLE);
        Tag named = Tag.builder().key("gantry:volume").value(volume).build();
        String arn = createService("first", named.toBuilder().value("keep").build());
        assertThatThrownBy(() -> createService("second", named)).hasMessageContaining("ec2:AttachVolume");
        assertThatThrownBy(() -> user.tagResource(r -> r.resourceArn(arn).tags(named)))
                .hasMessageContaining("ec2:AttachVolume");

        allow("ec2:AttachVolume", "arn:aws:ec2:us-east-1:123456789012:volume/" + volume);
        user.tagResource(r -> r.resourceArn(arn).tags(named));
        assertThat(user.listTagsForResource(r -> r.resourceArn(arn)).tags()).containsExactly(named);
    }
}
