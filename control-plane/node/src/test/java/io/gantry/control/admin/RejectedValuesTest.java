package io.gantry.control.admin;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.gantry.control.TestNode;
import io.gantry.control.aws.core.Waivers;
import java.util.function.BiFunction;
import java.util.function.Consumer;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.Arguments;
import org.junit.jupiter.params.provider.MethodSource;
import software.amazon.awssdk.services.backup.BackupClient;
import software.amazon.awssdk.services.backup.model.BackupRuleInput;
import software.amazon.awssdk.services.dynamodb.DynamoDbClient;
import software.amazon.awssdk.services.ec2.Ec2Client;
import software.amazon.awssdk.services.ecr.EcrClient;
import software.amazon.awssdk.services.elasticache.ElastiCacheClient;
import software.amazon.awssdk.services.elasticache.model.CreateReplicationGroupRequest;
import software.amazon.awssdk.services.elasticache.model.LogDeliveryConfigurationRequest;
import software.amazon.awssdk.services.elasticache.model.ReplicationGroup;
import software.amazon.awssdk.services.kms.KmsClient;
import software.amazon.awssdk.services.rds.RdsClient;
import software.amazon.awssdk.services.rds.model.CreateDbInstanceRequest;
import software.amazon.awssdk.services.rds.model.DBInstance;
import software.amazon.awssdk.services.secretsmanager.SecretsManagerClient;

/** Members of which only some values would promise what does not happen. */
final class RejectedValuesTest {
    private final TestNode node = new TestNode();

    private static Arguments row(String waiver, BiFunction<TestNode, String, Object> request) {
        return Arguments.of(waiver, request);
    }

    private static DBInstance database(TestNode node, Consumer<CreateDbInstanceRequest.Builder> more) {
        return node.client(RdsClient.builder())
                .createDBInstance(r -> r.dbInstanceIdentifier("db")
                        .engine("postgres")
                        .dbInstanceClass("db.t4g.micro")
                        .allocatedStorage(1)
                        .masterUsername("app")
                        .masterUserPassword("password")
                        .applyMutation(more))
                .dbInstance();
    }

    private static ReplicationGroup cache(TestNode node, Consumer<CreateReplicationGroupRequest.Builder> more) {
        return node.client(ElastiCacheClient.builder())
                .createReplicationGroup(r -> r.replicationGroupId("cache")
                        .replicationGroupDescription("d")
                        .cacheNodeType("cache.t4g.micro")
                        .applyMutation(more))
                .replicationGroup();
    }

    /** Each request returns the key that the API then shows. */
    static Stream<Arguments> keys() {
        return Stream.of(
                row(
                        "rds:KmsKeyId",
                        (node, key) -> database(
                                        node, r -> r.storageEncrypted(true).kmsKeyId(key))
                                .kmsKeyId()),
                row(
                        "elasticache:KmsKeyId",
                        (node, key) -> cache(
                                        node,
                                        r -> r.atRestEncryptionEnabled(true).kmsKeyId(key))
                                .kmsKeyId()),
                row(
                        "ec2:KmsKeyId",
                        (node, key) -> node.client(Ec2Client.builder())
                                .createVolume(r -> r.availabilityZone("us-east-1a")
                                        .size(1)
                                        .encrypted(true)
                                        .kmsKeyId(key))
                                .kmsKeyId()),
                row("backup:EncryptionKeyArn", (node, key) -> {
                    var backup = node.client(BackupClient.builder());
                    backup.createBackupVault(r -> r.backupVaultName("vault").encryptionKeyArn(key));
                    return backup.describeBackupVault(r -> r.backupVaultName("vault"))
                            .encryptionKeyArn();
                }),
                row(
                        "ecr:encryptionConfiguration.kmsKey",
                        (node, key) -> node.client(EcrClient.builder())
                                .createRepository(r -> r.repositoryName("app")
                                        .encryptionConfiguration(
                                                e -> e.encryptionType("KMS").kmsKey(key)))
                                .repository()
                                .encryptionConfiguration()
                                .kmsKey()));
    }

    @ParameterizedTest
    @MethodSource("keys")
    void aKeyOfOnesOwnNeedsAWaiver(String waiver, BiFunction<TestNode, String, Object> request) {
        String own = node.client(KmsClient.builder()).createKey().keyMetadata().arn();

        assertThatThrownBy(() -> request.apply(node, own))
                .hasMessageContainingAll("a key of your own", "gantry waivers add " + waiver);
        node.waive(waiver);

        assertThat(request.apply(node, own)).isEqualTo(own);
        assertThat(Waivers.MEMBERS.list(node.context.replica().state(), ""))
                .singleElement()
                .satisfies(row ->
                        assertThat(row.model().arn()).startsWith("arn:aws:").doesNotEndWith("*"));
    }

    @ParameterizedTest
    @MethodSource("keys")
    void aKeyThatAwsManagesNeedsNone(String waiver, BiFunction<TestNode, String, Object> request) {
        String managed = node.client(KmsClient.builder())
                .describeKey(r -> r.keyId("alias/aws/ebs"))
                .keyMetadata()
                .arn();

        assertThat(request.apply(node, managed)).as(waiver).isEqualTo(managed);
    }

    @Test
    void continuousBackupNeedsAWaiver() {
        BackupClient backup = node.client(BackupClient.builder());
        backup.createBackupVault(r -> r.backupVaultName("vault"));
        Consumer<Boolean> create =
                continuous -> backup.createBackupPlan(r -> r.backupPlan(plan -> plan.backupPlanName("p" + continuous)
                        .rules(BackupRuleInput.builder()
                                .ruleName("daily")
                                .targetBackupVaultName("vault")
                                .enableContinuousBackup(continuous)
                                .build())));

        create.accept(false);
        assertThatThrownBy(() -> create.accept(true))
                .hasMessageContaining("gantry waivers add backup:BackupPlan.Rules.EnableContinuousBackup");
        node.waive("backup:BackupPlan.Rules.EnableContinuousBackup");
        create.accept(true);

        assertThat(backup.listBackupPlans().backupPlansList()).hasSize(2);
    }

    @Test
    void aRejectionNamesEachWaiverThatTheRequestLacks() {
        assertThatThrownBy(() -> database(
                        node,
                        r -> r.kmsKeyId("alias/mine").monitoringInterval(60).timezone("UTC")))
                .hasMessageContainingAll(
                        "gantry waivers add ", "rds:KmsKeyId", "rds:MonitoringInterval", "rds:Timezone");
    }

    @Test
    void whatIsNotDeliveredOrEncryptedIsRejected() {
        var logs = LogDeliveryConfigurationRequest.builder().logType("slow-log");

        assertThatThrownBy(() -> cache(node, r -> r.logDeliveryConfigurations(logs.build())))
                .hasMessageContaining("gantry waivers add elasticache:LogDeliveryConfigurations");
        assertThat(cache(
                                node,
                                r -> r.logDeliveryConfigurations(
                                        logs.enabled(false).build()))
                        .status())
                .isEqualTo("creating");
        assertThatThrownBy(() -> node.client(DynamoDbClient.builder())
                        .createTable(r -> r.tableName("orders").sseSpecification(sse -> sse.enabled(true))))
                .hasMessageContaining("gantry waivers add dynamodb:SSESpecification.Enabled");
        assertThatThrownBy(() -> node.client(SecretsManagerClient.builder())
                        .createSecret(r -> r.name("s").kmsKeyId("alias/typo")))
                .hasMessageContainingAll("alias/typo does not exist", "gantry waivers add secretsmanager:KmsKeyId");
    }
}
