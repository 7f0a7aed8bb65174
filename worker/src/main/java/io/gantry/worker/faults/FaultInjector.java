package io.gantry.worker.faults;

import io.gantry.common.acs.AcsMessage.GantryFaultStatusMessage;
import io.gantry.common.fault.DesiredFault;
import io.gantry.common.fault.FaultStatus;
import io.gantry.common.fault.FaultStatus.State;
import io.gantry.common.time.LoopThread;
import io.gantry.worker.core.LocalTask;
import io.gantry.worker.faults.FaultPlan.Inputs;
import io.gantry.worker.faults.FaultPlan.Step;
import io.gantry.worker.fence.BootTime;
import java.io.IOException;
import java.nio.file.Path;
import java.time.Duration;
import java.util.HashMap;
import java.util.HashSet;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import java.util.concurrent.LinkedBlockingQueue;
import java.util.concurrent.ThreadPoolExecutor;
import java.util.concurrent.TimeUnit;
import java.util.function.Function;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** Reconciles the worker to the faults that the control plane lists, and reports them. Thread-safe. */
public final class FaultInjector implements AutoCloseable {
    private static final Logger log = LoggerFactory.getLogger(FaultInjector.class);
    private static final Duration INTERVAL = Duration.ofMillis(200);
    private static final long REPORT_INTERVAL_MILLIS = 5_000;
    private static final int MAX_CONCURRENT_STEPS = 32;

    /** How long an exit takes to reach the worker's state, and a report to leave the worker. */
    private static final Duration SETTLE_TIME = Duration.ofMillis(300);

    /** The rest of the worker. Its methods are called from any thread. */
    public interface Host {
        @Nullable LocalTask task(String arn);

        void report(GantryFaultStatusMessage status);

        boolean allowsWorkerFaults();

        /** Ends the session, and kills the containers and the data plane. Blocks. */
        void powerOff() throws IOException, InterruptedException;

        /** Follows {@link #powerOff}, once its result is journaled. Returns at once. */
        void poweredOff();
    }

    private final FaultJournal journal;
    private final FaultEffects effects;
    private final Host host;
    private final LoopThread loop = new LoopThread("faults");

    /** Platform threads, because the steps wait for programs and enter namespaces. */
    private final ThreadPoolExecutor steps = new ThreadPoolExecutor(
            MAX_CONCURRENT_STEPS,
            MAX_CONCURRENT_STEPS,
            10,
            TimeUnit.SECONDS,
            new LinkedBlockingQueue<>(),
            Thread.ofPlatform().daemon().name("fault-", 0).factory());

    // The loop owns the fields below.
    private final Map<String, Fault> faults = new LinkedHashMap<>();
    private final Map<String, Inputs> injected = new HashMap<>();
    private final Set<String> busy = new HashSet<>();
    private List<Fault> journaled = List.of();
    private List<FaultStatus> reported = List.of();
    private long reportDue;
    private boolean scheduled;
    private boolean poweredOff;

    public FaultInjector(Path dataDirectory, TaskAccess access, Host host) {
        this(
                new FaultJournal(dataDirectory, BootTime.ofMachine()),
                journal -> new TaskFaults(access, dataDirectory.toAbsolutePath().resolve("stressors"), journal::now),
                host);
    }

    FaultInjector(FaultJournal journal, Function<FaultJournal, FaultEffects> effects, Host host) {
        this.journal = journal;
        this.effects = effects.apply(journal);
        this.host = host;
        steps.allowCoreThreadTimeOut(true);
    }

    /** Resumes the faults of an earlier process. Call it before {@link #update}. */
    public void start() {
        loop.run(() -> {
            journaled = journal.read();
            journaled.forEach(fault -> faults.put(fault.id(), fault));
            reconcile();
        });
    }

    /** Takes all faults of the worker; returns at once. */
    public void update(List<DesiredFault> desired) {
        long received = journal.now();
        loop.run(() -> {
            faults.putAll(FaultPlan.merge(faults.values(), desired, received));
            reportDue = 0;
            reconcile();
        });
    }

