package io.gantry.control.services.ecs.auth;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.gantry.common.model.Resources;
import io.gantry.common.model.WorkerId;
import io.gantry.common.wire.AssumedRole;
import io.gantry.common.wire.Caller;
import io.gantry.common.wire.Identity;
import io.gantry.control.Modules;
import io.gantry.control.TestNode;
import io.gantry.control.aws.Authorizer;
import io.gantry.control.aws.auth.RoleKeys;
import io.gantry.control.aws.policy.Permission;
import io.gantry.control.services.ecs.core.command.InstanceCommand;
import io.gantry.control.services.ecs.core.command.WorkerKeyCommand;
import io.gantry.control.services.ecs.workerauth.WorkerPrincipals;
import java.io.IOException;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.UUID;
import java.util.concurrent.CompletableFuture;
import org.assertj.core.api.ThrowableAssert.ThrowingCallable;
import org.junit.jupiter.api.Test;
import software.amazon.awssdk.auth.credentials.AwsCredentials;
import software.amazon.awssdk.auth.credentials.AwsSessionCredentials;
import software.amazon.awssdk.services.cloudwatchlogs.CloudWatchLogsClient;
import software.amazon.awssdk.services.ecs.EcsClient;
import software.amazon.awssdk.services.ecs.model.Attribute;
import software.amazon.awssdk.services.secretsmanager.SecretsManagerClient;
import software.amazon.awssdk.services.ssm.SsmClient;

@SuppressWarnings("unchecked") // The SDK takes varargs of consumers.
final class WorkerIdentityTest extends WorkerFixture {
    private String start(Agent agent, String definition) {
        return root.startTask(s -> s.taskDefinition(definition).containerInstances(agent.arn()))
                .tasks()
                .getFirst()
                .taskArn();
    }

    private String start(Agent agent) {
        return start(agent, define(_ -> {}, _ -> {}));
    }

    private String status(String task) {
        return root.describeTasks(d -> d.tasks(task)).tasks().getFirst().lastStatus();
    }

    /** Reports are batched by a timer, which virtual time runs only when told to. */
    private void report(Agent agent, String task, String status) {
        var sent = CompletableFuture.runAsync(
                () -> agent.ecs().submitTaskStateChange(s -> s.task(task).status(status)), Thread::startVirtualThread);
        while (!sent.isDone()) {
            node.time.advance(Duration.ZERO);
        }
        sent.join();
    }

    private static void assertDenied(ThrowingCallable call) {
        assertThatThrownBy(call).hasMessageContaining("is not authorized to perform");
    }

    @Test
    void aWorkerIsNamedAfterItsKey() {
        String arn = agent("rack-7").arn();
        assertThat(root.describeContainerInstances(d -> d.containerInstances(arn))
                        .containerInstances()
                        .getFirst()
                        .attributes())
                .contains(Attribute.builder()
                        .name("gantry.worker-name")
                        .value("rack-7")
                        .build());
    }

    /** The SDK has no field for the agent's client token. Returns all active instances. */
    private List<String> registerWithToken(AwsCredentials key, String token) {
        var registration = new InstanceCommand.RegisterWorker(
                WorkerId.parse(UUID.randomUUID().toString().replace("-", "")),
                false,
                "default",
                Map.of(),
                List.of(),
                new Resources(1, 1),
                List.of(),
                token,
                List.of());
        node.submit(new WorkerKeyCommand.Register(key.accessKeyId(), registration));
        return root.listContainerInstances().containerInstanceArns();
    }

    @Test
    void aDelayedRegistrationDoesNotUndoADeregistration() {
        AwsCredentials key = key("w1");
        String arn = registerWithToken(key, "first").getFirst();
        root.deregisterContainerInstance(d -> d.containerInstance(arn));
        assertThat(registerWithToken(key, "first")).isEmpty();
        assertThat(registerWithToken(key, "second")).hasSize(1);
    }

    @Test
    void aClientTokenDoesNotSelectTheInstanceOfAnotherKey() {
        assertThat(registerWithToken(key("w1"), "same")).hasSize(1);
        assertThat(registerWithToken(key("w2"), "same")).hasSize(2);
    }

