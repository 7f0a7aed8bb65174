package io.gantry.control.services.sqs.core;

import io.gantry.control.services.engines.core.Passwords;
import java.util.List;
import org.jspecify.annotations.Nullable;

/**
 * The PostgreSQL that holds the messages of an account and region. Its id is that of its server.
 *
 * @param sinceMillis when it reached its phase
 * @param passwords null if the operator runs it
 * @param migration null unless ElasticMQ may still have messages
 */
public record MessageStore(
        Phase phase,
        long sinceMillis,
        int memoryMib,
        int storageGib,
        @Nullable Passwords passwords,
        @Nullable Migration migration) {
    /** Calls use it only while it is {@link #SERVING}, so no message is stored in one that is being deleted. */
    public enum Phase {
        /** ElasticMQ serves the queues until it answers. */
        PREPARING,
        SERVING,
        /** There are no queues. */
        UNUSED,
        DELETED
    }

    /**
     * The move of the messages out of ElasticMQ. A FIFO queue is at first <i>forwarded</i>: its sends go to ElasticMQ,
     * behind the earlier ones. It is then <i>held</i>: sends go to the store, but are not delivered before ElasticMQ's.
     *
     * @param sinceMillis when receives switched to the store
     * @param held the engine names of the FIFO queues that are held
     * @param released the same for those whose messages have all moved
     * @param closing whether new queues skip ElasticMQ too, so that it can be removed once it is empty
     */
    public record Migration(long sinceMillis, List<String> held, List<String> released, boolean closing) {
        /** The first message moves this long after the switch, when ElasticMQ's long polls have ended. */
        public static final long DELAY_MILLIS = 6_000;

        public static Migration since(long millis) {
            return new Migration(millis, List.of(), List.of(), false);
        }

        public boolean forwards(QueueRow queue) {
            return !closing && holds(queue) && !held.contains(queue.engineName());
        }

        /** Whether only the messages from ElasticMQ may be delivered. */
        public boolean holds(QueueRow queue) {
            return queue.isFifo() && !released.contains(queue.engineName());
        }
    }

    public MessageStore in(Phase next, long nowMillis) {
        return new MessageStore(next, nowMillis, memoryMib, storageGib, passwords, migration);
    }

    public MessageStore with(@Nullable Migration next) {
        return new MessageStore(phase, sinceMillis, memoryMib, storageGib, passwords, next);
    }

    /** How many bytes its messages may have. The rest of the volume is for WAL, and for rows that await a vacuum. */
    public long capacityBytes() {
        return ((long) storageGib << 30) * 2 / 5;
    }
}
