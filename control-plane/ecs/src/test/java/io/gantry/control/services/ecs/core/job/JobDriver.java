package io.gantry.control.services.ecs.core.job;

import static org.assertj.core.api.Assertions.assertThat;

import io.gantry.common.check.Check;
import io.gantry.common.model.TaskId;
import io.gantry.common.model.WorkerId;
import io.gantry.control.kernel.state.Reply;
import io.gantry.control.kernel.state.Token;
import io.gantry.control.services.ecs.core.CoreFixture;
import io.gantry.control.services.ecs.core.StateInvariants;
import io.gantry.control.services.ecs.core.command.EcsReply;
import io.gantry.control.services.ecs.core.command.TaskCommand;
import io.gantry.control.services.ecs.core.reconcile.Launches;
import io.gantry.control.services.ecs.core.state.Footprint;
import io.gantry.control.services.ecs.core.state.Job;
import io.gantry.control.services.ecs.core.state.Task;
import io.gantry.control.services.ecs.core.state.TaskDefinitionKey;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeSet;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;
import software.amazon.awssdk.services.ecs.model.Tag;

/** Submits jobs to a {@link CoreFixture}, and places them as the leader would. */
final class JobDriver {
    static final String CLUSTER = CoreFixture.CLUSTER;

    final CoreFixture fixture;
    final TaskDefinitionKey definition;

    JobDriver(long seed) {
        fixture = new CoreFixture(seed);
        definition = fixture.definition("etl", CoreFixture.SMALL);
    }

    /** Adds a worker with capacity for this number of tasks. */
    WorkerId worker(int tasks) {
        return fixture.worker(256 * tasks, 128 * tasks, Map.of());
    }

    Job.Ask ask(String... tags) {
        return ask(CoreFixture.SMALL, tags);
    }

    Job.Ask ask(Footprint footprint, String... tags) {
        List<Tag> all = Stream.of(tags)
                .map(tag -> tag.split("=", 2))
                .map(tag -> Tag.builder().key(tag[0]).value(tag[1]).build())
                .toList();
        return new Job.Ask(definition, footprint, "family:etl", "me", "EC2", null, false, all, List.of(), List.of());
    }

    Reply run(Job.Ask ask, int count, @Nullable String token) {
        return run(ask, count, token, null);
    }

    /** Submits a job with a proposal to start it on a worker at once. */
    Reply runAt(Job.Ask ask, WorkerId worker) {
        return run(ask, 1, null, worker);
    }

    private Reply run(Job.Ask ask, int count, @Nullable String token, @Nullable WorkerId worker) {
        var row = Check.present(fixture.state().taskDefinitions().get(definition), definition);
        List<TaskCommand.Newcomer> newcomers = Stream.generate(() -> new TaskCommand.Newcomer(
                        fixture.ids.task(), Launches.containers(row, fixture.ids), worker, null))
                .limit(count)
                .toList();
        Reply reply = fixture.apply(new TaskCommand.RunJobs(
                CLUSTER,
                ask,
                token == null ? null : new Token("RunTask/" + CLUSTER, token),
                "print",
                false,
                newcomers));
        StateInvariants.check(fixture.state());
        return reply;
    }

    /** Submits a job that waits for placement. */
    TaskId run(String... tags) {
        return started(run(ask(tags), 1, null)).getFirst();
    }

    /** The started tasks in placement order; those of one request are interchangeable. */
    static List<TaskId> started(Reply reply) {
        assertThat(reply).isInstanceOf(EcsReply.Started.class);
        return ((EcsReply.Started) reply).started().stream().sorted().toList();
    }

    /** Places waiting jobs until no more fit. */
    List<TaskId> place() {
        var placed = new ArrayList<TaskId>();
        for (TaskCommand.PlaceJobs next = next(); next != null; next = next()) {
            List<TaskId> now = ((EcsReply.Started) fixture.apply(next)).started();
            assertThat(now)
                    .as("what is proposed can be done")
                    .hasSize(next.placings().size());
            StateInvariants.check(fixture.state());
            placed.addAll(now);
        }
        return placed;
    }

    private TaskCommand.@Nullable PlaceJobs next() {
        Set<TaskId> all = new TreeSet<>();
        fixture.state().jobs().waitingIn(CLUSTER).map(Job::id).forEach(all::add);
        return JobPlanner.next(fixture.state(), CLUSTER, all, Set.of(), fixture.random)
                .command();
    }

    void pass(Duration duration) {
        fixture.pass(duration);
        StateInvariants.check(fixture.state());
    }

    void reportRunning(TaskId task) {
        fixture.observe(task, Task.Status.RUNNING, null);
        StateInvariants.check(fixture.state());
    }

    void reportExit(TaskId task, int exitCode) {
        fixture.observe(task, Task.Status.STOPPED, exitCode);
        StateInvariants.check(fixture.state());
    }

    void stop(TaskId task) {
        fixture.apply(new TaskCommand.StopTask(task, "UserInitiated", "enough"));
        StateInvariants.check(fixture.state());
    }

    Task shown(TaskId task) {
        return Check.present(fixture.state().described(task), task);
    }

    boolean waits(TaskId task) {
        Job job = fixture.state().jobs().rows().get(task);
        return job != null && job.isWaiting();
    }

    boolean isPlaced(TaskId task) {
        Task placed = fixture.state().tasks().get(task);
        return placed != null && placed.alive();
    }

    List<Job> waiting() {
        return fixture.state().jobs().waitingIn(CLUSTER).toList();
    }

    static String tag(Task task, String key) {
        return task.tags().stream()
                .filter(each -> each.key().equals(key))
                .map(Tag::value)
                .findFirst()
                .orElse("");
    }
}
