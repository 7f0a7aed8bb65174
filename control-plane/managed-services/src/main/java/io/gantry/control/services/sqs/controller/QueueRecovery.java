package io.gantry.control.services.sqs.controller;

import io.gantry.control.aws.RegionLoop.Scope;
import io.gantry.control.kernel.resource.Resource;
import io.gantry.control.kernel.resource.ResourceCommands;
import io.gantry.control.kernel.state.LostHistory;
import io.gantry.control.kernel.state.State;
import io.gantry.control.services.sqs.access.Queues;
import io.gantry.control.services.sqs.core.MessageStore;
import io.gantry.control.services.sqs.core.QueueRow;
import io.gantry.control.services.sqs.core.SqsState;
import io.gantry.control.services.sqs.core.UnknownQueues;
import io.gantry.control.services.sqs.postgres.QueueCatalog;
import java.time.Duration;
import java.util.Comparator;
import java.util.List;
import java.util.Set;
import java.util.TreeMap;
import java.util.UUID;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/**
 * Finds the queues that were created or purged in a period of {@link LostHistory}. Their messages move to the queue of
 * the same name, and wait while there is none.
 */
public record QueueRecovery(Queues queues) implements BlockingStep {
    public static final Duration PERIOD = Duration.ofSeconds(2);

    @Override
    public void reconcile(Scope scope, long nowMillis) {
        State state = scope.state();
        Resource<MessageStore> store = SqsState.store(state);
        long lostUntil = UnknownQueues.lostUntil(state);
        if (store == null || lostUntil == Long.MAX_VALUE) {
            return;
        }
        var catalog = new QueueCatalog(queues.database(), scope.region());
        var waiting = new TreeMap<String, Long>();
        long endNanos = System.nanoTime() + PERIOD.toNanos();
        for (QueueCatalog.Entry entry : unknown(state, catalog.list())) {
            Resource<QueueRow> target = SqsState.QUEUES.find(state, entry.name());
            if (target == null ? entry.messages() == 0 : merge(scope, entry, target, endNanos)) {
                catalog.remove(entry.key());
            } else {
                waiting.merge(entry.name(), entry.messages(), Long::sum);
            }
        }
        var found = new UnknownQueues(lostUntil, waiting);
        Resource<UnknownQueues> row = SqsState.UNKNOWN.find(state, store.id());
        if (row == null || !row.model().equals(found)) {
            scope.commands()
                    .submit(new ResourceCommands.PutResource(
                            row == null ? Resource.of(store.id(), found) : row.withModel(found)))
                    .join();
        }
    }

    /** A queue that is newer than the state was first used at the end of a period or later, so it is not among them. */
    private static List<QueueCatalog.Entry> unknown(State state, List<QueueCatalog.Entry> entries) {
        Set<UUID> known = Stream.concat(
                        SqsState.QUEUES.list(state, "").map(row -> row.model().engineName()),
                        SqsState.RETIRED.list(state, "").map(Resource::id))
                .map(QueueCatalog::key)
                .collect(Collectors.toSet());
        long lostUntil = UnknownQueues.lostUntil(state);
        return entries.stream()
                .filter(entry -> !known.contains(entry.key())
                        && entry.usedAtMillis() < lostUntil
                        && LostHistory.covers(state, entry.usedAtMillis()))
                .sorted(Comparator.comparingLong(QueueCatalog.Entry::usedAtMillis))
                .toList();
    }

    /** Returns whether all messages have moved. */
    private boolean merge(Scope scope, QueueCatalog.Entry entry, Resource<QueueRow> target, long endNanos) {
        queues.register(scope.region(), target, false);
        var catalog = new QueueCatalog(queues.database(), scope.region());
        while (catalog.merge(entry.key(), target.model())) {
            queues.polls(scope.region()).announce(target.id());
            if (System.nanoTime() - endNanos >= 0) {
                return false;
            }
        }
        return true;
    }
}
