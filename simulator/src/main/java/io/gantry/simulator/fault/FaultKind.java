package io.gantry.simulator.fault;

/** The kinds of faults. Those up to {@link #BAD_NETWORK} suit every workload. */
public enum FaultKind {
    /** A node is killed; at least half of the time it is the leader, if there is one. */
    NODE_KILLED,
    /** A node loses power, and with it writes that were not fsynced. */
    NODE_WITHOUT_POWER,
    /** All control-plane nodes lose their power at the same moment. */
    ALL_NODES_WITHOUT_POWER,
    NODE_PAUSED,
    /** Some control-plane nodes are cut off from the others; workers still reach all. */
    NODES_CUT_OFF,
    /** A node can receive from the other nodes but not send to them, or the reverse. */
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
    /** A worker's machine loses power. */
    WORKER_WITHOUT_POWER,
    WORKER_PAUSED,
    /** A worker's machine is cut off from some or all nodes. */
    WORKER_CUT_OFF,
    WORKER_CLOCK_WRONG,
    WORKER_DISK_FULL,
    SLOW_ENGINE,
    /** Containers are killed from outside the worker. */
    CONTAINERS_KILLED,
    /** All machines of a zone lose their power. */
    ZONE_LOST,
    /** Messages are delayed, lost or duplicated. */
    BAD_NETWORK,
    /** A node's clock is wrong by days or months. */
    CLOCK_JUMP,
    /** A worker's machine is cut off from the other workers, and reaches the nodes. */
    WORKERS_CUT_APART,
    /** A worker is killed, and its containers run on. Only the operator starts it again. */
    WORKER_STAYS_DOWN,
    /** A machine loses its volumes, or is gone for good. */
    DISK_LOST,
    /** The same for the source or the target, at one of the next steps of a copy between engines. */
    DISK_LOST_IN_COPY,
    /** All nodes start again from any earlier backup. */
    BACKUP_RESTORED
}
