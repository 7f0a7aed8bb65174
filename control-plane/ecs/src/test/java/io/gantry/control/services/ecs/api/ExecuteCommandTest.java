package io.gantry.control.services.ecs.api;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.gantry.common.acs.AcsMessage.GantryStreamMessage;
import io.gantry.common.wire.AssumedRole;
import io.gantry.common.wire.HttpReply;
import io.gantry.common.wire.HttpRequest;
import io.gantry.control.services.ecs.api.task.CommandWords;
import java.nio.charset.StandardCharsets;
import java.util.List;
import java.util.Map;
import java.util.function.Consumer;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import software.amazon.awssdk.services.ecs.EcsClient;
import software.amazon.awssdk.services.ecs.model.ClusterNotFoundException;
import software.amazon.awssdk.services.ecs.model.EcsException;
import software.amazon.awssdk.services.ecs.model.ExecuteCommandConfiguration;
import software.amazon.awssdk.services.ecs.model.ExecuteCommandRequest;
import software.amazon.awssdk.services.ecs.model.InvalidParameterException;
import software.amazon.awssdk.services.ecs.model.ManagedAgent;
import software.amazon.awssdk.services.ecs.model.TargetNotConnectedException;

@SuppressWarnings("unchecked") // builders of the SDK take several lambdas as an array
class ExecuteCommandTest {
    private static final String NOT_ENABLED =
            "The execute command failed because execute command was not enabled when the task was"
                    + " run or the execute command agent isn’t running. Wait and try again or run a"
                    + " new task with execute command enabled and try again.";

    private final ApiFixture fixture = new ApiFixture().withCluster("demo");
    private final EcsClient ecs = fixture.ecs;
    private final String worker =
            fixture.worker("demo", GantryStreamMessage.CAPABILITY, GantryStreamMessage.TTY_CAPABILITY);

    private String run(boolean enabled) {
        fixture.definition("web");
        return ecs.runTask(r -> r.cluster("demo").taskDefinition("web").enableExecuteCommand(enabled))
                .tasks()
                .getFirst()
                .taskArn();
    }

    private ExecuteCommandRequest request(String task, Consumer<ExecuteCommandRequest.Builder> more) {
        return ExecuteCommandRequest.builder()
                .cluster("demo")
                .task(task)
                .interactive(true)
                .command("/bin/sh")
                .applyMutation(more)
                .build();
    }

    private void refused(Class<? extends EcsException> type, String message, ExecuteCommandRequest request) {
        assertThatThrownBy(() -> ecs.executeCommand(request))
                .isInstanceOfSatisfying(
                        type,
                        refusal -> assertThat(refusal.awsErrorDetails().errorMessage())
                                .isEqualTo(message));
    }

    private ManagedAgent agent(String task) {
        return ecs.describeTasks(r -> r.cluster("demo").tasks(task))
                .tasks()
                .getFirst()
                .containers()
                .getFirst()
                .managedAgents()
                .getFirst();
    }

    @Test
    void aClusterLogsSessionsWithTheTaskRole() {
        var exec = ExecuteCommandConfiguration.builder()
                .logging("OVERRIDE")
                .logConfiguration(l -> l.cloudWatchLogGroupName("exec"))
                .build();
        ecs.updateCluster(r -> r.cluster("demo").configuration(c -> c.executeCommandConfiguration(exec)));
        assertThat(ecs.describeClusters(r -> r.clusters("demo").includeWithStrings("CONFIGURATIONS"))
                        .clusters()
                        .getFirst()
                        .configuration()
                        .executeCommandConfiguration())
                .isEqualTo(exec);
        String withoutRole = run(true);
        fixture.report(withoutRole, "RUNNING");
        assertThatThrownBy(() -> ecs.executeCommand(request(withoutRole, _ -> {})))
                .hasMessageContaining("needs a task role");

        String role = "arn:aws:iam::123456789012:role/app";
        String task = ecs.runTask(r -> r.cluster("demo")
                        .taskDefinition("web")
                        .enableExecuteCommand(true)
                        .overrides(o -> o.taskRoleArn(role)))
                .tasks()
                .getFirst()
                .taskArn();
        fixture.report(task, "RUNNING");
        ecs.executeCommand(request(task, _ -> {}));

        var logging = fixture.commands.getLast().logging();
        assertThat(logging.destination()).isEqualTo(exec.logConfiguration());
        assertThat(logging.writer().role()).isEqualTo(new AssumedRole(role, task, true));

        var encrypted = exec.toBuilder()
                .logConfiguration(l -> l.cloudWatchLogGroupName("exec").cloudWatchEncryptionEnabled(true))
                .build();
        ecs.updateCluster(r -> r.cluster("demo").configuration(c -> c.executeCommandConfiguration(encrypted)));
        assertThatThrownBy(() -> ecs.executeCommand(request(task, _ -> {}))).hasMessageContaining("not encrypted");
    }

