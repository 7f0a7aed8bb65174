package io.gantry.control.services.ecs.agent;

import static org.assertj.core.api.Assertions.assertThat;

import io.gantry.common.acs.AcsMessage;
import io.gantry.common.acs.AcsMessage.GantryPrefetchMessage;
import io.gantry.common.acs.AcsMessage.GantryPrefetchStatusMessage;
import io.gantry.common.acs.ImagePull;
import io.gantry.common.acs.ImagePull.Phase;
import io.gantry.common.check.Check;
import io.gantry.common.model.Resources;
import io.gantry.common.model.WorkerId;
import io.gantry.control.kernel.state.Command;
import io.gantry.control.kernel.state.Policy;
import io.gantry.control.services.ecs.ClusterFixture;
import io.gantry.control.services.ecs.agent.SessionFixture.Agent;
import io.gantry.control.services.ecs.controller.DirtyKeyListener;
import io.gantry.control.services.ecs.controller.ServiceLoop;
import io.gantry.control.services.ecs.core.command.InstanceCommand;
import io.gantry.control.services.ecs.core.command.ServiceCommand;
import io.gantry.control.services.ecs.core.command.TaskCommand;
import io.gantry.control.services.ecs.core.command.TaskCommand.ContainerSeen;
import io.gantry.control.services.ecs.core.command.TaskCommand.Observation;
import io.gantry.control.services.ecs.core.state.Task;
import io.gantry.control.services.ecs.core.state.Task.Status;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;
import software.amazon.awssdk.services.ecs.model.PlacementStrategy;
import software.amazon.awssdk.services.ecs.model.Service;

/** Tests pulls ahead of tasks with the sessions and the service loop of one node, in virtual time. */
final class PrefetchTest {
    private static final String DIGEST = "sha256:" + "a".repeat(64);

    private final ClusterFixture cluster = new ClusterFixture();
    private final Sessions sessions =
            new Sessions(cluster.log, cluster.log, cluster.live, cluster.time, cluster.time, "n1");
    private int polls;
    private final Map<WorkerId, Agent> agents = new TreeMap<>();
    private final Map<WorkerId, WorkerSession> open = new TreeMap<>();

    PrefetchTest() {
        sessions.start();
        var loop = new ServiceLoop(
                cluster.log, cluster.log, cluster.time, cluster.ids, cluster.random, _ -> false, (state, service) -> {
                    polls++;
                    return sessions.pullWait(state, service);
                });
        DirtyKeyListener.start(cluster.log, loop);
    }

    private WorkerId worker(Map<String, String> attributes) {
        WorkerId id = cluster.ids.worker();
        cluster.log.apply(new InstanceCommand.RegisterWorker(
                id,
                false,
                ClusterFixture.CLUSTER,
                attributes,
                List.of(),
                new Resources(4096, 4096),
                List.of(),
                null,
                List.of()));
        connect(id);
        return id;
    }

    private void connect(WorkerId id) {
        var agent = new Agent();
        agents.put(id, agent);
        open.put(id, sessions.open(id, cluster.connect(id), agent));
        cluster.time.settle();
    }

    private void workers(int count, String... zones) {
        for (int i = 0; i < count; i++) {
            worker(Map.of(GantryPrefetchMessage.CAPABILITY, "", "ecs.availability-zone", zones[i % zones.length]));
        }
    }

    /** The agents stay connected meanwhile. */
    private void pass(int seconds) {
        for (int i = 0; i < seconds; i++) {
            open.values().forEach(session -> session.received(new AcsMessage.HeartbeatAckRequest("m")));
            cluster.time.advance(Duration.ofSeconds(1));
        }
    }

    private static Service spec(int minimum, int maximum) {
        return Service.builder()
                .serviceName("web")
                .deploymentConfiguration(c -> c.minimumHealthyPercent(minimum).maximumPercent(maximum))
                .build();
    }

    private void runService(int desired, int minimum, int maximum) {
        runService(desired, spec(minimum, maximum), DIGEST);
    }

    private void runService(int desired, Service spec, String digest) {
        cluster.log.apply(new ServiceCommand.CreateService(
                ClusterFixture.WEB, spec, desired, List.of(), cluster.definition, cluster.ids.deployment(), null, ""));
        pass(1);
        var seen = new ContainerSeen("main", Status.RUNNING, null, null, null, digest, null, null);
        wanted().forEach(task -> cluster.log.apply(new TaskCommand.ObserveTasks(
                List.of(new Observation(task.id(), Status.RUNNING, null, List.of(seen), 0, 0, 0)))));
        pass(60);
    }

    private void deploy() {
        var service = Check.present(cluster.log.ecs().services().get(ClusterFixture.WEB), "web");
        cluster.log.apply(new ServiceCommand.UpdateService(
                ClusterFixture.WEB,
                service.version(),
                service.spec(),
                service.desiredCount(),
                cluster.definition,
                cluster.ids.deployment()));
        cluster.time.advance(Duration.ofMillis(50));
    }

