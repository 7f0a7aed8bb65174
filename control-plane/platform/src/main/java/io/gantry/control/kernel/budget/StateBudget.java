package io.gantry.control.kernel.budget;

import io.gantry.control.kernel.log.CommandLog;
import io.gantry.control.kernel.log.LogUnavailable;
import io.gantry.control.kernel.state.Command;
import io.gantry.control.kernel.state.Deadline;
import io.gantry.control.kernel.state.FairShare;
import io.gantry.control.kernel.state.Reply;
import io.gantry.control.kernel.state.State;
import io.gantry.control.kernel.state.Transitions;
import java.lang.management.ManagementFactory;
import java.lang.management.MemoryPoolMXBean;
import java.lang.management.MemoryUsage;
import java.time.Duration;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.locks.ReentrantLock;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/**
 * A log that stops the state from outgrowing the heap. Above the budget it applies each command to a copy of the state
 * and looks at the difference, so it needs no knowledge of any command.
 */
public final class StateBudget implements CommandLog {
    /** Rows that any command may add, and that expire by themselves. */
    private static final Set<String> EXPIRING = Set.of(Deadline.TABLE.name(), "calls", "tokens");

    /** A delete or stop writes a status, a time and a reason into the rows that it changes. */
    private static final int MAX_GROWTH_PER_ROW_BYTES = 2 << 10;

    private static final double TASK_OUTPUT_FACTOR = 1.25;
    private static final double CONTROLLER_FACTOR = 1.5;
    private static final double MAX_LIVE_HEAP_SHARE = 0.65;
    private static final Duration MEASURE_INTERVAL = Duration.ofSeconds(1);

    /** An account with this much room cannot use it up before the estimate is renewed. */
    private static final long AMPLE_ROOM_BYTES = 24 << 20;

    private static final long MAX_ESTIMATE_AGE_NANOS = Duration.ofMillis(100).toNanos();

    private final CommandLog log;
    private final Supplier<State> state;
    private final long maxBytes;
    private final Set<String> taskOutput;
    private final ReentrantLock measuring = new ReentrantLock();
    private State measured = State.EMPTY;
    private volatile long usedBytes;
    private volatile long measuredAtNanos = System.nanoTime() - MAX_ESTIMATE_AGE_NANOS;
    private final Map<String, Long> bytesByAccount = new ConcurrentHashMap<>();

    /**
     * Wraps a log.
     *
     * @param taskOutput the tables that running tasks write to, which may exceed the budget a little
     */
    public StateBudget(CommandLog log, Supplier<State> state, long maxBytes, Set<String> taskOutput) {
        this.log = log;
        this.state = state;
        this.maxBytes = maxBytes;
        this.taskOutput = Set.copyOf(taskOutput);
    }

    /** Measures periodically until the result is closed, for changes that no request makes. */
    public AutoCloseable startMeasuring() {
        Thread thread = Thread.ofVirtual().name("state-budget").start(() -> {
            try {
                while (true) {
                    measure();
                    Thread.sleep(MEASURE_INTERVAL);
                }
            } catch (InterruptedException closed) {
                Thread.currentThread().interrupt();
            }
        });
        return thread::interrupt;
    }

    /** Updates and returns the estimated heap of the state. */
    public long measure() {
        measuring.lock();
        try {
            State now = state.get();
            var growth = new Growth(measured, now);
            growth.bytesByAccount().forEach((account, added) -> bytesByAccount.merge(account, added, Long::sum));
            long bytes = usedBytes + growth.bytes();
            measured = now;
            usedBytes = bytes;
            measuredAtNanos = System.nanoTime();
            return bytes;
        } finally {
            measuring.unlock();
        }
    }

    @Override
    public Reply.@Nullable Rejected admit(Command command) {
        if (hasAmpleRoom(command)) {
            return null;
        }
        long used;
        measuring.lock();
        try {
            // Another request may have measured while this one waited.
            used = hasAmpleRoom(command) ? usedBytes : measure();
        } finally {
            measuring.unlock();
        }
        if (fits(command, used, 1)) {
            return null;
        }
        Growth growth = growthOf(command);
        boolean creates = growth.grownTables().stream()
                .anyMatch(table -> !EXPIRING.contains(table)
                        && !(taskOutput.contains(table) && fits(command, used, TASK_OUTPUT_FACTOR)));
        return creates || growth.bytes() > growth.changedRows() * MAX_GROWTH_PER_ROW_BYTES
                ? new Reply.Rejected(
                        "ServiceQuotaExceededException",
                        used > maxBytes
                                ? message()
                                : FairShare.exceeded(
                                        accountOf(command), "the state-budget of %d KiB".formatted(maxBytes >> 10)))
                : null;
    }

    private boolean hasAmpleRoom(Command command) {
        return System.nanoTime() - measuredAtNanos < MAX_ESTIMATE_AGE_NANOS
                && new FairShare(maxBytes, state.get().accounts()).room(accountOf(command), bytesByAccount)
                        > AMPLE_ROOM_BYTES;
    }

    /** Whether a command's account is within its share of a multiple of the budget. */
    private boolean fits(Command command, long used, double factor) {
        var share = new FairShare((long) (maxBytes * factor), state.get().accounts());
        return !share.isContended(used)
                || isBelowReserve(command)
                || share.room(accountOf(command), bytesByAccount) >= 0;
    }

    /** A reserve is also usable above the budget, which the tasks of another account can exceed. */
    private boolean isBelowReserve(Command command) {
        return new FairShare(maxBytes, state.get().accounts()).isBelowReserve(accountOf(command), bytesByAccount);
    }

    private String accountOf(Command command) {
        return switch (command) {
            case Command.Within within -> within.namespace().account();
            case Command.Idempotent call -> accountOf(call.command());
            default -> Growth.homeAccount(state.get());
        };
    }

    /** Controllers go on above the budget, until the heap itself is at risk. */
    @Override
    public CompletableFuture<Committed> submit(Command command) {
        if (usedBytes > maxBytes * CONTROLLER_FACTOR
                && isHeapNearlyFull()
                && !isTick(command)
                && !isBelowReserve(command)
                && !EXPIRING.containsAll(growthOf(command).grownTables())) {
            return CompletableFuture.failedFuture(new LogUnavailable(message()));
        }
        return log.submit(command);
    }

    /** The estimate counts shared objects repeatedly, so it alone does not stop running services. */
    private static boolean isHeapNearlyFull() {
        long live = 0;
        for (MemoryPoolMXBean pool : ManagementFactory.getMemoryPoolMXBeans()) {
            MemoryUsage afterCollection = pool.getCollectionUsage();
            live += afterCollection == null ? 0 : afterCollection.getUsed();
        }
        return live > Runtime.getRuntime().maxMemory() * MAX_LIVE_HEAP_SHARE;
    }

    /** Deadlines free rows, so they always run. */
    private static boolean isTick(Command command) {
        return (command instanceof Command.Within within ? within.command() : command) instanceof Command.Tick;
    }

    private Growth growthOf(Command command) {
        State before = state.get();
        return new Growth(
                before, Transitions.apply(before, command, before.nowMillis()).state());
    }

    private String message() {
        return "The stored resources take %d KiB, and this node's state-budget is %d KiB. Delete resources, or raise the heap or state-budget."
                .formatted(usedBytes >> 10, maxBytes >> 10);
    }
}
