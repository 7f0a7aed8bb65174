package io.gantry.control.services.ecs.auth;

import static io.gantry.control.TestNode.ACCOUNT;
import static io.gantry.control.TestNode.REGION;
import static io.gantry.control.services.sts.Iam.allow;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.gantry.common.acs.AcsTask;
import io.gantry.common.model.EcrImage;
import io.gantry.common.model.TaskId;
import io.gantry.common.wire.HttpRequest;
import io.gantry.common.wire.SigV4Signer;
import io.gantry.control.TestNode;
import io.gantry.control.services.ecs.core.command.TaskCommand;
import io.gantry.control.services.ecs.core.command.WorkerKeyCommand;
import io.gantry.control.services.ecs.core.state.Task;
import io.gantry.control.services.sts.Iam;
import java.net.URI;
import java.net.URLEncoder;
import java.nio.charset.StandardCharsets;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.concurrent.CompletableFuture;
import java.util.function.Consumer;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;
import software.amazon.awssdk.auth.credentials.AwsCredentials;
import software.amazon.awssdk.auth.credentials.AwsSessionCredentials;
import software.amazon.awssdk.core.sync.RequestBody;
import software.amazon.awssdk.services.cloudformation.CloudFormationClient;
import software.amazon.awssdk.services.cloudwatchlogs.CloudWatchLogsClient;
import software.amazon.awssdk.services.codedeploy.CodeDeployClient;
import software.amazon.awssdk.services.codedeploy.model.RevisionLocation;
import software.amazon.awssdk.services.ecr.EcrClient;
import software.amazon.awssdk.services.ecs.EcsClient;
import software.amazon.awssdk.services.ecs.model.ContainerDefinition;
import software.amazon.awssdk.services.eventbridge.EventBridgeClient;
import software.amazon.awssdk.services.kms.KmsClient;
import software.amazon.awssdk.services.s3.S3Client;
import software.amazon.awssdk.services.scheduler.SchedulerClient;
import software.amazon.awssdk.services.secretsmanager.SecretsManagerClient;
import software.amazon.awssdk.services.ssm.SsmClient;
import tools.jackson.databind.JsonNode;
import tools.jackson.databind.json.JsonMapper;

/** A task without an execution role has at most the rights of its launcher. */
@SuppressWarnings("unchecked") // The SDK takes varargs of consumers.
class ExecutionRightsTest extends AgentFixture {
    private static final String IMAGE = ACCOUNT + ".dkr.ecr.us-east-1.amazonaws.com/app:1";
    private static final String CLUSTER = "arn:aws:ecs:us-east-1:123456789012:cluster/default";
    private static final String ANN_DENIED = "user/ann is not authorized";

    private final AwsCredentials ann = iam.user(
            "ann",
            allow("ecs:*", "*"),
            allow("iam:PassRole", "*"),
            allow("cloudformation:*", "*"),
            allow("codedeploy:*", "*"),
            allow("events:*", "*"),
            allow("scheduler:*", "*"));
    private final SecretsManagerClient secrets = node.client(SecretsManagerClient.builder());
    private final String secret =
            secrets.createSecret(r -> r.name("api").secretString("two")).arn();
    private final String definition = root.registerTaskDefinition(
                    r -> r.family("app").containerDefinitions(this::container))
            .taskDefinition()
            .taskDefinitionArn();

    ExecutionRightsTest() {
        super(new TestNode());
    }

    private void container(ContainerDefinition.Builder container) {
        var options = Map.of("awslogs-group", "app", "awslogs-region", REGION);
        container
                .name("main")
                .image(IMAGE)
                .memory(16)
                .secrets(s -> s.name("A").valueFrom("/db"), s -> s.name("B").valueFrom(secret))
                .logConfiguration(l -> l.logDriver("awslogs").options(options));
    }

    private void grant(String action) {
        iam.client()
                .putUserPolicy(
                        r -> r.userName("ann").policyName("more").policyDocument(Iam.policy(allow(action, "*"))));
    }