    @Test
    void aKeyRegistersOneInstanceInItsCluster() {
        Agent own = agent("w1");
        Agent other = agent("w2");
        root.createCluster(c -> c.clusterName("prod"));
        assertThat(own.ecs()
                        .registerContainerInstance(registration().build())
                        .containerInstance()
                        .containerInstanceArn())
                .isEqualTo(own.arn());
        assertThatThrownBy(() -> own.ecs()
                        .registerContainerInstance(
                                registration().containerInstanceArn(other.arn()).build()))
                .hasMessageContaining("another cluster or container instance");
        assertThatThrownBy(() -> own.ecs()
                        .registerContainerInstance(
                                registration().cluster("prod").build()))
                .hasMessageContaining("another cluster or container instance");
        assertThatThrownBy(() -> own.ecs()
                        .registerContainerInstance(registration("gantry.fargate-pool.account.111111111111")
                                .build()))
                .hasMessageContaining("other accounts");
        assertDenied(() -> node.client(EcsClient.builder(), "eu-west-1", own.key())
                .registerContainerInstance(registration().build()));
        assertThat(root.listContainerInstances().containerInstanceArns())
                .containsExactlyInAnyOrder(own.arn(), other.arn());
    }

    @Test
    void aWorkerActsOnlyOnItsOwnTasks() {
        Agent own = agent("w1");
        Agent other = agent("w2");
        String mine = start(own);
        String theirs = start(other);
        report(own, mine, "RUNNING");
        report(own, "0".repeat(32), "STOPPED");
        assertThat(status(mine)).isEqualTo("RUNNING");
        assertThat(own.ecs().listTagsForResource(l -> l.resourceArn(mine)).tags())
                .isEmpty();
        assertThat(own.ecs().listTagsForResource(l -> l.resourceArn(own.arn())).tags())
                .isEmpty();
        assertDenied(() -> own.ecs().submitTaskStateChange(s -> s.task(theirs).status("STOPPED")));
        assertDenied(() -> own.ecs()
                .submitContainerStateChange(
                        s -> s.task(theirs).containerName("web").status("STOPPED")));
        assertDenied(() -> own.ecs().listTagsForResource(l -> l.resourceArn(theirs)));
        assertDenied(() -> own.ecs().listTagsForResource(l -> l.resourceArn(other.arn())));
        assertDenied(() -> own.ecs()
                .deregisterContainerInstance(
                        d -> d.containerInstance(other.arn()).force(true)));
        assertDenied(() ->
                own.ecs().putAttributes(p -> p.attributes(a -> a.name("pci").targetId(own.arn()))));
        assertDenied(() -> own.ecs().createCluster(c -> c.clusterName("mine")));
        assertDenied(() -> own.ecs().runTask(r -> r.taskDefinition("web")));
        assertDenied(() -> own.ecs().listTasks());
        assertThat(status(theirs)).isEqualTo("PENDING");
    }

    @Test
    void aWorkerOpensOnlyItsOwnSocketsAndMakesNoOperatorCalls() {
        Agent own = agent("w1");
        Agent other = agent("w2");
        String id = own.key().accessKeyId();
        var caller = new Caller(
                new Identity(
                        id,
                        TestNode.REGION,
                        "ecs",
                        null,
                        new WorkerPrincipals().findKey(node.log.state(), id).owner()),
                _ -> null);
        var authorizer = new Authorizer(node.log, node.time, Modules.principals());
        for (String action : List.of("ecs:Poll", "ecs:StartTelemetrySession")) {
            authorizer.require(caller, scope -> InstancePermissions.of(scope, action, own.id()));
            assertDenied(() -> authorizer.require(caller, scope -> InstancePermissions.of(scope, action, other.id())));
        }
        assertDenied(() -> authorizer.require(caller, _ -> List.of(Permission.of("ecs:ExecuteCommand", "*"))));
        assertDenied(() -> authorizer.requireOperator(caller, "create-worker-key"));
    }

