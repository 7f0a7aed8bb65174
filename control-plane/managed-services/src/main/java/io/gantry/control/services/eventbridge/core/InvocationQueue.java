package io.gantry.control.services.eventbridge.core;

import io.gantry.common.check.Check;
import io.gantry.control.kernel.resource.DueIndex;
import io.gantry.control.kernel.state.Command;
import io.gantry.control.kernel.state.FeatureLevel;
import io.gantry.control.kernel.state.Present;
import io.gantry.control.kernel.state.Reply;
import io.gantry.control.kernel.state.Schema;
import io.gantry.control.kernel.state.Table;
import io.gantry.control.kernel.state.Tx;
import io.gantry.control.kernel.state.View;
import io.gantry.control.services.eventbridge.core.Invocation.Position;
import java.util.ArrayList;
import java.util.Iterator;
import java.util.List;
import java.util.Map;
import java.util.stream.Stream;

/** The invocations that have not succeeded yet. They are in the state, so they survive a failover. */
public final class InvocationQueue {
    private static final long MAX_BATCH_BYTES = 256 << 10;
    private static final long MAX_TARGET_BYTES = 16L << 20;
    private static final long MAX_REGION_BYTES = 64L << 20;
    private static final String TOTAL = "";

    /** Adds invocations, except those whose position was added before. */
    public record Enqueue(List<Invocation> invocations) implements Command {
        /** As many of the first invocations as one entry of the log should hold; at least one. */
        public static Enqueue first(Iterator<Invocation> invocations) {
            var batch = new ArrayList<Invocation>();
            long bytes = 0;
            while (invocations.hasNext() && bytes < MAX_BATCH_BYTES) {
                batch.add(invocations.next());
                bytes += batch.getLast().bytes();
            }
            return new Enqueue(batch);
        }

        /** The commands that add all invocations. */
        public static List<Enqueue> batches(List<Invocation> invocations) {
            var batches = new ArrayList<Enqueue>();
            for (Iterator<Invocation> rest = invocations.iterator(); rest.hasNext(); ) {
                batches.add(first(rest));
            }
            return batches;
        }
    }

    /** The ids of the invocations for which the queue had no room. */
    public record Enqueued(List<String> dropped) implements Reply {}

    /** Ends an attempt. A time of 0 removes the invocation. */
    public record EndAttempt(String id, long retryAtMillis) implements Command {}

    /** The size of the invocations of one target, or of all. */
    record Usage(String target, long bytes) {}

    private static final Table<String, Invocation> ROWS =
            Table.of("events.invocations", Invocation.class, Invocation::id);
    private static final Table<String, Present> DUE = ROWS.index(
            "events.invocations.due", row -> row.targetKey() + ' ' + DueIndex.key(row.dueAtMillis(), row.id()));
    private static final Table<String, Usage> USAGE = Table.of("events.usage", Usage.class, Usage::target);
    private static final Table<String, Position> CURSOR = Table.of("events.cursor", Position.class, _ -> "");

    private InvocationQueue() {}

    static void declare(Schema.Builder schema) {
        schema.tables(ROWS, USAGE, CURSOR)
                .reply("events.enqueued", Enqueued.class)
                .command("events.enqueue", FeatureLevel.V2, Enqueue.class, InvocationQueue::enqueue)
                .command("events.endAttempt", FeatureLevel.V2, EndAttempt.class, InvocationQueue::endAttempt);
    }

    public static boolean isEmpty(View view) {
        return view.get(ROWS).size() == 0;
    }

    /** Whether an invocation's position is not after the last one that was added. */
    public static boolean wasAdded(View view, Invocation invocation) {
        Position cursor = view.get(CURSOR, "");
        return cursor != null
                && invocation.position() != null
                && !invocation.position().isAfter(cursor);
    }

    /** The {@linkplain Invocation#targetKey targets} that have invocations. */
    public static Stream<String> targets(View view) {
        return view.get(USAGE).values().map(Usage::target).filter(key -> !key.equals(TOTAL));
    }

    /** The invocations of a target that are due, earliest first. */
    public static Stream<Invocation> due(View view, String target, long nowMillis) {
        String end = target + ' ' + DueIndex.key(nowMillis + 1, "");
        return view.get(DUE)
                .streamFrom(target + ' ')
                .map(Map.Entry::getKey)
                .takeWhile(key -> key.compareTo(end) < 0)
                .map(key -> Check.present(view.get(ROWS, DueIndex.idOf(key)), key));
    }

    private static Reply enqueue(Tx tx, Enqueue command) {

        var dropped = new ArrayList<String>();
        for (Invocation each : command.invocations()) {
            if (wasAdded(tx, each) || tx.get(ROWS, each.id()) != null) {
                continue;
            }
            if (each.position() != null) {
                tx.put(CURSOR, each.position());
            }
            if (used(tx, each.targetKey()) + each.bytes() > MAX_TARGET_BYTES
                    || used(tx, TOTAL) + each.bytes() > MAX_REGION_BYTES) {
                dropped.add(each.id());
            } else {
                tx.put(ROWS, each);
                addUsage(tx, each.targetKey(), each.bytes());
            }
        }
        return new Enqueued(List.copyOf(dropped));
    }

    private static Reply endAttempt(Tx tx, EndAttempt command) {
        Invocation row = tx.get(ROWS, command.id());
        if (row != null && command.retryAtMillis() == 0) {
            tx.remove(ROWS, row.id());
            addUsage(tx, row.targetKey(), -row.bytes());
        } else if (row != null) {
            tx.put(ROWS, row.retriedAt(command.retryAtMillis()));
        }
        return Reply.DONE;
    }

    private static long used(View view, String key) {
        Usage usage = view.get(USAGE, key);
        return usage == null ? 0 : usage.bytes();
    }

    private static void addUsage(Tx tx, String target, long bytes) {
        for (String key : List.of(target, TOTAL)) {
            long sum = used(tx, key) + bytes;
            if (sum == 0) {
                tx.remove(USAGE, key);
            } else {
                tx.put(USAGE, new Usage(key, sum));
            }
        }
    }
}
