package io.gantry.worker.fence;

import java.io.IOException;
import java.util.Set;

/**
 * Tracks this worker's lease, and the containers to kill when it expires. The lease counts from the sending of the last
 * acknowledged heartbeat; its length depends on the task. Not thread-safe.
 */
public interface Fence {

    /** The moment from which a lease counts whose heartbeat is sent now. */
    long stamp();

    /**
     * A heartbeat was answered.
     *
     * @param stamp when it was sent; an older one changes nothing
     */
    void renew(long stamp);

    /** How long ago the heartbeat was sent that renewed the lease. */
    long ageMillis();

    /**
     * From when this returns, a container ends once its lease is over, whatever becomes of the worker. Call it before
     * the container begins.
     *
     * @param name of the container, usable as that of a file
     * @param target what to end, in the guard's words
     */
    void cover(String name, long leaseMillis, String target) throws IOException;

    /** The container has ended. */
    void uncover(String name);

    /** Forgets all containers but these. */
    void retain(Set<String> known);

    /** Starts the guard anew if it is needed and has ended. */
    void watch();
}
