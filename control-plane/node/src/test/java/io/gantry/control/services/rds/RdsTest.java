package io.gantry.control.services.rds;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.gantry.control.TestNode;
import io.gantry.control.kernel.resource.ResourceCommands;
import io.gantry.control.kernel.state.State;
import io.gantry.control.services.ebs.core.EbsState;
import io.gantry.control.services.engines.core.EngineState;
import io.gantry.control.services.engines.core.Roles;
import io.gantry.control.services.engines.core.ServerSpec;
import io.gantry.control.services.rds.core.DatabaseLifecycle;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.time.Duration;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.function.Consumer;
import java.util.function.Supplier;
import org.junit.jupiter.api.Test;
import software.amazon.awssdk.services.backup.BackupClient;
import software.amazon.awssdk.services.ec2.Ec2Client;
import software.amazon.awssdk.services.ecs.EcsClient;
import software.amazon.awssdk.services.rds.RdsClient;
import software.amazon.awssdk.services.rds.model.CreateDbInstanceRequest;
import software.amazon.awssdk.services.rds.model.DBInstance;
import software.amazon.awssdk.services.rds.model.DBSnapshot;
import software.amazon.awssdk.services.secretsmanager.SecretsManagerClient;

final class RdsTest {
    private final TestNode node = new TestNode();
    private final RdsClient rds = node.client(RdsClient.builder());
    private final Ec2Client ec2 = node.client(Ec2Client.builder());

    private DBInstance create(Consumer<CreateDbInstanceRequest.Builder> more) {
        return rds.createDBInstance(r -> more.accept(r.dbInstanceIdentifier("Shop")
                        .engine("postgres")
                        .dbInstanceClass("db.t3.micro")
                        .allocatedStorage(20)
                        .publiclyAccessible(false)
                        .masterUsername("app")
                        .masterUserPassword("correct-horse")))
                .dbInstance();
    }

    private State state() {
        return node.context.replica().state();
    }

    @Test
    void rejectsByNameWhatItDoesNotServe() {
        Map.<String, Consumer<CreateDbInstanceRequest.Builder>>of(
                        "oracle-ee",
                        r -> r.engine("oracle-ee"),
                        "EngineVersion 9.6",
                        r -> r.engineVersion("9.6"),
                        "EnableIAMDatabaseAuthentication",
                        r -> r.enableIAMDatabaseAuthentication(true),
                        "NetworkType",
                        r -> r.networkType("DUAL"),
                        "MasterUsername",
                        r -> r.masterUsername("a\"; DROP"),
                        "database name",
                        r -> r.dbName("a`b"),
                        "MasterUserPassword",
                        r -> r.masterUserPassword("line one\ntwo"),
                        "DBInstanceClass",
                        r -> r.dbInstanceClass("db.huge"),
                        "postgres16",
                        r -> r.dbParameterGroupName("default.postgres16"))
                .forEach((name, request) ->
                        assertThatThrownBy(() -> create(request)).hasMessageContaining(name));
        assertThat(rds.describeDBInstances().dbInstances()).isEmpty();
    }

    @Test
    void returnsTheEngineAndTheMaintenanceWindowInLowerCase() {
        DBInstance created = create(r -> r.engine("Postgres").preferredMaintenanceWindow("Mon:00:00-Mon:03:00"));
        assertThat(created.engine()).isEqualTo("postgres");
        assertThat(created.preferredMaintenanceWindow()).isEqualTo("mon:00:00-mon:03:00");
    }

