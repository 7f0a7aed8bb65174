package io.gantry.system;

import static io.gantry.system.Databases.PASSWORD;
import static org.assertj.core.api.Assertions.assertThat;

import java.nio.file.Path;
import java.util.List;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import software.amazon.awssdk.services.rds.model.Parameter;

/** The life of each engine, seen through its own client. */
@Tag("db-engines")
final class DatabaseEnginesIT {
    private static final String REGION = "eu-south-1";

    @ParameterizedTest
    @CsvSource({
        "postgres, postgres17, timezone, SHOW timezone",
        "mariadb, mariadb10.11, time_zone, SELECT @@time_zone",
        "mysql, mysql8.4, time_zone, SELECT @@time_zone"
    })
    void anInstanceIsModifiedStoppedAndRestored(String engine, String family, String zone, String showZone)
            throws Exception {
        var db = new Databases(REGION, engine);
        db.rds.createDBParameterGroup(r ->
                r.dbParameterGroupName(engine).dbParameterGroupFamily(family).description("d"));
        setParameter(db, engine, zone, "Asia/Tokyo");
        db.create(engine, engine, r -> r.dbParameterGroupName(engine));
        db.await(engine, "available");
        assertThat(db.sql(engine, PASSWORD, "CREATE TABLE t (n int); INSERT INTO t VALUES (7); " + showZone))
                .isEqualTo("Asia/Tokyo");
        setParameter(db, engine, "max_connections", "many");
        assertThat(db.await(engine, "incompatible-parameters")
                        .statusInfos()
                        .getFirst()
                        .message())
                .contains("max_connections");
        setParameter(db, engine, "max_connections", "{DBInstanceClassMemory/33554432}");

        db.rds.modifyDBInstance(r -> r.dbInstanceIdentifier(engine)
                .manageMasterUserPassword(true)
                .dbPortNumber(7000)
                .allocatedStorage(3));
        db.await(engine, "available");
        String first = db.managedPassword(engine);
        assertThat(db.sql(engine, first, showZone.replace(zone, "max_connections")))
                .isEqualTo("32");
        db.rds.modifyDBInstance(r -> r.dbInstanceIdentifier(engine).rotateMasterUserPassword(true));
        String second =
                Databases.SLOW.value("the rotation", () -> db.managedPassword(engine), each -> !each.equals(first));
        assertThat(db.sql(engine, first, "SELECT 1")).containsAnyOf("authentication failed", "Access denied");

        db.rds.stopDBInstance(r -> r.dbInstanceIdentifier(engine));
        db.await(engine, "stopped");
        assertThat(db.containers(engine)).isEmpty();
        db.rds.startDBInstance(r -> r.dbInstanceIdentifier(engine));
        db.await(engine, "available");
        assertThat(db.sql(engine, second, "INSERT INTO t VALUES (5)")).isEmpty();
        String log = db.rds
                .describeDBLogFiles(r -> r.dbInstanceIdentifier(engine))
                .describeDBLogFiles()
                .getFirst()
                .logFileName();
        assertThat(db.rds
                        .downloadDBLogFilePortion(
                                r -> r.dbInstanceIdentifier(engine).logFileName(log))
                        .logFileData())
                .containsPattern("ready .*connections")
                .doesNotContain(second);
        assertThat(db.sh(
                        "aws cloudwatch list-metrics --namespace AWS/RDS --dimensions Name=DBInstanceIdentifier,Value=$1",
                        engine))
                .contains("CPUUtilization", "DatabaseConnections", "FreeStorageSpace", "FreeableMemory");

        db.rds.deleteDBInstance(r -> r.dbInstanceIdentifier(engine).finalDBSnapshotIdentifier(engine));
        db.awaitGone(engine);
        db.rds.restoreDBInstanceFromDBSnapshot(
                r -> r.dbInstanceIdentifier(engine).dbSnapshotIdentifier(engine).publiclyAccessible(false));
        db.await(engine, "available");
        assertThat(db.sql(engine, second, "SELECT sum(n) FROM t")).isEqualTo("12");

        db.sh(
                "docker exec $1 mv /data/db /data/elsewhere",
                db.containers(engine).getFirst());
        db.rds.rebootDBInstance(r -> r.dbInstanceIdentifier(engine));
        assertThat(db.await(engine, "failed").statusInfos().getFirst().message())
                .contains("has no data");
        db.delete(engine);
    }

    private static void setParameter(Databases db, String group, String name, String value) {
        db.rds.modifyDBParameterGroup(r -> r.dbParameterGroupName(group)
                .parameters(Parameter.builder()
                        .parameterName(name)
                        .parameterValue(value)
                        .build()));
    }

