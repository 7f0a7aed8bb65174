package io.gantry.system;

import static io.gantry.system.Databases.SLOW;
import static org.assertj.core.api.Assertions.assertThat;

import java.util.List;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import software.amazon.awssdk.services.rds.model.DBCluster;
import software.amazon.awssdk.services.rds.model.DBClusterMember;

/** MySQL with {@code MultiAZ}, and Aurora MySQL with a reader, through the API. */
@Tag("second-copy")
final class MysqlFailoverIT {
    private Databases db;

    /** Calls a host from the container of the instance. */
    private String sql(String host, String statements) throws Exception {
        return db.sh(
                "docker exec -e \"MYSQL_PWD=$2\" $1 timeout 60 mysql -BN --connect-timeout=3 -h $3 -u app shop -e \"$4\" || true",
                db.containers("orders").getFirst(),
                Databases.PASSWORD,
                host,
                statements);
    }

    private DBCluster cluster() {
        return db.rds.describeDBClusters().dbClusters().getFirst();
    }

    private String writer() {
        return cluster().dbClusterMembers().stream()
                .filter(DBClusterMember::isClusterWriter)
                .findFirst()
                .orElseThrow()
                .dbInstanceIdentifier();
    }

    private void awaitReader(String sum) {
        SLOW.value(
                "the reader",
                () -> sql(cluster().readerEndpoint(), "SELECT @@read_only, sum(n) FROM t"),
                ("1\t" + sum)::equals);
    }

    @Test
    void theStandbyAndTheReaderTakeOverWithEveryCommit() throws Exception {
        db = new Databases("eu-south-1", "mysql");
        db.create("orders", "mysql", r -> r.multiAZ(true));
        db.rds.createDBCluster(r -> r.dbClusterIdentifier("shop")
                .engine("aurora-mysql")
                .engineVersion("8.4")
                .databaseName("shop")
                .masterUsername("app")
                .masterUserPassword(Databases.PASSWORD));
        db.sh("""
                for name in shop-0 shop-1; do
                  aws rds create-db-instance --db-instance-identifier $name --db-cluster-identifier shop \\
                    --engine aurora-mysql --db-instance-class db.t3.medium --no-publicly-accessible
                done""");
        String host = db.await("orders", "available").endpoint().address();
        assertThat(sql(host, "CREATE TABLE t (n int); INSERT INTO t VALUES (1)"))
                .isEmpty();

        String former = db.primary("orders");
        String standby = db.containers("orders").stream()
                .filter(container -> !container.equals(former))
                .findFirst()
                .orElseThrow();
        db.sh(Databases.PAUSE, former);
        SLOW.value(
                "the takeover",
                () -> db.sh("docker exec $1 ls /data/db", standby),
                files -> !files.contains("standby.signal"));
        db.sh(Databases.RESUME, former);
        db.await("orders", "available");
        SLOW.value("a read", () -> sql(host, "SELECT @@read_only, sum(n) FROM t"), "0\t1"::equals);
        assertThat(sql(host, "INSERT INTO t VALUES (2); SELECT sum(n) FROM t")).isEqualTo("3");
        SLOW.value("the only primary", () -> db.primary("orders"), standby::equals);

        db.await("shop-0", "available");
        db.await("shop-1", "available");
        assertThat(sql(cluster().endpoint(), "CREATE TABLE t (n int); INSERT INTO t VALUES (1)"))
                .isEmpty();
        awaitReader("1");
        assertThat(sql(cluster().readerEndpoint(), "INSERT INTO t VALUES (9)")).contains("read-only");
        assertThat(writer()).isEqualTo("shop-0");

        db.rds.failoverDBCluster(r -> r.dbClusterIdentifier("shop"));
        SLOW.value("the failover", this::writer, "shop-1"::equals);
        db.await("shop-1", "available");
        SLOW.value("a write", () -> sql(cluster().endpoint(), "INSERT INTO t VALUES (2)"), String::isEmpty);
        awaitReader("3");

        db.sh("for name in shop-0 shop-1; do aws rds delete-db-instance --db-instance-identifier $name; done");
        db.rds.deleteDBCluster(r -> r.dbClusterIdentifier("shop").skipFinalSnapshot(true));
        db.delete("orders");
        SLOW.value("the deletions", () -> db.rds.describeDBClusters().dbClusters(), List::isEmpty);
    }
}
