package io.gantry.system;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.gantry.common.net.TestPorts;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.time.Instant;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Random;
import java.util.Set;
import java.util.stream.Collectors;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.MethodOrderer;
import org.junit.jupiter.api.Order;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.TestMethodOrder;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;
import software.amazon.awssdk.core.sync.RequestBody;
import software.amazon.awssdk.services.rds.model.DBInstance;
import software.amazon.awssdk.services.s3.S3Client;

/** Restores of PostgreSQL to a point in time, with an external object store. */
@Tag("point-in-time")
@TestMethodOrder(MethodOrderer.OrderAnnotation.class)
final class PointInTimeIT {

    private static final String KEY = "AKIDEXAMPLE";
    private static final String SECRET = "example-secret";
    private static final Duration OUTAGE = Duration.ofMinutes(10);

    /** Prints the id of each commit, and a time after it. The row has a time before it. */
    private static final String WRITER = """
            while true; do
              for ((i = 0; i < 50; i++)); do
                echo "INSERT INTO t DEFAULT VALUES RETURNING id \\gset
                  SELECT 'ack', :'id', ceil(extract(epoch FROM clock_timestamp()) * 1000), pg_sleep(0.02);"
              done | timeout -s KILL 5 stdbuf -oL psql -XAtq -v ON_ERROR_STOP=1 2>/dev/null || sleep 0.3
            done
            """;

    private static final String TABLE =
            "CREATE TABLE t (id uuid DEFAULT gen_random_uuid(), at timestamptz DEFAULT clock_timestamp())";

    private static SeaweedFs store;
    private static S3Client bucket;
    private static Databases db;

    @BeforeAll
    static void start(@TempDir Path directory) throws Exception {
        int port = TestPorts.reserve(SeaweedFs.PORTS);
        store = new SeaweedFs(directory, port, KEY, SECRET);
        bucket = SeaweedFs.createBucket(port, KEY, SECRET);
        SharedInstallation.useSettings(Map.of(
                "GANTRY_OBJECT_STORE", "http://127.0.0.1:" + port + "/bucket",
                "GANTRY_OBJECT_STORE_ACCESS_KEY", KEY,
                "GANTRY_OBJECT_STORE_SECRET_KEY", SECRET));
        db = new Databases("us-east-1", "postgres", "postgres:13", "postgres:18");
    }

    @AfterAll
    static void stop() throws Exception {
        try (var _ = store;
                var _ = bucket) {
            db.gantry("down");
        }
    }

    private static String sql(String name, String statements) throws Exception {
        return db.sql(name, Databases.PASSWORD, statements);
    }

    private static DBInstance create(String name, boolean multiAz) throws Exception {
        db.create(name, "postgres", r -> r.multiAZ(multiAz));
        DBInstance instance = db.await(name, "available");
        assertThat(sql(name, TABLE)).isEmpty();
        awaitRestorable(name, Instant.now());
        return instance;
    }

    private static Instant awaitRestorable(String name, Instant time) {
        return Databases.SLOW
                .value(
                        name + " is restorable to " + time,
                        () -> db.describe(name),
                        each -> each.latestRestorableTime() != null
                                && !each.latestRestorableTime().isBefore(time))
                .latestRestorableTime();
    }

    /** To the latest time, if that is null. */
    private static void beginRestore(String source, Instant time) {
        db.rds.restoreDBInstanceToPointInTime(r -> r.sourceDBInstanceIdentifier(source)
                .targetDBInstanceIdentifier("restored")
                .publiclyAccessible(false)
                .restoreTime(time)
                .useLatestRestorableTime(time == null));
    }

    private static String queryRestored(String source, Instant time, String query) throws Exception {
        beginRestore(source, time);
        db.await("restored", "available");
        String rows = sql("restored", query);
        db.delete("restored");
        return rows;
    }

    private static String messages(DBInstance instance) {
        return instance.statusInfos().toString();
    }

