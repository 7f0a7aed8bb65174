package io.gantry.control.services.ecs.agent;

import static org.assertj.core.api.Assertions.assertThat;

import io.gantry.common.model.TaskId;
import io.gantry.common.model.WorkerId;
import io.gantry.control.services.ecs.ClusterFixture;
import io.gantry.control.services.ecs.core.command.TaskCommand.ObserveTasks;
import io.gantry.control.services.ecs.core.state.Task.Status;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import org.junit.jupiter.api.Test;

class ObservationBatcherTest {
    private final ClusterFixture cluster = new ClusterFixture();
    private final ObservationBatcher batcher = new ObservationBatcher(cluster.log, cluster.time);

    private List<ObserveTasks> batches() {
        return cluster.log.applied().stream()
                .filter(ObserveTasks.class::isInstance)
                .map(ObserveTasks.class::cast)
                .toList();
    }

    @Test
    void manyReportsShareFewEntriesAndEachIsAnsweredAfterItIsApplied() {
        WorkerId worker = cluster.worker();
        cluster.connect(worker);
        List<CompletableFuture<Void>> answers = new ArrayList<>();
        List<TaskId> tasks = new ArrayList<>();
        for (int i = 0; i < 10; i++) {
            tasks.add(cluster.run(worker));
        }
        for (int round = 0; round < 100; round++) {
            for (TaskId task : tasks) {
                answers.add(batcher.report(ClusterFixture.observation(task, Status.RUNNING)));
            }
        }
        cluster.time.settle();
        assertThat(answers).noneMatch(CompletableFuture::isDone);
        cluster.time.advance(Duration.ofMillis(50));
        assertThat(answers).allMatch(CompletableFuture::isDone);
        assertThat(batches()).hasSizeLessThan(8);
        assertThat(batches()).allMatch(each -> each.observations().size() <= 256);
        assertThat(cluster.log.ecs().tasks().values()).allMatch(task -> task.last() == Status.RUNNING);
    }

    @Test
    void aLoneReportDoesNotWait() {
        var done = batcher.report(ClusterFixture.observation(cluster.ids.task(), Status.RUNNING));
        cluster.time.advance(Duration.ofMillis(3));
        assertThat(done).isCompleted();
    }

    @Test
    void withoutAQuorumTheReporterLearnsItAndLaterReportsGoThrough() {
        cluster.log.fail(true);
        var lost = batcher.report(ClusterFixture.observation(cluster.ids.task(), Status.RUNNING));
        cluster.time.advance(Duration.ofMillis(10));
        assertThat(lost).isCompletedExceptionally();
        cluster.log.fail(false);
        var done = batcher.report(ClusterFixture.observation(cluster.ids.task(), Status.RUNNING));
        cluster.time.advance(Duration.ofMillis(10));
        assertThat(done).isCompletedWithValue(null);
    }
}
