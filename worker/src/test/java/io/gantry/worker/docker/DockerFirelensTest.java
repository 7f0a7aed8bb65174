package io.gantry.worker.docker;

import static org.assertj.core.api.Assertions.assertThat;

import io.gantry.common.acs.AcsContainer;
import io.gantry.common.acs.AcsTask;
import io.gantry.common.acs.AcsVolume;
import io.gantry.worker.core.AgentAction;
import io.gantry.worker.core.RuntimeFacts;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.RegisterExtension;
import org.junit.jupiter.api.io.TempDir;

/** The router is a script for the machine's Perl that prints what it receives. */
@Tag("docker")
@Tag("slow")
final class DockerFirelensTest {
    private static final List<String> PERL_DIRECTORIES = List.of("usr", "lib", "lib64").stream()
            .filter(name -> Files.exists(Path.of("/", name)))
            .toList();

    @RegisterExtension
    private final ContainerEngineFixture docker = new ContainerEngineFixture();

    @Test
    void deliversThroughAWorkerRestartAndRemovesItsFiles(@TempDir Path directory)
            throws IOException, InterruptedException {
        AcsContainer router = router();
        AcsContainer app = app(
                "trap 'seq 5000 >&2; printf last; exit' USR1; echo $FLUENT_HOST:$FLUENT_PORT; while :; do sleep 0.1; done");
        AcsTask task = task(router, app);
        String taskId = docker.arn().replaceAll(".*/", "");
        docker.useFirelens(directory);
        RuntimeFacts routerFacts = docker.start(task, router);
        String routerId = routerFacts.runtimeId();
        String appId = docker.start(task, app).runtimeId();
        Path files = directory.resolve("task-" + taskId);
        ContainerEngineFixture.until(
                "the first line is delivered", () -> Files.exists(files.resolve(appId + ".checkpoint")));

        docker.runtime().close();
        docker.client().killContainerCmd(appId).withSignal("USR1").exec();
        ContainerEngineFixture.until("the app has exited", () -> !docker.runs(appId));
        docker.restart();
        docker.runtime().stop(new AgentAction.Stop(docker.key(router), routerId, 10_000));
        docker.exited(router);

        String log = docker.log(routerId);
        String prefix = "record app-firelens-" + taskId;
        assertThat(log).contains("Name stdout\n    Match app-firelens*");
        assertThat(log.lines().filter(line -> line.startsWith(prefix + " stdout")))
                .containsExactly(prefix + " stdout " + routerFacts.ipv4() + ":24224", prefix + " stdout last");
        assertThat(log.lines().filter(line -> line.startsWith(prefix + " stderr")))
                .hasSize(5_000)
                .endsWith(prefix + " stderr 5000");
        docker.runtime().remove(new AgentAction.RemoveTask(task, List.of(appId, routerId)));
        ContainerEngineFixture.until("the task's files are removed", () -> !Files.exists(files));
    }

    @Test
    void deliversTheOutputOfAContainerThatExitsBeforeItsStartReturns(@TempDir Path directory)
            throws IOException, InterruptedException {
        AcsContainer router = router();
        AcsContainer app = app("echo crashed");
        AcsTask task = task(router, app);
        docker.useFirelens(directory);
        String routerId = docker.start(task, router).runtimeId();
        String appId = docker.create(task, app);
        docker.client().startContainerCmd(appId).exec();
        ContainerEngineFixture.until("the app has exited", () -> !docker.runs(appId));

        docker.runtime().stop(new AgentAction.Stop(docker.key(router), routerId, 10_000));
        docker.exited(router);
        assertThat(docker.log(routerId)).containsOnlyOnce(" stdout crashed");
    }

    private static AcsContainer router() throws IOException {
        return AcsContainer.of("router", ContainerEngineFixture.IMAGE)
                .command(
                        List.of("/usr/bin/perl", "-e", Files.readString(Path.of("../e2e/src/test/firelens/router.pl"))))
                .mountPoints(PERL_DIRECTORIES.stream()
                        .map(name -> new AcsContainer.MountPoint(name, '/' + name, true))
                        .toList())
                .dockerConfig(ContainerEngineFixture.config("{\"User\":\"1234\"}"))
                .firelensConfiguration(new AcsContainer.FirelensConfiguration("fluentbit", Map.of()))
                .build();
    }

    private static AcsContainer app(String script) {
        return ContainerEngineFixture.shell("app", script)
                .dockerConfig(ContainerEngineFixture.hostConfig(
                        "{\"LogConfig\":{\"Type\":\"awsfirelens\",\"Config\":{\"Name\":\"stdout\"}}}"))
                .build();
    }

    private AcsTask task(AcsContainer router, AcsContainer app) {
        return docker.task(router, app)
                .volumes(PERL_DIRECTORIES.stream()
                        .map(name -> AcsVolume.bind(name, '/' + name))
                        .toList())
                .build();
    }
}
