package io.gantry.launcher.backup;

import io.gantry.common.config.Settings;
import io.gantry.control.admin.backup.BackupReader;
import io.gantry.control.admin.backup.BackupScheduler;
import io.gantry.control.aws.blob.S3BlobStore;
import io.gantry.control.aws.crypto.KeyUnavailableException;
import io.gantry.control.config.ControlPlaneConfig;
import io.gantry.control.kernel.blob.DirectoryBlobStore;
import io.gantry.launcher.local.HostFiles;
import io.gantry.launcher.local.Installation;
import io.gantry.launcher.local.Layout;
import io.gantry.launcher.local.LocalProcess;
import io.gantry.launcher.local.NodeSettings;
import io.gantry.launcher.options.HomeOption;
import io.gantry.launcher.text.Failure;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.HashMap;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Option;

/** Which object store holds the backups. */
final class BackupStoreOptions {
    @Mixin
    private final HomeOption home = new HomeOption();

    @Option(
            names = "--config",
            paramLabel = "FILE",
            description =
                    "node configuration that names the object store; GANTRY_OBJECT_STORE* variables override it (default: that of the first local node)")
    private @Nullable Path file;

    @Option(
            names = "--blobs",
            paramLabel = "DIRECTORY",
            description = "read the embedded store from this copy of a node's blobs directory")
    private @Nullable Path blobs;

    /** Work on the store. */
    interface Work {
        void run(BackupReader reader) throws IOException;
    }

    Layout layout() {
        return home.layout();
    }

    private @Nullable Path settingsFile() {
        if (file != null) {
            return file;
        }
        if (Installation.exists(layout())) {
            return layout().config(Installation.open(layout()).controlPlane().getFirst());
        }
        Path installed = new HostFiles(Path.of("/")).config(LocalProcess.Kind.CONTROL_PLANE);
        return Files.exists(installed) ? installed : null;
    }

    /** The node's settings. Without a data directory among them, that is this machine's home. */
    ControlPlaneConfig config() {
        var environment = new HashMap<>(System.getenv());
        if (!Settings.of(settingsFile(), environment).isSet("DATA_DIR")) {
            environment.put("GANTRY_DATA_DIR", layout().home().toString());
        }
        return NodeSettings.read(Settings.of(settingsFile(), environment));
    }

    /** Null for the embedded store. */
    S3BlobStore.@Nullable Config external() {
        return blobs == null ? config().storage().s3() : null;
    }

    /** The directory of the embedded store. */
    Path directory() {
        return blobs == null ? config().dataDirectory().resolve("blobs") : blobs;
    }

    /** Opens the store, and explains a failure after {@code consequence}. */
    void read(String consequence, Work work) {
        S3BlobStore.Config s3 = external();
        try {
            if (s3 != null) {
                try (var store = new S3BlobStore(s3)) {
                    work.run(new BackupReader(store));
                }
            } else if (Files.isDirectory(directory())) {
                work.run(new BackupReader(DirectoryBlobStore.forReading(directory())));
            } else {
                throw new IOException(
                        "there is no object store; set GANTRY_OBJECT_STORE and its keys, or use --config or --blobs");
            }
        } catch (IOException | KeyUnavailableException failed) {
            throw new Failure(consequence + ": " + BackupScheduler.describe(failed), failed);
        }
    }
}
