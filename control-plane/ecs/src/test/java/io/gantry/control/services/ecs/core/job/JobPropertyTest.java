package io.gantry.control.services.ecs.core.job;

import static org.assertj.core.api.Assertions.assertThat;

import io.gantry.common.model.TaskId;
import io.gantry.common.model.WorkerId;
import io.gantry.control.services.ecs.core.CoreFixture;
import io.gantry.control.services.ecs.core.command.InstanceCommand;
import io.gantry.control.services.ecs.core.state.Job;
import io.gantry.control.services.ecs.core.state.JobTags;
import io.gantry.control.services.ecs.core.state.Task;
import java.time.Duration;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.List;
import java.util.Set;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** Runs random jobs, in two queues or in none, on workers that join and leave, until all are done. */
class JobPropertyTest {
    private static final int STEPS = 400;
    private static final int MAX_CONCURRENT = 2;

    @ParameterizedTest
    @ValueSource(longs = {1, 2, 3, 4, 5, 6})
    void queuesKeepTheirOrderAndTheirLimitsAndNothingIsLostOrDoubled(long seed) {
        var user = new User(seed);
        for (int i = 0; i < STEPS; i++) {
            user.step();
            user.assertQueues();
        }
        user.finish();
        user.assertEachRunAccountedFor();
    }

    private static final class User {
        private final JobDriver driver;
        private final CoreFixture fixture;
        private final List<WorkerId> workers = new ArrayList<>();
        private final List<TaskId> asked = new ArrayList<>();
        private final Set<TaskId> failed = new HashSet<>();
        private final Set<TaskId> cancelled = new HashSet<>();

        User(long seed) {
            driver = new JobDriver(seed);
            fixture = driver.fixture;
        }

        void step() {
            switch (fixture.random.nextInt(10)) {
                case 0 -> workers.add(driver.worker(1 + fixture.random.nextInt(3)));
                case 1 -> leave();
                case 2, 3, 4 -> ask();
                case 5, 6 -> end(fixture.random.nextInt(3));
                case 7 -> cancel();
                case 8 -> driver.pass(Duration.ofSeconds(fixture.random.nextInt(30)));
                default -> place();
            }
        }

        private void ask() {
            String queue = fixture.random.nextBoolean() ? "gantry:queue=a:2" : "gantry:queue=b:2";
            boolean queued = fixture.random.nextInt(3) > 0;
            String[] tags = {queued ? queue : "gantry:wait-for-capacity=7d", "gantry:retries=2", "n=1"};
            asked.addAll(JobDriver.started(driver.run(driver.ask(tags), 1 + fixture.random.nextInt(3), null)));
        }

        private void leave() {
            if (!workers.isEmpty()) {
                WorkerId gone = workers.remove(fixture.random.nextInt(workers.size()));
                alive().stream()
                        .filter(task -> task.worker().equals(gone) && task.wanted())
                        .map(Task::id)
                        .forEach(failed::add);
                fixture.apply(new InstanceCommand.DeregisterWorker(gone, true));
            }
        }

        private void end(int exitCode) {
            List<Task> alive = alive();
            if (!alive.isEmpty()) {
                Task task = alive.get(fixture.random.nextInt(alive.size()));
                if (exitCode != 0 && task.wanted()) {
                    failed.add(task.id());
                }
                driver.reportRunning(task.id());
                driver.reportExit(task.id(), exitCode);
            }
        }

        private void cancel() {
            List<Job> all = fixture.state().jobs().rows().values().toList();
            if (!all.isEmpty() && fixture.random.nextInt(3) == 0) {
                TaskId task = all.get(fixture.random.nextInt(all.size())).id();
                cancelled.add(task);
                driver.stop(task);
            }
        }

        /** Of a queue those are placed that came first, of all that may be. */
        private void place() {
            List<Job> before = due();
            Set<TaskId> placed = new HashSet<>(driver.place());
            for (String queue : List.of("a", "b")) {
                List<Job> own = before.stream().filter(job -> isOf(job, queue)).toList();
                long count =
                        own.stream().filter(job -> placed.contains(job.id())).count();
                assertThat(own.subList(0, (int) count)).allMatch(job -> placed.contains(job.id()));
            }
        }

        private List<Job> due() {
            return driver.waiting().stream()
                    .filter(job -> job.isDue(fixture.state().nowMillis()))
                    .toList();
        }

        private static boolean isOf(Job job, String name) {
            JobTags.Queue queue = job.queue();
            return queue != null && queue.name().equals(name);
        }

        private List<Task> alive() {
            return fixture.state().aliveIn(CoreFixture.CLUSTER).toList();
        }

        void assertQueues() {
            for (String queue : List.of("a", "b")) {
                assertThat(alive().stream()
                                .filter(task ->
                                        JobDriver.tag(task, "gantry:queue").startsWith(queue + ':'))
                                .count())
                        .isLessThanOrEqualTo(MAX_CONCURRENT);
            }
        }

        /** With room for all, everything ends. */
        void finish() {
            workers.add(driver.worker(20));
            for (int i = 0; i < 1_000 && !isDone(); i++) {
                driver.pass(Duration.ofSeconds(5));
                place();
                alive().forEach(task -> driver.reportExit(task.id(), 0));
            }
            assertThat(isDone()).isTrue();
        }

        private boolean isDone() {
            return driver.waiting().isEmpty() && alive().isEmpty();
        }

        /** Each failed run, but for the last allowed one, was followed by exactly one other. */
        void assertEachRunAccountedFor() {
            List<Task> all = new ArrayList<>(fixture.state().tasks().values().toList());
            fixture.state().jobs().rows().values().map(Job::shown).forEach(all::add);
            List<String> repeated = all.stream()
                    .map(task -> JobDriver.tag(task, JobTags.RETRY_OF))
                    .filter(id -> !id.isEmpty())
                    .toList();
            assertThat(repeated).doesNotHaveDuplicates();
            List<String> expected = all.stream()
                    .filter(task -> failed.contains(task.id()))
                    .filter(task -> !cancelled.contains(task.id()))
                    .filter(task -> !JobDriver.tag(task, JobTags.ATTEMPT).equals("3"))
                    .map(task -> task.id().toString())
                    .toList();
            assertThat(repeated).containsExactlyInAnyOrderElementsOf(expected);
            assertThat(all).extracting(Task::id).containsAll(asked);
        }
    }
}
