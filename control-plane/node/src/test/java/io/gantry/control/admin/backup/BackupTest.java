package io.gantry.control.admin.backup;

import static java.nio.charset.StandardCharsets.ISO_8859_1;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.gantry.common.wire.Fuzzer;
import io.gantry.common.wire.Fuzzing;
import io.gantry.control.TestNode;
import io.gantry.control.aws.NodeContext;
import io.gantry.control.aws.ServiceEvents;
import io.gantry.control.aws.blob.BackupBlobs;
import io.gantry.control.aws.blob.BlobSweeper;
import io.gantry.control.aws.core.BackupState;
import io.gantry.control.aws.core.BlobIds;
import io.gantry.control.aws.core.StoredItem;
import io.gantry.control.aws.core.UnknownBlobs;
import io.gantry.control.aws.crypto.Keyring;
import io.gantry.control.kernel.blob.BlobStore;
import io.gantry.control.kernel.blob.LostBlobException;
import io.gantry.control.kernel.log.TestStates;
import io.gantry.control.kernel.raft.Backup;
import io.gantry.control.kernel.raft.snapshot.SnapshotImage;
import io.gantry.control.kernel.state.Command;
import io.gantry.control.kernel.state.FeatureLevel;
import io.gantry.control.kernel.state.State;
import io.gantry.control.kernel.state.Transitions;
import io.gantry.control.metrics.HeadroomReport;
import io.gantry.control.services.autoscaling.controller.MachineProvider;
import java.io.ByteArrayInputStream;
import java.io.ByteArrayOutputStream;
import java.io.EOFException;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.file.Files;
import java.nio.file.NoSuchFileException;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.Map;
import java.util.Random;
import java.util.Set;
import java.util.TreeMap;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.ConcurrentSkipListMap;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.function.Consumer;
import java.util.stream.Collectors;
import java.util.zip.ZipEntry;
import java.util.zip.ZipInputStream;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import software.amazon.awssdk.services.ecs.EcsClient;
import tools.jackson.databind.node.JsonNodeFactory;

/** Backups and the sweepers, on one store that several installations can reach. */
class BackupTest {
    private static final BlobIds DATA = new BlobIds("data-");
    private static final Duration RETENTION = Duration.ofMinutes(10);

    @TempDir
    Path scratch;

    private final Bucket bucket = new Bucket();
    private final BackupReader reader = new BackupReader(bucket);
    private final List<Installation> started = new ArrayList<>();
    private final List<String> peerBlobs = new ArrayList<>();
    private final List<String> silentPeers = new ArrayList<>();

    private static final class Bucket implements BlobStore {
        final Map<String, byte[]> objects = new ConcurrentSkipListMap<>();
        final Set<String> lost = ConcurrentHashMap.newKeySet();
        Consumer<String> beforePut = _ -> {};

        @Override
        public void put(String id, byte[] content) throws IOException {
            try {
                beforePut.accept(id);
            } catch (UncheckedIOException failed) {
                throw failed.getCause();
            }
            objects.put(id, content.clone());
        }

        @Override
        public byte[] read(String id, int position, int length) throws IOException {
            if (lost.contains(id)) {
                throw new LostBlobException(id);
            }
            byte[] content = objects.get(id);
            if (content == null) {
                throw new NoSuchFileException(id);
            }
            if (position + length > content.length) {
                throw new EOFException(id);
            }
            return Arrays.copyOfRange(content, position, position + length);
        }

        @Override
        public List<String> list(String prefix) {
            return objects.keySet().stream().filter(id -> id.startsWith(prefix)).toList();
        }

        @Override
        public Map<String, Long> sizes() {
            return objects.entrySet().stream()
                    .collect(Collectors.toMap(Map.Entry::getKey, blob -> (long) blob.getValue().length));
        }

        @Override
        public void delete(String id) {
            objects.remove(id);
        }

        @Override
        public boolean isShared() {
            return true;
        }
    }

    /** A node whose state refers to the blobs in {@code used}. */
    private final class Installation {
        final Set<String> used = ConcurrentHashMap.newKeySet();
        final List<ServiceEvents.Event> events = new CopyOnWriteArrayList<>();
        final TestNode node;
        final BackupScheduler scheduler;
        final BlobSweeper sweeper;

        Installation(State state, Duration interval) {
            this(new TestNode(state, new NodeContext.Storage(bucket, 1 << 20)), interval);
        }

        /** One that continues from a state a minute later, with the same keys. */
        Installation restore(State state) {
            return new Installation(
                    node.successor(state, node.context.storage(), MachineProvider.NONE, Duration.ofMinutes(1)), null);
        }

