package io.gantry.control.services.ecs.agent;

import io.gantry.common.time.Timers;
import io.gantry.control.kernel.log.CommandLog;
import io.gantry.control.kernel.state.AccountRegion;
import io.gantry.control.services.ecs.api.common.Observations;
import io.gantry.control.services.ecs.core.command.TaskCommand.Observation;
import io.gantry.control.services.ecs.core.command.TaskCommand.ObserveTasks;
import java.time.Duration;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import org.jspecify.annotations.Nullable;

/**
 * Puts the reports of many agents into few log entries. The first report goes out at once; those that come while it is
 * on its way share the next entry.
 */
public final class ObservationBatcher implements Observations {
    static final int MAX_BATCH = 256;

    /** A report does not wait longer for the batch before it. */
    static final Duration MAX_WAIT = Duration.ofMillis(10);

    private final CommandLog commands;
    private final Timers timers;
    private List<Waiting> waiting = new ArrayList<>();
    private int inFlight;
    private boolean timerSet;

    /**
     * A report, and the future that its commit completes.
     *
     * @param namespace of the task; null for the home account and region
     */
    private record Waiting(@Nullable AccountRegion namespace, Observation observation, CompletableFuture<Void> done) {}

    public ObservationBatcher(CommandLog commands, Timers timers) {
        this.commands = commands;
        this.timers = timers;
    }

    @Override
    public CompletableFuture<Void> report(Observation observation) {
        return report(null, observation);
    }

    private CompletableFuture<Void> report(@Nullable AccountRegion namespace, Observation observation) {
        var done = new CompletableFuture<Void>();
        timers.run(() -> add(new Waiting(namespace, observation, done)));
        return done;
    }

    @Override
    public Observations in(AccountRegion namespace) {
        return new RegionObservations(this, namespace);
    }

    private record RegionObservations(ObservationBatcher batcher, AccountRegion namespace) implements Observations {

        @Override
        public CompletableFuture<Void> report(Observation observation) {
            return batcher.report(namespace, observation);
        }

        @Override
        public Observations in(AccountRegion other) {
            return batcher.in(other);
        }
    }

    private void add(Waiting report) {
        waiting.add(report);
        if (inFlight == 0 || waiting.size() >= MAX_BATCH) {
            flush();
        } else if (!timerSet) {
            timerSet = true;
            timers.after(MAX_WAIT, () -> {
                timerSet = false;
                flush();
            });
        }
    }

    private void flush() {
        if (waiting.isEmpty()) {
            return;
        }
        var batches = new HashMap<@Nullable AccountRegion, List<Waiting>>();
        waiting.forEach(each -> batches.computeIfAbsent(each.namespace(), _ -> new ArrayList<>())
                .add(each));
        waiting = new ArrayList<>();
        inFlight += batches.size();
        batches.forEach(this::submit);
    }

    private void submit(@Nullable AccountRegion namespace, List<Waiting> batch) {
        CommandLog log = namespace == null ? commands : commands.within(namespace);
        List<Observation> observations =
                batch.stream().map(Waiting::observation).toList();
        var _ = log.submit(new ObserveTasks(observations)).whenComplete((committed, failure) -> {
            timers.run(this::batchCompleted);
            batch.forEach(each -> finish(each.done(), failure));
        });
    }

    private void batchCompleted() {
        inFlight--;
        if (inFlight == 0) {
            flush();
        }
    }

    private static void finish(CompletableFuture<Void> done, @Nullable Throwable failure) {
        if (failure == null) {
            done.complete(null);
        } else {
            done.completeExceptionally(failure);
        }
    }
}
