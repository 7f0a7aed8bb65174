package io.gantry.launcher.local;

import io.gantry.common.config.Settings;
import io.gantry.common.disk.PrivateDirectory;
import io.gantry.common.disk.WholeFile;
import io.gantry.launcher.client.ApiClient;
import io.gantry.launcher.client.Credentials;
import io.gantry.launcher.client.Remote;
import io.gantry.launcher.client.WorkerKeys;
import io.gantry.launcher.text.Failure;
import io.gantry.launcher.text.Progress;
import io.gantry.worker.journal.Journal;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.attribute.PosixFilePermissions;
import java.security.SecureRandom;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Objects;

/** Gives each worker of this machine a key of its own in place of the root key. */
final class WorkerIdentities {
    private static final String HEADER = "# Made by \"gantry up\".\n";

    private final Session session;
    private final Progress progress;
    private final Layout layout;

    WorkerIdentities(Session session, Progress progress) {
        this.session = session;
        this.progress = progress;
        layout = session.installation().layout();
    }

    /**
     * Creates the missing keys. A running worker that needs one is stopped, which its tasks survive.
     *
     * @return the workers that should run: all but the revoked ones
     */
    List<LocalProcess> provide() {
        List<LocalProcess> workers = session.installation().workerMembers();
        if (workers.isEmpty()) {
            return workers;
        }
        List<WorkerKeys.Key> known = new WorkerKeys(session.api()).list();
        var valid = new ArrayList<LocalProcess>();
        for (LocalProcess worker : workers) {
            if (provide(worker, known)) {
                valid.add(worker);
            }
        }
        return valid;
    }

    boolean isRevoked(LocalProcess worker) {
        Credentials own = Credentials.read(layout.workerCredentials(worker));
        return own != null
                && new WorkerKeys(session.api())
                        .list().stream()
                                .anyMatch(key -> key.revoked() && key.id().equals(own.accessKey()));
    }

    private boolean provide(LocalProcess worker, List<WorkerKeys.Key> known) {
        Settings settings = Settings.of(layout.config(worker), Map.of());
        Path own = layout.workerCredentials(worker);
        Path used = settings.path("CREDENTIALS_FILE", own);
        boolean root = session.installation().controlPlane().stream()
                .map(layout::credentials)
                .anyMatch(used::equals);
        if (settings.isSet("ACCESS_KEY_ID") || !(root || used.equals(own))) {
            return true;
        }
        Credentials present = Credentials.read(own);
        WorkerKeys.Key key = present == null
                ? null
                : known.stream()
                        .filter(each -> each.id().equals(present.accessKey()))
                        .findFirst()
                        .orElse(null);
        if (key != null && key.revoked()) {
            progress.done("%s was %s; to make it a new worker, run \"gantry kill %s\", delete %s and run \"gantry up\""
                    .formatted(worker.name(), key.status(), worker.name(), layout.data(worker)));
            return false;
        }
        // A key that the control plane does not know is older or newer than a restored snapshot.
        if (key == null && (present == null || isGenerated(own))) {
            WorkerEndpoints.stop(session.supervisor(), worker);
            write(own, create(worker, settings));
            session.installation().saveConfig(worker);
        }
        return true;
    }

    private static boolean isGenerated(Path file) {
        try {
            return Files.readString(file, StandardCharsets.ISO_8859_1).startsWith(HEADER);
        } catch (IOException failure) {
            throw new Failure("Cannot read %s: %s".formatted(file, failure), failure);
        }
    }

    private String create(LocalProcess worker, Settings settings) {
        String cluster = settings.text("CLUSTER", Installation.CLUSTER);
        Remote remote = session.remote().in(settings.text("REGION", session.region()));
        String instance =
                registeredArn(settings.path("DATA_DIR", layout.data(worker)).resolve("journal"), cluster);
        // The settings of these workers are the operator's, so they may name other accounts.
        var keys = new WorkerKeys(remote.api());
        try {
            return HEADER + keys.create(new WorkerKeys.Request(worker.name(), "", cluster, instance, true));
        } catch (ApiClient.RefusedException deregistered) {
            return HEADER + keys.create(new WorkerKeys.Request(worker.name(), "", cluster, "", true));
        }
    }

    private static String registeredArn(Path directory, String cluster) {
        if (!Files.exists(directory)) {
            return "";
        }
        try (Journal journal = Journal.open(directory, cluster, new SecureRandom())) {
            return Objects.requireNonNullElse(journal.identity().containerInstanceArn(), "");
        }
    }

    private static void write(Path file, String text) {
        try {
            PrivateDirectory.ensure(file.resolveSibling(""));
            WholeFile.write(file, text.getBytes(StandardCharsets.UTF_8));
            Files.setPosixFilePermissions(file, PosixFilePermissions.fromString("rw-------"));
        } catch (IOException failure) {
            throw new Failure("Cannot write %s: %s".formatted(file, failure), failure);
        }
    }
}