    @Test
    void protectsTheData() {
        create(r -> r.deletionProtection(true));
        assertThatThrownBy(() ->
                        rds.deleteDBInstance(r -> r.dbInstanceIdentifier("shop").skipFinalSnapshot(true)))
                .hasMessageContaining("deletion protection");
        assertThatThrownBy(() ->
                        rds.modifyDBInstance(r -> r.dbInstanceIdentifier("shop").engineVersion("18")))
                .hasMessageContaining("major");
        assertThatThrownBy(() ->
                        rds.modifyDBInstance(r -> r.dbInstanceIdentifier("shop").allocatedStorage(19)))
                .hasMessageContaining("less than 20");
        rds.modifyDBInstance(r -> r.dbInstanceIdentifier("shop").deletionProtection(false));
        assertThatThrownBy(() -> rds.deleteDBInstance(r -> r.dbInstanceIdentifier("shop")))
                .hasMessageContaining("FinalDBSnapshotIdentifier");
    }

    @Test
    void otherApisNeitherListNorChangeItsParts() throws IOException {
        String service = create(_ -> {}).dbiResourceId().toLowerCase(Locale.ROOT) + "-1";
        TestServers.initialize(node);
        rds.createDBSnapshot(r -> r.dbInstanceIdentifier("shop").dbSnapshotIdentifier("s"));
        EcsClient ecs = node.client(EcsClient.builder());
        assertThat(ecs.describeServices(r -> r.cluster("gantry.managed").services(service))
                        .services())
                .hasSize(1);
        assertThat(List.of(
                        ecs.listClusters().clusterArns(),
                        ecs.listTaskDefinitions().taskDefinitionArns(),
                        ecs.listTaskDefinitionFamilies().families(),
                        ec2.describeVolumes().volumes(),
                        ec2.describeSnapshots().snapshots(),
                        ec2.describeTags().tags()))
                .allMatch(List::isEmpty);
        String volume =
                EbsState.VOLUMES.list(state(), "").findFirst().orElseThrow().id();
        String snapshot =
                EbsState.SNAPSHOTS.list(state(), "").findFirst().orElseThrow().id();
        ecs.createCluster(r -> r.clusterName("own"));
        for (Runnable call : List.<Runnable>of(
                () -> ecs.deleteService(
                        r -> r.cluster("gantry.managed").service(service).force(true)),
                () -> ecs.stopTask(r -> r.cluster("gantry.managed").task("0".repeat(32))),
                () -> ecs.runTask(r -> r.cluster("gantry.managed").taskDefinition("t")),
                () -> ecs.deleteCluster(r -> r.cluster("gantry.managed")),
                () -> ecs.createService(r -> r.cluster("own")
                        .serviceName("s")
                        .taskDefinition("t")
                        .tags(List.of(software.amazon.awssdk.services.ecs.model.Tag.builder()
                                .key("gantry:volume")
                                .value(volume)
                                .build()))),
                () -> ec2.deleteVolume(r -> r.volumeId(volume)),
                () -> ec2.createSnapshot(r -> r.volumeId(volume)),
                () -> ec2.deleteTags(r -> r.resources(volume)),
                () -> ec2.deleteSnapshot(r -> r.snapshotId(snapshot)),
                () -> ec2.createVolume(r -> r.snapshotId(snapshot).availabilityZone("us-east-1a")))) {
            assertThatThrownBy(call::run).hasMessageContaining("belongs to a database");
        }
        assertThat(new String(node.snapshot(), StandardCharsets.ISO_8859_1)).doesNotContain("correct-horse");
    }

    @Test
    void onlyRdsChangesAManagedPassword() {
        String arn = create(r -> r.masterUserPassword(null).manageMasterUserPassword(true))
                .masterUserSecret()
                .secretArn();
        var secrets = node.client(SecretsManagerClient.builder());
        String first = secrets.getSecretValue(r -> r.secretId(arn)).secretString();
        secrets.untagResource(r -> r.secretId(arn).tagKeys("aws:secretsmanager:owningService"));
        assertThatThrownBy(() -> secrets.putSecretValue(r -> r.secretId(arn).secretString("x")))
                .hasMessageContaining("managed by rds");
        assertThatThrownBy(() -> secrets.deleteSecret(r -> r.secretId(arn).forceDeleteWithoutRecovery(true)))
                .hasMessageContaining("managed by rds");
        rds.modifyDBInstance(r -> r.dbInstanceIdentifier("shop").rotateMasterUserPassword(true));
        node.time.advance(Duration.ofSeconds(5));
        assertThat(secrets.getSecretValue(r -> r.secretId(arn)).secretString())
                .as("until the server has the new one")
                .isEqualTo(first);
        rds.deleteDBInstance(r -> r.dbInstanceIdentifier("shop").skipFinalSnapshot(true));
        node.time.advance(Duration.ofSeconds(10));
        assertThat(secrets.listSecrets().secretList()).isEmpty();
    }