    private List<Task> wanted() {
        return cluster.log
                .ecs()
                .aliveOf(ClusterFixture.WEB)
                .filter(Task::wanted)
                .toList();
    }

    private long running() {
        return wanted().stream().filter(task -> task.last() == Status.RUNNING).count();
    }

    private List<WorkerId> hosts() {
        return wanted().stream().map(Task::worker).toList();
    }

    private List<String> events() {
        return Check.present(cluster.log.ecs().services().get(ClusterFixture.WEB), "web").events().stream()
                .map(event -> event.message())
                .toList();
    }

    private List<ImagePull> pulls(WorkerId worker) {
        List<GantryPrefetchMessage> lists = agents.get(worker).all(GantryPrefetchMessage.class);
        return lists.isEmpty() ? List.of() : lists.getLast().pulls();
    }

    private List<WorkerId> pulling(boolean urgent) {
        return agents.keySet().stream()
                .filter(worker -> pulls(worker).stream().anyMatch(pull -> pull.urgent() == urgent))
                .toList();
    }

    private void report(List<WorkerId> workers, Phase phase) {
        for (WorkerId worker : workers) {
            open.get(worker)
                    .received(new GantryPrefetchStatusMessage(pulls(worker).stream()
                            .filter(ImagePull::urgent)
                            .map(pull -> new ImagePull.Status(
                                    pull.task().arn(), phase, phase == Phase.FAILED ? "no such tag" : null))
                            .toList()));
        }
        cluster.time.advance(Duration.ofSeconds(1));
    }

    private void scale(int desired) {
        var service = Check.present(cluster.log.ecs().services().get(ClusterFixture.WEB), "web");
        cluster.log.apply(new ServiceCommand.UpdateService(
                ClusterFixture.WEB, service.version(), service.spec(), desired, cluster.definition, 0));
        pass(1);
    }

    private void waitForTimers() {
        cluster.log.apply(new Command.SetPolicy(Policy.DEFAULT.withAwsTiming(true)));
    }

    @Test
    void workersWithoutATaskGetThePinnedImageOnceAndAgainAfterAReconnect() {
        workers(3, "a");
        runService(1, 100, 200);
        WorkerId old = worker(Map.of("ecs.availability-zone", "b"));
        pass(10);

        assertThat(pulling(false)).hasSize(2).doesNotContainAnyElementsOf(hosts());
        assertThat(agents.get(old).all(GantryPrefetchMessage.class)).isEmpty();
        WorkerId standby = pulling(false).getFirst();
        assertThat(pulls(standby).getFirst().task().containers().getFirst().image())
                .isEqualTo("busybox@" + DIGEST);
        assertThat(agents.get(standby).all(GantryPrefetchMessage.class))
                .filteredOn(list -> !list.pulls().isEmpty())
                .hasSize(1);

        connect(standby);
        assertThat(pulls(standby)).hasSize(1);

        cluster.log.apply(new ServiceCommand.DeleteService(ClusterFixture.WEB, true));
        pass(10);
        assertThat(pulling(false)).isEmpty();
    }

    @ParameterizedTest
    @ValueSource(ints = {1, 2, 3, 7})
    void inALargeClusterEachReplacementGoesToAWorkerThatHasTheImage(int desired) {
        workers(60, "a", "b", "c");
        runService(desired, 100, 200);

        for (int lost = 0; lost < 5; lost++) {
            List<WorkerId> standbys = pulling(false);
            assertThat(standbys).hasSize(6);
            List<WorkerId> before = hosts();
            Task victim = wanted().getFirst();
            open.get(victim.worker()).close("the machine is gone");
            pass(1);
            agents.remove(victim.worker());
            cluster.observe(victim.id(), Status.STOPPED);
            pass(30);

            Task replacement = wanted().getLast();
            assertThat(replacement.worker()).isIn(standbys).isNotIn(before);
            cluster.observe(replacement.id(), Status.RUNNING);
            pass(60);
        }
    }

    @ParameterizedTest
    @CsvSource({"0, 100, 0", "50, 100, 1", "50, 200, 1"})
    void aDeploymentStopsNothingUntilAllWorkersHaveItsImages(int minimum, int maximum, int left) {
        workers(3, "a");
        runService(2, minimum, maximum);
        deploy();

        List<WorkerId> all = List.copyOf(agents.keySet());
        assertThat(pulling(true)).isEqualTo(all);
        report(all, Phase.PULLING);
        report(all.subList(0, 2), Phase.DONE);
        pass(60);
        assertThat(running()).isEqualTo(2);
        assertThat(events())
                .filteredOn(event -> event.contains("to pull the images of deployment"))
                .hasSize(1);

        report(all, Phase.DONE);
        assertThat(running()).isEqualTo(left);
    }