    @Test
    @Order(1)
    void eachRestoreHoldsExactlyTheCommitsUpToItsTime() throws Exception {
        List<String> writers = db.startClients(create("source", true), WRITER);
        Instant first = Instant.now();
        awaitRestorable("source", first.plusSeconds(10));
        db.rds.rebootDBInstance(r -> r.dbInstanceIdentifier("source").forceFailover(true));
        db.await("source", "available");
        Instant firstFailover = Instant.now();
        db.shared.killLeader();
        awaitRestorable("source", Instant.now());
        String primary = db.primary("source");
        String worker = db.worker(primary);
        db.shared.gantry.signal(worker, "STOP");
        Instant secondFailover = Instant.now();
        try {
            db.sh("docker kill $1", primary);
            awaitRestorable("source", secondFailover.plusSeconds(20));
        } finally {
            db.shared.gantry.signal(worker, "CONT");
        }
        db.await("source", "available");
        db.sh("docker kill \"$@\"", writers.toArray(String[]::new));
        Instant last = Instant.now();
        awaitRestorable("source", last);
        System.out.printf(
                "The last commit was restorable after %d ms%n",
                Duration.between(last, Instant.now()).toMillis());
        List<String[]> commits = db.sh(
                        "for each; do docker logs $each; done 2>&1 | grep ^ack", writers.toArray(String[]::new))
                .lines()
                .map(line -> line.split("\\|", -1))
                .toList();

        long seed = Long.getLong("gantry.seed", 1);
        var times = new ArrayList<>(new Random(seed)
                .longs(10, first.toEpochMilli(), last.toEpochMilli())
                .boxed()
                .toList());
        times.addAll(List.of(firstFailover.toEpochMilli(), secondFailover.toEpochMilli()));
        // No commit follows this one.
        times.add(awaitRestorable("source", Instant.now()).toEpochMilli());
        for (long millis : times) {
            Instant begun = Instant.now();
            Map<String, Long> rows = queryRestored(
                            "source",
                            Instant.ofEpochMilli(millis),
                            "SELECT id, ceil(extract(epoch FROM at) * 1000) FROM t")
                    .lines()
                    .map(line -> line.split("\\|", -1))
                    .collect(Collectors.toMap(row -> row[0], row -> Long.parseLong(row[1])));
            Set<String> due = commits.stream()
                    .filter(commit -> Long.parseLong(commit[2]) <= millis)
                    .map(commit -> commit[1])
                    .collect(Collectors.toSet());
            System.out.printf(
                    "At %d ms: %d of %d commits were due, %d were restored, in %d s%n",
                    millis - first.toEpochMilli(),
                    due.size(),
                    commits.size(),
                    rows.size(),
                    Duration.between(begun, Instant.now()).toSeconds());
            assertThat(due.stream().filter(id -> !rows.containsKey(id)))
                    .as("lost at %d", millis)
                    .isEmpty();
            assertThat(rows.values().stream().filter(at -> at > millis))
                    .as("later than %d", millis)
                    .isEmpty();
        }

        assertThatThrownBy(() -> beginRestore("source", first.minusSeconds(3_600)))
                .hasMessageContaining("only to the times from");
        assertThatThrownBy(() -> beginRestore("source", Instant.now().plusSeconds(60)))
                .hasMessageContaining("only to the times from");
        db.delete("source");
    }

    @ParameterizedTest
    @ValueSource(strings = {"13", "18"})
    @Order(2)
    void aDroppedTableIsRestored(String version) throws Exception {
        db.create("dropped", "postgres", r -> r.engineVersion(version));
        awaitRestorable("dropped", Instant.now());
        assertThat(sql("dropped", "CREATE TABLE t AS SELECT generate_series(1, 500000)"))
                .isEmpty();
        Instant before = Instant.now().plusMillis(1);
        assertThat(sql("dropped", "DROP TABLE t")).isEmpty();
        awaitRestorable("dropped", Instant.now());

        assertThat(queryRestored("dropped", before, "SELECT count(*) FROM t")).isEqualTo("500000");
        db.rds.modifyDBInstance(r -> r.dbInstanceIdentifier("dropped").backupRetentionPeriod(0));
        Databases.SLOW.value(
                "the slot's removal", () -> sql("dropped", "SELECT count(*) FROM pg_replication_slots"), "0"::equals);
        db.delete("dropped");
    }

    @Test
    @Order(2)
    @SuppressWarnings("unchecked") // Builders of the SDK take several lambdas as an array.
    void aDrainAndADeletionArchiveTheLastCommitsFirst() throws Exception {
        db.create(
                "alone",
                "postgres",
                r -> r.tags(tag -> tag.key("gantry:standby").value("off")));
        String resource = db.await("alone", "available").dbiResourceId();
        assertThat(sql("alone", TABLE)).isEmpty();
        String worker = db.worker(db.primary("alone"));
        awaitRestorable("alone", Instant.now());

        assertThat(sql("alone", "INSERT INTO t DEFAULT VALUES")).isEmpty();
        Instant beforeDrain = Instant.now();
        db.gantry("drain", worker);
        Databases.SLOW.until("it has stopped", () -> db.containers("alone").isEmpty());
        assertThat(db.describe("alone").latestRestorableTime()).isAfter(beforeDrain);
        db.gantry("drain", worker, "--wait");
        db.gantry("drain", worker, "--undo");
        db.await("alone", "available");

        assertThat(sql("alone", "INSERT INTO t SELECT FROM generate_series(1, 100)"))
                .isEmpty();
        db.rds.deleteDBInstance(
                r -> r.dbInstanceIdentifier("alone").skipFinalSnapshot(true).deleteAutomatedBackups(false));
        db.awaitGone("alone");
        db.rds.restoreDBInstanceToPointInTime(r -> r.sourceDbiResourceId(resource)
                .targetDBInstanceIdentifier("restored")
                .publiclyAccessible(false)
                .useLatestRestorableTime(true));
        db.await("restored", "available");
        assertThat(sql("restored", "SELECT count(*) FROM t")).isEqualTo("101");
        db.delete("restored");
    }

