package io.gantry.control.services.backup;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.gantry.control.TestNode;
import io.gantry.control.kernel.state.State;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import org.assertj.core.api.ThrowableAssert.ThrowingCallable;
import software.amazon.awssdk.awscore.exception.AwsServiceException;
import software.amazon.awssdk.services.backup.BackupClient;
import software.amazon.awssdk.services.backup.model.DescribeBackupJobResponse;
import software.amazon.awssdk.services.backup.model.DescribeRestoreJobResponse;
import software.amazon.awssdk.services.backup.model.RecoveryPointByBackupVault;
import software.amazon.awssdk.services.ec2.Ec2Client;
import software.amazon.awssdk.services.ec2.model.Snapshot;
import software.amazon.awssdk.services.ec2.model.Tag;
import software.amazon.awssdk.services.ec2.model.TagSpecification;
import software.amazon.awssdk.services.efs.EfsClient;
import software.amazon.awssdk.services.iam.IamClient;

/** A node with the vault {@code vault}, and a role with AWS's policies for backups and restores. */
abstract class BackupFixture {
    static final String ROLE = "arn:aws:iam::123456789012:role/backup";
    static final String POLICY = "arn:aws:iam::aws:policy/service-role/AWSBackupServiceRolePolicyFor";

    TestNode node;
    BackupClient backup;
    Ec2Client ec2;
    EfsClient efs;
    IamClient iam;

    BackupFixture() {
        use(new TestNode());
        backup.createBackupVault(r -> r.backupVaultName("vault"));
        iam.createRole(r -> r.roleName("backup").assumeRolePolicyDocument("""
                {"Version": "2012-10-17", "Statement": {"Effect": "Allow", "Action": "sts:AssumeRole",
                 "Principal": {"Service": "backup.amazonaws.com"}}}"""));
        iam.attachRolePolicy(r -> r.roleName("backup").policyArn(POLICY + "Backup"));
        iam.attachRolePolicy(r -> r.roleName("backup").policyArn(POLICY + "Restores"));
    }

    final void use(TestNode next) {
        node = next;
        backup = node.client(BackupClient.builder());
        ec2 = node.client(Ec2Client.builder());
        efs = node.client(EfsClient.builder());
        iam = node.client(IamClient.builder());
    }

    void pass(int seconds) {
        node.time.advance(Duration.ofSeconds(seconds));
    }

    State state() {
        return node.context.replica().state();
    }

    /** Creates a volume with the tag {@code tier}; returns its ARN. */
    String volume(String tier) {
        var tags = TagSpecification.builder()
                .resourceType("volume")
                .tags(Tag.builder().key("tier").value(tier).build())
                .build();
        return "arn:aws:ec2:us-east-1:123456789012:volume/"
                + ec2.createVolume(r -> r.availabilityZone("us-east-1b")
                                .size(2)
                                .volumeType("gp3")
                                .tagSpecifications(tags))
                        .volumeId();
    }

    List<Snapshot> snapshots() {
        return ec2.describeSnapshots().snapshots();
    }

    String startBackup(String arn) {
        return backup.startBackupJob(
                        r -> r.backupVaultName("vault").resourceArn(arn).iamRoleArn(ROLE))
                .backupJobId();
    }

    DescribeBackupJobResponse job(String id) {
        return backup.describeBackupJob(r -> r.backupJobId(id));
    }

    String startRestore(String point, Map<String, String> metadata) {
        return backup.startRestoreJob(r -> r.recoveryPointArn(point)
                        .iamRoleArn(ROLE)
                        .metadata(metadata)
                        .copySourceTagsToRestoredResource(true))
                .restoreJobId();
    }

    DescribeRestoreJobResponse restoreJob(String id) {
        return backup.describeRestoreJob(r -> r.restoreJobId(id));
    }

    List<RecoveryPointByBackupVault> points() {
        return backup.listRecoveryPointsByBackupVault(r -> r.backupVaultName("vault"))
                .recoveryPoints();
    }

    static String idOf(String arn) {
        return arn.substring(arn.lastIndexOf('/') + 1);
    }

    static void fails(String code, String message, ThrowingCallable call) {
        assertThatThrownBy(call)
                .isInstanceOfSatisfying(
                        AwsServiceException.class,
                        e -> assertThat(e.awsErrorDetails().errorCode()).isEqualTo(code))
                .hasMessageContaining(message);
    }
}
