package io.gantry.control.services.rds;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.gantry.control.TestNode;
import io.gantry.control.kernel.resource.Resource;
import io.gantry.control.kernel.state.Reply;
import io.gantry.control.kernel.state.State;
import io.gantry.control.services.engines.core.ServerSpec;
import io.gantry.control.services.rds.core.Archive;
import io.gantry.control.services.rds.core.ArchivePlan;
import io.gantry.control.services.rds.core.ArchiveState;
import io.gantry.control.services.rds.core.BackupStatus;
import io.gantry.control.services.rds.core.Database;
import io.gantry.control.services.rds.core.RdsState;
import io.gantry.control.services.rds.core.Timeline;
import io.gantry.control.services.rds.core.Wal;
import io.gantry.control.services.rds.core.WalChunk;
import io.gantry.control.services.rds.core.WalMarker;
import java.time.Duration;
import java.time.Instant;
import java.util.ArrayList;
import java.util.List;
import java.util.Random;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;
import software.amazon.awssdk.services.rds.RdsClient;
import software.amazon.awssdk.services.rds.model.DBInstance;
import software.amazon.awssdk.services.rds.model.DBInstanceStatusInfo;

final class PointInTimeTest {

    private static final int FILE = 16 << 20;

    private final TestNode node = new TestNode();
    private final RdsClient rds = node.client(RdsClient.builder());
    private final TestArchive wal = new TestArchive(node, create("shop", "postgres", 2));
    private int restores;

    private String create(String name, String engine, int retention) {
        String id = rds.createDBInstance(r -> r.dbInstanceIdentifier(name)
                        .engine(engine)
                        .dbInstanceClass("db.t3.micro")
                        .allocatedStorage(20)
                        .publiclyAccessible(false)
                        .backupRetentionPeriod(retention)
                        .masterUsername("app")
                        .masterUserPassword("correct-horse"))
                .dbInstance()
                .dbiResourceId();
        TestServers.initialize(node);
        return id;
    }

    private State state() {
        return node.context.replica().state();
    }

    private Instant now() {
        return node.context.clock().now();
    }

    private DBInstance shop() {
        return rds.describeDBInstances(r -> r.dbInstanceIdentifier("shop"))
                .dbInstances()
                .getFirst();
    }

    private List<String> backupMessages() {
        return shop().statusInfos().stream()
                .filter(info -> info.statusType().equals("backup"))
                .map(DBInstanceStatusInfo::message)
                .toList();
    }

    private Database.Recovery restore(String source, Instant time) {
        String name = "copy" + restores++;
        rds.restoreDBInstanceToPointInTime(r -> r.sourceDBInstanceIdentifier(source)
                .targetDBInstanceIdentifier(name)
                .publiclyAccessible(false)
                .restoreTime(time)
                .useLatestRestorableTime(time == null));
        return RdsState.DATABASES.find(state(), "rds:db:" + name).model().data().recovery();
    }

    private void pass(Duration time) {
        node.time.skip(time);
        node.time.advance(Duration.ofSeconds(5));
    }

    private List<WalChunk> chunks() {
        return ArchiveState.chunks(state(), wal.server).toList();
    }

    @Test
    void rejectsWhatCannotBeRestored() {
        create("maria", "mariadb", 1);
        assertThatThrownBy(() -> restore("maria", null))
                .hasMessageContaining("only PostgreSQL to a point in time, not mariadb");
        assertThatThrownBy(() -> restore("shop", null)).hasMessageContaining("no complete daily snapshot");
        assertThat(shop().latestRestorableTime()).isNull();
        Instant before = now();
        wal.begin();

        assertThat(shop().latestRestorableTime()).isEqualTo(now());
        assertThatThrownBy(() -> restore("shop", before.minusMillis(1))).hasMessageContaining("only to the times from");
        assertThatThrownBy(() -> restore("shop", now().plusMillis(1))).hasMessageContaining("to " + now());
        assertThatThrownBy(() -> rds.restoreDBInstanceToPointInTime(
                        r -> r.sourceDBInstanceIdentifier("shop").targetDBInstanceIdentifier("x")))
                .hasMessageContaining("either a time or UseLatestRestorableTime");
    }

