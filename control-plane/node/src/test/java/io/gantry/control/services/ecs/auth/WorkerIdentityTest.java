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
import io.gantry.control.admin.Why;
import io.gantry.control.admin.WorkerKeyCalls;
import io.gantry.control.aws.Authorizer;
import io.gantry.control.aws.auth.RoleKeys;
import io.gantry.control.aws.policy.Permission;
import io.gantry.control.kernel.state.AccountRegion;
import io.gantry.control.services.ecs.core.command.InstanceCommand;
import io.gantry.control.services.ecs.core.command.WorkerKeyCommand;
import io.gantry.control.services.ecs.core.state.EcsTables;
import io.gantry.control.services.ecs.core.state.Footprint;
import io.gantry.control.services.ecs.core.state.TaskDefinitionRow;
import io.gantry.control.services.ecs.core.state.Worker;
import io.gantry.control.services.ecs.workerauth.WorkerPrincipals;
import java.io.IOException;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.UUID;
import java.util.concurrent.CompletableFuture;
import java.util.function.Consumer;
import org.assertj.core.api.ThrowableAssert.ThrowingCallable;
import org.junit.jupiter.api.Test;
import software.amazon.awssdk.auth.credentials.AwsBasicCredentials;
import software.amazon.awssdk.auth.credentials.AwsCredentials;
import software.amazon.awssdk.auth.credentials.AwsSessionCredentials;
import software.amazon.awssdk.services.cloudwatchlogs.CloudWatchLogsClient;
import software.amazon.awssdk.services.ecs.EcsClient;
import software.amazon.awssdk.services.ecs.model.Attribute;
import software.amazon.awssdk.services.ecs.model.ContainerDefinition;
import software.amazon.awssdk.services.ecs.model.RegisterContainerInstanceRequest;
import software.amazon.awssdk.services.ecs.model.RegisterTaskDefinitionRequest;
import software.amazon.awssdk.services.ecs.model.Resource;
import software.amazon.awssdk.services.secretsmanager.SecretsManagerClient;
import software.amazon.awssdk.services.ssm.SsmClient;
import tools.jackson.databind.node.JsonNodeFactory;

@SuppressWarnings("unchecked") // The SDK takes varargs of consumers.
final class WorkerIdentityTest {
    private static final List<String> CAPABILITIES =
            List.of(
                    "ecs.capability.secrets.ssm.environment-variables",
                    "ecs.capability.secrets.asm.environment-variables",
                    "com.amazonaws.ecs.capability.logging-driver.awslogs",
                    "gantry.capability.awslogs",
                    "ecs.capability.execution-role-awslogs",
                    "com.amazonaws.ecs.capability.privileged-container",
                    "ecs.capability.pid-ipc-namespace-sharing",
                    "ecs.capability.docker-plugin.local");

    private final TestNode node;
    private final EcsClient root;

    WorkerIdentityTest() {
        node = new TestNode();
        root = node.client(EcsClient.builder());
        root.createCluster(c -> c.clusterName("default"));
    }

    private record Agent(AwsCredentials key, EcsClient ecs, String arn) {
        WorkerId id() {
            return WorkerId.parse(arn.substring(arn.lastIndexOf('/') + 1));
        }
    }

    private AwsCredentials key(String name) {
        var key =
                new WorkerKeyCalls(node.log, node.log, node.context.random())
                        .create(
                                new AccountRegion(TestNode.REGION, TestNode.ACCOUNT),
                                "default",
                                name);
        return AwsBasicCredentials.create(key.id(), key.secret());
    }

    private static RegisterContainerInstanceRequest.Builder registration(String... forbidden) {
        var attributes = new ArrayList<Attribute>();
        CAPABILITIES.forEach(name -> attributes.add(Attribute.builder().name(name).build()));
        List.of(forbidden)
                .forEach(
                        name ->
                                attributes.add(
                                        Attribute.builder().name(name).value("false").build()));
        return RegisterContainerInstanceRequest.builder()
                .attributes(attributes)
                .totalResources(
                        Resource.builder().name("CPU").integerValue(4096).build(),
                        Resource.builder().name("MEMORY").integerValue(4096).build());
    }