    @Test
    void aSessionIsLoggedWithItsContainerUnlessTheClusterSaysNone() {
        fixture.worker(
                "demo",
                GantryStreamMessage.CAPABILITY,
                GantryStreamMessage.TTY_CAPABILITY,
                "gantry.capability.awslogs",
                "com.amazonaws.ecs.capability.logging-driver.awslogs");
        ecs.registerTaskDefinition(r -> r.family("logged")
                .containerDefinitions(c -> c.name("main")
                        .image("busybox")
                        .memory(64)
                        .logConfiguration(l -> l.logDriver("awslogs")
                                .options(Map.of("awslogs-group", "app", "awslogs-region", "us-east-1")))));
        String task = ecs.runTask(
                        r -> r.cluster("demo").taskDefinition("logged").enableExecuteCommand(true))
                .tasks()
                .getFirst()
                .taskArn();
        fixture.report(task, "RUNNING");
        ecs.executeCommand(request(task, _ -> {}));
        assertThat(fixture.commands.getLast().logging().destination().cloudWatchLogGroupName())
                .isEqualTo("app");

        ecs.updateCluster(
                r -> r.cluster("demo").configuration(c -> c.executeCommandConfiguration(e -> e.logging("NONE"))));
        ecs.executeCommand(request(task, _ -> {}));
        assertThat(fixture.commands.getLast().logging()).isNull();
    }

    @Test
    void aSessionBeginsInTheOnlyContainer() {
        String task = run(true);
        assertThat(agent(task).lastStatus()).isEqualTo("PENDING");
        fixture.report(task, "RUNNING");
        assertThat(agent(task).nameAsString()).isEqualTo("ExecuteCommandAgent");
        assertThat(agent(task).lastStatus()).isEqualTo("RUNNING");
        assertThat(agent(task).lastStartedAt()).isEqualTo(fixture.time.now());

        var session = ecs.executeCommand(request(task, r -> r.command("ls -l '/my dir'")));
        assertThat(session.containerName()).isEqualTo("main");
        assertThat(session.containerArn()).startsWith(ApiFixture.ARN + "container/demo/");
        assertThat(session.taskArn()).isEqualTo(task);
        assertThat(session.clusterArn()).isEqualTo(ApiFixture.ARN + "cluster/demo");
        assertThat(session.interactive()).isTrue();
        assertThat(session.session().sessionId()).isEqualTo("s-1");
        assertThat(session.session().tokenValue()).isEqualTo("t0ken");
        assertThat(session.session().streamUrl()).endsWith("/channel?session=s-1");
        assertThat(fixture.commands.getFirst().words()).containsExactly("ls", "-l", "/my dir");

        fixture.report(task, "STOPPED");
        assertThat(agent(task).lastStatus()).isEqualTo("STOPPED");
        refused(InvalidParameterException.class, NOT_ENABLED, request(task, r -> {}));
    }

    @Test
    void requestsThatCannotBeServedAreRefusedInTheWordsOfEcs() {
        String task = run(true);
        fixture.report(task, "RUNNING");
        refused(ClusterNotFoundException.class, "Cluster not found.", request(task, r -> r.cluster("other")));
        refused(
                InvalidParameterException.class,
                "Interactive is the only mode supported currently.",
                request(task, r -> r.interactive(false)));
        refused(InvalidParameterException.class, "task length should be one of [32,36]", request("web", r -> {}));
        refused(
                InvalidParameterException.class,
                "The referenced task was not found.",
                request("0".repeat(32), r -> {}));
        refused(
                InvalidParameterException.class,
                "The task has no container 'side', only main.",
                request(task, r -> r.container("side")));
        fixture.disconnect(worker);
        refused(
                TargetNotConnectedException.class,
                "The execute command failed due to an internal error. Try again later.",
                request(task, r -> {}));
        assertThat(fixture.commands).isEmpty();
    }

