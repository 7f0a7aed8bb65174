package io.gantry.worker.lookup;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.gantry.common.acs.AcsContainer;
import io.gantry.common.acs.AcsJson;
import io.gantry.common.acs.AcsTask;
import io.gantry.common.http.CaBundle;
import io.gantry.common.time.Await;
import io.gantry.worker.core.AgentAction;
import io.gantry.worker.core.AgentEvent;
import io.gantry.worker.core.ContainerKey;
import io.gantry.worker.process.ProcessRuntime;
import io.gantry.worker.runtime.HostPortGuard;
import io.gantry.worker.runtime.InjectedEnvironment;
import io.gantry.worker.runtime.TaskNetworks;
import io.gantry.worker.session.AccessKey;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import java.util.concurrent.LinkedBlockingQueue;
import java.util.concurrent.TimeUnit;
import java.util.function.Consumer;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

final class SecretValuesTest {
    private static final String SECRET = "arn:aws:secretsmanager:eu-west-1:111122223333:secret:db-AbCdEf";
    private static final String ACCOUNT = "123456789012";

    private final FakeAws node = new FakeAws();
    private final Lookups lookups = new Lookups(
            new LookupSettings("us-east-1", null, null, null, List.of(), false),
            new OwnInstallation(
                    List.of(node.uri()),
                    () -> new AccessKey(FakeAws.KEY, FakeAws.SECRET, FakeAws.TOKEN),
                    () -> "arn:aws:ecs:us-east-1:" + ACCOUNT + ":container-instance/demo/i"),
            _ -> null,
            CaBundle.NONE);

    SecretValuesTest() throws IOException {
        storeSecret("{\"user\":\"joe\",\"password\":\"swordfish\",\"rate\":1.50}");
        node.on("AmazonSSM.GetParameters", 200, "{\"Parameters\":[{\"Value\":\"hunter2\"}]}");
    }

    @AfterEach
    void stop() {
        node.close();
    }

    private void storeSecret(String value) {
        node.on(
                "secretsmanager.GetSecretValue",
                200,
                AcsJson.mapper().writeValueAsString(Map.of("SecretString", value)));
    }

    private static AcsContainer.Secret secret(String name, String from, String target) {
        return new AcsContainer.Secret(
                name, from, null, "ENVIRONMENT_VARIABLE", null, from.startsWith(SECRET) ? "asm" : "ssm", target);
    }

    private static AcsTask task(String account, AcsContainer.Secret... secrets) {
        AcsContainer container = AcsContainer.of("web", "host")
                .command(List.of("sh", "-c", "[ \"$A\" = \"$(printf 'hunter%s' 2)\" ] && exit 7"))
                .secrets(List.of(secrets))
                .dockerConfig(new AcsContainer.DockerConfig(null, null, "{\"LogConfig\":{\"Type\":\"json-file\"}}"))
                .build();
        return AcsTask.run("arn:aws:ecs:eu-west-1:" + account + ":task/demo/t1", "web", "1")
                .containers(List.of(container))
                .build();
    }

    private AcsContainer complete(AcsTask task) throws Exception {
        return lookups.complete(task, task.containers().getFirst());
    }

    @Test
    void valuesBecomeVariablesAndLogOptions() throws Exception {
        node.fail(3);
        AcsContainer container = complete(task(
                ACCOUNT,
                secret("A", "/app/a", "CONTAINER"),
                secret("B", SECRET + ":password::", "CONTAINER"),
                secret("C", SECRET + ":rate::", "CONTAINER"),
                secret("tag", SECRET + ":user:AWSPREVIOUS:", "LOG_DRIVER")));

        assertThat(container.environment()).isEqualTo(Map.of("A", "hunter2", "B", "swordfish", "C", "1.50"));
        assertThat(container.dockerConfig().hostConfig())
                .isEqualTo("{\"LogConfig\":{\"Type\":\"json-file\",\"Config\":{\"tag\":\"joe\"}}}");
        assertThat(node.bodies)
                .filteredOn(body -> body.contains("SecretId"))
                .containsExactly(
                        "{\"SecretId\":\"" + SECRET + "\"}",
                        "{\"SecretId\":\"" + SECRET + "\",\"VersionStage\":\"AWSPREVIOUS\"}");
    }

    private void assertFails(String from, String cause) {
        assertThatThrownBy(() -> complete(task(ACCOUNT, secret("A", from, "CONTAINER"))))
                .hasMessageStartingWith("ResourceInitializationError: unable to pull secrets")
                .hasMessageContainingAll(from, cause)
                .hasMessageNotContaining("swordfish")
                .hasNoCause();
    }