    @Test
    void anIdleTimeIsRestoredFromTheLastMarkerAndEachTimeOnItsTimeline() {
        wal.begin();
        Instant onFirst = now();
        pass(Duration.ofMinutes(1));
        wal.archive(new Timeline(2, List.of(new Timeline.Fork(1, wal.position))), 100, false);
        long marker = now().toEpochMilli();
        pass(Duration.ofHours(1));
        node.submit(new ArchiveState.Report(wal.server, 1, marker, now().toEpochMilli(), null));

        assertThat(shop().latestRestorableTime()).isEqualTo(now());
        assertThat(restore("shop", onFirst).target()).isEqualTo(new ServerSpec.Target(1, onFirst.toEpochMilli()));
        assertThat(restore("shop", onFirst.plusMillis(1)).target().timeline()).isEqualTo(2);
        assertThat(restore("shop", null).target()).isEqualTo(new ServerSpec.Target(2, marker));
    }

    @Test
    void theWholePeriodStaysRestorableAndOlderWalIsPruned() {
        wal.begin();
        Instant begun = now();
        for (int hour = 0; hour < 6 * 24; hour += 6) {
            pass(Duration.ofHours(6));
            wal.archive(TestArchive.FIRST, FILE, false);
        }
        Instant oldest = now().minus(Duration.ofDays(2));
        assertThat(rds.describeDBSnapshots().dbSnapshots()).hasSize(3);
        assertThat(chunks()).hasSizeBetween(9, 14);
        assertThatThrownBy(() -> restore("shop", begun)).hasMessageContaining("only to the times from");

        restore("shop", oldest);
        WalChunk needed = chunks().getFirst();
        rds.deleteDBInstance(r -> r.dbInstanceIdentifier("shop").skipFinalSnapshot(true));
        pass(Duration.ofDays(1));
        pass(Duration.ofMinutes(1));
        assertThat(chunks()).as("while a restore reads it").contains(needed);

        TestServers.initialize(node);
        assertThat(chunks()).isEmpty();
    }

    @Test
    void aDeletedInstanceThatKeptItsBackupsIsRestoredByItsResourceId() {
        wal.begin();
        String id = shop().dbiResourceId();
        rds.deleteDBInstance(
                r -> r.dbInstanceIdentifier("shop").skipFinalSnapshot(true).deleteAutomatedBackups(false));
        node.time.advance(Duration.ofSeconds(15));

        assertThat(rds.restoreDBInstanceToPointInTime(r -> r.sourceDbiResourceId(id)
                                .targetDBInstanceIdentifier("shop")
                                .publiclyAccessible(false)
                                .useLatestRestorableTime(true))
                        .dbInstance()
                        .masterUsername())
                .isEqualTo("app");
    }

    @Test
    void theStatusShowsALagAndAGapWhichGetsASnapshot() {
        node.submit(new ArchiveState.Report(wal.server, 1, 0, 0, BackupStatus.NEEDS_REBOOT));
        assertThat(backupMessages()).singleElement().asString().endsWith("begins with the next reboot.");
        wal.begin();
        Instant last = now();
        assertThat(backupMessages()).isEmpty();
        pass(Duration.ofMinutes(10));
        assertThat(backupMessages()).containsExactly("Its WAL is archived only up to " + last + '.');

        wal.position += 9L * FILE;
        wal.begin();

        assertThat(rds.describeDBSnapshots().dbSnapshots()).hasSize(2);
        assertThat(backupMessages()).singleElement().asString().contains("has a gap", "between " + last);
        assertThatThrownBy(() -> restore("shop", last.plusSeconds(1))).hasMessageContaining(", and from");
        assertThat(restore("shop", last).span()).isEqualTo(1);
        assertThat(restore("shop", null).span()).isEqualTo(2);
        Resource<Database> row = RdsState.DATABASES.find(state(), "rds:db:shop");
        assertThat(BackupStatus.of(
                                state(), row, now().plus(Duration.ofHours(31)).toEpochMilli())
                        .messages())
                .contains("It has no daily snapshot of the last 31 hours.");
    }

