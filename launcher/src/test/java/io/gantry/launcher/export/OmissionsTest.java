package io.gantry.launcher.export;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;

import com.sun.net.httpserver.HttpServer;
import io.gantry.common.config.Settings;
import io.gantry.common.net.TestPorts;
import io.gantry.common.time.Await;
import io.gantry.control.ControlPlane;
import io.gantry.control.config.ControlPlaneConfig;
import java.io.ByteArrayOutputStream;
import java.io.IOException;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.net.URI;
import java.net.http.HttpClient;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import java.util.zip.ZipEntry;
import java.util.zip.ZipOutputStream;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import software.amazon.awssdk.auth.credentials.AwsBasicCredentials;
import software.amazon.awssdk.core.SdkBytes;
import software.amazon.awssdk.core.exception.SdkException;
import software.amazon.awssdk.services.backup.BackupClient;
import software.amazon.awssdk.services.cloudwatch.CloudWatchClient;
import software.amazon.awssdk.services.cloudwatchlogs.CloudWatchLogsClient;
import software.amazon.awssdk.services.codedeploy.CodeDeployClient;
import software.amazon.awssdk.services.dynamodb.DynamoDbClient;
import software.amazon.awssdk.services.ec2.Ec2Client;
import software.amazon.awssdk.services.ecr.EcrClient;
import software.amazon.awssdk.services.ecs.EcsClient;
import software.amazon.awssdk.services.eventbridge.EventBridgeClient;
import software.amazon.awssdk.services.iam.IamClient;
import software.amazon.awssdk.services.kms.KmsClient;
import software.amazon.awssdk.services.lambda.LambdaClient;
import software.amazon.awssdk.services.route53.Route53Client;
import software.amazon.awssdk.services.s3.S3Client;
import software.amazon.awssdk.services.scheduler.SchedulerClient;
import software.amazon.awssdk.services.secretsmanager.SecretsManagerClient;
import software.amazon.awssdk.services.sns.SnsClient;
import software.amazon.awssdk.services.sqs.SqsClient;
import software.amazon.awssdk.services.ssm.SsmClient;

/** Exports from one node in this process. Its engine of tables accepts everything. */
@SuppressWarnings("unchecked") // The SDK's builders take generic varargs.
final class OmissionsTest {
    private static final String TABLE = "{\"TableName\":\"t\",\"TableStatus\":\"ACTIVE\"}";

    private final int port = TestPorts.reserve(3);
    private final HttpClient http = HttpClient.newHttpClient();
    private final Clients root = clients("AKIDEXAMPLE", "example-secret");
    private HttpServer tables;
    private ControlPlane node;

    @BeforeEach
    void start(@TempDir Path directory) throws Exception {
        byte[] answer =
                "{\"Table\":%s,\"TableDescription\":%s}".formatted(TABLE, TABLE).getBytes(UTF_8);
        tables = HttpServer.create(new InetSocketAddress(InetAddress.getLoopbackAddress(), 0), 0, "/", exchange -> {
            try (exchange) {
                exchange.sendResponseHeaders(200, answer.length);
                exchange.getResponseBody().write(answer);
            }
        });
        tables.start();
        Files.writeString(
                directory.resolve("root-credentials"),
                "[default]\naws_access_key_id = AKIDEXAMPLE\naws_secret_access_key = example-secret\n");
        var settings = Map.of(
                "GANTRY_NODE_ID",
                "n1",
                "GANTRY_DATA_DIR",
                directory.toString(),
                "GANTRY_PEERS",
                "n1=127.0.0.1:" + port,
                "GANTRY_DYNAMODB_ENGINE",
                "http://127.0.0.1:" + tables.getAddress().getPort());
        node = ControlPlane.start(ControlPlaneConfig.from(Settings.of(null, settings)));
        Await.seconds(60)
                .ignoring(SdkException.class)
                .value(
                        "the node serves",
                        () -> root.of(EcsClient.builder()).createCluster(r -> r.clusterName("shop")),
                        _ -> true);
    }

