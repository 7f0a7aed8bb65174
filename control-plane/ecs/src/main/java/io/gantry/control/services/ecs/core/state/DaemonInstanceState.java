package io.gantry.control.services.ecs.core.state;

import io.gantry.common.model.WorkerId;
import java.util.Comparator;

/**
 * The state of a managed daemon on one container instance; there is no row while all values are 0.
 *
 * @param heldSinceMillis since when the container instance drains for the daemon's sake, which then is to run there all
 *     the same; 0 if it does not
 * @param failures tasks in a row that ended by themselves there
 * @param notBeforeMillis when the next one may be started
 */
public record DaemonInstanceState(Key key, long heldSinceMillis, int failures, long notBeforeMillis) {

    /** A daemon on a container instance. */
    public record Key(ServiceKey daemon, WorkerId worker) implements Comparable<Key> {
        private static final Comparator<Key> ORDER =
                Comparator.comparing(Key::daemon).thenComparing(Key::worker);

        @Override
        public int compareTo(Key other) {
            return ORDER.compare(this, other);
        }
    }

    /** The state of an instance without a row. */
    public static DaemonInstanceState empty(Key key) {
        return new DaemonInstanceState(key, 0, 0, 0);
    }

    public boolean held() {
        return heldSinceMillis != 0;
    }

    public boolean idle() {
        return heldSinceMillis == 0 && failures == 0 && notBeforeMillis == 0;
    }

    /** The container instance drains from now on; one that does already keeps its time. */
    public DaemonInstanceState holding(long nowMillis) {
        return held() ? this : new DaemonInstanceState(key, nowMillis, failures, notBeforeMillis);
    }

    /** The container instance is held no longer. */
    public DaemonInstanceState released() {
        return new DaemonInstanceState(key, 0, failures, notBeforeMillis);
    }

    /** One more task has failed. */
    public DaemonInstanceState failing(int inARow, long againMillis) {
        return new DaemonInstanceState(key, heldSinceMillis, inARow, againMillis);
    }

    /** The same with its failures and backoff reset. */
    public DaemonInstanceState withoutFailures() {
        return new DaemonInstanceState(key, heldSinceMillis, 0, 0);
    }
}
