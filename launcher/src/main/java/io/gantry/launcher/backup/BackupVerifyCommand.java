package io.gantry.launcher.backup;

import io.gantry.control.admin.backup.BackupReader;
import io.gantry.control.kernel.raft.Backup;
import io.gantry.launcher.options.JsonOption;
import java.io.IOException;
import java.util.concurrent.Callable;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;

/** Checks that a backup can be restored. */
@Command(
        name = "verify",
        description = {
            "Check that a backup can be restored.",
            "Restores it into a temporary directory, compares it with its manifest, and checks that the store has every blob that it refers to. Needs no running node."
        })
final class BackupVerifyCommand implements Callable<Integer> {
    @Mixin
    private final JsonOption json = new JsonOption();

    @Mixin
    private final BackupSelection selection = new BackupSelection();

    @Override
    public Integer call() {
        selection.verify("The backup failed verification", this::report);
        return 0;
    }

    private void report(String id, BackupReader.Verified backup) throws IOException {
        if (!backup.missing().isEmpty()) {
            throw new IOException(BackupSelection.describeMissing(backup));
        }
        var summary = Backup.inspect(backup.snapshot());
        if (json.print(() -> SnapshotSummary.json(summary).put("id", id).put("blobs", backup.references()))) {
            return;
        }
        System.out.printf("%s is intact, and the store has all %d blobs that it refers to.%n", id, backup.references());
        System.out.print(SnapshotSummary.text(summary));
    }
}
