package io.gantry.control.kernel.log;

import io.gantry.common.time.Clock;
import java.time.Duration;
import java.util.Collection;
import java.util.Comparator;
import java.util.List;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * The time by which a node dates and expires everything. It is the machine's wall clock while that is plausible, and
 * otherwise runs on by the monotonic clock. Two rules decide:
 *
 * <ul>
 *   <li>A node's <em>own time</em> follows a step of its wall clock only once the step has lasted for {@link #HOLD}.
 *   <li>A node uses the time that the own times of a majority agree on.
 * </ul>
 *
 * <p>Times are kept as offsets from the monotonic clock, so they stay comparable as they age. Thread-safe.
 */
public final class NodeClock implements Clock {
    private static final Logger log = LoggerFactory.getLogger(NodeClock.class);

    /** Clocks that differ by no more agree. */
    public static final Duration TOLERANCE = Duration.ofSeconds(5);

    private static final Duration HOLD = Duration.ofMinutes(5);

    /** A step of the wall clock that the own time has not followed. */
    private record Step(long offset, long sinceMillis, boolean disputed) {}

    private final Clock machine;
    private volatile long ownOffset;
    private volatile long offset;
    private volatile @Nullable Step step;
    private volatile boolean checked;
    private volatile boolean agreed;
    private boolean everAgreed;
    private long suspendedMillis;
    private boolean reportedWrong;

    /** The workers' reports that contradict the step, less those that confirm it. */
    private int objections;

    public NodeClock(Clock machine) {
        this.machine = machine;
        ownOffset = machine.nowMillis() - monotonicMillis();
        offset = ownOffset;
        suspendedMillis = machine.suspendedMillis();
    }

    @Override
    public long nowMillis() {
        return read(offset);
    }

    @Override
    public long nanoTime() {
        return machine.nanoTime();
    }

    /** What this node tells the others. */
    public long ownMillis() {
        return read(ownOffset);
    }

    /** The machine's clock, right or wrong. */
    public Clock machine() {
        return machine;
    }

    @Override
    public long pendingMillis() {
        Step known = step;
        return known == null || known.disputed() ? nowMillis() : machine.nowMillis();
    }

    /** Whether a majority has told its time since the start. Until then, this is the machine's clock. */
    public boolean isChecked() {
        return checked;
    }

    /** Whether a majority agrees on this time, and no step is pending. */
    public boolean isSettled() {
        return agreed && step == null;
    }

    private long read(long from) {
        long wall = machine.nowMillis();
        long expected = monotonicMillis() + from;
        return agree(wall, expected) ? wall : expected;
    }

    private long monotonicMillis() {
        return machine.nanoTime() / 1_000_000;
    }

    private static boolean agree(long one, long other) {
        return Math.abs(one - other) <= TOLERANCE.toMillis();
    }

    /** Compares the wall clock with the monotonic clock, and returns the offset of the own time. Call it often. */
    public synchronized long watch() {
        long suspended = machine.suspendedMillis();
        if (!agree(suspended, suspendedMillis)) {
            ownOffset += suspended - suspendedMillis;
            offset += suspended - suspendedMillis;
            suspendedMillis = suspended;
        }
        long now = monotonicMillis();
        long wall = machine.nowMillis() - now;
        Step known = step;
        if (agree(wall, ownOffset) || agree(wall, offset)) {
            follow(wall);
        } else if (known == null || !agree(wall, known.offset())) {
            hold(wall, now, false);
        } else if (now - known.sinceMillis() >= HOLD.toMillis()) {
            if (objections > 0) {
                hold(wall, now, true);
            } else {
                follow(wall);
            }
        }
        return ownOffset;
    }

    private void follow(long wall) {
        ownOffset = wall;
        step = null;
    }

    private void hold(long wall, long now, boolean disputed) {
        step = new Step(wall, now, disputed);
        objections = 0;
    }

    /** Takes the time of a worker's clock. Workers can keep this node from following a step, but cannot cause one. */
    public synchronized void workerReports(long millis) {
        if (step != null) {
            objections += Math.abs(millis - ownMillis()) < Math.abs(millis - machine.nowMillis()) ? 1 : -1;
        }
    }

    /**
     * Chooses among the own times of the nodes that answer. If no majority agrees, the time closest to the previous one
     * wins, or after a start the one closest to the log's.
     *
     * @param offsets one for each of those nodes, this one included
     * @param majority how many nodes are one
     */
    public synchronized void choose(Collection<Long> offsets, int majority, long logMillis) {
        List<Long> supported = offsets.stream()
                .filter(one ->
                        offsets.stream().filter(other -> agree(one, other)).count() >= majority)
                .toList();
        if (offsets.size() >= majority) {
            long previous = everAgreed ? offset : logMillis - monotonicMillis();
            long chosen = (supported.isEmpty() ? offsets : supported)
                    .stream()
                            .min(Comparator.comparingLong(each -> Math.abs(each - previous)))
                            .orElseThrow();
            offset = agree(chosen, ownOffset) || supported.contains(ownOffset) ? ownOffset : chosen;
            checked = true;
        }
        agreed = !supported.isEmpty();
        everAgreed |= agreed;
        report();
    }

    private void report() {
        long lead = machine.nowMillis() - nowMillis();
        boolean wrong = !agree(lead, 0);
        if (wrong && !reportedWrong) {
            log.atWarn()
                    .addKeyValue("aheadSeconds", lead / 1000)
                    .log("this machine's clock differs from the installation's time, and is not used");
        } else if (!wrong && reportedWrong) {
            log.info("this machine's clock is used again");
        }
        reportedWrong = wrong;
    }
}
