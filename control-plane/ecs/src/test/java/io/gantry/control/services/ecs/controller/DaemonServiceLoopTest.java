package io.gantry.control.services.ecs.controller;

import static org.assertj.core.api.Assertions.assertThat;

import io.gantry.common.check.Check;
import io.gantry.common.model.WorkerId;
import io.gantry.control.services.ecs.ClusterFixture;
import io.gantry.control.services.ecs.core.command.InstanceCommand;
import io.gantry.control.services.ecs.core.command.ServiceCommand;
import io.gantry.control.services.ecs.core.state.Task;
import io.gantry.control.services.ecs.core.state.Task.Status;
import io.gantry.control.services.ecs.core.state.Worker;
import java.time.Duration;
import java.util.List;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import software.amazon.awssdk.services.ecs.model.SchedulingStrategy;
import software.amazon.awssdk.services.ecs.model.Service;

/** Tests the service loop with a daemon service, as workers join and drain and the leader changes. */
class DaemonServiceLoopTest {
    private final ClusterFixture cluster = new ClusterFixture();
    private ServiceLoop loop = loop();

    private ServiceLoop loop() {
        return new ServiceLoop(cluster.log, cluster.log, cluster.time, cluster.ids, cluster.random);
    }

    @BeforeEach
    void begin() {
        cluster.log.addListener(new DirtyKeyListener(() -> loop));
        loop.start();
        cluster.log.apply(new ServiceCommand.CreateService(
                ClusterFixture.WEB,
                Service.builder()
                        .serviceName(ClusterFixture.WEB.name())
                        .schedulingStrategy(SchedulingStrategy.DAEMON)
                        .deploymentConfiguration(
                                each -> each.maximumPercent(100).minimumHealthyPercent(0))
                        .build(),
                0,
                List.of(),
                cluster.definition,
                cluster.ids.deployment(),
                null,
                ""));
        advance();
    }

    private void advance() {
        cluster.time.advance(Duration.ofMillis(100));
    }

    private WorkerId join() {
        WorkerId worker = cluster.worker();
        cluster.connect(worker);
        advance();
        return worker;
    }

    private List<Task> on(WorkerId worker) {
        return cluster.log.ecs().aliveOn(worker).filter(Task::wanted).toList();
    }

    private void runAgents() {
        cluster.log
                .ecs()
                .aliveOf(ClusterFixture.WEB)
                .toList()
                .forEach(task -> cluster.observe(task.id(), task.wanted() ? Status.RUNNING : Status.STOPPED));
        advance();
    }

    @Test
    void aMachineHasItsTaskAsSoonAsItConnects() {
        assertThat(on(join())).hasSize(1);
        assertThat(on(join())).hasSize(1);
        assertThat(cluster.log.ecs().aliveOf(ClusterFixture.WEB)).hasSize(2);
    }

    @Test
    void anotherLeaderGoesOnInTheMiddleOfAnUpdate() {
        List<WorkerId> workers = List.of(join(), join());
        runAgents();
        var service = Check.present(cluster.log.ecs().services().get(ClusterFixture.WEB), ClusterFixture.WEB);
        cluster.log.apply(new ServiceCommand.UpdateService(
                ClusterFixture.WEB,
                service.version(),
                service.spec(),
                2,
                cluster.definition,
                cluster.ids.deployment()));
        advance();
        assertThat(workers).allMatch(worker -> on(worker).isEmpty());
        loop.stop();
        loop = loop();
        loop.start();
        runAgents();
        assertThat(workers).allMatch(worker -> on(worker).size() == 1);
    }

    @Test
    void aMachineThatDrainsLosesItsTaskWhenTheOthersAreGone() {
        WorkerId worker = join();
        runAgents();
        var job = cluster.run(worker);
        cluster.log.apply(new InstanceCommand.SetWorkerStatus(List.of(worker), Worker.Status.DRAINING));
        advance();
        assertThat(on(worker)).hasSize(2);
        cluster.observe(job, Status.STOPPED);
        advance();
        assertThat(on(worker)).isEmpty();
    }
}