    /** Runs a task as ann, and returns both keys that its worker has. */
    private List<AwsCredentials> run() {
        ecs(ann).runTask(r -> r.taskDefinition("app"));
        return List.of(keys(latest().executionRoleCredentials()), workerKey);
    }

    private void assertNeeds(String action, List<AwsCredentials> keys, Consumer<AwsCredentials> call) {
        keys.forEach(key ->
                assertThatThrownBy(() -> call.accept(key)).hasMessageContaining(ANN_DENIED + " to perform: " + action));
        grant(action);
        keys.forEach(call);
    }

    private void readParameter(AwsCredentials key) {
        node.client(SsmClient.builder(), REGION, key).getParameters(r -> r.names("/db"));
    }

    private void readSecret(AwsCredentials key) {
        node.client(SecretsManagerClient.builder(), REGION, key).getSecretValue(r -> r.secretId(secret));
    }

    private void createStream(AwsCredentials key) {
        node.client(CloudWatchLogsClient.builder(), REGION, key)
                .createLogStream(r -> r.logGroupName("app").logStreamName(key.accessKeyId()));
    }

    @ParameterizedTest
    @ValueSource(
            strings = {
                "run",
                "start",
                "override",
                "retries",
                "stack",
                "service",
                "taskSet",
                "daemon",
                "express",
                "codeDeploy",
                "rule",
                "schedule"
            })
    void howeverItWasStarted(String way) {
        EcsClient ecs = ecs(ann);
        switch (way) {
            case "run" -> ecs.runTask(r -> r.taskDefinition("app"));
            case "start" -> ecs.startTask(r -> r.taskDefinition("app").containerInstances(instance));
            case "override" -> ecs.runTask(r -> r.taskDefinition("app").overrides(o -> o.executionRoleArn("missing")));
            case "retries" -> retry(ecs);
            case "stack" -> createStack();
            case "service" ->
                ecs.createService(
                        r -> r.serviceName("web").taskDefinition("app").desiredCount(1));
            case "taskSet" -> {
                root.createService(
                        r -> r.serviceName("web").desiredCount(1).deploymentController(c -> c.type("EXTERNAL")));
                ecs.createTaskSet(r -> r.cluster("default")
                        .service("web")
                        .taskDefinition("app")
                        .scale(s -> s.unit("PERCENT").value(100.0)));
            }
            case "daemon" -> createDaemon(ecs);
            case "express" ->
                ecs.createExpressGatewayService(r -> r.serviceName("web")
                        .executionRoleArn(role("missing"))
                        .infrastructureRoleArn(role("missing"))
                        .primaryContainer(c -> c.image("app")));
            case "codeDeploy" -> deploy();
            case "rule" -> putRule();
            default -> schedule(ann, role("missing"));
        }
        node.time.advance(Duration.ofSeconds(10));

        assertNeeds("ssm:GetParameters", List.of(keys(latest().executionRoleCredentials())), this::readParameter);
    }

    private static String role(String name) {
        return "arn:aws:iam::123456789012:role/" + name;
    }

    private void reportFailure(String task) {
        var sent = CompletableFuture.runAsync(
                () -> root.submitTaskStateChange(r -> r.task(task)
                        .status("STOPPED")
                        .containers(
                                c -> c.containerName("main").status("STOPPED").exitCode(1))),
                Thread::startVirtualThread);
        while (!sent.isDone()) {
            node.time.advance(Duration.ZERO);
        }
        sent.join();
    }

    private void retry(EcsClient ecs) {
        ecs.runTask(
                r -> r.taskDefinition("app").tags(t -> t.key("gantry:retries").value("1")));
        String first = latest().arn();
        reportFailure(first);
        node.time.advance(Duration.ofSeconds(12));
        assertThat(latest().arn()).isNotEqualTo(first);
    }

    private void createStack() {
        String template =
                "Resources: {Web: {Type: 'AWS::ECS::Service', Properties: {TaskDefinition: app, DesiredCount: 1}}}";
        node.client(CloudFormationClient.builder(), REGION, ann)
                .createStack(r -> r.stackName("web").templateBody(template));
    }