    @Test
    void errorsNameTheReferenceAndNoValue() {
        assertFails(SECRET + ":port::", "did not contain json key port");
        storeSecret("swordfish");
        assertFails(SECRET + ":port::", "not JSON");
        storeSecret("swordfish\0");
        assertFails(SECRET, "NUL");
        node.on("AmazonSSM.GetParameters", 200, "{\"InvalidParameters\":[\"/gone\"]}");
        assertFails("/gone", "not found in eu-west-1");
    }

    @Test
    void theWorkersKeyIsNotUsedForAnotherAccount() {
        assertThatThrownBy(() -> complete(task("444455556666", secret("A", "/a", "CONTAINER"))))
                .hasMessageContaining("execution role");
        assertThat(node.bodies).isEmpty();
    }

    @Test
    void aProcessGetsItsSecretAfterAWorkerRestartAndNoFileHasIt(@TempDir Path directory) throws Exception {
        var events = new LinkedBlockingQueue<AgentEvent>();
        AcsTask task = task(ACCOUNT, secret("A", "/a", "CONTAINER"));
        var key = new ContainerKey(task.arn(), "web");
        String id;
        try (var runtime = new ProcessRuntime(
                directory, InjectedEnvironment.NONE, lookups, TaskNetworks.DISABLED, HostPortGuard.NONE, events::add)) {
            runtime.create(new AgentAction.Create(key, task, task.containers().getFirst()));
            id = ((AgentEvent.Created) events.poll(30, TimeUnit.SECONDS)).runtimeId();
        }
        try (var runtime = new ProcessRuntime(
                directory, InjectedEnvironment.NONE, lookups, TaskNetworks.DISABLED, HostPortGuard.NONE, events::add)) {
            runtime.adopt();
            runtime.start(new AgentAction.Start(key, id));
            assertThat(events.poll(30, TimeUnit.SECONDS)).isInstanceOf(AgentEvent.Started.class);
            assertThat(((AgentEvent.Exited) events.poll(30, TimeUnit.SECONDS))
                            .exit()
                            .code())
                    .isEqualTo(7);
        }
        try (var files = Files.walk(directory)) {
            assertThat(files.filter(Files::isRegularFile))
                    .isNotEmpty()
                    .allSatisfy(file -> assertThat(file).content().doesNotContain("hunter2"));
        }
    }

    private ProcessRuntime processes(Path directory, Consumer<AgentEvent> events) {
        return new ProcessRuntime(
                directory, InjectedEnvironment.NONE, lookups, TaskNetworks.DISABLED, HostPortGuard.NONE, events);
    }

    @Test
    void anAdoptedProcessRestartsWithItsOriginalSecretWhileNoNodeAnswers(@TempDir Path directory) throws Exception {
        var events = new LinkedBlockingQueue<AgentEvent>();
        Path gate = directory.resolve("gate");
        Path processes = directory.resolve("processes");
        AcsContainer container = AcsContainer.of("web", "host")
                .command(List.of(
                        "sh",
                        "-c",
                        "A=decoded-$A exec sh -c \"$1\" $0",
                        gate.toString(),
                        ": >$0.waiting; until [ -e $0 ]; do sleep 0.05; done; [ $A = decoded-hunter2 ] && exit 7"))
                .secrets(List.of(secret("A", "/a", "CONTAINER")))
                .build();
        AcsTask task = task(ACCOUNT).withContainers(List.of(container));
        var key = new ContainerKey(task.arn(), "web");
        String id;
        try (var runtime = processes(processes, events::add)) {
            runtime.create(new AgentAction.Create(key, task, container));
            id = ((AgentEvent.Created) events.poll(30, TimeUnit.SECONDS)).runtimeId();
            runtime.start(new AgentAction.Start(key, id));
            assertThat(events.poll(30, TimeUnit.SECONDS)).isInstanceOf(AgentEvent.Started.class);
            Await.seconds(30)
                    .everyMillis(10)
                    .until("the task waits", () -> Files.exists(directory.resolve("gate.waiting")));
        }
        node.on("AmazonSSM.GetParameters", 503, "{}");

        try (var runtime = processes(processes, events::add)) {
            runtime.adopt();
            Files.createFile(gate);
            assertThat(events.poll(30, TimeUnit.SECONDS)).isInstanceOf(AgentEvent.Exited.class);
            runtime.start(new AgentAction.Start(key, id));

            assertThat(events.poll(30, TimeUnit.SECONDS)).isInstanceOf(AgentEvent.Started.class);
            assertThat(((AgentEvent.Exited) events.poll(30, TimeUnit.SECONDS))
                            .exit()
                            .code())
                    .isEqualTo(7);
        }
    }
}
