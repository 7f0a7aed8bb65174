package io.gantry.control.services.ecs.core.transition;

import io.gantry.common.model.TaskId;
import io.gantry.control.kernel.state.FeatureLevel.Feature;
import io.gantry.control.kernel.state.Present;
import io.gantry.control.kernel.state.Reply;
import io.gantry.control.kernel.state.Reply.Cause;
import io.gantry.control.services.ecs.core.command.EcsReply;
import io.gantry.control.services.ecs.core.command.TaskCommand.Newcomer;
import io.gantry.control.services.ecs.core.command.TaskCommand.PlaceJobs;
import io.gantry.control.services.ecs.core.command.TaskCommand.Placing;
import io.gantry.control.services.ecs.core.command.TaskCommand.RunJobs;
import io.gantry.control.services.ecs.core.command.TaskCommand.Start;
import io.gantry.control.services.ecs.core.command.TaskCommand.StopTask;
import io.gantry.control.services.ecs.core.schedule.JobDemand;
import io.gantry.control.services.ecs.core.state.Cluster;
import io.gantry.control.services.ecs.core.state.DisconnectPolicy;
import io.gantry.control.services.ecs.core.state.EcsDeadline;
import io.gantry.control.services.ecs.core.state.Fencing;
import io.gantry.control.services.ecs.core.state.Job;
import io.gantry.control.services.ecs.core.state.Job.Turn;
import io.gantry.control.services.ecs.core.state.JobOf;
import io.gantry.control.services.ecs.core.state.JobTags;
import io.gantry.control.services.ecs.core.state.Jobs;
import io.gantry.control.services.ecs.core.state.Task;
import io.gantry.control.services.ecs.core.state.Task.Status;
import java.util.ArrayList;
import org.jspecify.annotations.Nullable;

/** Admits, places, times out and retries jobs. */
final class JobEdits {
    /**
     * How many tasks of a cluster may wait.
     *
     * @see <a href="https://docs.aws.amazon.com/general/latest/gr/ecs-service.html">Quotas</a>
     */
    static final int MAX_WAITING = 500;

    private final Transaction edit;
    private final JobCompletion completion;

    JobEdits(Transaction edit) {
        this.edit = edit;
        this.completion = new JobCompletion(edit);
    }

    private Jobs jobs() {
        return edit.jobsSoFar();
    }

    Reply run(RunJobs run) {
        var tasks = edit.tasks();
        Reply known = tasks.known(
                run.cluster(), run.ask().taskDefinition(), run.token(), run.fingerprint(), run.continuing());
        if (known != null) {
            return known;
        }
        var started = new ArrayList<TaskId>();
        var refused = new ArrayList<TaskId>();
        for (Newcomer newcomer : run.newcomers()) {
            (admit(run, newcomer) ? started : refused).add(newcomer.task());
        }
        boolean full = run.ask().terms().mayWait() && !refused.isEmpty();
        if (started.isEmpty() && full && !run.continuing()) {
            return Transaction.refused(Cause.PROVISIONING_LIMIT, "Tasks provisioning capacity limit exceeded.");
        }
        var reply = new EcsReply.Started(started, refused);
        tasks.remember(run.token(), run.fingerprint(), reply);
        return reply;
    }

    /** Whether a task is placed or waits; also if the command has come twice. */
    private boolean admit(RunJobs run, Newcomer newcomer) {
        if (edit.jobRows().get(newcomer.task()) != null || edit.taskRows().get(newcomer.task()) != null) {
            return true;
        }
        JobTags terms = run.ask().terms();
        long until = terms.waitMillis() == 0 ? 0 : edit.nowMillis + terms.waitMillis();
        Job job = Job.waiting(
                newcomer.task(),
                run.cluster(),
                run.ask(),
                newcomer.provision(),
                newcomer.containers(),
                new Turn(edit.sequence, edit.nowMillis, 0, until));
        if (newcomer.worker() != null && place(job, new Placing(job.id(), newcomer.worker()))) {
            store(null, job.placed());
            return true;
        }
        boolean waits = terms.mayWait()
                && jobs().waitingIn(run.cluster()).limit(MAX_WAITING).count() < MAX_WAITING;
        if (waits) {
            begin(job);
        }
        return waits;
    }

    /** Stores a waiting job, and marks it for planning once it is not held back. */
    private void begin(Job job) {
        store(null, job);
        count(job, Status.STOPPED, Status.PENDING);
        Turn turn = job.turn();
        if (turn.untilMillis() != 0) {
            edit.due(turn.untilMillis() - edit.nowMillis, EcsDeadline.END_WAIT, job.id());
        }
        if (turn.isHeldBack(edit.nowMillis)) {
            edit.due(turn.notBeforeMillis() - edit.nowMillis, EcsDeadline.LOOK_AT_JOB, job.id());
        } else {
            edit.touchJob(job.id());
        }
    }

    Reply place(PlaceJobs place) {
        var placed = new ArrayList<TaskId>();
        var refused = new ArrayList<TaskId>();
        for (Placing placing : place.placings()) {
            Job job = edit.jobRows().get(placing.task());
            boolean fits = job != null
                    && job.cluster().equals(place.cluster())
                    && job.isDue(edit.nowMillis)
                    && place(job, placing);
            if (fits && job != null) {
                count(job, Status.PENDING, Status.STOPPED);
                store(job, job.placed());
                reconcileQueue(job);
            }
            (fits ? placed : refused).add(placing.task());
        }
        return new EcsReply.Started(placed, refused);
    }

