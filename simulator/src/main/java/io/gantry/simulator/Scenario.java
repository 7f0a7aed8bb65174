package io.gantry.simulator;

import static io.gantry.simulator.fault.FaultKind.ALL_DISKS_SLOW;
import static io.gantry.simulator.fault.FaultKind.ALL_NODES_WITHOUT_POWER;
import static io.gantry.simulator.fault.FaultKind.BACKUP_RESTORED;
import static io.gantry.simulator.fault.FaultKind.BAD_NETWORK;
import static io.gantry.simulator.fault.FaultKind.CLOCK_JUMP;
import static io.gantry.simulator.fault.FaultKind.CONTAINERS_KILLED;
import static io.gantry.simulator.fault.FaultKind.DISK_LOST;
import static io.gantry.simulator.fault.FaultKind.DISK_LOST_IN_COPY;
import static io.gantry.simulator.fault.FaultKind.FULL_DISK;
import static io.gantry.simulator.fault.FaultKind.NODES_CUT_OFF;
import static io.gantry.simulator.fault.FaultKind.NODE_CLOCK_WRONG;
import static io.gantry.simulator.fault.FaultKind.NODE_KILLED;
import static io.gantry.simulator.fault.FaultKind.NODE_ONE_WAY;
import static io.gantry.simulator.fault.FaultKind.NODE_PAUSED;
import static io.gantry.simulator.fault.FaultKind.NODE_WITHOUT_POWER;
import static io.gantry.simulator.fault.FaultKind.QUORUM_LOST;
import static io.gantry.simulator.fault.FaultKind.SLOW_DISK;
import static io.gantry.simulator.fault.FaultKind.SLOW_ENGINE;
import static io.gantry.simulator.fault.FaultKind.WORKERS_CUT_APART;
import static io.gantry.simulator.fault.FaultKind.WORKER_CLOCK_WRONG;
import static io.gantry.simulator.fault.FaultKind.WORKER_CUT_OFF;
import static io.gantry.simulator.fault.FaultKind.WORKER_DISK_FULL;
import static io.gantry.simulator.fault.FaultKind.WORKER_KILLED;
import static io.gantry.simulator.fault.FaultKind.WORKER_PAUSED;
import static io.gantry.simulator.fault.FaultKind.WORKER_STAYS_DOWN;
import static io.gantry.simulator.fault.FaultKind.WORKER_WITHOUT_POWER;
import static io.gantry.simulator.fault.FaultKind.ZONE_LOST;

import io.gantry.simulator.fault.FaultKind;
import java.util.EnumSet;
import java.util.List;

/** The kinds of faults that a run may inject. */
public enum Scenario {
    /** All kinds that leave the data intact; each run uses a subset. */
    ALL(EnumSet.range(NODE_KILLED, BAD_NETWORK).toArray(FaultKind[]::new)),
    /** No faults. */
    CALM,
    LEADER_LOSS(NODE_KILLED, NODE_WITHOUT_POWER, NODE_PAUSED),
    WORKER_LOSS(WORKER_KILLED, WORKER_WITHOUT_POWER, WORKER_PAUSED, CONTAINERS_KILLED),
    ZONE_LOSS(ZONE_LOST),
    POWER_LOSS(ALL_NODES_WITHOUT_POWER, NODE_WITHOUT_POWER, WORKER_WITHOUT_POWER),
    PARTITIONS(NODES_CUT_OFF, NODE_ONE_WAY, WORKER_CUT_OFF, BAD_NETWORK),
    QUORUM_LOSS(QUORUM_LOST, ALL_DISKS_SLOW),
    BAD_DISKS(SLOW_DISK, ALL_DISKS_SLOW, FULL_DISK, WORKER_DISK_FULL, SLOW_ENGINE),
    WRONG_CLOCKS(NODE_CLOCK_WRONG, WORKER_CLOCK_WRONG),
    /** Runs databases, caches and queues instead of users' tasks. A kind that is listed twice is used more often. */
    RECOVERY(
            BACKUP_RESTORED,
            BACKUP_RESTORED,
            DISK_LOST,
            DISK_LOST_IN_COPY,
            WORKER_STAYS_DOWN,
            CLOCK_JUMP,
            WORKERS_CUT_APART,
            NODE_KILLED,
            NODE_PAUSED,
            NODES_CUT_OFF,
            WORKER_KILLED,
            WORKER_WITHOUT_POWER,
            WORKER_PAUSED,
            WORKER_CUT_OFF,
            CONTAINERS_KILLED,
            SLOW_ENGINE,
            BAD_NETWORK);

    @SuppressWarnings("ImmutableEnumChecker") // List.of() is immutable.
    private final List<FaultKind> kinds;

    Scenario(FaultKind... kinds) {
        this.kinds = List.of(kinds);
    }

    public List<FaultKind> kinds() {
        return kinds;
    }
}