    @Test
    void aWorkerReadsOnlyTheSecretsOfItsLiveTasks() {
        Agent own = agent("w1");
        Agent other = agent("w2");
        node.client(SsmClient.builder())
                .putParameter(p -> p.name("/db").value("one").type("String"));
        String secret = node.client(SecretsManagerClient.builder())
                .createSecret(c -> c.name("api").secretString("two"))
                .arn();
        String task = start(
                own,
                define(
                        _ -> {},
                        c -> c.secrets(
                                s -> s.name("A").valueFrom("/db"),
                                s -> s.name("B").valueFrom(secret))));
        SsmClient ssm = node.client(SsmClient.builder(), TestNode.REGION, own.key());
        SecretsManagerClient secrets = node.client(SecretsManagerClient.builder(), TestNode.REGION, own.key());
        assertThat(ssm.getParameters(g -> g.names("/db"))
                        .parameters()
                        .getFirst()
                        .value())
                .isEqualTo("one");
        assertThat(secrets.getSecretValue(g -> g.secretId(secret)).secretString())
                .isEqualTo("two");
        assertDenied(() -> ssm.getParameters(g -> g.names("/db", "/other")));
        assertDenied(() -> secrets.getSecretValue(g -> g.secretId(secret).versionStage("AWSPREVIOUS")));
        assertDenied(
                () -> node.client(SsmClient.builder(), "eu-west-1", own.key()).getParameters(g -> g.names("/db")));
        assertDenied(() ->
                node.client(SsmClient.builder(), TestNode.REGION, other.key()).getParameters(g -> g.names("/db")));
        report(own, task, "STOPPED");
        assertDenied(() -> ssm.getParameters(g -> g.names("/db")));
    }

    @Test
    void aWorkerWritesOnlyTheLogStreamsOfItsTasks() {
        Agent own = agent("w1");
        String task = start(
                own,
                define(
                        _ -> {},
                        c -> c.logConfiguration(l -> l.logDriver("awslogs")
                                .options(Map.of(
                                        "awslogs-group",
                                        "app",
                                        "awslogs-region",
                                        TestNode.REGION,
                                        "awslogs-stream-prefix",
                                        "p")))));
        CloudWatchLogsClient logs = node.client(CloudWatchLogsClient.builder(), TestNode.REGION, own.key());
        logs.createLogGroup(g -> g.logGroupName("app"));
        logs.createLogStream(s -> s.logGroupName("app").logStreamName("p/web" + task.substring(task.lastIndexOf('/'))));
        assertDenied(() -> logs.createLogStream(s -> s.logGroupName("app").logStreamName("p/web/other")));
        assertDenied(() -> logs.createLogGroup(g -> g.logGroupName("other")));
        assertDenied(() -> logs.filterLogEvents(f -> f.logGroupName("app")));
    }

    @Test
    void anExecutionRoleReadsNoSecretsAfterItsTaskHasStopped() {
        Agent own = agent("w1");
        String role = "arn:aws:iam::123456789012:role/execution";
        node.client(SsmClient.builder())
                .putParameter(p -> p.name("/db").value("one").type("String"));
        String task = start(
                own,
                define(
                        t -> t.executionRoleArn(role),
                        c -> c.secrets(s -> s.name("A").valueFrom("/db"))));
        var issued = RoleKeys.of(node.log.state().realm()).issue(new AssumedRole(role, task, false), node.time.now());
        SsmClient ssm = node.client(
                SsmClient.builder(),
                TestNode.REGION,
                AwsSessionCredentials.create(issued.accessKeyId(), issued.secretAccessKey(), issued.sessionToken()));
        assertThat(ssm.getParameters(g -> g.names("/db")).parameters()).hasSize(1);
        assertDenied(() ->
                node.client(SsmClient.builder(), TestNode.REGION, own.key()).getParameters(g -> g.names("/db")));
        report(own, task, "STOPPED");
        assertThatThrownBy(() -> ssm.getParameters(g -> g.names("/db"))).hasMessageContaining("whose task has stopped");
    }

    @Test
    void aRevokedWorkerIsRejectedAndItsTasksAreReplaced() throws IOException {
        Agent revoked = agent("w1");
        String definition = define(_ -> {}, _ -> {});
        root.createService(s -> s.serviceName("web").taskDefinition(definition).desiredCount(1));
        node.time.advance(Duration.ofSeconds(1));
        String task = root.listTasks(l -> l.containerInstance(revoked.arn()))
                .taskArns()
                .getFirst();
        Agent other = agent("w2");
        node.submit(new WorkerKeyCommand.Revoke(revoked.key().accessKeyId()));
        node.time.advance(Duration.ofSeconds(1));
        assertThat(status(task)).isEqualTo("STOPPED");
        assertThat(root.listTasks(l -> l.containerInstance(other.arn())).taskArns())
                .hasSize(1);
        EcsClient afterRestore = node.restored().client(EcsClient.builder(), TestNode.REGION, revoked.key());
        assertThatThrownBy(() ->
                        afterRestore.registerContainerInstance(registration().build()))
                .hasMessageContaining("The key of this worker was revoked.");
    }
}
