package io.gantry.launcher.backup;

import io.gantry.control.admin.backup.BackupReader;
import io.gantry.control.admin.backup.Manifest;
import io.gantry.launcher.options.JsonOption;
import io.gantry.launcher.text.JsonText;
import io.gantry.launcher.text.Table;
import java.io.IOException;
import java.time.Instant;
import java.time.temporal.ChronoUnit;
import java.util.Map;
import java.util.concurrent.Callable;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import tools.jackson.databind.node.ObjectNode;

/** Lists the backups of an object store. */
@Command(
        name = "list",
        description = {"List the backups in the object store, oldest first.", "Needs no running node."})
final class BackupListCommand implements Callable<Integer> {
    @Mixin
    private final JsonOption json = new JsonOption();

    @Mixin
    private final BackupStoreOptions store = new BackupStoreOptions();

    @Override
    public Integer call() {
        store.read("The backups cannot be listed", this::print);
        return 0;
    }

    private void print(BackupReader reader) throws IOException {
        BackupReader.Listing listing = reader.list();
        var table = new Table("ID", "CREATED", "INSTALLATION", "SERVICES", "BYTES", "KEY");
        for (Manifest manifest : listing.manifests()) {
            table.row(
                    manifest.id(),
                    Instant.ofEpochMilli(manifest.backup().createdAtMillis()).truncatedTo(ChronoUnit.SECONDS),
                    manifest.backup().installation(),
                    manifest.rows().getOrDefault("services", 0),
                    manifest.bytes(),
                    manifest.keyFingerprint());
        }
        if (!json.print(() ->
                listing.manifests().stream().map(BackupListCommand::toJson).toList())) {
            System.out.print(table.isEmpty() ? "The store has no usable backup.\n" : table.toString());
        }
        listing.corrupt().values().forEach(problem -> System.err.println("Warning: " + problem));
    }

    private static ObjectNode toJson(Manifest manifest) {
        return JsonText.object(Map.of(
                "id",
                manifest.id(),
                "createdAtMillis",
                manifest.backup().createdAtMillis(),
                "installation",
                manifest.backup().installation(),
                "rows",
                manifest.rows(),
                "bytes",
                manifest.bytes(),
                "sha256",
                manifest.sha256(),
                "keyFingerprint",
                manifest.keyFingerprint()));
    }
}
