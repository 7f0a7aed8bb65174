package io.gantry.launcher.backup;

import io.gantry.common.config.Settings;
import io.gantry.control.admin.backup.BackupReader;
import io.gantry.control.admin.backup.LostWorkers;
import io.gantry.control.aws.blob.S3BlobStore;
import io.gantry.control.aws.crypto.EncryptionKey;
import io.gantry.control.aws.crypto.KeyFile;
import io.gantry.control.aws.crypto.Keyring;
import io.gantry.control.kernel.blob.DirectoryBlobStore;
import io.gantry.control.kernel.raft.Backup;
import io.gantry.launcher.local.HostFiles;
import io.gantry.launcher.local.Installation;
import io.gantry.launcher.local.Layout;
import io.gantry.launcher.local.LocalProcess;
import io.gantry.launcher.options.ShapeOptions;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.concurrent.Callable;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Option;
import tools.jackson.databind.json.JsonMapper;

/** Prepares new nodes to start from a backup. */
@Command(
        name = "restore",
        description = {
            "Restore a backup into new nodes.",
            "Verifies the backup, then prepares the local installation for \"gantry up\", or the nodes given with --data-dir. It never overwrites existing data, and only reads the object store."
        })
final class BackupRestoreCommand implements Callable<Integer> {
    @Mixin
    private final BackupSelection selection = new BackupSelection();

    @Mixin
    private final ShapeOptions shape = new ShapeOptions();

    @Option(
            names = "--data-dir",
            paramLabel = "DIRECTORY",
            description = "data directory of a new node, instead of the local installation; repeatable")
    private List<Path> directories = new ArrayList<>();

    @Option(
            names = "--allow-missing-blobs",
            description = "restore even if the store has lost data that the backup refers to")
    private boolean allowMissingBlobs;

    @Option(
            names = "--workers-lost",
            description =
                    "deregister the backup's workers and revoke their keys, so that services replace their tasks immediately; implied if the local installation was wiped")
    private boolean workersLost;

    @Override
    public Integer call() {
        selection.verify("The backup was not restored", this::restore);
        return 0;
    }

    private void restore(String id, BackupReader.Verified backup) throws IOException {
        if (!backup.missing().isEmpty()) {
            String missing = BackupSelection.describeMissing(backup);
            if (!allowMissingBlobs) {
                throw new IOException(missing + "; --allow-missing-blobs restores the rest");
            }
            System.err.println("Warning: " + missing);
        }
        // Read first: a new installation changes the default settings file.
        List<EncryptionKey> keys = selection.keys();
        S3BlobStore.Config external = selection.store().external();
        Path embedded = selection.store().directory();
        Layout layout = selection.store().layout();
        Backup.Summary restored = Backup.inspect(backup.snapshot());
        if (workersLost || (directories.isEmpty() && !Installation.exists(layout))) {
            LostWorkers.deregisterIn(backup.snapshot());
        }
        Installation local = null;
        List<Path> targets = directories;
        if (directories.isEmpty()) {
            local = shape.installation(layout, false);
            targets = local.controlPlane().stream().map(layout::data).toList();
        }
        DataDirectories.createParents(directories);
        Backup.restore(backup.snapshot(), targets);
        try {
            for (Path target : targets) {
                new Keyring(new KeyFile(target.resolve("secrets-key")), _ -> Keyring.Exchange.NONE).merge(keys);
                if (external == null) {
                    copyBlobs(embedded, target.resolve("blobs"));
                }
            }
        } finally {
            DataDirectories.restoreOwnership(targets);
        }
        if (local != null && external != null) {
            for (LocalProcess node : local.controlPlane()) {
                configureStore(layout.config(node), external);
            }
        }
        System.out.printf("%d node(s) will start from %s.%n", targets.size(), id);
        System.out.print(SnapshotSummary.text(restored));
        System.out.println("Make sure that no node of the former installation runs any more.");
        System.out.println(
                local == null
                        ? "Restore the same backup for the other nodes, give all the same object-store settings, and start them."
                        : "Now start it: gantry up");
    }

    private static void copyBlobs(Path from, Path to) throws IOException {
        var source = DirectoryBlobStore.forReading(from);
        var target = new DirectoryBlobStore(to, 0);
        var present = new HashSet<>(target.list(""));
        for (String id : source.list("")) {
            if (!present.contains(id)) {
                target.put(id, source.read(id));
            }
        }
    }

    /** Keeps a node from starting on an empty embedded store in a shell without the variables. */
    private static void configureStore(Path file, S3BlobStore.Config s3) throws IOException {
        S3BlobStore.Location location = s3.location();
        Map<String, String> values = new LinkedHashMap<>();
        values.put("object-store", location.endpoint() + "/" + location.bucket() + "/" + location.prefix());
        values.put("object-store-region", s3.region());
        values.put("object-store-access-key", s3.accessKey());
        values.put("object-store-secret-key", s3.secretKey());
        Settings present = Settings.of(file, Map.of());
        var text = new StringBuilder(Files.readString(file).stripTrailing()).append('\n');
        values.forEach((name, value) -> {
            if (!present.isSet(name.toUpperCase(Locale.ROOT).replace('-', '_'))) {
                text.append(name)
                        .append(": ")
                        .append(JsonMapper.shared().writeValueAsString(value))
                        .append('\n');
            }
        });
        HostFiles.write(file, text.toString(), HostFiles.PRIVATE);
    }
}
