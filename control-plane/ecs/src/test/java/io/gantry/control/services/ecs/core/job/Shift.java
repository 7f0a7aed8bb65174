package io.gantry.control.services.ecs.core.job;

import static org.assertj.core.api.Assertions.assertThat;

import io.gantry.common.check.Check;
import io.gantry.common.model.TaskId;
import io.gantry.common.model.WorkerId;
import io.gantry.control.kernel.state.Reply;
import io.gantry.control.kernel.state.Token;
import io.gantry.control.services.ecs.core.Audit;
import io.gantry.control.services.ecs.core.Lab;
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

/** Submits jobs to a {@link Lab}, and places them as the leader would. */
final class Shift {
    static final String CLUSTER = Lab.CLUSTER;

    final Lab lab;
    final TaskDefinitionKey definition;

    Shift(long seed) {
        lab = new Lab(seed);
        definition = lab.definition("etl", Lab.SMALL);
    }

    /** Adds a worker with capacity for this number of tasks. */
    WorkerId worker(int tasks) {
        return lab.worker(256 * tasks, 128 * tasks, Map.of());
    }

    Job.Ask ask(String... tags) {
        return ask(Lab.SMALL, tags);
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
        var row = Check.present(lab.state().taskDefinitions().get(definition), definition);
        List<TaskCommand.Newcomer> newcomers = Stream.generate(
                        () -> new TaskCommand.Newcomer(lab.ids.task(), Launches.containers(row, lab.ids), worker, null))
                .limit(count)
                .toList();
        Reply reply = lab.apply(new TaskCommand.RunJobs(
                CLUSTER,
                ask,
                token == null ? null : new Token("RunTask/" + CLUSTER, token),
                "print",
                false,
                newcomers));
        Audit.check(lab.state());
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
            List<TaskId> now = ((EcsReply.Started) lab.apply(next)).started();
            assertThat(now)
                    .as("what is proposed can be done")
                    .hasSize(next.placings().size());
            Audit.check(lab.state());
            placed.addAll(now);
        }
        return placed;
    }

    private TaskCommand.@Nullable PlaceJobs next() {
        Set<TaskId> all = new TreeSet<>();
        lab.state().jobs().waitingIn(CLUSTER).map(Job::id).forEach(all::add);
        return JobPlanner.next(lab.state(), CLUSTER, all, Set.of(), lab.random).command();
    }

    void pass(Duration duration) {
        lab.pass(duration);
        Audit.check(lab.state());
    }

    void runs(TaskId task) {
        lab.observe(task, Task.Status.RUNNING, null);
        Audit.check(lab.state());
    }

    void ends(TaskId task, int exitCode) {
        lab.observe(task, Task.Status.STOPPED, exitCode);
        Audit.check(lab.state());
    }

    void stop(TaskId task) {
        lab.apply(new TaskCommand.StopTask(task, "UserInitiated", "enough"));
        Audit.check(lab.state());
    }

    Task shown(TaskId task) {
        return Check.present(lab.state().described(task), task);
    }

    boolean waits(TaskId task) {
        Job job = lab.state().jobs().rows().get(task);
        return job != null && job.isWaiting();
    }

    boolean isPlaced(TaskId task) {
        Task placed = lab.state().tasks().get(task);
        return placed != null && placed.alive();
    }

    List<Job> waiting() {
        return lab.state().jobs().waitingIn(CLUSTER).toList();
    }

    static String tag(Task task, String key) {
        return task.tags().stream()
                .filter(each -> each.key().equals(key))
                .map(Tag::value)
                .findFirst()
                .orElse("");
    }
}
