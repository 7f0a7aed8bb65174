package io.gantry.control.services.sqs.controller;

import static io.gantry.control.services.sqs.core.SqsState.MOVE_TASKS;

import io.gantry.control.aws.RegionLoop.Scope;
import io.gantry.control.kernel.resource.Resource;
import io.gantry.control.kernel.resource.ResourceCommands;
import io.gantry.control.services.sqs.access.Queues;
import io.gantry.control.services.sqs.core.MoveTask;
import io.gantry.control.services.sqs.core.MoveTask.Status;
import io.gantry.control.services.sqs.core.QueueRow;
import io.gantry.control.services.sqs.core.SqsState;
import io.gantry.control.services.sqs.postgres.StoredQueue;
import java.time.Duration;
import java.util.List;
import java.util.Objects;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;
import software.amazon.awssdk.awscore.exception.AwsServiceException;

/** Runs the move tasks of an account and region. Each step moves the messages of one second. */
public record MoveTasks(Queues queues) implements BlockingStep {
    public static final Duration PERIOD = Duration.ofSeconds(1);

    private static final Logger log = LoggerFactory.getLogger(MoveTasks.class);
    private static final int DEFAULT_PER_SECOND = 2_000;
    private static final int BATCH = 100;
    private static final Duration RETENTION = Duration.ofDays(1);

    @Override
    public void reconcile(Scope scope, long nowMillis) {
        for (Resource<MoveTask> row : MOVE_TASKS
                .list(scope.state(), "")
                .filter(each -> each.model().isActive())
                .toList()) {
            MoveTask next = next(scope, row);
            // A cancellation during the step must not lose its count.
            Resource<MoveTask> current = Objects.requireNonNullElse(
                    MOVE_TASKS.find(scope.node().replica().state().in(scope.region()), row.id()), row);
            if (current.version() != row.version() && next.isActive()) {
                next = next.advanced(0, current.model().status(), null);
            }
            if (!next.equals(current.model())) {
                scope.commands()
                        .submit(new ResourceCommands.PutResource(current.withModel(next)
                                .expiringAt(next.isActive() ? 0 : nowMillis + RETENTION.toMillis())))
                        .join();
            }
        }
    }

    private MoveTask next(Scope scope, Resource<MoveTask> row) {
        MoveTask task = row.model();
        Resource<QueueRow> source = SqsState.QUEUES.find(scope.state(), MoveTask.sourceName(row.id()));
        if (task.status() == Status.CANCELLING) {
            return task.advanced(0, Status.CANCELLED, null);
        }
        if (source == null || !source.model().engineName().equals(task.sourceEngineName())) {
            return task.advanced(0, Status.FAILED, "The source queue was deleted or purged.");
        }
        Resource<QueueRow> destination =
                task.destinationArn() == null ? null : SqsState.queueOf(scope.state(), task.destinationArn());
        if (task.destinationArn() != null && destination == null) {
            return task.advanced(0, Status.FAILED, "AWS.SimpleQueueService.NonExistentQueue");
        }
        List<Resource<QueueRow>> targets = destination != null
                ? List.of(destination)
                : SqsState.sourcesOf(scope.state(), source.id()).toList();
        var queue = new StoredQueue(queues.database(), scope.region(), source);
        int max = Objects.requireNonNullElse(task.maxPerSecond(), DEFAULT_PER_SECOND);
        int moved = 0;
        Status status = Status.RUNNING;
        try {
            StoredQueue.Redriven last;
            do {
                last = queue.redrive(
                        Math.min(BATCH, max - moved),
                        task.below(),
                        destination == null ? null : destination.model(),
                        targets);
                moved += last.moved();
            } while (last.moved() > 0 && last.remaining() && moved < max);
            status =
                    last.unknownSource() != null ? Status.FAILED : last.remaining() ? Status.RUNNING : Status.COMPLETED;
        } catch (AwsServiceException unavailable) {
            log.atDebug().setCause(unavailable).log("a move task waits");
        }
        targets.forEach(each -> queues.polls(scope.region()).announce(each.id()));
        return task.advanced(moved, status, status == Status.FAILED ? "CouldNotDetermineMessageSource" : null);
    }
}
