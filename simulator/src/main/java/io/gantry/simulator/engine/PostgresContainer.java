package io.gantry.simulator.engine;

import io.gantry.common.check.Check;
import java.time.Duration;
import java.util.HashMap;
import java.util.Map;
import org.jspecify.annotations.Nullable;

/**
 * Models PostgreSQL with {@code postgres.sh} and {@code postgres-replication.sh}. It has no archive and no parameters,
 * its volume is never full, and its clients never cancel a commit.
 */
final class PostgresContainer extends EngineContainer {
    private static final long SENDER_TIMEOUT_NANOS = Duration.ofSeconds(10).toNanos();
    private static final long MAX_STALLED_NANOS = Duration.ofMinutes(1).toNanos();
    private static final int MAX_REWIND_ATTEMPTS = 3;

    private Phase phase = Phase.STOPPED;

    /** The configuration that the engine has read. */
    private @Nullable Desired settings;

    /** By the name of the standby. One that was replaced can still be connected. */
    private final Map<String, Sender> senders = new HashMap<>();

    private long markedPosition = Long.MAX_VALUE;
    private int rewindAttempts;
    private boolean outdated;
    private boolean wantsCopy;
    private boolean wasRestarted;
    private long progressNanos;

    private enum Phase {
        STOPPED,
        LAUNCHING,
        REWIND_READING,
        REWIND_WRITING,
        COPYING,
        INSTALLING,
        RECOVERING,
        UP
    }

    /** A row of {@code pg_stat_replication}. */
    private record Sender(PostgresContainer standby, long flushed, long heardNanos) {}

    PostgresContainer(Engines engines, Placement placement, DataVolume volume) {
        super(engines, placement, volume);
    }

    @Override
    void launch(Desired desired) {
        phase = Phase.LAUNCHING;
        rewindAttempts = 0;
        wantsCopy = outdated && !desired.synchronous();
        outdated = false;
    }

    @Override
    boolean step(Desired desired) {
        switch (phase) {
            case LAUNCHING -> {
                return prepareData(desired);
            }
            case REWIND_READING, REWIND_WRITING -> rewind(desired);
            case COPYING -> copy(desired);
            case INSTALLING -> install();
            case RECOVERING -> {
                if (engines.isDone()) {
                    phase = Phase.UP;
                }
            }
            case UP -> stream();
            case STOPPED -> throw new AssertionError(phase);
        }
        return true;
    }

    private boolean prepareData(Desired desired) {
        boolean usable = volume.hasDirectory && !volume.incomplete;
        if (volume.copy != null) {
            volume.incomplete = true;
            volume.removeDirectory();
            enter(Phase.INSTALLING, desired);
        } else if (!desired.isPrimary() && (wantsCopy || !usable || !volume.standbySignal)) {
            followPrimary(desired, usable);
        } else if (volume.incomplete) {
            return fail(ScriptMessage.INCOMPLETE_COPY);
        } else if (!volume.hasDirectory && !desired.initialize()) {
            return fail(ScriptMessage.NO_DATA);
        } else {
            if (!volume.hasDirectory) {
                volume.hasDirectory = true;
                volume.head = new Commit(null);
            }
            settings = desired;
            progressNanos = engines.nowNanos();
            phase = Phase.RECOVERING;
        }
        return true;
    }

    private void followPrimary(Desired desired, boolean usable) {
        if (desired.synchronous() || primary(desired) == null) {
            failure = ScriptMessage.AWAITS_PRIMARY.text();
        } else if (usable && !wantsCopy && rewindAttempts++ < MAX_REWIND_ATTEMPTS) {
            failure = ScriptMessage.REWINDS.text();
            enter(Phase.REWIND_READING, desired);
        } else {
            if (!usable) {
                volume.removeDirectory();
                volume.incomplete = false;
            }
            wantsCopy = false;
            failure = ScriptMessage.COPIES.text();
            enter(Phase.COPYING, desired);
        }
    }

    private void enter(Phase next, Desired desired) {
        phase = next;
        engines.copyStep(this, primary(desired), next.name());
    }

    private void rewind(Desired desired) {
        Commit source = historyOfPrimary(desired);
        if (source == null || volume.head == null || !source.isRelatedTo(volume.head)) {
            phase = Phase.LAUNCHING;
        } else if (phase == Phase.REWIND_READING) {
            volume.incomplete = true;
            enter(Phase.REWIND_WRITING, desired);
        } else {
            volume.head = source;
            volume.standbySignal = true;
            volume.incomplete = false;
            enter(Phase.LAUNCHING, desired);
        }
    }

    private void copy(Desired desired) {
        Commit source = historyOfPrimary(desired);
        if (source == null) {
            failure = ScriptMessage.COPY_FAILED.text();
            rewindAttempts = 0;
            phase = Phase.LAUNCHING;
        } else if (engines.isDone()) {
            volume.copy = source;
            enter(Phase.LAUNCHING, desired);
        }
    }