    @AfterEach
    void stop() {
        node.close();
        tables.stop(0);
        http.close();
    }

    @Test
    void namesWhatItDoesNotWrite() throws IOException {
        assertThat(omitted(root)).singleElement().asString().startsWith("everything else");

        String queue = createStores();
        String function = createFunction();
        createEventSources(queue);
        createService(function);
        List<String> network = createNetwork();
        createOperations();

        assertThat(omitted(root))
                .contains(
                        "queue jobs",
                        "table orders",
                        "bucket files",
                        "repository app",
                        "secret unused",
                        "parameter /unused",
                        "function resize",
                        "topic news",
                        "event bus orders",
                        "EventBridge rule nightly",
                        "EventBridge rule paid of event bus orders",
                        "schedule hourly",
                        "hosted zone example.com.",
                        "CodeDeploy application web",
                        "backup plan daily",
                        "dashboard board",
                        "subscription filter errors of log group web")
                .containsAll(network)
                .anyMatch(line -> line.startsWith("KMS key "))
                .doesNotContain("parameter /used", "event bus default")
                .noneMatch(line -> line.contains("failed"));
    }

    @Test
    void aDeniedListingIsNamedAndHidesNoOther() {
        createStores();
        IamClient iam = root.of(IamClient.builder());
        iam.createUser(r -> r.userName("reader"));
        iam.putUserPolicy(r -> r.userName("reader").policyName("all-but-queues").policyDocument("""
                {"Version": "2012-10-17", "Statement": {"Effect": "Allow", "NotAction": "sqs:*", "Resource": "*"}}"""));
        var key = iam.createAccessKey(r -> r.userName("reader")).accessKey();

        assertThat(omitted(clients(key.accessKeyId(), key.secretAccessKey())))
                .contains("table orders")
                .anyMatch(line -> line.startsWith("any queue; the listing failed") && line.contains("sqs:ListQueues"));
    }

    private Clients clients(String id, String secret) {
        return new Clients(
                URI.create("http://127.0.0.1:" + port), "us-east-1", AwsBasicCredentials.create(id, secret), http);
    }

    private static List<String> omitted(Clients clients) {
        return Export.of(clients, "shop", Export.Format.CLOUDFORMATION).omitted();
    }

    /** Returns the queue's ARN. */
    private String createStores() {
        root.of(SqsClient.builder()).createQueue(r -> r.queueName("jobs"));
        root.of(DynamoDbClient.builder())
                .createTable(r -> r.tableName("orders")
                        .billingMode("PAY_PER_REQUEST")
                        .keySchema(key -> key.attributeName("id").keyType("HASH"))
                        .attributeDefinitions(each -> each.attributeName("id").attributeType("S")));
        root.of(S3Client.builder()).createBucket(r -> r.bucket("files"));
        root.of(EcrClient.builder()).createRepository(r -> r.repositoryName("app"));
        root.of(SecretsManagerClient.builder())
                .createSecret(r -> r.name("unused").secretString("a"));
        root.of(KmsClient.builder()).createKey();
        for (String name : List.of("/used", "/unused")) {
            root.of(SsmClient.builder())
                    .putParameter(r -> r.name(name).type("String").value("a"));
        }
        return "arn:aws:sqs:us-east-1:000000000000:jobs";
    }

    private String role(String service) {
        return root.of(IamClient.builder())
                .createRole(r -> r.roleName(service).assumeRolePolicyDocument("""
                {"Version": "2012-10-17", "Statement":
                  {"Effect": "Allow", "Principal": {"Service": "%s.amazonaws.com"}, "Action": "sts:AssumeRole"}}""".formatted(service)))
                .role()
                .arn();
    }

