package io.gantry.launcher.backup;

import io.gantry.control.kernel.raft.Backup;
import io.gantry.launcher.options.JsonOption;
import io.gantry.launcher.text.Failure;
import java.io.IOException;
import java.nio.file.Path;
import java.util.concurrent.Callable;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Parameters;

/** Looks at a snapshot. */
@Command(
        name = "inspect",
        mixinStandardHelpOptions = true,
        description = "Verify a snapshot and summarize its contents.")
final class SnapshotInspectCommand implements Callable<Integer> {
    @Mixin
    private final JsonOption json = new JsonOption();

    @Parameters(paramLabel = "FILE", description = "a saved snapshot, or one from a node's data directory")
    private Path file = Path.of("");

    @Override
    public Integer call() {
        try {
            var summary = Backup.inspect(file);
            if (json.print(() -> SnapshotSummary.json(summary))) {
                return 0;
            }
            System.out.println(file);
            System.out.print(SnapshotSummary.text(summary));
            return 0;
        } catch (IOException unsound) {
            throw new Failure("This snapshot cannot be used: %s".formatted(unsound.getMessage()), unsound);
        }
    }
}
