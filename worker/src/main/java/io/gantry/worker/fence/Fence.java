package io.gantry.worker.fence;

import java.io.IOException;
import java.util.Set;

/**
 * The lease of this worker, and what ends when it is over. The lease counts from the moment at which the last heartbeat
 * was sent that has been answered; how long it lasts depends on the task. One thread at a time.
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

    /** Forgets containers that nobody knows any more. */
    void retain(Set<String> known);

    /** Starts the guard anew if it is needed and has ended. */
    void watch();
}