    @Test
    void takesADailySnapshotAndKeepsTheLastOneOfAStoppedInstance() {
        create(r -> r.backupRetentionPeriod(2));
        TestServers.initialize(node);
        for (int day = 0; day < 5; day++) {
            node.time.skip(Duration.ofHours(24).plusMinutes(1));
            node.time.advance(Duration.ofSeconds(3));
        }
        assertThat(rds.describeDBSnapshots(r -> r.snapshotType("automated")).dbSnapshots())
                .hasSize(2);
        rds.stopDBInstance(r -> r.dbInstanceIdentifier("shop"));
        node.time.skip(Duration.ofDays(10));
        node.time.advance(Duration.ofSeconds(3));
        assertThat(rds.describeDBSnapshots().dbSnapshots()).hasSize(1);
        rds.deleteDBInstance(r -> r.dbInstanceIdentifier("shop").finalDBSnapshotIdentifier("last"));
        node.time.advance(Duration.ofSeconds(15));
        assertThat(rds.describeDBSnapshots().dbSnapshots())
                .extracting(DBSnapshot::dbSnapshotIdentifier)
                .containsExactly("last");
        assertThat(rds.describeDBInstances().dbInstances()).isEmpty();
        assertThat(EbsState.VOLUMES.list(state(), "")).isEmpty();
    }

    @Test
    void aClusterIsAvailableWithoutAnInstanceAndHasAtMostTwo() {
        assertThat(rds.createDBCluster(r -> r.dbClusterIdentifier("c")
                                .engine("aurora-mysql")
                                .engineVersion("8.0.mysql_aurora.3.08.0")
                                .masterUsername("app")
                                .manageMasterUserPassword(true))
                        .dbCluster()
                        .status())
                .isEqualTo("available");
        Consumer<String> add = name -> rds.createDBInstance(r -> r.dbInstanceIdentifier(name)
                .dbClusterIdentifier("c")
                .engine("aurora-mysql")
                .dbInstanceClass("db.serverless"));
        add.accept("writer");
        add.accept("reader");
        assertThatThrownBy(() -> add.accept("third")).hasMessageContaining("at most two instances");
        assertThatThrownBy(() ->
                        rds.deleteDBCluster(r -> r.dbClusterIdentifier("c").skipFinalSnapshot(true)))
                .hasMessageContaining("still has");
    }

    @Test
    void theFlagOfTheDataApiIsStored() {
        assertThat(rds.createDBCluster(r -> r.dbClusterIdentifier("c")
                                .engine("aurora-postgresql")
                                .masterUsername("app")
                                .manageMasterUserPassword(true)
                                .enableHttpEndpoint(true))
                        .dbCluster()
                        .httpEndpointEnabled())
                .isTrue();
        assertThat(rds.modifyDBCluster(r -> r.dbClusterIdentifier("c").enableHttpEndpoint(false))
                        .dbCluster()
                        .httpEndpointEnabled())
                .isFalse();
    }

