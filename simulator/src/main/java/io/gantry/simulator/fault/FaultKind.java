package io.gantry.simulator.fault;

/** What may go wrong. Everything is mended after a while. */
public enum FaultKind {
    /** A control-plane node is killed; the leader as often as any other. */
    NODE_KILLED,
    /** A control-plane node loses its power, and what was not forced to its disk. */
    NODE_WITHOUT_POWER,
    /** All control-plane nodes lose their power at the same moment. */
    ALL_NODES_WITHOUT_POWER,
    NODE_PAUSED,
    /** Some control-plane nodes are cut off from the others; workers still reach all. */
    NODES_CUT_OFF,
    /** A node hears everybody, and nobody hears it, or the other way round. */
    NODE_ONE_WAY,
    /** A majority of the nodes is killed, paused or cut off from everyone, for minutes. */
    QUORUM_LOST,
    SLOW_DISK,
    /** Each fsync of every node takes up to two seconds. */
    ALL_DISKS_SLOW,
    FULL_DISK,
    NODE_CLOCK_WRONG,
    /** A worker is killed; its containers run on. */
    WORKER_KILLED,
    /** A machine with tasks loses its power. */
    WORKER_WITHOUT_POWER,
    WORKER_PAUSED,
    /** A machine with tasks is cut off from all control-plane nodes, or from some. */
    WORKER_CUT_OFF,
    WORKER_CLOCK_WRONG,
    WORKER_DISK_FULL,
    SLOW_ENGINE,
    /** Somebody ends containers by hand. */
    CONTAINERS_KILLED,
    /** All machines of a zone lose their power. */
    ZONE_LOST,
    /** Messages are late, lost or come twice. */
    BAD_NETWORK
}