    /** Makes the task, if it is its turn and if it fits. */
    private boolean place(Job job, Placing placing) {
        if (!isTurn(job)) {
            return false;
        }
        var start = new Start(job.id(), placing.worker(), job.containers(), job.provision());
        return edit.tasks()
                .place(
                        job.cluster(),
                        job.ask().taskDefinition(),
                        JobDemand.launch(job.ask(), loss(job)),
                        start,
                        null,
                        job.turn().createdAtMillis());
    }

    /** Only what can be run elsewhere is given up with a worker that is lost. */
    private @Nullable DisconnectPolicy loss(Job job) {
        long after = DisconnectPolicy.afterMillis(edit.before, job.cluster());
        boolean fenced = !edit.tx.has(Feature.SELECTIVE_JOB_FENCING)
                || Fencing.appliesToJob(job.ask().tags(), edit.clusterRows().get(job.cluster()));
        return job.terms().retries() == 0 || after == DisconnectPolicy.NEVER
                ? null
                : new DisconnectPolicy(after, !fenced);
    }

    private boolean isTurn(Job job) {
        JobTags.Queue queue = job.queue();
        if (queue == null) {
            return true;
        }
        Jobs now = jobs();
        Job next = now.nextOf(job.cluster(), queue.name(), edit.nowMillis);
        return (next == null || next.id().equals(job.id()))
                && now.placedOf(job.cluster(), queue.name()) < queue.concurrency();
    }

    /** A user stops a task, so that it is not run again. Whether that is all there is to do. */
    boolean stop(StopTask stop) {
        Job job = edit.jobRows().get(stop.task());
        if (job == null) {
            return false;
        }
        switch (job.stage()) {
            case WAITING -> end(job, stop.stopCode(), stop.reason());
            case PLACED -> store(job, job.last());
            case STOPPED -> {}
        }
        return job.stage() != Job.Stage.PLACED;
    }

    /** A task that was placed has changed. */
    void moved(Task before, Task after) {
        Job job = edit.jobRows().get(after.id());
        if (job == null || job.stage() != Job.Stage.PLACED) {
            return;
        }
        long timeout = job.terms().timeoutMillis();
        if (before.last() == Status.PENDING && after.last() == Status.RUNNING && timeout > 0) {
            edit.due(timeout, EcsDeadline.END_RUN, job.id());
        }
        Job next = job;
        if (before.wanted() && !after.wanted() && JobOutcome.isFailure(after)) {
            next = job.failed();
            store(job, next);
        }
        if (!after.alive()) {
            remove(next);
            if (next.isToRunAgain()) {
                begin(completion.again(next, after));
            }
            reconcileQueue(next);
        }
    }

    /** A task that was held back may be placed. */
    void reconcile(TaskId id) {
        Job job = edit.jobRows().get(id);
        if (job != null && job.isDue(edit.nowMillis)) {
            edit.touchJob(id);
        }
    }

    /** A task has waited for long enough. */
    void expire(TaskId id) {
        Job job = edit.jobRows().get(id);
        if (job != null && job.isWaiting() && job.turn().isOver(edit.nowMillis)) {
            end(job, StopCause.NOT_STARTED, completion.unplaced(job));
        }
    }

    /** A task has run for long enough: it is stopped, and not run again. */
    void timeOut(TaskId id) {
        Job job = edit.jobRows().get(id);
        Task task = edit.taskRows().get(id);
        if (job == null || task == null || !task.wanted() || !task.alive()) {
            return;
        }
        store(job, job.last());
        edit.tasks().stop(task, JobCompletion.TIMED_OUT, completion.timedOut(job));
    }

    private void end(Job job, String code, String reason) {
        count(job, Status.PENDING, Status.STOPPED);
        store(job, job.stopped(code, reason, edit.nowMillis));
        edit.due(edit.policy().stoppedTaskRetentionMillis(), EcsDeadline.FORGET_TASK, job.id());
        reconcileQueue(job);
    }

    /** Removes all traces of a task that was never placed. */
    void forget(TaskId id) {
        Job job = edit.jobRows().get(id);
        if (job != null && job.stage() == Job.Stage.STOPPED) {
            remove(job);
        }
    }

    /** Marks the first due job of the same queue for planning. */
    private void reconcileQueue(Job job) {
        JobTags.Queue queue = job.queue();
        Job next = queue == null ? null : jobs().nextOf(job.cluster(), queue.name(), edit.nowMillis);
        if (next != null) {
            edit.touchJob(next.id());
        }
    }

    private void count(Job job, Status before, Status after) {
        Cluster cluster = edit.cluster(job.cluster());
        edit.clusterRows().put(cluster.name(), cluster.counting(before, after));
    }

    private void store(@Nullable Job before, Job after) {
        if (before != null) {
            remove(before);
        }
        edit.jobRows().put(after.id(), after);
        edit.jobsByCluster().put(JobOf.Cluster.of(after), Present.YES);
        JobOf.Queue queue = JobOf.Queue.of(after);
        if (queue != null) {
            edit.jobsByQueue().put(queue, Present.YES);
        }
    }

    private void remove(Job job) {
        edit.jobRows().remove(job.id());
        edit.jobsByCluster().remove(JobOf.Cluster.of(job));
        JobOf.Queue queue = JobOf.Queue.of(job);
        if (queue != null) {
            edit.jobsByQueue().remove(queue);
        }
    }
}