    @Test
    void theTwoInstancesOfAClusterSwapRolesAndEitherCanBeReplaced() {
        rds.createDBCluster(r -> r.dbClusterIdentifier("c")
                .engine("aurora-postgresql")
                .masterUsername("app")
                .manageMasterUserPassword(true));
        Consumer<String> add = name -> rds.createDBInstance(r -> r.dbInstanceIdentifier(name)
                .dbClusterIdentifier("c")
                .engine("aurora-postgresql")
                .dbInstanceClass("db.serverless"));
        Supplier<List<String>> members =
                () -> rds.describeDBClusters().dbClusters().getFirst().dbClusterMembers().stream()
                        .map(each -> each.dbInstanceIdentifier() + (each.isClusterWriter() ? " writes" : " reads"))
                        .toList();
        Supplier<ServerSpec> spec =
                () -> new DatabaseLifecycle().specs(state()).findFirst().orElseThrow();
        add.accept("a");
        rds.rebootDBInstance(r -> r.dbInstanceIdentifier("a"));
        add.accept("b");
        TestServers.initialize(node);
        assertThatThrownBy(() -> add.accept("x")).hasMessageContaining("at most two instances");
        assertThatThrownBy(() -> rds.failoverDBCluster(r -> r.dbClusterIdentifier("c")))
                .hasMessageContaining("not in sync");
        assertThat(members.get()).containsExactly("a writes", "b reads");
        assertThat(spec.get().recovery()).isEqualTo(ServerSpec.Recovery.STANDBY);

        var server = EngineState.SERVERS.list(state(), "").findFirst().orElseThrow();
        node.submit(new ResourceCommands.PutResource(
                server.withModel(server.model().with(new Roles(2, 1, 0, 1, Roles.Replication.ASYNCHRONOUS)))));
        assertThat(members.get()).containsExactly("b writes", "a reads");
        assertThat(spec.get().network().readerNames())
                .extracting(name -> name.substring(0, 2))
                .containsExactly("a.", "c.");

        rds.rebootDBInstance(r -> r.dbInstanceIdentifier("b"));
        rds.deleteDBInstance(r -> r.dbInstanceIdentifier("b"));
        assertThat(members.get()).containsExactly("a writes", "b reads");
        assertThat(spec.get().network().readerNames()).isEmpty();
        assertThat(spec.get().intent().restarts())
                .as("the deletion restarts nothing")
                .isEqualTo(2);
    }

    @Test
    void awsBackupRestoresAnInstanceAndOwnsItsSnapshot() {
        String arn = create(r -> r.backupRetentionPeriod(0).port(7000)).dbInstanceArn();
        TestServers.initialize(node);
        var backup = node.client(BackupClient.builder());
        String role = "arn:aws:iam::123456789012:role/backup";
        backup.createBackupVault(r -> r.backupVaultName("vault"));
        String job = backup.startBackupJob(
                        r -> r.backupVaultName("vault").iamRoleArn(role).resourceArn(arn))
                .backupJobId();
        node.time.advance(Duration.ofSeconds(10));
        String point = backup.describeBackupJob(r -> r.backupJobId(job)).recoveryPointArn();
        assertThatThrownBy(() -> rds.deleteDBSnapshot(r -> r.dbSnapshotIdentifier(point)))
                .hasMessageContaining("in use");
        backup.startRestoreJob(
                r -> r.recoveryPointArn(point).iamRoleArn(role).metadata(Map.of("DBInstanceIdentifier", "copy")));
        node.time.advance(Duration.ofSeconds(10));
        assertThat(rds.describeDBInstances(r -> r.dbInstanceIdentifier("copy"))
                        .dbInstances()
                        .getFirst()
                        .endpoint()
                        .port())
                .isEqualTo(7000);
        assertThat(backup.listRestoreJobs(_ -> {}).restoreJobs().getFirst().createdResourceArn())
                .endsWith(":db:copy");
        rds.deleteDBInstance(r -> r.dbInstanceIdentifier("copy").skipFinalSnapshot(true));
        node.time.advance(Duration.ofSeconds(10));
        backup.deleteRecoveryPoint(r -> r.backupVaultName("vault").recoveryPointArn(point));
        node.time.advance(Duration.ofSeconds(10));
        assertThat(rds.describeDBSnapshots().dbSnapshots()).isEmpty();
    }
}