    private void install() {
        volume.head = volume.copy;
        volume.copy = null;
        volume.hasDirectory = true;
        volume.standbySignal = true;
        volume.incomplete = false;
        phase = Phase.LAUNCHING;
    }

    private boolean acceptsConnections() {
        return phase == Phase.UP && !volume.standbySignal;
    }

    /** The engine at the primary's address, if it accepts this server's password. */
    private @Nullable PostgresContainer primary(Desired desired) {
        return engines.reach(this, desired.primaryAddress()) instanceof PostgresContainer other
                        && other.placement.server().equals(placement.server())
                        && other.acceptsConnections()
                ? other
                : null;
    }

    private @Nullable Commit historyOfPrimary(Desired desired) {
        PostgresContainer primary = primary(desired);
        return primary == null ? null : primary.volume.head;
    }

    /** Receives and flushes the primary's log, which is possible only if that continues this one. */
    private void stream() {
        Desired read = settings;
        if (phase != Phase.UP || !volume.standbySignal || read == null || read.isPrimary()) {
            return;
        }
        PostgresContainer primary = primary(read);
        Commit sent = primary == null ? null : primary.volume.head;
        if (primary == null || sent == null) {
            progressNanos = engines.nowNanos();
        } else if (volume.head != null && sent.contains(volume.head)) {
            volume.head = sent;
            progressNanos = engines.nowNanos();
            boolean begins = primary.sender(read.standbyName()) == null;
            primary.senders.put(read.standbyName(), new Sender(this, sent.position(), progressNanos));
            if (begins) {
                engines.copyStep(this, primary, "STREAMING");
            }
        }
    }

    private @Nullable Sender sender(String name) {
        Sender known = senders.get(name);
        return known != null && engines.nowNanos() - known.heardNanos() < SENDER_TIMEOUT_NANOS ? known : null;
    }

    @Override
    public @Nullable Commit write() {
        Desired read = settings;
        if (!acceptsConnections() || read == null) {
            return null;
        }
        var commit = new Commit(volume.head);
        volume.head = commit;
        if (!read.isPrimary() || !read.synchronous()) {
            return commit;
        }
        Sender waitsFor = sender(read.standbyName());
        if (waitsFor != null) {
            waitsFor.standby().stream();
        }
        Sender after = sender(read.standbyName());
        return after != null && after.flushed() == commit.position() ? commit : null;
    }

    @Override
    boolean isLaunching() {
        return phase != Phase.STOPPED && phase != Phase.RECOVERING && phase != Phase.UP;
    }

    @Override
    boolean isUninterruptible() {
        return phase == Phase.REWIND_READING || phase == Phase.REWIND_WRITING;
    }

    @Override
    boolean configure(Desired desired) {
        if (phase != Phase.RECOVERING && phase != Phase.UP) {
            return false;
        }
        settings = desired;
        if (!desired.isPrimary()) {
            return true;
        }
        if (!acceptsConnections()) {
            volume.standbySignal &= phase != Phase.UP;
            return false;
        }
        if (desired.synchronous()) {
            markedPosition = Check.present(volume.head, "data").position();
        }
        return true;
    }

    /** A standby that makes no progress is restarted, and then copied again. */
    @Override
    void maintain(Desired desired) {
        if (desired.isPrimary() || configured.isEmpty()) {
            return;
        }
        if (desired.synchronous() || desired.primaryAddress().isEmpty()) {
            progressNanos = engines.nowNanos();
            wasRestarted = false;
        } else if (engines.nowNanos() - progressNanos > MAX_STALLED_NANOS) {
            outdated = wasRestarted;
            wasRestarted = true;
            stopEngine();
        }
    }

    @Override
    void kill() {
        phase = Phase.STOPPED;
        senders.clear();
    }

    @Override
    void reportVolume(Map<String, String> report) {
        report.put("has_data", Boolean.toString(volume.history() != null));
    }

    @Override
    void report(Desired desired, Map<String, String> report) {

        if (!desired.isPrimary()) {
            report.put("following", Boolean.toString(!configured.isEmpty()));
            report.put(
                    "reaches_primary",
                    Boolean.toString(engines.reach(this, desired.primaryAddress()) instanceof PostgresContainer other
                            && other.acceptsConnections()));
        } else if (acceptsConnections()) {
            report.put("ready", "true");
            Sender row = sender(desired.standbyName());
            Desired read = settings;
            if (row != null && read != null) {
                boolean waitedFor = read.synchronous() && read.standbyName().equals(desired.standbyName());
                report.put("streaming", "true");
                report.put("synchronized", Boolean.toString(waitedFor && row.flushed() >= markedPosition));
            }
        }
    }
}