        private Installation(TestNode node, Duration interval) {
            this.node = node;
            // Test nodes have the same seed.
            node.context.random().nextBytes(new byte[1024 * started.size()]);
            node.context.calls().events().bind(events::add);
            scheduler = new BackupScheduler(
                    new BackupWriter(
                            node.context,
                            () -> SnapshotImage.beginningWith(node.log.state()),
                            _ -> List.copyOf(used).stream()),
                    action -> {
                        peerBlobs.forEach(action);
                        return silentPeers;
                    },
                    new BackupConfig(interval, RETENTION));
            sweeper = new BlobSweeper(node.context, DATA, _ -> used.stream());
            started.add(this);
        }

        String store() throws IOException {
            String id = DATA.id(node.time.nowMillis(), node.context.random().nextLong());
            bucket.put(id, new byte[] {1});
            used.add(id);
            return id;
        }

        void run(int minutes) throws IOException {
            for (int i = 0; i < minutes; i++) {
                node.time.advance(Duration.ofMinutes(1));
                node.submit(new Command.Tick());
                scheduler.reconcile();
                sweeper.sweep();
            }
        }

        BackupReader.Verified verify(Manifest manifest) throws IOException {
            return reader.verify(
                    manifest, node.context.keyring().merge(List.of()), Files.createTempDirectory(scratch, "verify"));
        }

        long gauge(String name) {
            return scheduler.gauges().stream()
                    .filter(gauge -> gauge.name().equals(name))
                    .findFirst()
                    .orElseThrow()
                    .value()
                    .get()
                    .longValue();
        }
    }

    @AfterEach
    void stop() {
        started.forEach(each -> each.scheduler.close());
    }

    @Test
    void aBackupIsEncryptedAndNeedsOnlyTheStoreAndTheKey() throws IOException {
        var original = new Installation(State.EMPTY, null);
        original.node.client(EcsClient.builder()).createCluster(r -> r.clusterName("shop"));
        original.node
                .client(EcsClient.builder(), "eu-west-1", TestNode.ACCOUNT)
                .createCluster(r -> r.clusterName("far"));
        String blob = original.store();
        original.scheduler.create();

        Manifest found = reader.list().manifests().getFirst();
        State restored = Backup.read(original.verify(found).snapshot());
        assertThat(new TestNode(restored)
                        .client(EcsClient.builder(), "eu-west-1", TestNode.ACCOUNT)
                        .listClusters()
                        .clusterArns())
                .singleElement()
                .asString()
                .endsWith("/far");
        assertThatThrownBy(
                        () -> new BackupBlobs(bucket).read(found.backup().snapshotParts(), BackupBlobs.Transform.NONE))
                .hasMessage("Not in GZIP format");
        assertThat(bucket.objects.values())
                .noneMatch(bytes -> new String(bytes, ISO_8859_1)
                        .contains(restored.realm().rootKey().secret()));
        assertThatThrownBy(() -> reader.verify(found, List.of(Keyring.inMemory().forEncryption(null)), scratch))
                .hasMessageContaining("needs the secrets key " + found.keyFingerprint());

        assertThat(original.verify(found).missing()).isEmpty();
        bucket.delete(blob);
        assertThat(original.verify(found).missing()).containsExactly(blob);
    }

    @Test
    void blobsAreKeptUntilTheBackupThatNeedsThemExpires() throws IOException {
        var original = new Installation(State.EMPTY, null);
        String needed = original.store();
        Manifest first = original.scheduler.create();
        String garbage = original.store();
        original.used.clear();

        original.run(16);
        assertThat(bucket.objects)
                .as("the latest backup never expires")
                .containsKeys(needed, first.id())
                .doesNotContainKey(garbage);

        Manifest second = original.scheduler.create();
        original.run(3);
        assertThat(bucket.list("data-")).isEmpty();
        assertThat(bucket.list("backup-")).containsExactly(second.id());
        assertThat(bucket.list("backupdata-"))
                .containsExactlyInAnyOrderElementsOf(second.backup().parts().toList());
    }

    @Test
    void aLostBackupIsNamedAndDoesNotStopTheDeletionOfBlobs() throws IOException {
        var original = new Installation(State.EMPTY, null);
        Manifest backup = original.scheduler.create();
        bucket.lost.addAll(backup.backup().referenceParts());
        String garbage = original.store();
        original.used.clear();

        original.run(5);

        assertThat(bucket.objects).doesNotContainKey(garbage);
        assertThat(StoredItems.incomplete(original.node.log.state(), id -> !bucket.lost.contains(id))
                        .map(StoredItem::name))
                .containsExactly(backup.id());
    }