    @Test
    void itMustHaveBeenEnabledAndTheMachineMustBeAbleTo() {
        String task = run(false);
        fixture.report(task, "RUNNING");
        refused(InvalidParameterException.class, NOT_ENABLED, request(task, r -> {}));

        ecs.createCluster(r -> r.clusterName("amazon"));
        fixture.worker("amazon");
        String other = ecs.runTask(
                        r -> r.cluster("amazon").taskDefinition("web").enableExecuteCommand(true))
                .tasks()
                .getFirst()
                .taskArn();
        ecs.submitTaskStateChange(r -> r.cluster("amazon")
                .task(other)
                .status("RUNNING")
                .containers(c -> c.containerName("main").status("RUNNING")));
        refused(InvalidParameterException.class, NOT_ENABLED, request(other, r -> r.cluster("amazon")));
        ManagedAgent agent = ecs.describeTasks(r -> r.cluster("amazon").tasks(other))
                .tasks()
                .getFirst()
                .containers()
                .getFirst()
                .managedAgents()
                .getFirst();
        assertThat(agent.lastStatus()).isEqualTo("STOPPED");
        assertThat(agent.reason()).contains("cannot execute commands");
    }

    /** Clients find the node, or what stands before it, where they have just found it. */
    @ParameterizedTest
    @CsvSource({
        "localhost:8700, , ws://localhost:8700/",
        "ecs.example.com, https, wss://ecs.example.com/",
        "node, , ws://node/"
    })
    void theSocketIsWhereTheRequestWentTo(String host, String protocol, String expected) {
        String task = run(true);
        fixture.report(task, "RUNNING");
        Map<String, String> headers =
                protocol == null ? Map.of("host", host) : Map.of("host", host, "x-forwarded-proto", protocol);
        String request =
                "{\"cluster\":\"demo\",\"task\":\"%s\",\"interactive\":true,\"command\":\"sh\"}".formatted(task);
        HttpReply reply = fixture.send("ExecuteCommand", request.getBytes(StandardCharsets.UTF_8), headers);
        assertThat(new String(reply.body(), StandardCharsets.UTF_8)).contains("\"streamUrl\":\"" + expected);
    }

    /** What Amazon's plugin asks for when it has lost its connection, or gives up. */
    @Test
    void sessionsAreResumedAndTerminatedAsInSystemsManager() {
        String task = run(true);
        fixture.report(task, "RUNNING");
        ecs.executeCommand(request(task, r -> {}));
        assertThat(ssm("ResumeSession"))
                .contains("\"SessionId\":\"s-1\"", "\"TokenValue\":\"t0ken\"", "\"StreamUrl\":\"ws");
        assertThat(ssm("TerminateSession")).contains("\"SessionId\":\"s-1\"");
        assertThat(fixture.commands).isEmpty();
    }

    private String ssm(String operation) {
        Map<String, String> headers = Map.of(
                "x-amz-target",
                "AmazonSSM." + operation,
                "content-type",
                "application/x-amz-json-1.1",
                "host",
                "localhost");
        byte[] body = "{\"SessionId\":\"s-1\"}".getBytes(StandardCharsets.UTF_8);
        HttpReply reply = fixture.dispatcher.dispatch(new HttpRequest("POST", "/", null, headers::get, body));
        assertThat(reply.status()).isEqualTo(200);
        return new String(reply.body(), StandardCharsets.UTF_8);
    }

    @Test
    void commandsAreTakenApartLikeAShellDoes() {
        assertThat(CommandWords.of("  sh -c \"echo \\\"a  b\\\" 'c'\" # why "))
                .isEqualTo(List.of("sh", "-c", "echo \"a  b\" 'c'"));
        assertThat(CommandWords.of("a\\ b '' c'd'\"e\"#f")).isEqualTo(List.of("a b", "", "cde#f"));
        assertThat(CommandWords.of(" # nothing")).isEmpty();
        assertThatThrownBy(() -> CommandWords.of("echo 'a")).isInstanceOf(InvalidParameterException.class);
    }
}