    @Test
    void aFailedPullEndsTheWaitOnlyForItsWorkerAndCountsForNothing() {
        workers(2, "a");
        runService(1, 0, 100);
        deploy();
        report(pulling(true), Phase.PULLING);
        report(pulling(true).subList(0, 1), Phase.FAILED);
        pass(10);
        assertThat(running()).isOne();

        report(pulling(true).subList(1, 2), Phase.DONE);

        assertThat(running()).isZero();
        assertThat(events()).anyMatch(event -> event.endsWith("could not pull them: no such tag"));
        assertThat(Check.present(cluster.log.ecs().services().get(ClusterFixture.WEB), "web")
                        .primary()
                        .failed())
                .isZero();
    }

    @Test
    void withOnlyASpreadOverZonesNewTasksGoToStandbysAndThenToOtherEmptyWorkers() {
        workers(10, "a");
        Service spec = spec(100, 200).toBuilder()
                .placementStrategy(PlacementStrategy.builder()
                        .type("spread")
                        .field("attribute:ecs.availability-zone")
                        .build())
                .build();
        runService(3, spec, DIGEST);
        for (int desired = 4; desired <= 7; desired++) {
            List<WorkerId> standbys = pulling(false);
            scale(desired);
            assertThat(wanted().getLast().worker()).isIn(standbys);
            pass(10);
        }
        scale(10);
        assertThat(hosts()).containsExactlyInAnyOrderElementsOf(agents.keySet());
    }

    @Test
    void aScaleInDuringTheWaitStopsTheSurplus() {
        workers(2, "a");
        runService(4, 0, 100);
        deploy();
        report(pulling(true), Phase.PULLING);
        scale(1);
        pass(10);
        assertThat(running()).isOne();

        report(pulling(true), Phase.DONE);
        assertThat(running()).isZero();
    }

    @Test
    void aWaitIsPolledQuicklyOnlyInItsFirstSecond() {
        workers(1, "a");
        runService(1, 0, 100);
        deploy();
        polls = 0;
        report(pulling(true), Phase.PULLING);
        assertThat(polls).isGreaterThan(5);
        pass(5);

        polls = 0;
        pass(20);
        assertThat(polls).isBetween(1, 20);
    }

    @Test
    void anImageWithoutAPinnedDigestHasNoStandbys() {
        workers(3, "a");
        runService(1, spec(100, 200), null);
        assertThat(pulling(false)).isEmpty();
    }

    @Test
    void theWaitEndsAfterFiveMinutes() {
        workers(1, "a");
        runService(1, 0, 100);
        deploy();
        report(pulling(true), Phase.PULLING);
        pass(297);
        assertThat(running()).isOne();
        pass(4);
        assertThat(running()).isZero();
    }

    @Test
    void aWorkerThatDoesNotAnswerOrDisconnectsIsNotWaitedFor() {
        workers(3, "a");
        runService(1, 0, 100);
        deploy();
        WorkerId standby = pulling(false).getFirst();
        report(List.of(standby), Phase.PULLING);
        pass(6);
        assertThat(running()).isOne();

        open.get(standby).close("the machine is gone");
        pass(1);
        assertThat(running()).isZero();
    }

    @Test
    void aWorkerThatCannotPrefetchIsNotWaitedFor() {
        worker(Map.of());
        runService(1, 0, 100);
        deploy();
        assertThat(running()).isZero();
    }

    @Test
    void aDeploymentThatStartsFirstDoesNotWait() {
        workers(2, "a");
        runService(1, 100, 200);
        deploy();
        assertThat(pulling(true)).isEmpty();
        assertThat(wanted()).hasSize(2);
    }

    @Test
    void withTheTimingOfAwsNothingIsPulledAhead() {
        waitForTimers();
        workers(3, "a");
        runService(1, 0, 100);
        assertThat(pulling(false)).isEmpty();
        deploy();
        assertThat(pulling(true)).isEmpty();
        assertThat(running()).isZero();
    }

    @Test
    void anotherNodeKnowsAReportWhileItIsRepeated() {
        var here = new PrefetchReports(cluster.live, cluster.time, "n2", Runnable::run);
        var leader = new PrefetchReports(cluster.live, cluster.time, "n3", Runnable::run);
        leader.start();
        WorkerId worker = cluster.ids.worker();
        var pulling = new ImagePull.Status("arn", Phase.PULLING, null);

        here.reported(worker, List.of(pulling));
        assertThat(leader.find(worker, "arn")).isEqualTo(pulling);
        assertThat(leader.find(worker, "other")).isNull();
        pass(10);
        here.repeat();
        pass(10);
        assertThat(leader.find(worker, "arn")).isEqualTo(pulling);
        pass(3);
        assertThat(leader.find(worker, "arn")).isNull();
    }
}
