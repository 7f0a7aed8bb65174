package io.gantry.simulator.engine;

import java.util.Map;
import org.jspecify.annotations.Nullable;

/** Models Valkey with {@code valkey.sh}. Each write adds a key, and no key expires. */
final class ValkeyContainer extends EngineContainer {
    private Phase phase = Phase.STOPPED;

    /** The address that it replicates; null while it is a primary. */
    private @Nullable String replicaOf;

    private boolean listens;
    private boolean closed;
    private boolean empty;
    private boolean linked;
    private boolean hasCopied;

    private enum Phase {
        STOPPED,
        LAUNCHING,
        LOADING,
        UP
    }

    ValkeyContainer(Engines engines, Placement placement, DataVolume volume) {
        super(engines, placement, volume);
    }

    @Override
    void launch(Desired desired) {
        phase = Phase.LAUNCHING;
        closed = true;
    }

    @Override
    boolean step(Desired desired) {
        switch (phase) {
            case LAUNCHING -> {
                volume.hasDirectory |= !desired.isPrimary() || desired.initialize();
                empty = !volume.hasDirectory;
                if (empty) {
                    return fail(ScriptMessage.NO_DATA);
                }
                listens = !desired.hasStandby();
                replicaOf = desired.isPrimary() ? null : desired.primaryAddress();
                phase = Phase.LOADING;
            }
            case LOADING -> {
                if (engines.isDone()) {
                    phase = Phase.UP;
                }
            }
            case UP -> replicate();
            case STOPPED -> throw new AssertionError(phase);
        }
        return true;
    }

    private @Nullable ValkeyContainer member(@Nullable String address) {
        return address != null
                        && engines.reach(this, address) instanceof ValkeyContainer other
                        && other.placement.server().equals(placement.server())
                        && other.phase == Phase.UP
                        && other.listens
                ? other
                : null;
    }

    /** A replica copies whatever its source has, even nothing. */
    private void replicate() {
        ValkeyContainer source = member(replicaOf);
        if (source == null || source.equals(this) || (source.replicaOf != null && !source.linked)) {
            linked = false;
        } else if (linked || engines.isDone()) {
            if (!linked) {
                engines.copyStep(this, source, "STREAMING");
            }
            volume.head = source.volume.head;
            linked = true;
            hasCopied = true;
        }
    }

    @Override
    public @Nullable Commit write() {
        if (phase != Phase.UP || !listens || replicaOf != null) {
            return null;
        }
        volume.head = new Commit(volume.head);
        return volume.head;
    }

    @Override
    boolean isLaunching() {
        return phase == Phase.LAUNCHING;
    }

    @Override
    boolean configure(Desired desired) {
        if (phase != Phase.UP) {
            return false;
        }
        String epoch = stamp().substring(0, stamp().indexOf('-'));
        if (!desired.isPrimary()) {
            if (!desired.primaryAddress().isEmpty()) {
                follow(desired.primaryAddress());
            }
        } else if (replicaOf != null) {
            takeOver(desired);
        } else if (desired.hasStandby()
                && closed
                && volume.head == null
                && epoch.equals(volume.servedEpoch.get(placement.server()))) {
            empty = true;
            return false;
        }
        if (desired.isPrimary() && desired.hasStandby()) {
            volume.servedEpoch.put(placement.server(), epoch);
        }
        listens = true;
        closed = false;
        empty = false;
        return true;
    }

    private void follow(String address) {
        linked &= address.equals(replicaOf);
        replicaOf = address;
    }

    /** A former primary that answers hands over all its writes, and becomes a replica. */
    private void takeOver(Desired desired) {
        ValkeyContainer former = member(replicaOf);
        if (linked
                && former != null
                && former.replicaOf == null
                && desired.primaryAddress().equals(placement.address())) {
            volume.head = former.volume.head;
            former.follow(desired.primaryAddress());
        }
        replicaOf = null;
        linked = false;
    }

    @Override
    void kill() {
        phase = Phase.STOPPED;
        linked = false;
        hasCopied = false;
    }

    @Override
    void report(Desired desired, Map<String, String> report) {
        report.put("empty", Boolean.toString(empty && desired.isPrimary()));
        if (phase != Phase.UP || closed) {
            return;
        }
        String keys = Long.toString(volume.head == null ? 0 : volume.head.position());
        report.put("ready", "true");
        report.put("keys", keys);
        if (desired.isPrimary() || replicaOf == null) {
            report.put(
                    "replicas",
                    Long.toString(engines.runningOf(placement.server()).stream()
                            .filter(each -> each instanceof ValkeyContainer replica
                                    && replica.linked
                                    && placement.address().equals(replica.replicaOf))
                            .count()));
        } else {
            report.put("offset", hasCopied ? keys : "0");
            report.put("following", Boolean.toString(hasCopied));
            report.put("receiving", Boolean.toString(linked && replicaOf.equals(desired.primaryAddress())));
            report.put("reaches_primary", Boolean.toString(member(desired.primaryAddress()) != null));
        }
    }
}
