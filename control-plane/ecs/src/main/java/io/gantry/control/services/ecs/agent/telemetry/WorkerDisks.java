package io.gantry.control.services.ecs.agent.telemetry;

import io.gantry.common.acs.TcsMessage.GantryDiskMessage;
import io.gantry.common.disk.DiskHeadroom;
import io.gantry.common.time.Clock;
import io.gantry.control.aws.Headroom;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.SequencedMap;

/** The fullest disk of each worker that has recently reported to this node. Thread-safe. */
public final class WorkerDisks {
    private static final long MAX_AGE_MILLIS = 60_000;
    private static final Headroom.Kind DISK = new Headroom.Kind(
            "worker_disk",
            Headroom.Unit.BYTES,
            "the disk of worker",
            "free up space under its data directory or its engine's, or enlarge it");

    private record Report(Headroom headroom, long atMillis) {}

    private final Clock clock;

    /** The oldest first. */
    private final SequencedMap<Telemetry.Reporter, Report> reports = new LinkedHashMap<>();

    WorkerDisks(Clock clock) {
        this.clock = clock;
    }

    synchronized void record(Telemetry.Reporter from, GantryDiskMessage disk) {
        var headroom = new Headroom(
                DISK,
                from.worker().toString(),
                from.namespace(),
                disk.freeBytes(),
                DiskHeadroom.thresholdBytes(disk.bytes()));
        reports.putLast(from, new Report(headroom, clock.nowMillis()));
        expire();
    }

    public synchronized List<Headroom> headroom() {
        expire();
        return reports.values().stream().map(Report::headroom).toList();
    }

    private void expire() {
        while (!reports.isEmpty()
                && clock.nowMillis() - reports.firstEntry().getValue().atMillis() > MAX_AGE_MILLIS) {
            reports.pollFirstEntry();
        }
    }
}