    private Agent agent(String name, String... forbidden) {
        AwsCredentials key = key(name);
        EcsClient ecs = node.client(EcsClient.builder(), TestNode.REGION, key);
        var agent =
                new Agent(
                        key,
                        ecs,
                        ecs.registerContainerInstance(registration(forbidden).build())
                                .containerInstance()
                                .containerInstanceArn());
        node.submit(
                new InstanceCommand.ConnectWorker(
                        agent.id(), "n1", new Worker.AgentVersion(null, null, null)));
        return agent;
    }

    private String define(
            Consumer<RegisterTaskDefinitionRequest.Builder> task,
            Consumer<ContainerDefinition.Builder> container) {
        return root.registerTaskDefinition(
                        task.andThen(
                                t ->
                                        t.family("web")
                                                .containerDefinitions(
                                                        container.andThen(
                                                                c ->
                                                                        c.name("web")
                                                                                .image("busybox")
                                                                                .memory(64)))))
                .taskDefinition()
                .taskDefinitionArn();
    }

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
        var sent =
                CompletableFuture.runAsync(
                        () -> agent.ecs().submitTaskStateChange(s -> s.task(task).status(status)),
                        Thread::startVirtualThread);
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
        assertThat(
                        root.describeContainerInstances(d -> d.containerInstances(arn))
                                .containerInstances()
                                .getFirst()
                                .attributes())
                .contains(Attribute.builder().name("gantry.worker-name").value("rack-7").build());
    }

    /** The SDK has no field for the agent's client token. Returns all active instances. */
    private List<String> registerWithToken(AwsCredentials key, String token) {
        var registration =
                new InstanceCommand.RegisterWorker(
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
        assertThat(
                        own.ecs()
                                .registerContainerInstance(registration().build())
                                .containerInstance()
                                .containerInstanceArn())
                .isEqualTo(own.arn());
        assertThatThrownBy(
                        () ->
                                own.ecs()
                                        .registerContainerInstance(
                                                registration()
                                                        .containerInstanceArn(other.arn())
                                                        .build()))
                .hasMessageContaining("another cluster or container instance");
        assertThatThrownBy(
                        () ->
                                own.ecs()
                                        .registerContainerInstance(
                                                registration().cluster("prod").build()))
                .hasMessageContaining("another cluster or container instance");
        assertThatThrownBy(
                        () ->
                                own.ecs()
                                        .registerContainerInstance(
                                                registration(
                                                                "gantry.fargate-pool.account.111111111111")
                                                        .build()))
                .hasMessageContaining("other accounts");
        assertDenied(
                () ->
                        node.client(EcsClient.builder(), "eu-west-1", own.key())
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
        assertThat(own.ecs().listTagsForResource(l -> l.resourceArn(mine)).tags()).isEmpty();
        assertThat(own.ecs().listTagsForResource(l -> l.resourceArn(own.arn())).tags()).isEmpty();
        assertDenied(() -> own.ecs().submitTaskStateChange(s -> s.task(theirs).status("STOPPED")));
        assertDenied(
                () ->
                        own.ecs()
                                .submitContainerStateChange(
                                        s ->
                                                s.task(theirs)
                                                        .containerName("web")
                                                        .status("STOPPED")));
        assertDenied(() -> own.ecs().listTagsForResource(l -> l.resourceArn(theirs)));
        assertDenied(() -> own.ecs().listTagsForResource(l -> l.resourceArn(other.arn())));
        assertDenied(
                () ->
                        own.ecs()
                                .deregisterContainerInstance(
                                        d -> d.containerInstance(other.arn()).force(true)));
        assertDenied(
                () ->
                        own.ecs()
                                .putAttributes(
                                        p -> p.attributes(a -> a.name("pci").targetId(own.arn()))));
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
        var caller =
                new Caller(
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
            assertDenied(
                    () ->
                            authorizer.require(
                                    caller,
                                    scope -> InstancePermissions.of(scope, action, other.id())));
        }
        assertDenied(
                () ->
                        authorizer.require(
                                caller, _ -> List.of(Permission.of("ecs:ExecuteCommand", "*"))));
        assertDenied(() -> authorizer.requireOperator(caller, "create-worker-key"));
    }

    @Test
    void aWorkerReadsOnlyTheSecretsOfItsLiveTasks() {
        Agent own = agent("w1");
        Agent other = agent("w2");
        node.client(SsmClient.builder())
                .putParameter(p -> p.name("/db").value("one").type("String"));
        String secret =
                node.client(SecretsManagerClient.builder())
                        .createSecret(c -> c.name("api").secretString("two"))
                        .arn();
        String task =
                start(
                        own,
                        define(
                                _ -> {},
                                c ->
                                        c.secrets(
                                                s -> s.name("A").valueFrom("/db"),
                                                s -> s.name("B").valueFrom(secret))));
        SsmClient ssm = node.client(SsmClient.builder(), TestNode.REGION, own.key());
        SecretsManagerClient secrets =
                node.client(SecretsManagerClient.builder(), TestNode.REGION, own.key());
        assertThat(ssm.getParameters(g -> g.names("/db")).parameters().getFirst().value())
                .isEqualTo("one");
        assertThat(secrets.getSecretValue(g -> g.secretId(secret)).secretString()).isEqualTo("two");
        assertDenied(() -> ssm.getParameters(g -> g.names("/db", "/other")));
        assertDenied(
                () -> secrets.getSecretValue(g -> g.secretId(secret).versionStage("AWSPREVIOUS")));
        assertDenied(
                () ->
                        node.client(SsmClient.builder(), "eu-west-1", own.key())
                                .getParameters(g -> g.names("/db")));
        assertDenied(
                () ->
                        node.client(SsmClient.builder(), TestNode.REGION, other.key())
                                .getParameters(g -> g.names("/db")));
        report(own, task, "STOPPED");
        assertDenied(() -> ssm.getParameters(g -> g.names("/db")));
    }

    @Test
    void aWorkerWritesOnlyTheLogStreamsOfItsTasks() {
        Agent own = agent("w1");
        String task =
                start(
                        own,
                        define(
                                _ -> {},
                                c ->
                                        c.logConfiguration(
                                                l ->
                                                        l.logDriver("awslogs")
                                                                .options(
                                                                        Map.of(
                                                                                "awslogs-group",
                                                                                "app",
                                                                                "awslogs-region",
                                                                                TestNode.REGION,
                                                                                "awslogs-stream-prefix",
                                                                                "p")))));
        CloudWatchLogsClient logs =
                node.client(CloudWatchLogsClient.builder(), TestNode.REGION, own.key());
        logs.createLogGroup(g -> g.logGroupName("app"));
        logs.createLogStream(
                s ->
                        s.logGroupName("app")
                                .logStreamName("p/web" + task.substring(task.lastIndexOf('/'))));
        assertDenied(
                () ->
                        logs.createLogStream(
                                s -> s.logGroupName("app").logStreamName("p/web/other")));
        assertDenied(() -> logs.createLogGroup(g -> g.logGroupName("other")));
        assertDenied(() -> logs.filterLogEvents(f -> f.logGroupName("app")));
    }

    @Test
    void anExecutionRoleReadsNoSecretsAfterItsTaskHasStopped() {
        Agent own = agent("w1");
        String role = "arn:aws:iam::123456789012:role/execution";
        node.client(SsmClient.builder())
                .putParameter(p -> p.name("/db").value("one").type("String"));
        String task =
                start(
                        own,
                        define(
                                t -> t.executionRoleArn(role),
                                c -> c.secrets(s -> s.name("A").valueFrom("/db"))));
        var issued =
                RoleKeys.of(node.log.state().realm())
                        .issue(new AssumedRole(role, task, false), node.time.now());
        SsmClient ssm =
                node.client(
                        SsmClient.builder(),
                        TestNode.REGION,
                        AwsSessionCredentials.create(
                                issued.accessKeyId(),
                                issued.secretAccessKey(),
                                issued.sessionToken()));
        assertThat(ssm.getParameters(g -> g.names("/db")).parameters()).hasSize(1);
        assertDenied(
                () ->
                        node.client(SsmClient.builder(), TestNode.REGION, own.key())
                                .getParameters(g -> g.names("/db")));
        report(own, task, "STOPPED");
        assertThatThrownBy(() -> ssm.getParameters(g -> g.names("/db")))
                .hasMessageContaining("whose task has stopped");
    }

    @Test
    void aRevokedWorkerIsRejectedAndItsTasksAreReplaced() throws IOException {
        Agent revoked = agent("w1");
        String definition = define(_ -> {}, _ -> {});
        root.createService(s -> s.serviceName("web").taskDefinition(definition).desiredCount(1));
        node.time.advance(Duration.ofSeconds(1));
        String task = root.listTasks(l -> l.containerInstance(revoked.arn())).taskArns().getFirst();
        Agent other = agent("w2");
        node.submit(new WorkerKeyCommand.Revoke(revoked.key().accessKeyId()));
        node.time.advance(Duration.ofSeconds(1));
        assertThat(status(task)).isEqualTo("STOPPED");
        assertThat(root.listTasks(l -> l.containerInstance(other.arn())).taskArns()).hasSize(1);
        EcsClient afterRestore =
                node.restored().client(EcsClient.builder(), TestNode.REGION, revoked.key());
        assertThatThrownBy(() -> afterRestore.registerContainerInstance(registration().build()))
                .hasMessageContaining("The key of this worker was revoked.");
    }

    private void assertForbidden(String definition, String explanation) {
        assertThat(root.runTask(r -> r.taskDefinition(definition)).failures())
                .singleElement()
                .satisfies(failure -> assertThat(failure.reason()).isEqualTo("ATTRIBUTE"));
        String service = "s" + definition.substring(definition.lastIndexOf(':') + 1);
        root.createService(s -> s.serviceName(service).taskDefinition(definition).desiredCount(1));
        assertThat(
                        new Why(node.log)
                                .answer(
                                        JsonNodeFactory.instance
                                                .objectNode()
                                                .put("subject", service)
                                                .put("cluster", "default"))
                                .toString())
                .contains(explanation);
    }

    @Test
    void placementRespectsWhatAWorkerForbids() {
        agent(
                "w1",
                "gantry.allow-privileged",
                "gantry.allow-host-mounts",
                "gantry.allow-host-network");
        String privileged = "forbids privileged containers (allow-privileged: false)";
        assertForbidden(define(_ -> {}, c -> c.privileged(true)), privileged);
        assertForbidden(
                define(
                        _ -> {},
                        c -> c.linuxParameters(l -> l.capabilities(k -> k.add("NET_ADMIN")))),
                privileged);
        assertForbidden(
                define(
                        _ -> {},
                        c -> c.linuxParameters(l -> l.devices(d -> d.hostPath("/dev/sda")))),
                privileged);
        assertForbidden(define(t -> t.pidMode("host"), _ -> {}), privileged);
        assertForbidden(define(t -> t.networkMode("host"), _ -> {}), "forbids the host network");
        assertForbidden(
                define(t -> t.volumes(v -> v.name("v").host(h -> h.sourcePath("/etc"))), _ -> {}),
                "forbids host mounts");
        assertForbidden(
                define(
                        t ->
                                t.volumes(
                                        v ->
                                                v.name("v")
                                                        .dockerVolumeConfiguration(
                                                                d ->
                                                                        d.scope("task")
                                                                                .driverOpts(
                                                                                        Map.of(
                                                                                                "type",
                                                                                                "none",
                                                                                                "o",
                                                                                                "bind",
                                                                                                "device",
                                                                                                "/")))),
                        _ -> {}),
                "forbids host mounts");
        String confined =
                define(
                        t -> t.volumes(v -> v.name("v")),
                        c -> c.dockerSecurityOptions("no-new-privileges"));
        assertThat(root.runTask(r -> r.taskDefinition(confined)).tasks()).hasSize(1);
    }

    @Test
    void aDefinitionStoredWithoutRequirementsGetsThemWhenARestrictedWorkerRegisters() {
        define(t -> t.networkMode("host"), _ -> {});
        var definitions = node.log.state().get(EcsTables.TASK_DEFINITIONS);
        TaskDefinitionRow row = definitions.values().findFirst().orElseThrow();
        var old =
                new TaskDefinitionRow(
                        row.key(),
                        row.definition(),
                        row.tags(),
                        new Footprint(row.footprint().resources(), List.of(), List.of()));
        var upgraded =
                new TestNode(
                        node.log
                                .state()
                                .with(EcsTables.TASK_DEFINITIONS, definitions.put(row.key(), old)));
        EcsClient ecs = upgraded.client(EcsClient.builder());
        String arn =
                ecs.registerContainerInstance(registration("gantry.allow-host-network").build())
                        .containerInstance()
                        .containerInstanceArn();
        upgraded.submit(
                new InstanceCommand.ConnectWorker(
                        WorkerId.parse(arn.substring(arn.lastIndexOf('/') + 1)),
                        "n1",
                        new Worker.AgentVersion(null, null, null)));
        assertThat(ecs.runTask(r -> r.taskDefinition("web")).failures().getFirst().reason())
                .isEqualTo("ATTRIBUTE");
    }
}
