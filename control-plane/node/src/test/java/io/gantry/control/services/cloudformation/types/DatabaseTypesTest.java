package io.gantry.control.services.cloudformation.types;

import static org.assertj.core.api.Assertions.assertThat;

import io.gantry.control.TestNode;
import io.gantry.control.services.rds.TestServers;
import org.junit.jupiter.api.Test;
import software.amazon.awssdk.services.rds.RdsClient;
import software.amazon.awssdk.services.secretsmanager.SecretsManagerClient;

final class DatabaseTypesTest {
    private static final String RESOURCES = """
            Vpc: {Type: AWS::EC2::VPC, Properties: {CidrBlock: 10.0.0.0/16}}
            Subnet: {Type: AWS::EC2::Subnet, Properties: {VpcId: !Ref Vpc, CidrBlock: 10.0.0.0/24}}
            Subnets: {Type: AWS::RDS::DBSubnetGroup, Properties: {DBSubnetGroupDescription: d, SubnetIds: [!Ref Subnet]}}
            CacheSubnets: {Type: AWS::ElastiCache::SubnetGroup, Properties: {Description: d, SubnetIds: [!Ref Subnet]}}
            CacheSettings: {Type: AWS::ElastiCache::ParameterGroup, Properties: {Description: d, CacheParameterGroupFamily: redis7, Properties: {timeout: 5}}}
            Options: {Type: AWS::RDS::OptionGroup, Properties: {EngineName: mysql, MajorEngineVersion: '8.0', OptionGroupDescription: d}}
            Settings:
              Type: AWS::RDS::DBClusterParameterGroup
              Properties: {DBClusterParameterGroupName: settings, Description: d, Family: aurora-postgresql17, Parameters: {%s: 100}}
            Secret: {Type: AWS::SecretsManager::Secret, Properties: {Name: login, SecretString: '{"password": "correct-horse"}'}}
            Attachment: {Type: AWS::SecretsManager::SecretTargetAttachment, Properties: {SecretId: !Ref Secret, TargetId: !Ref Cluster, TargetType: AWS::RDS::DBCluster}}
            Cluster:
              Type: AWS::RDS::DBCluster
              Properties: {Engine: aurora-postgresql, DBSubnetGroupName: !Ref Subnets, DBClusterParameterGroupName: !Ref Settings,
                MasterUserPassword: !Sub '{{resolve:secretsmanager:${Secret}:SecretString:password}}', %s}
            """;

    @Test
    void aClusterIsUpdatedLeavesASnapshotAndIsRestored() {
        var node = new TestNode();
        RdsClient rds = node.client(RdsClient.builder());
        var stack = new TestStack(node);
        String own = "MasterUsername: app, DatabaseName: shop";
        stack.deploy(RESOURCES.formatted("work_mem", own));
        assertThat(node.client(SecretsManagerClient.builder())
                        .getSecretValue(r -> r.secretId("login"))
                        .secretString())
                .contains(
                        "correct-horse",
                        "\"port\":5432",
                        "\"dbname\":\"shop\"",
                        "\"engine\":\"postgres\"",
                        rds.describeDBClusters().dbClusters().getFirst().endpoint());
        stack.deploy(RESOURCES.formatted("lock_timeout", own + ", BackupRetentionPeriod: 9"));
        assertThat(rds.describeDBClusterParameters(r -> r.dbClusterParameterGroupName("settings"))
                        .parameters())
                .extracting(each -> each.parameterName())
                .containsExactly("lock_timeout");
        TestServers.initialize(node);
        stack.delete();
        assertThat(rds.describeDBClusters().dbClusters()).isEmpty();
        String snapshot =
                rds.describeDBClusterSnapshots().dbClusterSnapshots().getFirst().dbClusterSnapshotIdentifier();
        new TestStack(node).deploy(RESOURCES.formatted("work_mem", "SnapshotIdentifier: " + snapshot));
        assertThat(rds.describeDBClusters().dbClusters().getFirst())
                .extracting(each -> each.databaseName(), each -> each.backupRetentionPeriod())
                .containsExactly("shop", 9);
    }
}
