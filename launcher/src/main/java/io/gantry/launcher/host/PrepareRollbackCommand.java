package io.gantry.launcher.host;

import io.gantry.common.disk.DirectoryLock;
import io.gantry.common.disk.DiskException;
import io.gantry.launcher.local.HostFiles;
import io.gantry.launcher.local.LocalProcess.Kind;
import io.gantry.launcher.local.NodeSettings;
import io.gantry.launcher.text.Failure;
import io.gantry.worker.dataplane.DataPlaneProcess;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.concurrent.Callable;
import picocli.CommandLine.Command;
import picocli.CommandLine.Option;

/** Makes the data directory of a stopped worker usable by an earlier release. */
@Command(
        name = "prepare-rollback",
        description = {
            "Prepare a stopped worker for an earlier release.",
            "Its tasks keep running. Its load balancers, DNS and Service Connect do not serve until the earlier release has started."
        })
public final class PrepareRollbackCommand implements Callable<Integer> {
    @Option(
            names = "--config",
            paramLabel = "FILE",
            description = "the worker's configuration file (default: ${DEFAULT-VALUE})")
    private Path config = new HostFiles(Path.of("/")).config(Kind.WORKER);

    @Override
    public Integer call() throws InterruptedException {
        try {
            Path data = NodeSettings.readWorker(config).dataDirectory();
            if (Files.notExists(data.resolve("journal"))) {
                throw new Failure("No worker has run in %s.".formatted(data));
            }

            try (var _ = DirectoryLock.take(data.resolve("journal"), "worker")) {
                new DataPlaneProcess(data).prepareRollback();
            }
            System.out.printf("The worker in %s is ready for the earlier release. Install that, and start it.%n", data);
            return 0;
        } catch (DiskException locked) {
            throw new Failure("The worker still runs. Stop it first: systemctl stop gantry-worker", locked);
        } catch (IOException failed) {
            throw new Failure(
                    "Cannot prepare the rollback. Run this as the worker's user. The cause: " + failed, failed);
        }
    }
}
