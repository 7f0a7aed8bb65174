package io.gantry.launcher.backup;

import io.gantry.control.admin.backup.BackupReader;
import io.gantry.control.admin.backup.Manifest;
import io.gantry.launcher.text.Table;
import java.io.IOException;
import java.time.Instant;
import java.time.temporal.ChronoUnit;
import java.util.concurrent.Callable;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;

/** Lists the backups of an object store. */
@Command(
        name = "list",
        description = {
            "List the backups in the object store, oldest first.",
            "Needs no running node."
        })
final class BackupListCommand implements Callable<Integer> {
    @Mixin private final BackupStoreOptions store = new BackupStoreOptions();

    @Override
    public Integer call() {
        store.read("The backups cannot be listed", BackupListCommand::print);
        return 0;
    }

    private static void print(BackupReader reader) throws IOException {
        BackupReader.Listing listing = reader.list();
        var table = new Table("ID", "CREATED", "INSTALLATION", "SERVICES", "BYTES", "KEY");
        for (Manifest manifest : listing.manifests()) {
            table.row(
                    manifest.id(),
                    Instant.ofEpochMilli(manifest.backup().createdAtMillis())
                            .truncatedTo(ChronoUnit.SECONDS),
                    manifest.backup().installation(),
                    manifest.rows().getOrDefault("services", 0),
                    manifest.bytes(),
                    manifest.keyFingerprint());
        }
        System.out.print(table.isEmpty() ? "The store has no usable backup.\n" : table.toString());
        listing.corrupt().values().forEach(problem -> System.err.println("Warning: " + problem));
    }
}
