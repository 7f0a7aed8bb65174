package io.gantry.control.longevity;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;

import io.gantry.control.TestNode;
import io.gantry.control.aws.blob.ContentSweeper;
import io.gantry.control.aws.webhook.WebhookClient;
import io.gantry.control.kernel.state.State;
import io.gantry.control.kernel.tls.CertificateAuthority;
import io.gantry.control.kernel.tls.TlsMode;
import io.gantry.control.services.cloudformation.Stacks;
import io.gantry.control.services.ecr.RegistryClient;
import io.gantry.control.services.ecs.agent.FakeStackWorker;
import io.gantry.control.services.logs.controller.LogMaintenance;
import java.io.ByteArrayInputStream;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.security.cert.CertificateFactory;
import java.security.cert.X509Certificate;
import java.time.Duration;
import java.time.Instant;
import java.util.Date;
import java.util.Map;
import java.util.TreeMap;
import java.util.concurrent.CompletableFuture;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import software.amazon.awssdk.auth.credentials.AwsSessionCredentials;
import software.amazon.awssdk.core.sync.RequestBody;
import software.amazon.awssdk.services.autoscaling.AutoScalingClient;
import software.amazon.awssdk.services.backup.BackupClient;
import software.amazon.awssdk.services.cloudwatch.CloudWatchClient;
import software.amazon.awssdk.services.cloudwatch.model.MetricDatum;
import software.amazon.awssdk.services.cloudwatch.model.Statistic;
import software.amazon.awssdk.services.cloudwatchlogs.CloudWatchLogsClient;
import software.amazon.awssdk.services.ecr.EcrClient;
import software.amazon.awssdk.services.ecs.EcsClient;
import software.amazon.awssdk.services.s3.S3Client;
import software.amazon.awssdk.services.secretsmanager.SecretsManagerClient;
import software.amazon.awssdk.services.ssm.SsmClient;

/**
 * Deploys a stack on each of 400 days. Time passes normally while something happens, and skips the idle hours between.
 */
@Tag("slow")
class LongevityTest {
    private static final int DAYS = 400;

    /** Sizes are the maxima of this many days, before the middle and before the end. */
    private static final int WINDOW_DAYS = 15;

    /** What may keep growing, and why. */
    private static final Map<String, String> KEPT = Map.of(
            "table taskDefinitions",
            "AWS keeps inactive revisions until they are deleted",
            "table serviceRevisions",
            "AWS keeps them until their service is deleted",
            "table cloudformation.events",
            "AWS keeps a stack's events; Gantry stops at 5,000",
            "table cloudwatch.segments",
            "AWS keeps hourly metrics for 455 days",
            "blobs metrics",
            "those of cloudwatch.segments",
            "heap StackDocuments.cache",
            "a cache that stops at 4 MiB",
            "heap SegmentReader.cache",
            "a cache with a limit in bytes",
            "heap Block.entries",
            "the contents of SegmentReader.cache");

    private final Machines machines = new Machines();
    private final TestNode node = new TestNode(State.EMPTY, machines);
    private final Stacks stacks = new Stacks(node);
    private final LogMaintenance logMaintenance = new LogMaintenance(node.context);
    private final ContentSweeper contentSweeper = new ContentSweeper(node.context, node.logic.modules());
    private final EcrClient ecr = node.client(EcrClient.builder());
    private final S3Client s3 = node.client(S3Client.builder().forcePathStyle(true));
    private final CloudWatchClient watch = node.client(CloudWatchClient.builder());
    private final AutoScalingClient groups = node.client(AutoScalingClient.builder());
    private final SecretsManagerClient secrets = node.client(SecretsManagerClient.builder());
    private FakeStackWorker worker;
    private String template;
    private String secret;
    private int alarmEvents;

    @Test
    void everythingWorksAndNothingGrowsAfter400Days() throws Exception {
        start();
        var middle = new TreeMap<String, Long>();
        var end = new TreeMap<String, Long>();
        for (int day = 1; day <= DAYS; day++) {
            runDay(day);
            if ((day - 1) % (DAYS / 2) >= DAYS / 2 - WINDOW_DAYS) {
                Map<String, Long> maxima = day <= DAYS / 2 ? middle : end;
                Footprint.of(node).forEach((name, size) -> maxima.merge(name, size, Math::max));
            }
        }
        var grown = new TreeMap<String, String>();
        end.forEach((name, size) -> {
            long before = middle.getOrDefault(name, 0L);
            // Ids and counters get longer, and a day may end with a few more timers.
            if (size > before * 1.1 + 5) {
                grown.put(name, before + " to " + size);
            }
        });

        assertStillWorks();
        assertThat(grown).as("the oracle sees growth").containsKey("table taskDefinitions");
        assertThat(end.get("blobs metrics")).as("about one for each day").isLessThan(DAYS + 10);
        grown.keySet().removeAll(KEPT.keySet());
        assertThat(grown).isEmpty();
    }