    @Test
    void nothingIsDeletedWhileABackupIsWritten() throws IOException {
        var original = new Installation(State.EMPTY, null);
        String blob = original.store();
        original.run(3);
        bucket.beforePut = id -> {
            if (id.startsWith("backup-")) {
                original.used.clear();
                try {
                    original.run(5);
                } catch (IOException failed) {
                    throw new UncheckedIOException(failed);
                }
            }
        };
        BackupReader.Verified backup = original.verify(original.scheduler.create());
        assertThat(backup.references()).isOne();
        assertThat(bucket.objects).containsKey(blob);
    }

    @Test
    void anotherInstallationDeletesNothingUntilARestoreTakesTheStoreOver() throws IOException {
        var original = new Installation(State.EMPTY, null);
        Manifest older = original.scheduler.create();
        String later = original.store();
        Manifest newer = original.scheduler.create();
        String afterBoth = original.store();
        Set<String> before = Set.copyOf(bucket.objects.keySet());

        var empty = new Installation(State.EMPTY, Duration.ofMinutes(2));
        empty.run(16);
        assertThat(bucket.objects.keySet()).containsAll(before);
        assertThat(empty.gauge("gantry_object_store_other_installations")).isOne();

        var restored =
                new Installation(Backup.read(original.verify(older).snapshot()).asRestored(), null);
        restored.run(5);
        assertThat(bucket.list("owner-")).hasSize(1);
        assertThat(bucket.objects).containsKeys(later, newer.id(), afterBoth);
        String garbage = restored.store();
        restored.used.clear();
        restored.run(5);
        assertThat(bucket.objects).doesNotContainKey(garbage);
    }

    @Test
    void whatWasWrittenAfterABackupStaysUntilItIsDiscarded() throws IOException {
        var original = new Installation(State.EMPTY, null);
        String known = original.store();
        Manifest older = original.scheduler.create();
        original.run(1);
        Manifest newer = original.scheduler.create();
        String later = original.store();
        Path snapshot = original.verify(older).snapshot();

        var restored = original.restore(Backup.read(snapshot).asRestored());
        restored.run(2);
        // A backup of its own lets both earlier ones expire.
        restored.scheduler.create();
        restored.run(20);

        assertThat(bucket.objects).containsKey(later).doesNotContainKey(older.id());
        assertThat(original.verify(newer).missing()).as("of the later backup").isEmpty();

        new UnknownBlobDiscard(restored.node.context).answer(JsonNodeFactory.instance.objectNode());
        restored.run(3);
        assertThat(bucket.objects).doesNotContainKeys(known, later, newer.id());
    }

    @Test
    void aSecondRestoreKeepsWhatTheFirstFoundAndWhatFollowedIt() throws IOException {
        var original = new Installation(State.EMPTY, null);
        Path first = original.verify(original.scheduler.create()).snapshot();
        String afterFirst = original.store();
        var restored = original.restore(Backup.read(first).asRestored());
        restored.run(2);
        Path second = restored.verify(restored.scheduler.create()).snapshot();
        String afterSecond = restored.store();

        var again = restored.restore(Backup.read(second).asRestored());
        again.run(6);

        assertThat(bucket.objects).containsKeys(afterFirst, afterSecond);
        assertThat(UnknownBlobs.find(again.node.log.state()).bytes()).isGreaterThanOrEqualTo(2);
    }

    @Test
    void aRecoveryKeepsTheBlobsOfItsLostCommands() throws IOException {
        var original = new Installation(State.EMPTY, null);
        original.run(1);
        State survivor = original.node.log.state();
        String lost = original.store();

        var recovered = original.restore(Transitions.recovered(survivor));
        recovered.run(6);
        assertThat(bucket.objects).containsKey(lost);

        var discarded = new UnknownBlobDiscard(recovered.node.context).answer(JsonNodeFactory.instance.objectNode());
        recovered.run(3);
        assertThat(discarded).hasToString("{\"count\":1,\"bytes\":1}");
        assertThat(bucket.objects.keySet()).as("only the marker").allMatch(id -> id.startsWith("owner-"));
    }

    @Test
    void aBackupOfThePreviousReleaseIsTreatedAlike() throws IOException {
        var original = new Installation(State.EMPTY, null);
        original.run(1);
        String later = original.store();
        State old = Transitions.apply(TestStates.at(FeatureLevel.MINIMUM), new BackupState.ClaimStore("old"), 0)
                .state();

        original.restore(old.asRestored()).run(8);

        assertThat(bucket.objects).containsKey(later);
    }

    @Test
    void anUnknownBlobThatOnlyOtherNodesHaveIsKept() throws IOException {
        var original = new Installation(State.EMPTY, null);
        Path snapshot = original.verify(original.scheduler.create()).snapshot();
        original.run(1);
        String later = original.store();
        byte[] content = bucket.objects.remove(later);
        silentPeers.add("n2");

        var restored = original.restore(Backup.read(snapshot).asRestored());
        restored.run(2);
        silentPeers.clear();
        peerBlobs.add(later);
        restored.run(2);
        bucket.objects.put(later, content);
        String garbage = restored.store();
        restored.used.clear();
        restored.run(16);

        assertThat(bucket.objects).containsKey(later).doesNotContainKey(garbage);
    }

