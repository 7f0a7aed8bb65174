package io.gantry.launcher.backup;

import io.gantry.control.kernel.raft.Backup;
import io.gantry.launcher.text.Failure;
import java.io.IOException;
import java.nio.file.Path;
import java.util.concurrent.Callable;
import picocli.CommandLine.Command;
import picocli.CommandLine.Parameters;

/** Looks at a snapshot. */
@Command(
        name = "inspect",
        mixinStandardHelpOptions = true,
        description = "Verify a snapshot and summarize its contents.")
final class SnapshotInspectCommand implements Callable<Integer> {

    @Parameters(
            paramLabel = "FILE",
            description = "a saved snapshot, or one from a node's data directory")
    private Path file = Path.of("");

    @Override
    public Integer call() {
        try {
            System.out.println(file);
            System.out.print(SnapshotSummary.text(Backup.inspect(file)));
            return 0;
        } catch (IOException unsound) {
            throw new Failure(
                    "This snapshot cannot be used: %s".formatted(unsound.getMessage()), unsound);
        }
    }
}