    /** Creates the stack so early that its certificate would expire within the 400 days. */
    private void start() throws IOException {
        machines.node = node;
        node.tls.update(CertificateAuthority.generate(node.time.now()), TlsMode.OFF);
        node.webhooks = (_, _, _, _) -> {
            alarmEvents++;
            return CompletableFuture.completedFuture(new WebhookClient.Response(200, ""));
        };
        node.client(EcsClient.builder()).createCluster(r -> r.clusterName("default"));
        worker = new FakeStackWorker(node);
        String added = Files.readString(Path.of("src/test/resources/longevity/resources.yaml"));
        template = Files.readString(Path.of("../../examples/cloudformation/web.yaml"))
                .replace("\nOutputs:", added.indent(2) + "\nOutputs:");
        secret = stacks.deploy("web", template).succeeded().ids().get("DbSecret");
        skip(Duration.ofDays(600));
    }

    private void runDay(int day) throws Exception {
        skipToHour(5);
        new RegistryClient(node, ecr).push("web", "layer " + day, "v" + day);
        s3.putObject(r -> r.bucket("artifacts").key("latest"), RequestBody.fromString("v" + day));
        stacks.begin(
                "web",
                template,
                "Release=" + day,
                "ApiKey=key" + day,
                "DbPassword=password" + day,
                "Image=123456789012.dkr.ecr.us-east-1.amazonaws.com/web:v" + day);
        for (int i = 0; i < 100 && stacks.describe("web").stackStatusAsString().endsWith("IN_PROGRESS"); i++) {
            node.time.advance(Duration.ofSeconds(10));
        }
        assertThat(stacks.describe("web").stackStatusAsString())
                .as("day %d", day)
                .isEqualTo("UPDATE_COMPLETE");
        groups.setDesiredCapacity(r -> r.autoScalingGroupName("batch").desiredCapacity(1));
        var load = MetricDatum.builder()
                .metricName("Load")
                .value(90.0)
                .storageResolution(1)
                .build();
        watch.putMetricData(r -> r.namespace("Web").metricData(load));
        node.time.advance(Duration.ofSeconds(45));
        assertThat(worker.running).as("tasks after scaling out on day %d", day).hasSize(3);
        assertThat(alarmEvents).isEqualTo(day);
        groups.setDesiredCapacity(r -> r.autoScalingGroupName("batch").desiredCapacity(0));
        logMaintenance.compact();

        skipToHour(17);
        node.time.advance(Duration.ofSeconds(25));
        logMaintenance.compact();
        logMaintenance.sweep();
        contentSweeper.sweep();
        assertThat(worker.running).as("tasks at night on day %d", day).hasSize(2);
        assertThat(machines.running).isEmpty();
        assertThat(secrets.getSecretValue(r -> r.secretId(secret)).secretString())
                .contains("password" + day + '"');
    }

    private void skipToHour(int hour) {
        skip(Duration.ofMillis(Math.floorMod(
                Duration.ofHours(hour).toMillis() - node.time.nowMillis(),
                Duration.ofDays(1).toMillis())));
    }

    private void skip(Duration idle) {
        // Runs first, so the worker is not taken for silent.
        node.time.run(worker::beat);
        node.time.skip(idle);
    }

    @SuppressWarnings("JavaUtilDate") // X509Certificate takes no Instant.
    private void assertStillWorks() throws Exception {
        Instant now = node.time.now();
        String pem = worker.balancers.getFirst().config().listeners().stream()
                .flatMap(listener -> listener.certificates().stream())
                .findFirst()
                .orElseThrow()
                .chain();
        var served = (X509Certificate) CertificateFactory.getInstance("X.509")
                .generateCertificate(new ByteArrayInputStream(pem.getBytes(UTF_8)));
        served.checkValidity(Date.from(now));

        for (var role : worker.running.values()) {
            assertThat(Instant.parse(role.expiration())).isAfter(now);
            SsmClient ssm = node.client(
                    SsmClient.builder(),
                    TestNode.REGION,
                    AwsSessionCredentials.create(role.accessKeyId(), role.secretAccessKey(), role.sessionToken()));
            assertThat(ssm.getParameter(r -> r.name("/web/api-key")).parameter().value())
                    .isEqualTo("key" + DAYS);
        }
        // Each day has three tasks of the service and a scheduled one; the group keeps seven days.
        var logs = node.client(CloudWatchLogsClient.builder())
                .filterLogEvents(r -> r.logGroupName(FakeStackWorker.LOG_GROUP))
                .events();
        assertThat(logs)
                .filteredOn(event -> event.message().equals("started revision " + (DAYS + 1)))
                .hasSize(4);
        assertThat(logs).hasSizeBetween(6 * 4, 8 * 4);
        assertThat(watch.getMetricStatistics(r -> r.namespace("Web")
                                .metricName("Load")
                                .startTime(now.minus(Duration.ofDays(14)))
                                .endTime(now)
                                .period(86_400)
                                .statistics(Statistic.MAXIMUM))
                        .datapoints())
                .hasSize(14);
        assertThat(ecr.listImages(r -> r.repositoryName("web")).imageIds())
                .extracting(id -> id.imageTag())
                .contains("v" + DAYS)
                .hasSize(10);
        assertThat(s3.getObjectAsBytes(r -> r.bucket("artifacts").key("latest")).asUtf8String())
                .isEqualTo("v" + DAYS);
        var points = node.client(BackupClient.builder())
                .listRecoveryPointsByBackupVault(r -> r.backupVaultName("aws/efs/automatic-backup-vault"))
                .recoveryPoints();
        // Four of five backups succeed, and are kept for 35 days.
        assertThat(points).hasSizeBetween(27, 29).hasSameSizeAs(worker.snapshots);
        assertThat(machines.launches).isGreaterThan(DAYS);
    }
}
