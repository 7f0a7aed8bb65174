package io.gantry.worker.faults;

import static org.assertj.core.api.Assertions.assertThat;

import io.gantry.common.acs.AcsMessage.GantryFaultStatusMessage;
import io.gantry.common.fault.DesiredFault;
import io.gantry.common.fault.FaultSpec;
import io.gantry.common.fault.FaultStatus;
import io.gantry.common.fault.FaultStatus.State;
import io.gantry.common.time.Await;
import io.gantry.worker.core.LocalContainer;
import io.gantry.worker.core.LocalTask;
import io.gantry.worker.fence.BootTime;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.atomic.AtomicLong;
import java.util.stream.IntStream;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Runs the injector with a real journal, a clock that the test sets, and recorded effects. */
final class FaultInjectorTest implements FaultInjector.Host, FaultEffects, BootTime {
    private static final FaultSpec BLOCK = FaultSpec.of(new FaultSpec.PortBlock(true, true, 80));
    private static final FaultSpec KILL = FaultSpec.of(new FaultSpec.Kill("httpd", true));
    private static final DesiredFault LOSS =
            new DesiredFault("loss", null, FaultSpec.of(new FaultSpec.WorkerLoss()), 60_000);

    @TempDir
    Path directory;

    private final List<String> calls = new CopyOnWriteArrayList<>();
    private final Map<String, FaultStatus> reports = new ConcurrentHashMap<>();
    private final AtomicLong millis = new AtomicLong();
    private volatile CountDownLatch together = new CountDownLatch(0);
    private volatile boolean allowed = true;
    private volatile boolean off;
    private FaultInjector injector;

    @BeforeEach
    void restart() {
        if (injector != null) {
            injector.close();
        }
        reports.clear();
        injector = new FaultInjector(new FaultJournal(directory, this), _ -> this, this);
        injector.start();
    }

    @AfterEach
    void close() {
        injector.close();
    }

    private void order(String id, FaultSpec spec, long remaining) {
        injector.update(List.of(new DesiredFault(id, "task", spec, remaining)));
    }

    private String await(String id, State state) {
        Await.THREADS.until(
                id + " " + state,
                () -> reports.containsKey(id) && reports.get(id).state() == state);
        return reports.get(id).reason();
    }

    @Test
    void aRestartInjectsAgainAndKeepsTheDeadline() {
        order("a", BLOCK, 10_000);
        await("a", State.ACTIVE);
        millis.set(4_000);
        restart();
        order("a", BLOCK, 10_000);
        Await.THREADS.until("the second injection", () -> calls.size() == 2);
        millis.set(10_000);
        await("a", State.ENDED);
        assertThat(calls).containsExactly("inject a until 10000", "inject a until 10000", "heal a");
    }

    @Test
    void whatEndedWhileTheWorkerWasDownIsHealedWithoutAMessage() {
        order("a", BLOCK, 10_000);
        await("a", State.ACTIVE);
        injector.close();
        millis.set(11_000);
        restart();
        await("a", State.ENDED);
        assertThat(calls).containsExactly("inject a until 10000", "heal a");
    }

    @Test
    void aFaultThatIsNoLongerListedIsHealedAndForgotten() {
        order("a", BLOCK, 10_000);
        await("a", State.ACTIVE);
        injector.update(List.of());
        Await.THREADS.until(
                "an empty journal",
                () -> new FaultJournal(directory, this).read().isEmpty());
        assertThat(calls).endsWith("heal a");
    }

    @Test
    void aKillIsNotRepeated() {
        order("done", KILL, 30_000);
        await("done", State.ENDED);
        restart();
        order("done", KILL, 30_000);
        await("done", State.ENDED);

        together = new CountDownLatch(2);
        order("torn", KILL, 30_000);
        Await.THREADS.until("the signal", () -> calls.size() == 2);
        restart();
        order("torn", KILL, 30_000);
        assertThat(await("torn", State.FAILED)).contains("restarted");
        assertThat(calls).containsExactly("inject done until 30000", "inject torn until 30000");
    }

    @Test
    void faultsAreInjectedConcurrently() {
        together = new CountDownLatch(20);
        List<DesiredFault> all = IntStream.range(0, 50)
                .mapToObj(i -> new DesiredFault("f" + i, "task", BLOCK, 10_000))
                .toList();
        injector.update(all);
        all.forEach(fault -> await(fault.id(), State.ACTIVE));
        assertThat(calls).hasSize(50);
    }

    @Test
    void whatIsNotInjectedSaysWhy() {
        injector.update(List.of(
                new DesiredFault("late", "task", BLOCK, 0),
                new DesiredFault("gone", "unknown", BLOCK, 10_000),
                new DesiredFault("broken", "task", BLOCK, 10_000)));
        assertThat(await("late", State.MISSED)).contains("ended before");
        assertThat(await("gone", State.MISSED)).contains("not running");
        assertThat(await("broken", State.FAILED)).isEqualTo("No such module.");
        assertThat(calls).contains("heal broken").doesNotContain("inject late until 0", "inject gone until 10000");
    }

    @Test
    void nothingIsInjectedThatCannotBeJournaled() throws IOException {
        Files.createDirectory(directory.resolve("faults.json.new"));
        order("a", KILL, 10_000);
        assertThat(await("a", State.FAILED)).contains("journal");
        assertThat(calls).isEmpty();
    }

    @Test
    void aLossIsReportedFirstAndLastsUntilItIsCancelled() throws Exception {
        injector.update(List.of(LOSS));
        Await.THREADS.until("the loss", () -> off);
        injector.close();
        var loss = new WorkerLoss(new FaultJournal(directory, this));
        assertThat(loss.isActive()).isTrue();
        loss.await("loss"::equals);
        assertThat(loss.isActive()).isFalse();
        restart();
        await("loss", State.ENDED);
        assertThat(calls).containsExactly("power off after ACTIVE", "heal loss");
    }

    @Test
    void theWorkerEnforcesItsSetting() {
        allowed = false;
        injector.update(List.of(LOSS));
        assertThat(await("loss", State.FAILED)).contains("allow-worker-faults");
        assertThat(calls).isEmpty();
        assertThat(off).isFalse();
    }

    @Override
    public boolean inject(Fault fault, LocalTask task) throws IOException, InterruptedException {
        calls.add("inject " + fault.id() + " until " + fault.deadline());
        together.countDown();
        together.await();
        if (fault.id().equals("broken")) {
            throw new IOException("No such module.");
        }
        return true;
    }

    @Override
    public void heal(Fault fault, LocalTask task) {
        calls.add("heal " + fault.id());
    }

    @Override
    public LocalTask task(String arn) {
        var run = new LocalContainer.Run("id", null, true, null, null, 0);
        var container = new LocalContainer(null, LocalContainer.Phase.RUNNING, run, null, null, null, null, null);
        return arn.equals("task") ? new LocalTask(null, false, null, List.of(container), null, null, false) : null;
    }

    @Override
    public void report(GantryFaultStatusMessage status) {
        status.faults().forEach(each -> reports.put(each.id(), each));
    }

    @Override
    public boolean allowsWorkerFaults() {
        return allowed;
    }

    @Override
    public void powerOff() {
        calls.add("power off after " + reports.get("loss").state());
    }

    @Override
    public void poweredOff() {
        off = true;
    }

    @Override
    public long centis() {
        return millis.get() / 10;
    }

    @Override
    public String boot() {
        return "boot";
    }
}
