package io.gantry.control.services.sqs.core;

import io.gantry.control.kernel.resource.Resource;
import io.gantry.control.kernel.state.LostHistory;
import io.gantry.control.kernel.state.State;
import io.gantry.control.kernel.state.View;
import java.util.Collections;
import java.util.Map;
import java.util.TreeMap;

/**
 * The queues that have messages in a store, and that a restored or recovered state lacks. Its id is that of the store.
 *
 * @param throughMillis the end of the last {@link LostHistory} after which the store was searched
 * @param messages their number, by the name of the queue
 */
public record UnknownQueues(long throughMillis, Map<String, Long> messages) {
    public UnknownQueues {
        messages = Collections.unmodifiableMap(new TreeMap<>(messages));
    }

    public static UnknownQueues of(View view, Resource<MessageStore> store) {
        Resource<UnknownQueues> row = SqsState.UNKNOWN.find(view, store.id());
        return row == null ? new UnknownQueues(0, Map.of()) : row.model();
    }

    /** The end of the last period of lost history; 0 if there is none, and {@link Long#MAX_VALUE} while it lasts. */
    public static long lostUntil(View view) {
        return view.get(LostHistory.TABLE)
                .values()
                .mapToLong(LostHistory::toMillis)
                .max()
                .orElse(0);
    }

    /** Whether the current store has some, or has not been searched since history was lost. */
    public static boolean needSearch(View view) {
        Resource<MessageStore> store = SqsState.store(view);
        if (store == null) {
            return false;
        }
        UnknownQueues found = of(view, store);
        return !found.messages.isEmpty() || found.throughMillis < lostUntil(view);
    }

    /** Whether deleting a store could delete their messages. */
    static boolean mayBeIn(State state, Resource<MessageStore> store) {
        UnknownQueues found = of(state, store);
        return state.restored()
                || !found.messages.isEmpty()
                || state.get(LostHistory.TABLE)
                        .values()
                        .anyMatch(period -> store.createdAtMillis() <= period.fromMillis()
                                && found.throughMillis < period.toMillis());
    }
}
