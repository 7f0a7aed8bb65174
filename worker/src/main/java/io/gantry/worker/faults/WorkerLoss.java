package io.gantry.worker.faults;

import io.gantry.worker.fence.BootTime;
import java.io.IOException;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.OptionalLong;
import java.util.function.Predicate;

/** Waits for the end of a journaled loss of the whole worker. No {@link FaultInjector} runs meanwhile. */
public final class WorkerLoss {
    private static final long POLL_MILLIS = 1_000;

    private final FaultJournal journal;

    public WorkerLoss(Path dataDirectory) {
        this(new FaultJournal(dataDirectory, BootTime.ofMachine()));
    }

    WorkerLoss(FaultJournal journal) {
        this.journal = journal;
    }

    /** Whether the worker is to be silent now. */
    public boolean isActive() {
        return journal.read().stream().anyMatch(this::isDue);
    }

    private boolean isDue(Fault fault) {
        return fault.spec().workerLoss() != null && fault.isActive() && journal.now() < fault.deadline();
    }

    /**
     * Returns at the deadline, or when the loss is cancelled. The next injector reports its end.
     *
     * @param cancelled takes a fault's id, and may block for a second
     */
    public void await(Predicate<String> cancelled) throws IOException, InterruptedException {
        var faults = new ArrayList<>(journal.read());
        while (true) {
            long next = journal.now() + POLL_MILLIS;
            faults.replaceAll(fault -> isDue(fault) && cancelled.test(fault.id()) ? fault.endingBy(0) : fault);
            OptionalLong end = faults.stream()
                    .filter(this::isDue)
                    .mapToLong(Fault::deadline)
                    .max();
            if (end.isEmpty()) {
                journal.write(faults);
                return;
            }
            Thread.sleep(Math.max(1, Math.min(next, end.getAsLong()) - journal.now()));
        }
    }
}