    @Test
    void aPublicInstanceEnforcesItsGroupsAndTlsAndRecoversFromAFullVolume() throws Exception {
        var db = new Databases(REGION, "postgres");
        db.create("public", "postgres", r -> r.publiclyAccessible(true).allocatedStorage(1));
        String address = db.await("public", "available").endpoint().address();
        String psql =
                "docker run --rm --network=host -v \"$4:/ca.pem\" -e \"PGPASSWORD=$1\" gantry.invalid/postgres:17 psql -At -c 'SELECT 1'"
                        + " \"host=$2 user=app dbname=shop connect_timeout=3 sslrootcert=/ca.pem sslmode=$3\" || true";
        String authority = db.sh(
                "find \"$1\"/data/n1 -name ca.pem", db.shared.gantry.home().toString());
        assertThat(db.sh(psql, PASSWORD, address, "verify-full", authority)).contains("closed the connection");
        String group = db.sh("aws ec2 create-security-group --group-name open --description open --query GroupId");
        db.sh(
                "aws ec2 authorize-security-group-ingress --group-id $1 --protocol tcp --port 5432 --cidr 0.0.0.0/0",
                group);
        db.rds.modifyDBInstance(r -> r.dbInstanceIdentifier("public").vpcSecurityGroupIds(group));
        Databases.SLOW.value(
                "the connection", () -> db.sh(psql, PASSWORD, address, "verify-full", authority), "1"::equals);
        assertThat(db.sh(psql, PASSWORD, address, "disable", authority)).contains("no encryption");

        db.sh(
                "docker exec $1 sh -c 'cat /dev/zero >/data/fill' || true",
                db.containers("public").getFirst());
        db.await("public", "storage-full");
        db.rds.modifyDBInstance(r -> r.dbInstanceIdentifier("public").allocatedStorage(2));
        db.await("public", "available");
        assertThat(db.sql("public", PASSWORD, "CREATE EXTENSION pg_stat_statements"))
                .isEmpty();

        db.rds.modifyDBInstance(r -> r.dbInstanceIdentifier("public").maxAllocatedStorage(3));
        String container = db.containers("public").getFirst();
        db.sh("docker exec $1 sh -c 'head -c 600M /dev/zero >/data/more'", container);
        String size = "docker exec $1 df -m --output=size /data | tail -1";
        Databases.SLOW.value("the growth", () -> Integer.parseInt(db.sh(size, container)), mib -> mib > 2_500);
        assertThat(db.await("public", "available").allocatedStorage()).isEqualTo(3);
        db.delete("public");
    }

    @Test
    void aCacheEnforcesItsTokenAndTlsAndKeepsItsKeys() throws Exception {
        var db = new Databases(REGION, "valkey");
        String host = db.sh(
                "aws elasticache create-replication-group --replication-group-id c --replication-group-description d --engine redis --cache-node-type cache.t3.micro"
                        + " --transit-encryption-enabled --auth-token the-very-first-token --query ReplicationGroup.NodeGroups[0].PrimaryEndpoint.Address");
        String status = "aws elasticache describe-replication-groups --query ReplicationGroups[].Status";
        Databases.SLOW.value("the cache", () -> db.sh(status), "available"::equals);
        String plain =
                "docker exec $(docker ps -qf label=com.amazonaws.ecs.container-name=valkey) valkey-cli --no-auth-warning -h "
                        + host
                        + " $1 || true";
        String tls = plain.replace("$1", "--tls --insecure $1");
        assertThat(db.sh(tls, "-a the-very-first-token set k v")).isEqualTo("OK");
        assertThat(db.sh(tls, "get k")).contains("NOAUTH");
        assertThat(db.sh(plain, "-a the-very-first-token get k")).containsIgnoringCase("error");
        assertThat(db.sh(tls, "-a the-very-first-token config get dir")).contains("NOPERM");
        for (String strategy : List.of("ROTATE", "SET")) {
            db.sh(
                    "aws elasticache modify-replication-group --replication-group-id c --auth-token the-very-second-token --auth-token-update-strategy $1",
                    strategy);
            Databases.SLOW.value("the cache", () -> db.sh(status), "available"::equals);
            assertThat(db.sh(tls, "-a the-very-first-token ping"))
                    .contains(strategy.equals("SET") ? "WRONGPASS" : "PONG");
        }
        db.sh("aws elasticache reboot-cache-cluster --cache-cluster-id c-001 --cache-node-ids-to-reboot 0001");
        Databases.SLOW.value("the cache", () -> db.sh(status), "available"::equals);
        assertThat(db.sh(tls, "-a the-very-second-token get k")).isEqualTo("v");
        db.sh("aws elasticache delete-replication-group --replication-group-id c");
        Databases.SLOW.value("the deletion", () -> db.sh(status), String::isEmpty);
    }

    @Test
    void terraformCreatesChangesAndDestroys(@TempDir Path directory) throws Exception {
        var db = new Databases("eu-south-2", "postgres", "mariadb", "valkey");
        SharedInstallation.get().waive("volume-encryption");
        var terraform = new Terraform("../database-stack", 6, db.region, directory);
        terraform.apply();
        terraform.apply("-var=revision=2");
        assertThat(
                        db.sh(
                                "aws logs filter-log-events --log-group-name /aws/rds/instance/$(aws rds describe-db-instances --filters Name=engine,Values=mariadb --query DBInstances[].DBInstanceIdentifier)/error"))
                .contains("ready for connections");
        terraform.destroy();
        assertThat(
                        db.sh(
                                "aws rds describe-db-clusters; aws rds describe-db-cluster-snapshots; aws ec2 describe-network-interfaces"))
                .isEmpty();
    }
}