    private void createDaemon(EcsClient ecs) {
        String arn = root.registerDaemonTaskDefinition(r -> r.family("agent")
                        .containerDefinitions(c -> c.name("main").image("agent").memory(16)))
                .daemonTaskDefinitionArn();
        ecs.createDaemon(r -> r.clusterArn(CLUSTER)
                .daemonName("agent")
                .daemonTaskDefinitionArn(arn)
                .capacityProviderArns("FARGATE"));
    }

    private void deploy() {
        root.createService(r -> r.serviceName("web").taskDefinition("app").desiredCount(1));
        String spec =
                "{version: 0.0, Resources: [{web: {Type: 'AWS::ECS::Service', Properties: {TaskDefinition: app}}}]}";
        var revision = RevisionLocation.builder()
                .revisionType("AppSpecContent")
                .appSpecContent(a -> a.content("# YAML\n" + spec))
                .build();
        node.client(CodeDeployClient.builder(), REGION, ann)
                .createDeployment(r -> r.applicationName("AppECS-default-web")
                        .deploymentGroupName("DgpECS-default-web")
                        .revision(revision));
    }

    private void putRule() {
        var events = node.client(EventBridgeClient.builder(), REGION, ann);
        events.putRule(r -> r.name("run").eventPattern("{\"source\": [\"shop\"]}"));
        events.putTargets(r -> r.rule("run")
                .targets(t -> t.id("1")
                        .arn(CLUSTER)
                        .roleArn(role("missing"))
                        .ecsParameters(e -> e.taskDefinitionArn(definition))));
        events.putEvents(
                r -> r.entries(e -> e.source("shop").detailType("order").detail("{}")));
    }

    private void schedule(AwsCredentials author, String role) {
        String soon = "at(" + node.time.now().plusSeconds(3).toString().substring(0, 19) + ")";
        node.client(SchedulerClient.builder(), REGION, author)
                .createSchedule(r -> r.name("run")
                        .scheduleExpression(soon)
                        .flexibleTimeWindow(w -> w.mode("OFF"))
                        .target(t -> t.arn(CLUSTER).roleArn(role).ecsParameters(e -> e.taskDefinitionArn(definition))));
    }

    @Test
    void scalingAServiceNeitherAddsNorRemovesRights() {
        ecs(ann).createService(r -> r.serviceName("web").taskDefinition("app").desiredCount(1));
        root.updateService(r -> r.service("web").desiredCount(2));
        AwsCredentials execution = keys(latest().executionRoleCredentials());
        assertNeeds("ssm:GetParameters", List.of(execution), this::readParameter);

        EcsClient bob = ecs(iam.user("bob", allow("ecs:UpdateService", "*")));
        bob.updateService(r -> r.service("web").desiredCount(3));
        readParameter(execution);

        bob.updateService(r -> r.service("web").taskDefinition("app"));
        assertThatThrownBy(() -> readParameter(execution)).hasMessageContaining("user/bob is not authorized");
    }

    @Test
    void aSecretUnderACustomersKey() {
        KmsClient kms = node.client(KmsClient.builder());
        String keyId = kms.createKey().keyMetadata().keyId();
        secrets.updateSecret(r -> r.secretId(secret).kmsKeyId(keyId));
        iam.client()
                .attachUserPolicy(r -> r.userName("ann").policyArn("arn:aws:iam::aws:policy/SecretsManagerReadWrite"));
        AwsCredentials execution = run().getFirst();
        assertNeeds("kms:Decrypt", List.of(execution), this::readSecret);
        var blob = kms.generateDataKey(r -> r.keyId(keyId).numberOfBytes(8)).ciphertextBlob();
        KmsClient direct = node.client(KmsClient.builder(), REGION, execution);
        assertThatThrownBy(() -> direct.decrypt(r -> r.ciphertextBlob(blob)))
                .hasMessageContaining("not authorized to perform: kms:Decrypt");
    }

