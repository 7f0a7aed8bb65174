package io.gantry.control.services.sns.core;

import io.gantry.control.kernel.state.Command;
import io.gantry.control.kernel.state.FeatureLevel;
import io.gantry.control.kernel.state.Reply;
import io.gantry.control.kernel.state.Reply.Rejected;
import io.gantry.control.kernel.state.Rewind;
import io.gantry.control.kernel.state.Schema;
import io.gantry.control.kernel.state.Table;
import io.gantry.control.kernel.state.Tx;
import io.gantry.control.kernel.state.View;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.stream.Stream;

/** The messages that subscribers have yet to receive. They are in the state, so they survive a failover. */
public final class Deliveries {
    private static final long MAX_SUBSCRIPTION_BYTES = 4L << 20;
    private static final long MAX_REGION_BYTES = 32L << 20;
    private static final long OVERHEAD_BYTES = 1_024;
    private static final String REGION = "";

    /** Adds a message for all of the subscriptions, or for none if a queue is full. */
    public record Enqueue(Message message, List<String> subscriptions) implements Command {}

    /** Ends an attempt; a time of 0 removes the delivery. */
    public record EndAttempt(String key, long retryAtMillis) implements Command {}

    /** A message for one subscription, after {@code failures} attempts. */
    public record Delivery(String subscription, Message message, long dueAtMillis, int failures)
            implements Rewind.Row<Delivery> {
        /** Sorts by subscription, then by time. */
        public String key() {
            return "%s %019d %s".formatted(subscription, dueAtMillis, message.id());
        }

        @Override
        public Delivery rewound(Rewind rewind) {
            return new Delivery(subscription, message, rewind.shift(dueAtMillis), failures);
        }
    }

    /** The size of the deliveries of one subscription, or of all. */
    record Backlog(String subscription, long bytes) {}

    private static final Table<String, Delivery> ROWS = Table.of("sns.deliveries", Delivery.class, Delivery::key);
    private static final Table<String, Backlog> BACKLOGS =
            Table.of("sns.backlogs", Backlog.class, Backlog::subscription);

    private Deliveries() {}

    static void declare(Schema.Builder schema) {
        schema.tables(ROWS, BACKLOGS)
                .command("sns.enqueue", FeatureLevel.V2, Enqueue.class, Deliveries::enqueue)
                .command("sns.endAttempt", FeatureLevel.V2, EndAttempt.class, Deliveries::endAttempt);
    }

    public static boolean exist(View view) {
        return view.get(ROWS).size() > 0;
    }

    /** The earliest deliveries of each subscription that are due. */
    public static List<Delivery> due(View view, long nowMillis, int perSubscription) {
        return view.get(BACKLOGS)
                .values()
                .map(Backlog::subscription)
                .flatMap(id -> view.get(ROWS)
                        .streamFrom(id + ' ')
                        .map(Map.Entry::getValue)
                        .takeWhile(row -> row.subscription().equals(id) && row.dueAtMillis() <= nowMillis)
                        .limit(perSubscription))
                .toList();
    }

    private static Reply enqueue(Tx tx, Enqueue command) {
        for (String id : command.subscriptions()) {
            var delivery = new Delivery(id, command.message(), tx.nowMillis(), 0);
            tx.put(ROWS, delivery);
            long bytes = OVERHEAD_BYTES + command.message().bytes();
            if (add(tx, id, bytes) > MAX_SUBSCRIPTION_BYTES || add(tx, REGION, bytes) > MAX_REGION_BYTES) {
                return new Rejected(
                        "Throttled",
                        "Too many messages are waiting for delivery to the subscription %s.".formatted(id));
            }
        }
        return Reply.DONE;
    }

    private static Reply endAttempt(Tx tx, EndAttempt command) {
        Delivery row = tx.get(ROWS, command.key());
        if (row == null) {
            return Reply.DONE;
        }
        tx.remove(ROWS, row.key());
        if (command.retryAtMillis() == 0) {
            Stream.of(row.subscription(), REGION)
                    .forEach(id -> add(tx, id, -OVERHEAD_BYTES - row.message().bytes()));
        } else {
            tx.put(ROWS, new Delivery(row.subscription(), row.message(), command.retryAtMillis(), row.failures() + 1));
        }
        return Reply.DONE;
    }

    /** Returns the new size. */
    private static long add(Tx tx, String id, long bytes) {
        long sum = bytes
                + Objects.requireNonNullElse(tx.get(BACKLOGS, id), new Backlog(id, 0))
                        .bytes();
        if (sum > 0) {
            tx.put(BACKLOGS, new Backlog(id, sum));
        } else {
            tx.remove(BACKLOGS, id);
        }
        return sum;
    }
}
