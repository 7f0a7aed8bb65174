package io.gantry.simulator.engine;

import io.gantry.control.services.engines.controller.ProbeTransport;
import io.gantry.control.services.engines.core.Report;
import io.gantry.simulator.time.EventQueue;
import java.util.HashMap;
import java.util.Map;
import org.jspecify.annotations.Nullable;

/**
 * Models {@code supervisor.sh} in the container of a server's member. A subclass models the engine and its scripts. The
 * fields are the script's variables and its files in {@code /tmp/gantry}, which survive a restart of the container.
 */
public abstract sealed class EngineContainer permits PostgresContainer, ValkeyContainer {
    private static final long ROUND_NANOS = 400_000_000;

    final Engines engines;
    final Placement placement;
    final DataVolume volume;

    private String newestStamp = "";
    private @Nullable Desired newest;
    private String stamp = "";
    private @Nullable Desired loaded;
    private EventQueue.@Nullable Entry nextRound;
    private boolean launched;
    private String problem = "";
    String configured = "";
    String failure = "";

    /** Where a container runs, and for which server. */
    public record Placement(String server, String taskId, String machine, String address) {}

    EngineContainer(Engines engines, Placement placement, DataVolume volume) {
        this.engines = engines;
        this.placement = placement;
        this.volume = volume;
    }

    public Placement placement() {
        return placement;
    }

    /** Writes as a client, and returns the commit if it is acknowledged. */
    public abstract @Nullable Commit write();

    abstract void launch(Desired desired);

    /** Lets the launch or the engine do one step; false if it has exited. */
    abstract boolean step(Desired desired);

    /** Whether the script has not yet executed the engine. */
    abstract boolean isLaunching();

    /** Whether a stop must wait. */
    boolean isUninterruptible() {
        return false;
    }

    abstract boolean configure(Desired desired);

    void maintain(Desired desired) {}

    abstract void kill();

    /** Adds what a member reports even without a desired state. */
    void reportVolume(Map<String, String> report) {}

    abstract void report(Desired desired, Map<String, String> report);

    String stamp() {
        return stamp;
    }

    void start() {
        volume.server = placement.server();
        volume.machine = placement.machine();
        stamp = "";
        loaded = null;
        scheduleRound();
    }

    void end() {
        if (nextRound != null) {
            nextRound.cancel();
        }
        stopEngine();
    }

    private void scheduleRound() {
        nextRound = engines.later(placement.machine(), ROUND_NANOS, () -> {
            scheduleRound();
            if (newest != null && newestStamp.compareTo(stamp) > 0) {
                accept(newest);
            }
            if (loaded != null) {
                reconcile(loaded);
            }
        });
    }

    private String accepted() {
        return volume.accepted.getOrDefault(placement.server(), "");
    }

    private void accept(Desired next) {
        if (newestStamp.compareTo(accepted()) < 0) {
            return;
        }
        volume.accepted.put(placement.server(), newestStamp);
        if (isUninterruptible()) {
            return;
        }
        Desired old = loaded;
        if (old != null) {
            if (!old.start().equals(next.start()) || (old.isPrimary() ? !next.isPrimary() : isLaunching())) {
                stopEngine();
            }
            failure = old.isPrimary() ? failure : "";
        }
        loaded = next;
        stamp = newestStamp;
        configured = "";
        engines.trace(this, "accepts " + stamp + " " + next);
    }

    private void reconcile(Desired desired) {
        if (!launched) {
            launched = true;
            launch(desired);
        } else if (!step(desired)) {
            stopEngine();
            problem = ScriptMessage.ENGINE_EXITED.text();
        } else if (configured.isEmpty() && configure(desired)) {
            failure = "";
            problem = "";
            configured = stamp;
        } else {
            maintain(desired);
        }
    }

    final void stopEngine() {
        launched = false;
        configured = "";
        kill();
    }

    /** Records why a launch exits, and returns false. */
    final boolean fail(ScriptMessage why) {
        failure = why.text();
        return false;
    }

    /** Stores the update, if there is one, and reports. */
    Report probe(ProbeTransport.@Nullable Update update) {
        if (update != null && update.stamp().compareTo(newestStamp) >= 0) {
            newestStamp = update.stamp();
            newest = Desired.parse(update.text());
        }
        var report = new HashMap<>(Map.of(
                "received", newestStamp,
                "accepted", accepted(),
                "configured", configured,
                "failure", failure,
                "problem", problem));
        reportVolume(report);
        if (newest != null) {
            report(newest, report);
        }
        return new Report(report);
    }
}