    @Test
    void parametersSecretsAndLogs() {
        node.client(CloudWatchLogsClient.builder()).createLogGroup(r -> r.logGroupName("app"));
        List<AwsCredentials> keys = run();

        assertNeeds("ssm:GetParameters", keys, this::readParameter);
        assertNeeds("secretsmanager:GetSecretValue", keys, this::readSecret);
        assertNeeds("logs:CreateLogStream", keys, this::createStream);
    }

    @Test
    void filesInS3() {
        S3Client s3 = node.client(S3Client.builder().forcePathStyle(true));
        s3.createBucket(r -> r.bucket("files"));
        s3.putObject(r -> r.bucket("files").key("app.env"), RequestBody.fromString("A=1"));

        assertNeeds(
                "s3:GetObject",
                run().subList(0, 1),
                key -> node.client(S3Client.builder().forcePathStyle(true), REGION, key)
                        .getObjectAsBytes(r -> r.bucket("files").key("app.env")));
    }

    @Test
    void images() {
        node.client(EcrClient.builder()).createRepository(r -> r.repositoryName("app"));
        List<AwsCredentials> keys = run();
        keys.forEach(key -> assertThat(resolve(key).toString()).contains("DENIED", ANN_DENIED));
        grant("ecr:BatchGetImage");
        assertThat(resolve(workerKey).toString()).contains("DENIED", "ecr:GetDownloadUrlForLayer");
        grant("ecr:*");
        keys.forEach(
                key -> assertThat(resolve(key).path("password").asString("")).matches(EcrImage::isGantryPassword));
    }

    @ParameterizedTest
    @CsvSource({
        "444455556666:repository/app, true",
        "777788889999:repository/app, true",
        "444455556666:repository/api, false"
    })
    void aPolicyMatchesTheRepositoryOfAForeignImage(String allowed, boolean matches) {
        node.client(EcrClient.builder()).createRepository(r -> r.repositoryName("app"));
        String role = iam.role(
                "pull",
                Iam.trust("Service", "ecs-tasks.amazonaws.com"),
                allow("ecr:GetAuthorizationToken", "*"),
                allow("ecr:*", "arn:aws:ecr:eu-west-1:" + allowed));
        root.registerTaskDefinition(r -> r.family("moved")
                .executionRoleArn(role)
                .containerDefinitions(c -> c.name("main")
                        .image("444455556666.dkr.ecr.eu-west-1.amazonaws.com/app:1")
                        .memory(16)));
        root.runTask(r -> r.taskDefinition("moved"));
        assertThat(resolve(keys(latest().executionRoleCredentials())).has("password"))
                .isEqualTo(matches);
    }

    private JsonNode resolve(AwsCredentials key) {
        return resolve(key, IMAGE);
    }

    private JsonNode resolve(AwsCredentials key, String image) {
        URI uri = URI.create(
                "http://localhost/v2/_resolve?node=true&image=" + URLEncoder.encode(image, StandardCharsets.UTF_8));
        var headers = new TreeMap<String, String>(String.CASE_INSENSITIVE_ORDER);
        headers.put("host", "localhost");
        headers.putAll(SigV4Signer.sign(
                "GET",
                uri,
                Map.of(),
                new byte[0],
                key.accessKeyId(),
                key.secretAccessKey(),
                key instanceof AwsSessionCredentials session ? session.sessionToken() : null,
                REGION,
                "ecr",
                node.time.now()));
        return JsonMapper.shared()
                .readTree(node.transfer(
                                new HttpRequest("GET", uri.getPath(), uri.getRawQuery(), headers::get, new byte[0]))
                        .body());
    }

