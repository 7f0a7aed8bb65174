package io.gantry.system;

import static org.assertj.core.api.Assertions.assertThat;

import java.nio.file.Path;
import java.time.Instant;
import java.time.temporal.ChronoUnit;
import java.util.List;
import java.util.stream.Stream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import software.amazon.awssdk.services.rds.model.DBCluster;
import software.amazon.awssdk.services.rds.model.DBClusterMember;

/** An Aurora cluster with a reader, and restores to a point in time by Terraform and CloudFormation. */
@Tag("db-engines")
final class AuroraIT {

    private static final String TEMPLATE = """
            {"Resources": {
              "Single": {"Type": "AWS::RDS::DBInstance", "DeletionPolicy": "Delete", "Properties": {"DBInstanceIdentifier": "stack-single",
                "DBInstanceClass": "db.t3.micro", "PubliclyAccessible": false, "SourceDBInstanceIdentifier": "single", "RestoreTime": "TIME"}},
              "Cluster": {"Type": "AWS::RDS::DBCluster", "DeletionPolicy": "Delete", "Properties": {"Engine": "aurora-postgresql",
                "SourceDBClusterIdentifier": "source", "UseLatestRestorableTime": true}},
              "Writer": {"Type": "AWS::RDS::DBInstance", "Properties": {"DBInstanceIdentifier": "stack-0", "Engine": "aurora-postgresql",
                "DBInstanceClass": "db.t3.micro", "DBClusterIdentifier": {"Ref": "Cluster"}}}}}
            """;

    private Databases db;

    private DBCluster cluster() {
        return db.rds
                .describeDBClusters(r -> r.dbClusterIdentifier("source"))
                .dbClusters()
                .getFirst();
    }

    private String writer() {
        return cluster().dbClusterMembers().stream()
                .filter(DBClusterMember::isClusterWriter)
                .findFirst()
                .orElseThrow()
                .dbInstanceIdentifier();
    }

    /** Calls a host from the container of another database. */
    private String sql(String host, String statements) throws Exception {
        return db.sh(
                "docker exec -e \"PGPASSWORD=$2\" $1 timeout 60 psql -XAtq -h $3 -U app shop -c \"$4\" || true",
                db.containers("single").getFirst(),
                Databases.PASSWORD,
                host,
                statements);
    }

    private String host(String instance) {
        return db.describe(instance).endpoint().address();
    }

    private void awaitReader(String reader, String rows) {
        for (String host : List.of(cluster().readerEndpoint(), host(reader))) {
            Databases.SLOW.value(
                    "the reader", () -> sql(host, "SELECT pg_is_in_recovery(), sum(n) FROM t"), ("t|" + rows)::equals);
        }
    }

    @Test
    void theReaderServesReadsAndTakesOverAndBothKindsAreRestored(@TempDir Path directory) throws Exception {
        db = new Databases("ca-central-1", "postgres");
        db.create("single", "postgres", _ -> {});
        var terraform = new Terraform("../restore-stack", 6, db.region, directory);
        terraform.apply();
        List<String> sources = List.of(
                db.await("single", "available").endpoint().address(), cluster().endpoint());
        for (String host : sources) {
            assertThat(sql(host, "CREATE TABLE t (n int); INSERT INTO t VALUES (1)"))
                    .isEmpty();
        }
        String first = writer();
        String second = first.equals("source-0") ? "source-1" : "source-0";
        awaitReader(second, "1");
        assertThat(sql(cluster().readerEndpoint(), "INSERT INTO t VALUES (9)")).contains("read-only transaction");

        db.rds.failoverDBCluster(r -> r.dbClusterIdentifier("source"));
        Databases.SLOW.value("the failover", this::writer, second::equals);
        db.await(second, "available");
        Databases.SLOW.value("a write", () -> sql(cluster().endpoint(), "INSERT INTO t VALUES (2)"), String::isEmpty);
        awaitReader(first, "3");
        assertThat(sql(host(second), "SELECT pg_is_in_recovery()")).isEqualTo("f");

        Instant time = Instant.now().plusSeconds(1).truncatedTo(ChronoUnit.SECONDS);
        Databases.SLOW.until("the chosen time", () -> Instant.now().isAfter(time));
        for (String host : sources) {
            assertThat(sql(host, "INSERT INTO t VALUES (100)")).isEmpty();
        }
        Instant last = Instant.now();
        Databases.SLOW.until(
                "the archives",
                () -> Stream.of(
                                cluster().latestRestorableTime(),
                                db.describe("single").latestRestorableTime())
                        .allMatch(latest -> latest != null && latest.isAfter(last)));
        terraform.apply("-var=restore_time=" + time);
        assertThat(sql(host("restored-0"), "SELECT sum(n) FROM t")).isEqualTo("3");
        assertThat(sql(host("restored-single"), "SELECT sum(n) FROM t")).isEqualTo("1");

        db.sh(
                "aws cloudformation create-stack --stack-name restored --template-body \"$1\"",
                TEMPLATE.replace("TIME", time.toString()));
        assertThat(Databases.SLOW.value(
                        "the stack",
                        () -> db.sh("aws cloudformation describe-stacks --query Stacks[].StackStatus"),
                        status -> !status.equals("CREATE_IN_PROGRESS")))
                .isEqualTo("CREATE_COMPLETE");
        assertThat(sql(host("stack-0"), "SELECT sum(n) FROM t")).isEqualTo("103");
        assertThat(sql(host("stack-single"), "SELECT sum(n) FROM t")).isEqualTo("1");
        db.sh("aws cloudformation delete-stack --stack-name restored");

        db.rds.deleteDBInstance(r -> r.dbInstanceIdentifier(second));
        db.awaitGone(second);
        assertThat(writer()).isEqualTo(first);
        Databases.SLOW.value(
                "the last instance",
                () -> sql(cluster().readerEndpoint(), "SELECT pg_is_in_recovery(), sum(n) FROM t"),
                "f|103"::equals);
        terraform.destroy();
        db.delete("single");
        Databases.SLOW.value("the deletions", () -> db.rds.describeDBClusters().dbClusters(), List::isEmpty);
    }
}
