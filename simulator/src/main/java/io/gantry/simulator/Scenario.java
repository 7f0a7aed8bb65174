package io.gantry.simulator;

import static io.gantry.simulator.fault.FaultKind.ALL_DISKS_SLOW;
import static io.gantry.simulator.fault.FaultKind.ALL_NODES_WITHOUT_POWER;
import static io.gantry.simulator.fault.FaultKind.BAD_NETWORK;
import static io.gantry.simulator.fault.FaultKind.CONTAINERS_KILLED;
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
import static io.gantry.simulator.fault.FaultKind.WORKER_CLOCK_WRONG;
import static io.gantry.simulator.fault.FaultKind.WORKER_CUT_OFF;
import static io.gantry.simulator.fault.FaultKind.WORKER_DISK_FULL;
import static io.gantry.simulator.fault.FaultKind.WORKER_KILLED;
import static io.gantry.simulator.fault.FaultKind.WORKER_PAUSED;
import static io.gantry.simulator.fault.FaultKind.WORKER_WITHOUT_POWER;
import static io.gantry.simulator.fault.FaultKind.ZONE_LOST;

import io.gantry.simulator.fault.FaultKind;
import java.util.List;

/** The kinds of faults that a run may inject. */
public enum Scenario {
    /** All kinds; each run uses a subset. */
    ALL(FaultKind.values()),
    /** No faults. */
    CALM,
    LEADER_LOSS(NODE_KILLED, NODE_WITHOUT_POWER, NODE_PAUSED),
    WORKER_LOSS(WORKER_KILLED, WORKER_WITHOUT_POWER, WORKER_PAUSED, CONTAINERS_KILLED),
    ZONE_LOSS(ZONE_LOST),
    POWER_LOSS(ALL_NODES_WITHOUT_POWER, NODE_WITHOUT_POWER, WORKER_WITHOUT_POWER),
    PARTITIONS(NODES_CUT_OFF, NODE_ONE_WAY, WORKER_CUT_OFF, BAD_NETWORK),
    QUORUM_LOSS(QUORUM_LOST, ALL_DISKS_SLOW),
    BAD_DISKS(SLOW_DISK, ALL_DISKS_SLOW, FULL_DISK, WORKER_DISK_FULL, SLOW_ENGINE),
    WRONG_CLOCKS(NODE_CLOCK_WRONG, WORKER_CLOCK_WRONG);

    @SuppressWarnings("ImmutableEnumChecker") // List.of() is immutable.
    private final List<FaultKind> kinds;

    Scenario(FaultKind... kinds) {
        this.kinds = List.of(kinds);
    }

    public List<FaultKind> kinds() {
        return kinds;
    }
}
