package io.gantry.system;

import static org.assertj.core.api.Assertions.assertThat;

import io.gantry.common.volume.TestCeph;
import java.nio.file.Path;
import java.time.Duration;
import java.time.Instant;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.NoSuchElementException;
import java.util.stream.IntStream;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;
import software.amazon.awssdk.services.ecs.model.ContainerInstance;

/** Volumes on a real Ceph, whose workers are killed, paused and cut off. */
@Tag("ceph")
@SuppressWarnings("unchecked") // Builders of the SDK take several lambdas as an array.
final class CephIT {

    private static final int LOSSES = 20;

    /** Names each write once it is synced. After an error it keeps trying, as a resumed old writer would. */
    private static final String WRITER = """
            B=/bin/busybox; me=$($B cat /proc/sys/kernel/random/uuid); n=0
            trap exit TERM
            while n=$((n + 1)); do
              if echo "$me $n" >> /data/log && $B sync /data/log /data; then echo "ack $me $n"; else echo refused; fi
              $B sleep 0.1
            done
            """;

    /**
     * Arguments: signal, container, the worker's directory. The container and its client of Ceph run on the worker's
     * machine.
     */
    private static final String SIGNAL =
            "kill -s $1 $(docker top $2 -o pid | tail -n +2) $(pgrep -f \"^[^ ]*rbd-(fuse|nbd) .*$3/\") || true";

    private static TestCeph ceph;
    private static Databases db;

    @BeforeAll
    static void start(@TempDir Path directory) throws Exception {
        ceph = new TestCeph(directory);
        SharedInstallation.useSettings(
                Map.of("GANTRY_CEPH_CONFIG", ceph.config().toString(), "GANTRY_CEPH_POOL", TestCeph.POOL));
        db = new Databases("us-east-1", "postgres", "mariadb");
    }

    @AfterEach
    void startLostWorkers() throws Exception {
        db.gantry("up");
    }

    @AfterAll
    static void stop() throws Exception {
        try (var _ = ceph) {
            db.gantry("down");
        }
    }

    @Test
    void noSyncedWriteIsLostAndNoOldWriterChangesAnything(@TempDir Path directory) throws Exception {
        createWriter();
        var acknowledged = new ArrayList<String>();
        String writer = awaitWriter("");
        for (int round = 0; round < LOSSES; round++) {
            if (round == LOSSES / 2) {
                ceph.killOsd("1");
            }
            writer = lose(writer, List.of("kill", "pause", "partition").get(round % 3), round % 7 == 4, acknowledged);
        }
        ceph.startOsd("1");

        String worker = db.worker(writer);
        db.gantry("drain", worker, "--wait");
        acknowledged.addAll(acknowledgedBy(writer));
        writer = awaitWriter(writer);
        db.gantry("drain", worker, "--undo");
        assertThat(db.sh("aws ec2 describe-snapshots --owner-ids self"))
                .as("a drain moves no data")
                .isEmpty();

        acknowledged.addAll(acknowledgedBy(writer));
        List<String> stored = db.sh("docker exec $1 /bin/busybox cat /data/log", writer)
                .lines()
                .toList();
        System.out.printf("%d writes were acknowledged%n", acknowledged.size());
        assertThat(new HashSet<>(stored)).containsAll(acknowledged);
        List<String> turns = IntStream.range(0, stored.size())
                .filter(line -> line == 0 || !owner(stored.get(line)).equals(owner(stored.get(line - 1))))
                .mapToObj(line -> owner(stored.get(line)))
                .toList();
        assertThat(turns)
                .as("the writers, in the order of the file")
                .hasSize(LOSSES + 2)
                .doesNotHaveDuplicates();

        db.ecs.deleteService(r -> r.service("writer").force(true));
        String image = ceph.admin("rbd ls " + TestCeph.POOL);
        Databases.SLOW.value(
                "the unmount", () -> ceph.admin("rbd status " + TestCeph.POOL + '/' + image), "Watchers: none"::equals);
        ceph.admin("rbd export %s/%s %3$s && xfs_repair -n -f %3$s"
                .formatted(TestCeph.POOL, image, directory.resolve("image")));
        db.sh("aws ec2 delete-volume --volume-id ${1%.*}", image);
        awaitEmptyPool();
    }

    private static String owner(String line) {
        return line.substring(0, line.indexOf(' '));
    }

    private static void awaitEmptyPool() {
        Databases.SLOW.value(
                "the deletion of all images", () -> ceph.admin("rbd ls " + TestCeph.POOL), String::isEmpty);
    }

