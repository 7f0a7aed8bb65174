package io.gantry.launcher.backup;

import io.gantry.launcher.client.ApiClient;
import io.gantry.launcher.options.RemoteOptions;
import io.gantry.launcher.text.Failure;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.concurrent.Callable;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Parameters;
import tools.jackson.databind.node.JsonNodeFactory;

/** Saves the blobs that a restore or a recovery has left without rows. */
@Command(
        name = "export-unknown",
        description = {
            "Save the blobs that a restored control plane does not know.",
            "Writes a ZIP archive with the decrypted data of objects and image layers, which only its owner can read."
        })
final class ExportUnknownCommand implements Callable<Integer> {
    @Mixin
    private final RemoteOptions remote = new RemoteOptions();

    @Parameters(paramLabel = "FILE", description = "new file to write, such as unknown.zip")
    private Path file = Path.of("");

    @Override
    public Integer call() {
        Path target = file.toAbsolutePath().normalize();
        if (Files.exists(target)) {
            throw new Failure(target + " exists already; name another file.");
        }
        ApiClient api = remote.open().api();
        try {
            // A temporary file is private.
            Path partial = Files.createTempFile(
                    target.getParent(), target.getFileName().toString(), ".partial");
            try {
                api.download("export-unknown-blobs", JsonNodeFactory.instance.objectNode(), partial);
                Files.move(partial, target);
            } finally {
                Files.deleteIfExists(partial);
            }
        } catch (IOException failed) {
            throw new Failure("The blobs were not saved: " + failed.getMessage(), failed);
        }
        System.out.printf(
                "Saved %s. The blobs stay in the store until you run \"gantry backup discard-unknown\".%n", target);
        return 0;
    }
}