    @Test
    void aFormerPrimaryAndAHistoryThatLacksArchivedWalContinueNothing() {
        wal.begin();
        var second = new Timeline(2, List.of(new Timeline.Fork(1, wal.position)));
        ArchiveState.Append last = wal.archive(second, 100, false).getLast();
        Archive archive = ArchiveState.of(state(), wal.server);
        WalChunk next = new WalChunk(
                last.chunk().key(),
                wal.position + 8,
                0,
                last.chunk().data(),
                last.chunk().note());

        assertThat(node.submit(new ArchiveState.Append(2, 0, second, next))).isInstanceOf(Reply.Rejected.class);
        assertThat(node.submit(last)).isInstanceOf(Reply.Rejected.class);
        for (Timeline other : List.of(
                TestArchive.FIRST,
                new Timeline(3, second.forks()),
                new Timeline(3, List.of(second.forks().getFirst(), new Timeline.Fork(2, wal.position - 8))),
                new Timeline(2, List.of(new Timeline.Fork(1, FILE))))) {
            assertThat(ArchivePlan.continuing(state(), archive, new WalMarker(other, wal.position + 8, 1, 1)))
                    .isNull();
        }
    }

    @ParameterizedTest
    @ValueSource(longs = {1, 2, 3, 4, 5})
    void eachFileOfTheLastTimelineIsCompleteInFewChunks(long seed) {
        var random = new Random(seed);
        wal.begin();
        var forks = new ArrayList<Timeline.Fork>();
        for (int round = 0; round < 400; round++) {
            while (random.nextInt(25) == 0) {
                long earliest = wal.position;
                wal.position += random.nextInt(1 << random.nextInt(26));
                wal.position -=
                        random.nextInt(4) == 0 && wal.position / FILE * FILE >= earliest ? wal.position % FILE : 0;
                forks.add(new Timeline.Fork(forks.size() + 1, wal.position));
            }
            wal.archive(
                    new Timeline(forks.size() + 1, List.copyOf(forks)),
                    1 + random.nextInt(1 << random.nextInt(8, 26)),
                    false);
        }

        for (long start = FILE; start < wal.position; start += FILE) {
            long file = start / FILE;
            // As PostgreSQL does, take the newest timeline that had begun by the end of the file.
            int timeline = 1
                    + (int) forks.stream()
                            .filter(fork -> fork.position() / FILE <= file)
                            .count();
            List<WalChunk> chunks = chunks().stream()
                    .filter(chunk ->
                            chunk.key().timeline() == timeline && chunk.key().start() / FILE == file)
                    .toList();
            long covered = start;
            for (WalChunk chunk : chunks) {
                assertThat(chunk.key().start()).isEqualTo(covered);
                covered = chunk.end();
            }
            assertThat(covered).isEqualTo(Math.min(start + FILE, wal.position));
            assertThat(chunks).hasSizeLessThan(covered == start + FILE ? 2 : 12);
        }
    }

    @Test
    void readsTheNamesAndMarkersOfPostgres() {
        assertThat(Wal.fileName(10, Wal.parse("1A/FF000028"))).isEqualTo("0000000A0000001A000000FF");
        assertThat(Wal.format(Wal.startOf("0000000A0000001A000000FF"))).isEqualTo("1A/FF000000");
        String valid = "00000003 0/5000028 17 19\n1\t0/3000000\n2\t0/40000A0";
        assertThat(WalMarker.parse(valid))
                .isEqualTo(new WalMarker(
                        new Timeline(3, List.of(new Timeline.Fork(1, 0x3000000), new Timeline.Fork(2, 0x40000A0))),
                        0x5000028,
                        17,
                        19));
        var random = new Random(Long.getLong("gantry.seed", 1));
        for (int round = 0; round < 10_000; round++) {
            String changed = new StringBuilder(valid)
                    .insert(
                            random.nextInt(valid.length()),
                            "F/ \n\t-9".substring(random.nextInt(7)).repeat(random.nextInt(20)))
                    .toString();
            WalMarker marker = WalMarker.parse(changed);
            assertThat(marker == null || marker.end() >= 0).as(changed).isTrue();
        }
    }
}