    private static void createWriter() {
        db.ecs.registerTaskDefinition(r -> r.family("writer")
                .volumes(v -> v.name("data").configuredAtLaunch(true))
                .containerDefinitions(c -> c.name("writer")
                        .image(SharedInstallation.IMAGE)
                        .memory(32)
                        .entryPoint("/bin/busybox", "sh", "-c")
                        .command(WRITER)
                        .mountPoints(m -> m.sourceVolume("data").containerPath("/data"))));
        db.ecs.createService(r -> r.serviceName("writer")
                .taskDefinition("writer")
                .desiredCount(1)
                .tags(
                        t -> t.key("gantry:volume").value("keep"),
                        t -> t.key("gantry:lost-after").value("10s"),
                        t -> t.key("gantry:fencing").value("off"))
                .volumeConfigurations(v -> v.name("data")
                        .managedEBSVolume(ebs -> ebs.roleArn("volumes").sizeInGiB(1))));
    }

    /** Waits until another container than the last one has written. */
    private static String awaitWriter(String last) throws Exception {
        String next = Databases.SLOW.value(
                "a new writer",
                () -> db.sh("docker ps -qf label=com.amazonaws.ecs.container-name=writer")
                        .lines()
                        .filter(each -> !each.equals(last))
                        .findFirst()
                        .orElse(null));
        Databases.SLOW.until("its first write", () -> !acknowledgedBy(next).isEmpty());
        return next;
    }

    private static List<String> acknowledgedBy(String container) throws Exception {
        return db.sh("docker logs $1 2>&1 | sed -n 's/^ack //p'", container)
                .lines()
                .toList();
    }

    /** In a partition only the worker falls silent, and its writer still reaches Ceph. Returns the next writer. */
    private static String lose(String writer, String fault, boolean killsLeader, List<String> acknowledged)
            throws Exception {
        String worker = db.worker(writer);
        Instant begun = Instant.now();
        if (fault.equals("kill")) {
            switchOff(worker, writer);
        } else {
            db.shared.gantry.signal(worker, "STOP");
            signal(fault.equals("pause") ? "STOP" : "CONT", worker, writer);
        }
        String next;
        try {
            if (killsLeader) {
                db.gantry("kill", db.gantry("status").replaceFirst("(?s).*\n(n\\d) +leader.*", "$1"));
            }
            next = awaitWriter(writer);
            System.out.printf(
                    "%s%s: writes resumed after %d ms%n",
                    fault,
                    killsLeader ? " and leader kill" : "",
                    Duration.between(begun, Instant.now()).toMillis());
            if (!fault.equals("kill")) {
                signal("CONT", worker, writer);
                // The old writer gets some time alone, in which its writes fail or hang.
                int written = acknowledgedBy(next).size();
                Databases.SLOW.until("more writes", () -> acknowledgedBy(next).size() > written + 10);
            }
            acknowledged.addAll(acknowledgedBy(writer));
        } finally {
            if (!fault.equals("kill")) {
                signal("CONT", worker, writer);
                db.shared.gantry.signal(worker, "CONT");
            }
        }
        db.gantry("up");
        Databases.SLOW.until(
                "the old writer's end",
                () -> db.sh("docker ps -qf id=$1", writer).isEmpty());
        return next;
    }

    private static void signal(String name, String worker, String container) throws Exception {
        db.sh(
                SIGNAL,
                name,
                container,
                db.shared.gantry.home().resolve("data").resolve(worker).toString());
    }

    private static void switchOff(String worker, String container) throws Exception {
        db.gantry("kill", worker);
        signal("KILL", worker, container);
    }

    @ParameterizedTest
    @ValueSource(strings = {"postgres", "mariadb"})
    void aSingleInstanceOutlivesItsWorkerWithEveryCommit(String engine) throws Exception {
        db.create(engine, engine, r -> r.backupRetentionPeriod(0));
        db.await(engine, "available");
        assertThat(db.sql(
                        engine,
                        Databases.PASSWORD,
                        "CREATE TABLE t (n int); INSERT INTO t VALUES (1); INSERT INTO t VALUES (2)"))
                .isEmpty();
        String old = db.containers(engine).getFirst();

        switchOff(db.worker(old), old);
        Databases.SLOW.until(
                "the loss",
                () -> db
                        .ecs
                        .describeContainerInstances(r -> r.containerInstances(
                                db.ecs.listContainerInstances().containerInstanceArns()))
                        .containerInstances()
                        .stream()
                        .map(ContainerInstance::statusReason)
                        .anyMatch(reason -> reason != null && reason.startsWith("LOST")));
        Instant lost = Instant.now();
        Databases.SLOW
                .ignoring(NoSuchElementException.class)
                .value(
                        "the rows",
                        () -> db.sql(engine, Databases.PASSWORD, "SELECT n FROM t ORDER BY n"),
                        "1\n2"::equals);
        System.out.printf(
                "%s served %d ms after its worker counted as lost%n",
                engine, Duration.between(lost, Instant.now()).toMillis());

        db.await(engine, "available");
        db.delete(engine);
        awaitEmptyPool();
    }
}
