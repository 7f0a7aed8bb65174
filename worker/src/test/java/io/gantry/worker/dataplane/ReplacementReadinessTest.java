package io.gantry.worker.dataplane;

import static org.assertj.core.api.Assertions.assertThat;

import io.gantry.common.traffic.BalancerNodeReport;
import io.gantry.worker.dataplane.DataPlaneFiles.Desired;
import io.gantry.worker.dataplane.DataPlaneFiles.Status;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.attribute.FileTime;
import java.time.Instant;
import java.util.ArrayList;
import java.util.List;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;

/** Checks when the old process is retired. Shells stand in for the processes. */
@Timeout(60)
final class ReplacementReadinessTest {
    private static final String UNTIL_STOPPED =
            "echo $$ >\"$2/lock\"; echo; while [ -e \"$2/desired.json\" ]; do sleep 0.05; done";
    private static final BalancerNodeReport HEALTHY = new BalancerNodeReport("a", null, List.of());
    private static final BalancerNodeReport FAILED = new BalancerNodeReport("a", "not redirected", List.of());
    private static final BalancerNodeReport FAILED_IN_BOTH = new BalancerNodeReport("b", "port in use", List.of());
    private static final Instant LONG_AGO = Instant.parse("2020-01-01T00:00:00Z");

    private final List<Process> shells = new ArrayList<>();
    private DataPlaneProcess old;
    private DataPlaneProcess successor;
    private Replacement replacement;

    @BeforeEach
    void beginReplacement(@TempDir Path directory) throws Exception {
        old = new DataPlaneProcess(directory, "new.jar");
        successor = old.other();
        old.desire(1, List.of(), List.of());
        run(old, "old-build");
        report(old, HEALTHY, FAILED_IN_BOTH);
        replacement = new Replacement(old);
        replacement.reconcile();
    }

    @AfterEach
    void stopShells() {
        shells.forEach(Process::destroyForcibly);
    }

    private void run(DataPlaneProcess process, String build) throws IOException {
        String directory = process.files().directory().toString();
        Process shell =
                new ProcessBuilder("sh", "-c", UNTIL_STOPPED, build, DataPlaneMain.class.getName(), directory).start();
        shells.add(shell);
        assertThat(shell.inputReader().readLine()).isEmpty();
    }

    private static void report(DataPlaneProcess process, BalancerNodeReport... nodes) throws IOException {
        DataPlaneFiles.write(process.files().status(), new Status(List.of(nodes), List.of()));
    }

    private Desired oldAfterReconcile() throws Exception {
        replacement.reconcile();
        return DataPlaneFiles.read(old.files().desired(), Desired.class);
    }

    @Test
    void theOldProcessStaysCurrentUntilTheSuccessorServesItsHealthyNodes() throws Exception {
        run(successor, successor.build);
        report(successor, FAILED, FAILED_IN_BOTH);
        assertThat(oldAfterReconcile().retired()).isFalse();

        successor.desire(2, List.of(), List.of());
        assertThat(oldAfterReconcile().sequence()).isEqualTo(2);
        assertThat(replacement.reporting().status()).isEqualTo(old.files().status());

        report(successor, HEALTHY, FAILED_IN_BOTH);
        assertThat(oldAfterReconcile().retired()).isTrue();
        assertThat(replacement.reporting().status()).isEqualTo(successor.files().status());
    }

    @Test
    void aSuccessorThatFailsAtATasksServiceConnectIsNotReady() throws Exception {
        run(successor, successor.build);
        DataPlaneFiles.write(successor.files().status(), new Status(List.of(HEALTHY), List.of("task")));

        assertThat(oldAfterReconcile().retired()).isFalse();
    }

    @Test
    void theStatusOfASuccessorThatDoesNotRunIsIgnored() throws Exception {
        report(successor, HEALTHY);

        assertThat(oldAfterReconcile().retired()).isFalse();
        assertThat(replacement.reporting().status()).isEqualTo(old.files().status());
    }

    @Test
    void theDrainLimitCountsFromTheRetirement() throws Exception {
        Files.setLastModifiedTime(old.files().directory().resolve("current"), FileTime.from(LONG_AGO));
        run(successor, successor.build);
        report(successor, HEALTHY);

        assertThat(oldAfterReconcile().retired()).isTrue();
        assertThat(successor.files().currentSince()).isAfter(LONG_AGO);
    }

    @Test
    void aFailingSuccessorMakesWayForTheNextBuild() throws Exception {
        run(successor, "faulty-build");
        report(successor, FAILED);

        assertThat(oldAfterReconcile().retired()).isFalse();
        assertThat(successor.isRunning()).isFalse();
        assertThat(successor.files().desired()).exists();
        assertThat(old.isRunning()).isTrue();
    }
}