    @Test
    @Order(2)
    void damagedWalFailsTheRestore() throws Exception {
        create("damaged", false);
        Instant intact = Instant.now();
        assertThat(sql("damaged", "INSERT INTO t SELECT FROM generate_series(1, 400000)"))
                .isEmpty();
        awaitRestorable("damaged", Instant.now());
        bucket.listObjectsV2Paginator(r -> r.bucket("bucket").prefix("content-")).contents().stream()
                .filter(blob -> blob.size() > 100_000 && blob.lastModified().isAfter(intact.minusSeconds(1)))
                .forEach(blob -> bucket.putObject(
                        r -> r.bucket("bucket").key(blob.key()),
                        RequestBody.fromBytes(new byte[blob.size().intValue()])));

        beginRestore("damaged", null);

        assertThat(messages(db.await("restored", "failed"))).contains("The archived WAL file", "corrupted");
        assertThat(sql("restored", "SELECT 'served'")).doesNotContain("served");
        db.delete("restored");
        db.delete("damaged");
    }

    @Test
    @Order(3)
    void theDatabaseOutlastsAnOutageOfTheStore() throws Exception {
        create("busy", false);
        assertThat(sql(
                        "busy",
                        "CREATE TABLE big AS SELECT n, repeat('x', 1000) AS text FROM generate_series(1, 20000) n"))
                .isEmpty();
        store.signal("STOP");
        try {
            assertThat(sql("busy", "INSERT INTO t DEFAULT VALUES")).isEmpty();
            Databases.SLOW.value(
                    "the status",
                    () -> messages(db.describe("busy")),
                    text -> text.contains("The object store is not available"));
        } finally {
            store.signal("CONT");
        }
        Instant caughtUp = awaitRestorable("busy", Instant.now());
        assertThat(db.describe("busy").statusInfos()).isEmpty();

        store.signal("STOP");
        Instant begun = Instant.now();
        long leastFree = Long.MAX_VALUE;
        int updates = 0;
        try {
            for (; Instant.now().isBefore(begun.plus(OUTAGE)); updates++) {
                assertThat(sql("busy", "UPDATE big SET n = n + 1")).isEmpty();
                assertThat(sql("busy", "VACUUM big")).isEmpty();
                leastFree = Math.min(
                        leastFree,
                        Long.parseLong(db.sh(
                                "echo $(($(docker exec $1 stat -f -c '%a * %S' /data)))",
                                db.containers("busy").getFirst())));
            }
        } finally {
            store.signal("CONT");
        }
        System.out.printf("%d updates of 20 MB each left at least %d MiB of 2 GiB free%n", updates, leastFree >> 20);
        assertThat(updates * 20L).as("MB of WAL").isGreaterThan(2_048);
        assertThat(leastFree).isGreaterThan(512L << 20);

        Instant latest = awaitRestorable("busy", Instant.now());
        assertThat(messages(db.describe("busy"))).contains("has a gap");
        assertThat(db.sh("curl -sf $AWS_ENDPOINT_URL/metrics")).contains("gantry_database_archive_gap_age_seconds{");
        assertThatThrownBy(() -> beginRestore("busy", begun.plus(OUTAGE.dividedBy(2))))
                .hasMessageContaining(", and from");
        assertThat(queryRestored("busy", caughtUp, "SELECT (SELECT count(*) FROM t), min(n) FROM big"))
                .isEqualTo("1|1");
        assertThat(queryRestored("busy", latest, "SELECT min(n) FROM big")).isEqualTo(Integer.toString(1 + updates));
        db.delete("busy");
    }

    @Test
    @Order(4)
    void aNewInstallationHasTheCommitsAfterItsBackup(@TempDir Path directory) throws Exception {
        create("lost", false);
        db.gantry("backup", "create");
        assertThat(sql("lost", "INSERT INTO t SELECT FROM generate_series(1, 300000)"))
                .isEmpty();
        awaitRestorable("lost", Instant.now());
        assertThat(sql("lost", "INSERT INTO t DEFAULT VALUES")).isEmpty();
        Instant last = Instant.now();
        awaitRestorable("lost", last);
        Path key = Files.copy(db.shared.gantry.home().resolve("data/n1/secrets-key"), directory.resolve("key"));

        db.gantry("down", "--wipe");
        db.gantry(
                "backup",
                "restore",
                "--secrets-key",
                key.toString(),
                "--port",
                Integer.toString(db.shared.endpoint(1).getPort()));
        db.gantry("up");

        awaitRestorable("lost", last);
        assertThat(queryRestored("lost", null, "SELECT count(*) FROM t")).isEqualTo("300001");
    }
}