    private void reconcile() {
        if (!scheduled && !faults.isEmpty()) {
            scheduled = true;
            loop.after(INTERVAL, () -> {
                scheduled = false;
                reconcile();
            });
        }
        faults.values().removeIf(fault -> fault.isOver() && !fault.listed());
        injected.keySet().retainAll(faults.keySet());
        save();
        if (poweredOff) {
            host.poweredOff();
            return;
        }
        long now = journal.now();
        for (Fault fault : faults.values()) {
            LocalTask task = taskOf(fault);
            Step step = FaultPlan.next(fault, task, injected.get(fault.id()), now);
            if (step != Step.NONE && busy.add(fault.id())) {
                injected.put(fault.id(), Inputs.of(fault, task));
                steps.execute(() -> run(step, fault, task));
            }
        }
        List<FaultStatus> statuses = faults.values().stream()
                .filter(Fault::listed)
                .flatMap(fault -> Stream.ofNullable(fault.status()))
                .toList();
        if (!statuses.isEmpty() && (now >= reportDue || !statuses.equals(reported))) {
            host.report(new GantryFaultStatusMessage(statuses));
            reportDue = now + REPORT_INTERVAL_MILLIS;
        }
        reported = statuses;
    }

    /** A fault is injected only once it is journaled. */
    private void save() {
        List<Fault> current = List.copyOf(faults.values());
        if (current.equals(journaled)) {
            return;
        }
        try {
            journal.write(current);
            journaled = current;
        } catch (IOException failure) {
            faults.replaceAll((id, fault) -> fault.status() == null && !busy.contains(id)
                    ? fault.with(State.FAILED, "The worker cannot write its journal: " + failure.getMessage())
                    : fault);
        }
    }

    private @Nullable LocalTask taskOf(Fault fault) {
        return fault.taskArn() == null ? null : host.task(fault.taskArn());
    }

    private void run(Step step, Fault fault, @Nullable LocalTask task) {
        Fault result;
        try {
            result = step == Step.HEAL ? heal(fault, task) : task == null ? lose(fault) : inject(fault, task);
        } catch (IOException | RuntimeException failure) {
            result = fault.with(State.FAILED, Objects.requireNonNullElse(failure.getMessage(), failure.toString()));
        } catch (InterruptedException closed) {
            return;
        }
        FaultStatus status = Objects.requireNonNull(result.status());
        if (!status.equals(fault.status())) {
            log.atInfo()
                    .addKeyValue("fault", fault.id())
                    .addKeyValue("state", status.state())
                    .addKeyValue("reason", status.reason())
                    .log("fault changed");
        }
        boolean off = step == Step.INJECT && fault.spec().workerLoss() != null && host.allowsWorkerFaults();
        loop.run(() -> {
            // The next round journals and reports all results at once.
            faults.computeIfPresent(fault.id(), (_, current) -> current.with(status));
            busy.remove(fault.id());
            poweredOff |= off;
        });
    }

    private Fault inject(Fault fault, LocalTask task) throws IOException, InterruptedException {
        try {
            return FaultPlan.injected(fault, effects.inject(fault, task));
        } catch (IOException | RuntimeException failure) {
            Thread.sleep(SETTLE_TIME);
            if (!Inputs.of(fault, task).equals(Inputs.of(fault, taskOf(fault)))) {
                // The container has exited meanwhile.
                return FaultPlan.injected(fault, false);
            }
            effects.heal(fault, task);
            throw failure;
        }
    }

    /** A fault that cannot be healed stays active, so the next round tries again. */
    private Fault heal(Fault fault, @Nullable LocalTask task) throws InterruptedException {
        try {
            effects.heal(fault, task);
        } catch (IOException | RuntimeException failure) {
            log.atWarn()
                    .addKeyValue("fault", fault.id())
                    .addKeyValue("error", failure.getMessage())
                    .log("fault not healed");
            // Once it has expired it has no effect, whatever is left of it.
            if (fault.isActive() && journal.now() < fault.expiry()) {
                Thread.sleep(SETTLE_TIME);
                return fault;
            }
        }
        return FaultPlan.healed(fault, journal.now());
    }

    private Fault lose(Fault fault) throws IOException, InterruptedException {
        if (fault.spec().workerLoss() == null) {
            throw new IOException("The worker does not know this kind of fault; upgrade it.");
        }
        if (!host.allowsWorkerFaults()) {
            throw new IOException("The worker's setting allow-worker-faults is false.");
        }
        Fault active = fault.with(State.ACTIVE, null);
        host.report(new GantryFaultStatusMessage(List.of(Objects.requireNonNull(active.status()))));
        Thread.sleep(SETTLE_TIME);
        host.powerOff();
        return active;
    }

    /** The faults stay in effect until their deadlines. */
    @Override
    public void close() {
        loop.close();
        steps.shutdownNow();
    }
}