    @Test
    void unknownContentIsExportedInPlainText() throws IOException {
        var original = new Installation(State.EMPTY, null);
        Path snapshot = original.verify(original.scheduler.create()).snapshot();
        byte[] object = new byte[5_000_001];
        new Random(1).nextBytes(object);
        String content = original.node
                .context
                .contents()
                .write(new ByteArrayInputStream(object))
                .id();
        String damaged = original.node
                        .context
                        .contents()
                        .write(new ByteArrayInputStream(new byte[10]))
                        .id() + "-0";
        bucket.objects.get(damaged)[0] ^= 1;
        String other = original.store();
        var restored = original.restore(Backup.read(snapshot).asRestored());
        restored.run(2);

        var archive = new ByteArrayOutputStream();
        new UnknownBlobExport(restored.node.context).open().writeTo(archive);

        var files = new TreeMap<String, byte[]>();
        var zip = new ZipInputStream(new ByteArrayInputStream(archive.toByteArray()));
        for (ZipEntry entry; (entry = zip.getNextEntry()) != null; ) {
            files.put(entry.getName(), zip.readAllBytes());
        }
        assertThat(files).containsOnlyKeys("files/" + content, "blobs/" + damaged, "blobs/" + other);
        assertThat(files.get("files/" + content)).isEqualTo(object);
        assertThat(new HeadroomReport(restored.node.context, List.of(), List::of).sharedWarnings())
                .singleElement()
                .asString()
                .contains("5 blobs (4.8 MiB)", "export-unknown");
    }

    @Test
    void aRestoredCopyDeletesNothingWhileTheOriginalRuns() throws IOException {
        var original = new Installation(State.EMPTY, null);
        Path snapshot = original.verify(original.scheduler.create()).snapshot();
        String live = original.store();
        var copy = new Installation(Backup.read(snapshot).asRestored(), null);
        for (int minute = 0; minute < 6; minute++) {
            copy.run(1);
            original.run(1);
        }
        assertThat(bucket.objects).containsKey(live);
    }

    @Test
    void aScheduledBackupThatFailsIsReportedAndRetried() throws IOException {
        var original = new Installation(State.EMPTY, Duration.ofMinutes(4));
        original.run(5);
        assertThat(bucket.list("backup-")).hasSize(2);

        bucket.beforePut = _ -> {
            throw new UncheckedIOException(new IOException("the bucket is full"));
        };
        original.run(4);
        assertThat(original.gauge("gantry_backup_failures_total")).isOne();
        assertThat(original.gauge("gantry_backup_age_seconds")).isEqualTo(240);
        ServiceEvents.Event event = original.events.getFirst();
        assertThat(event.detailType()).isEqualTo("Control Plane Backup Failed");
        assertThat(event.detail().get().path("reason").asString()).isEqualTo("the bucket is full");
        assertThat(original.node.log.state().get(BackupState.BACKUPS).size()).isEqualTo(2);

        bucket.beforePut = _ -> {};
        original.run(1);
        assertThat(original.gauge("gantry_backup_age_seconds")).isZero();
    }

    @Test
    @Fuzzing
    void everyDamageIsDetected() throws IOException {
        var original = new Installation(State.EMPTY, null);
        Manifest manifest = original.scheduler.create();
        var random = new Random(36);
        for (int round = 0; round < Fuzzer.rounds(30); round++) {
            String id = bucket.list("backup").get(random.nextInt(3));
            byte[] intact = bucket.objects.get(id);
            byte[] damaged = intact.clone();
            int at = random.nextInt(intact.length);
            damaged[at] ^= (byte) (1 + random.nextInt(255));
            bucket.objects.put(id, random.nextBoolean() ? damaged : Arrays.copyOf(intact, at));
            if (id.equals(manifest.id())) {
                assertThat(reader.list().corrupt()).containsOnlyKeys(id);
            } else {
                assertThatThrownBy(() -> original.verify(manifest)).hasMessageContaining(id + " is corrupt");
            }
            bucket.objects.put(id, intact);
        }
    }

    @Test
    void aLongStreamIsSplitIntoParts() throws IOException {
        byte[] content = new byte[3_500_000];
        new Random(36).nextBytes(content);
        var blobs = new BackupBlobs(bucket);
        List<String> parts = blobs.write(
                out -> out.write(content), () -> "part-" + bucket.objects.size(), BackupBlobs.Transform.NONE);
        assertThat(parts).hasSize(4);
        assertThat(blobs.read(parts, BackupBlobs.Transform.NONE).readAllBytes()).isEqualTo(content);
    }
}