    @Test
    void aResourcePolicyThatDeniesTheLauncherDeniesTheTask() {
        grant("secretsmanager:*");
        secrets.putResourcePolicy(
                r -> r.secretId(secret)
                        .resourcePolicy(
                                Iam.policy(
                                        "{'Effect':'Deny','Action':'secretsmanager:*','Resource':'*','Principal':{'AWS':'arn:aws:iam::123456789012:user/ann'}}")));

        run().forEach(key -> assertThatThrownBy(() -> readSecret(key)).hasMessageContaining(ANN_DENIED));
    }

    @Test
    void theWorkersKeyDoesNotLogWhereTheExecutionRoleMayNot() {
        String role = iam.role("mute", Iam.trust("Service", "ecs-tasks.amazonaws.com"));
        root.runTask(r -> r.taskDefinition("app").overrides(o -> o.executionRoleArn(role)));

        assertThatThrownBy(() -> createStream(workerKey))
                .hasMessageContainingAll("assumed-role/mute", "not authorized");
    }

    @Test
    void aStoppedTaskIsStillLimited() {
        List<AwsCredentials> keys = run();
        reportFailure(latest().arn());

        keys.forEach(key -> assertThatThrownBy(() -> createStream(key)).hasMessageContaining(ANN_DENIED));
    }

    @ParameterizedTest
    @CsvSource({"/team/, job, true", "/, job, false", "/team/, JOB, false"})
    void aRoleThatIsCreatedLaterIsAssumedOnlyUnderTheArnThatWasPassed(String path, String name, boolean assumed) {
        schedule(iam.user("bob", allow("scheduler:*", "*"), allow("iam:PassRole", role("team/j*"))), role("team/job"));
        iam.client()
                .createRole(r -> r.path(path)
                        .roleName(name)
                        .assumeRolePolicyDocument(Iam.policy(Iam.trust("Service", "scheduler.amazonaws.com"))));
        iam.client().putRolePolicy(r -> r.roleName(name).policyName("own").policyDocument(Iam.policy(allow("*", "*"))));
        node.time.advance(Duration.ofSeconds(10));

        assertThat(!received.isEmpty()).isEqualTo(assumed);
    }

    @Test
    void passRoleIsNeededOnTheArnThatALaterRoleWouldHave() {
        AwsCredentials bob = iam.user(
                "bob", allow("*", "*"), allow("iam:PassRole", role("admin/*")).replace("Allow", "Deny"));
        String denial = "iam:PassRole on resource: " + role("admin/job");

        assertThatThrownBy(() -> schedule(bob, "arn:aws:iam::999999999999:role/admin/job"))
                .hasMessageContaining(denial);
        iam.role("job", Iam.trust("Service", "scheduler.amazonaws.com"));
        assertThatThrownBy(() -> schedule(bob, role("admin/job"))).hasMessageContaining(denial);
    }

    /** Deploys a definition as ann, and returns the keys for the pull ahead of its tasks. */
    private AwsCredentials prefetch(String family) {
        return keys(prefetch(ecs(ann), family).executionRoleCredentials());
    }

    private AcsTask prefetch(EcsClient launcher, String family) {
        root.createService(r -> r.serviceName("web")
                .taskDefinition("app")
                .desiredCount(1)
                .deploymentConfiguration(c -> c.minimumHealthyPercent(0).maximumPercent(100)));
        TaskId task = TaskId.parse(latest().arn().replaceFirst(".*/", ""));
        node.log
                .submit(new TaskCommand.ObserveTasks(
                        List.of(new TaskCommand.Observation(task, Task.Status.RUNNING, null, List.of(), 0, 0, 0))))
                .join();
        launcher.updateService(r -> r.service("web").taskDefinition(family).forceNewDeployment(true));
        node.time.advance(Duration.ofSeconds(1));
        return prefetches.getLast().task();
    }

    /** Returns the URI of a new repository at a node's address. */
    private String createRepository(String name) {
        node.client(EcrClient.builder()).createRepository(r -> r.repositoryName(name));
        return "node.example.com/" + name;
    }

    private void register(String family, String image) {
        root.registerTaskDefinition(r -> r.family(family)
                .containerDefinitions(c -> c.name("main").image(image).memory(16)));
    }