    private String createFunction() throws IOException {
        var bytes = new ByteArrayOutputStream();
        try (var zip = new ZipOutputStream(bytes)) {
            zip.putNextEntry(new ZipEntry("index.js"));
        }
        LambdaClient lambda = root.of(LambdaClient.builder());
        String arn = lambda.createFunction(r -> r.functionName("resize")
                        .role(role("lambda"))
                        .runtime("nodejs24.x")
                        .handler("index.handler")
                        .code(code -> code.zipFile(SdkBytes.fromByteArray(bytes.toByteArray()))))
                .functionArn();
        lambda.addPermission(r -> r.functionName("resize")
                .statementId("logs")
                .action("lambda:InvokeFunction")
                .principal("logs.amazonaws.com"));
        return arn;
    }

    private void createEventSources(String queue) {
        root.of(SnsClient.builder()).createTopic(r -> r.name("news"));
        EventBridgeClient events = root.of(EventBridgeClient.builder());
        events.createEventBus(r -> r.name("orders"));
        events.putRule(r -> r.name("nightly").scheduleExpression("rate(1 day)"));
        events.putRule(r -> r.name("paid").eventBusName("orders").eventPattern("{\"source\":[\"shop\"]}"));
        root.of(SchedulerClient.builder())
                .createSchedule(r -> r.name("hourly")
                        .scheduleExpression("rate(1 hour)")
                        .flexibleTimeWindow(window -> window.mode("OFF"))
                        .target(target -> target.arn(queue).roleArn(role("scheduler"))));
    }

    private void createService(String function) {
        CloudWatchLogsClient logs = root.of(CloudWatchLogsClient.builder());
        logs.createLogGroup(r -> r.logGroupName("web"));
        logs.putSubscriptionFilter(r -> r.logGroupName("web")
                .filterName("errors")
                .filterPattern("ERROR")
                .destinationArn(function));
        EcsClient ecs = root.of(EcsClient.builder());
        ecs.registerTaskDefinition(r -> r.family("web")
                .executionRoleArn(role("ecs-tasks"))
                .containerDefinitions(container -> container
                        .name("web")
                        .image("web")
                        .memory(64)
                        .secrets(secret -> secret.name("KEY").valueFrom("/used"))
                        .logConfiguration(log -> log.logDriver("awslogs")
                                .options(Map.of("awslogs-group", "web", "awslogs-region", "us-east-1")))));
        ecs.createService(
                r -> r.cluster("shop").serviceName("web").taskDefinition("web").desiredCount(0));
    }

    /** Returns the lines that name what it created. */
    private List<String> createNetwork() {
        root.of(Route53Client.builder())
                .createHostedZone(r -> r.name("example.com").callerReference("a"));
        Ec2Client ec2 = root.of(Ec2Client.builder());
        String first = ec2.createVpc(r -> r.cidrBlock("10.1.0.0/16")).vpc().vpcId();
        String second = ec2.createVpc(r -> r.cidrBlock("10.2.0.0/16")).vpc().vpcId();
        return List.of(
                "VPC peering connection "
                        + ec2.createVpcPeeringConnection(r -> r.vpcId(first).peerVpcId(second))
                                .vpcPeeringConnection()
                                .vpcPeeringConnectionId(),
                "egress-only internet gateway "
                        + ec2.createEgressOnlyInternetGateway(r -> r.vpcId(first))
                                .egressOnlyInternetGateway()
                                .egressOnlyInternetGatewayId(),
                "flow log "
                        + ec2.createFlowLogs(r -> r.resourceIds(first).resourceType("VPC"))
                                .flowLogIds()
                                .getFirst());
    }

    private void createOperations() {
        root.of(CodeDeployClient.builder())
                .createApplication(r -> r.applicationName("web").computePlatform("ECS"));
        root.of(CloudWatchClient.builder())
                .putDashboard(r -> r.dashboardName("board").dashboardBody("{\"widgets\":[]}"));
        BackupClient backup = root.of(BackupClient.builder());
        backup.createBackupVault(r -> r.backupVaultName("vault"));
        backup.createBackupPlan(r -> r.backupPlan(plan ->
                plan.backupPlanName("daily").rules(rule -> rule.ruleName("all").targetBackupVaultName("vault"))));
    }
}