    @ParameterizedTest
    @ValueSource(
            strings = {
                "URI:1",
                ACCOUNT + ".dkr.ecr.us-east-1.amazonaws.com/team/next:1",
                "444455556666.dkr.ecr.eu-west-1.amazonaws.com/team/next"
            })
    void aPullAheadOfTasksReachesOnlyTheRepositoriesOfItsDefinition(String form) {
        String image = form.replace("URI", createRepository("team/next"));
        String other = createRepository("other");
        register("next", image);
        grant("*");
        AwsCredentials key = prefetch("next");

        assertThat(resolve(key, image).has("password")).isTrue();
        assertThat(resolve(key, other).toString()).contains("DENIED", "which only pulls the images");
    }

    @Test
    void aPullAheadOfTasksThatGetNoKeysUsesTheWorkersKey() {
        String image = createRepository("next");
        String other = createRepository("other");
        register("next", image);
        assertThat(resolve(workerKey, image).toString()).contains("DENIED");

        assertThat(prefetch(root, "next").executionRoleCredentials()).isNull();
        assertThat(resolve(workerKey, image).has("password")).isTrue();
        assertThat(resolve(workerKey, other).toString()).contains("DENIED");
    }

    @Test
    void revokingAWorkerEndsTheKeysForItsPullsAheadOfTasks() {
        createRepository("app");
        grant("*");
        AwsCredentials key = prefetch("app");
        assertThat(resolve(key).has("password")).isTrue();

        node.log.submit(new WorkerKeyCommand.Revoke(workerKey.accessKeyId())).join();
        assertThat(resolve(key).toString()).contains("DENIED");
    }

    @Test
    void aPullAheadOfTasksNeedsTheLaunchersRightsAndGetsNoOthers() {
        node.client(EcrClient.builder()).createRepository(r -> r.repositoryName("app"));
        AwsCredentials key = prefetch("app");
        assertThat(resolve(key).toString()).contains("DENIED", ANN_DENIED);

        grant("*");
        assertThat(resolve(key).has("password")).isTrue();
        assertThatThrownBy(() -> readSecret(key)).hasMessageContaining("which only pulls the images");
        assertThatThrownBy(() -> readParameter(key)).hasMessageContaining("which only pulls the images");

        root.deleteService(r -> r.service("web").force(true));
        assertThat(resolve(key).toString()).contains("DENIED");
    }

    @ParameterizedTest
    @ValueSource(strings = {"name", "arn", "partial", "foreign"})
    void aPullAheadOfTasksReadsOnlyItsLoginAndOnlyIfTheRoleMay(String form) {
        String arn =
                secrets.createSecret(r -> r.name("login").secretString("one")).arn();
        String login = switch (form) {
            case "name" -> "login";
            case "arn" -> arn;
            case "partial" -> arn.substring(0, arn.lastIndexOf('-'));
            default -> "arn:aws:secretsmanager:us-east-1:444455556666:secret:login-AbCdEf";
        };
        String role = iam.role("pull", Iam.trust("Service", "ecs-tasks.amazonaws.com"), allow("logs:*", "*"));
        root.registerTaskDefinition(r -> r.family("private")
                .executionRoleArn(role)
                .containerDefinitions(c -> c.name("main")
                        .image("registry.example.com/app")
                        .repositoryCredentials(each -> each.credentialsParameter(login))
                        .memory(16)));
        AwsCredentials key = prefetch("private");
        SecretsManagerClient client = node.client(SecretsManagerClient.builder(), REGION, key);
        assertThatThrownBy(() -> client.getSecretValue(r -> r.secretId(login))).hasMessageContaining("not authorized");

        iam.client()
                .putRolePolicy(r -> r.roleName("pull").policyName("all").policyDocument(Iam.policy(allow("*", "*"))));
        assertThat(client.getSecretValue(r -> r.secretId(login)).secretString()).isEqualTo("one");
        assertThatThrownBy(() -> readSecret(key)).hasMessageContaining("which only pulls the images");
    }
}
