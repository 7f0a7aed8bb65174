package io.gantry.control;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.gantry.control.aws.NodeContext;
import io.gantry.control.aws.blob.ContentSweeper;
import io.gantry.control.aws.content.ContentLimits;
import io.gantry.control.kernel.blob.BlobStore;
import io.gantry.control.kernel.blob.MemoryBlobStore;
import io.gantry.control.kernel.state.AccountRegion;
import io.gantry.control.kernel.state.Command;
import io.gantry.control.kernel.state.InstallationIdentity;
import io.gantry.control.kernel.state.State;
import io.gantry.control.kernel.state.Transitions;
import io.gantry.control.services.cloudformation.deployment.StackDocuments;
import io.gantry.control.services.cloudwatch.core.MetricSegments;
import io.gantry.control.services.elb.core.BalancerAddresses;
import io.gantry.control.services.logs.store.BatchWriter;
import io.gantry.control.services.logs.store.SegmentCodec;
import io.gantry.control.services.s3.core.BucketCommands;
import io.gantry.control.services.s3.core.BucketRow;
import io.gantry.control.services.s3.core.S3State;
import java.io.IOException;
import java.lang.reflect.Proxy;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Base64;
import java.util.List;
import java.util.Map;
import java.util.Random;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ExecutorCompletionService;
import java.util.concurrent.Executors;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Test;
import software.amazon.awssdk.core.sync.RequestBody;
import software.amazon.awssdk.services.cloudwatch.CloudWatchClient;
import software.amazon.awssdk.services.cloudwatch.model.Dimension;
import software.amazon.awssdk.services.cloudwatch.model.MetricDatum;
import software.amazon.awssdk.services.cloudwatchlogs.CloudWatchLogsClient;
import software.amazon.awssdk.services.cloudwatchlogs.model.InputLogEvent;
import software.amazon.awssdk.services.ec2.Ec2Client;
import software.amazon.awssdk.services.ecs.EcsClient;
import software.amazon.awssdk.services.elasticloadbalancingv2.ElasticLoadBalancingV2Client;
import software.amazon.awssdk.services.s3.S3Client;

/** A tenant fills its share from two regions, and the home account is still served. */
class AccountSharesTest {
    private static final String TENANT = "111122223333";

    private final TestNode node = new TestNode(
            State.EMPTY,
            new NodeContext.Storage(new MemoryBlobStore(), 1_000_000, new ContentLimits(1_000_000), Runnable::run));

    private interface Use {
        void take(String region, String account, String name);
    }

    /** How often the tenant was served. */
    private int fill(String resource, Use use) {
        var served = new AtomicInteger();
        assertThatThrownBy(() -> {
                    for (; served.get() < 200; served.incrementAndGet()) {
                        use.take("eu-west-" + (1 + served.get() % 2), TENANT, "name" + served);
                    }
                })
                .hasMessageContaining("Account " + TENANT + " has used its share of " + resource);
        use.take(TestNode.REGION, TestNode.ACCOUNT, "home");
        return served.get();
    }

    @Test
    void theAccountsFollowKeysAndRowsAndSurviveASnapshot() throws IOException {
        assertThat(node.log.state().accounts()).containsExactly(TestNode.ACCOUNT);
        node.submit(new Command.CreateAccountKey(new InstallationIdentity.AccessKey("AKIATENANT", "secret"), TENANT));
        node.client(EcsClient.builder(), "eu-west-1", "999999999999").createCluster();
        assertThat(node.log.state().in(new AccountRegion("eu-west-1", TENANT)).accounts())
                .containsExactly(TENANT, TestNode.ACCOUNT, "999999999999")
                .isEqualTo(node.restored().log.state().accounts());
        node.submit(new Command.DeleteAccountKey("AKIATENANT"));
        assertThat(node.log.state().accounts()).doesNotContain(TENANT);
    }

    @Test
    void balancerAddresses() {
        node.submit(new BalancerAddresses.SetRanges(List.of("127.9.0.0/28")));
        assertThat(fill("the workers' balancer-range", this::createBalancer)).isEqualTo(11);
    }

    private void createBalancer(String region, String account, String name) {
        List<String> subnets = node.client(Ec2Client.builder(), region, account).describeSubnets().subnets().stream()
                .map(each -> each.subnetId())
                .toList();
        node.client(ElasticLoadBalancingV2Client.builder(), region, account)
                .createLoadBalancer(r -> r.name(name).subnets(subnets));
    }

    @Test
    void buckets() {
        node.submit(new Command.SetPolicy(node.log.state().policy().withQuotas(Map.of("s3.buckets", 8))));
        assertThat(fill("the quota s3.buckets", this::putObject)).isEqualTo(6);
    }

    @Test
    void aLogOfLevelTwoReplaysWithoutShares() {
        State state = State.EMPTY;
        var commands = new ArrayList<Command>(List.of(
                new Command.FoundRealm(node.log.state().realm()),
                new Command.RaiseLevel(2),
                new Command.CreateAccountKey(new InstallationIdentity.AccessKey("AKIATENANT", "secret"), TENANT),
                new Command.SetPolicy(state.policy().withQuotas(Map.of("s3.buckets", 8)))));
        for (int i = 0; i < 9; i++) {
            commands.add(
                    new BucketCommands.Create(new BucketRow("name" + i, "id" + i, TENANT, "eu-west-1", 0, Map.of())));
        }
        for (Command command : commands) {
            state = Transitions.apply(state, command, 0).state();
        }
        assertThat(state.get(S3State.BUCKETS).size()).isEqualTo(8);
    }

    @Test
    void storedBytesAlsoAfterASweep() throws IOException {
        assertThat(fill("the object-quota", this::putObject)).isEqualTo(7);
        new ContentSweeper(node.context, node.logic.modules()).sweep();
        assertThatThrownBy(() -> putObject("eu-west-3", TENANT, "more"))
                .hasMessageContaining("share of the object-quota");
        putObject(TestNode.REGION, TestNode.ACCOUNT, "second");
    }

    private void putObject(String region, String account, String name) {
        S3Client s3 = node.client(S3Client.builder().forcePathStyle(true), region, account);
        s3.createBucket(r -> r.bucket(name));
        s3.putObject(r -> r.bucket(name).key("key"), RequestBody.fromBytes(new byte[100_000]));
    }

    @Test
    void logQuota() {
        assertThat(fill("the log-quota", this::putEvents)).isEqualTo(7);
    }

    private void putEvents(String region, String account, String name) {
        byte[] incompressible = new byte[98_000];
        new Random(1).nextBytes(incompressible);
        var event = InputLogEvent.builder()
                .timestamp(node.time.nowMillis())
                .message(Base64.getEncoder().encodeToString(incompressible))
                .build();
        var logs = node.client(CloudWatchLogsClient.builder(), region, account);
        logs.createLogGroup(r -> r.logGroupName(name));
        logs.createLogStream(r -> r.logGroupName(name).logStreamName(name));
        logs.putLogEvents(r -> r.logGroupName(name).logStreamName(name).logEvents(event));
    }

    @Test
    void metricBuffer() {
        addTenant();
        // Three quarters of 72 MiB, in requests of about 0.6 MB.
        assertThat(fill("the metric buffer", this::putMetrics)).isBetween(90, 96);
    }

    private void putMetrics(String region, String account, String name) {
        List<Dimension> dimensions = IntStream.range(0, 30)
                .mapToObj(i -> Dimension.builder()
                        .name("d" + i)
                        .value("x".repeat(1000))
                        .build())
                .toList();
        List<MetricDatum> data = IntStream.range(0, 20)
                .mapToObj(i -> MetricDatum.builder()
                        .metricName("m" + i)
                        .dimensions(dimensions)
                        .value(1.0)
                        .build())
                .toList();
        node.client(CloudWatchClient.builder(), region, account)
                .putMetricData(r -> r.namespace(name).metricData(data));
    }

    @Test
    void longMetricKeysAreStoredInSeveralSegments() {
        for (int i = 0; i < 32; i++) {
            putMetrics(TestNode.REGION, TestNode.ACCOUNT, "name" + i);
        }
        node.time.advance(Duration.ofSeconds(21));

        assertThat(node.log.state().get(MetricSegments.SEGMENTS).size()).isGreaterThan(1);
        assertThat(node.log
                        .state()
                        .get(MetricSegments.SEGMENTS)
                        .values()
                        .mapToInt(each -> each.length() - each.indexPosition())
                        .sum())
                .as("the indexes count in full towards the limit of a merge")
                .isGreaterThan(500_000);
        var restarted = new TestNode(node.log.state(), node.context.storage());
        assertThat(restarted
                        .client(CloudWatchClient.builder())
                        .listMetrics(r -> r.metricName("m7"))
                        .metrics())
                .hasSize(32);
    }

    private void addTenant() {
        node.submit(new Command.CreateAccountKey(new InstallationIdentity.AccessKey("AKIATENANT", "secret"), TENANT));
    }

    @Test
    void stackDocuments() {
        addTenant();
        assertThat(fill(
                        "the object-quota",
                        (_, account, _) -> new StackDocuments(node.context)
                                .ownedBy(account)
                                .write("x".repeat(100_000))))
                .isEqualTo(7);
    }

    @Test
    void waitingLogBatches() throws Exception {
        addTenant();
        var stalled = new CompletableFuture<Void>();
        var blobs = (BlobStore) Proxy.newProxyInstance(
                getClass().getClassLoader(), new Class<?>[] {BlobStore.class}, (_, _, _) -> stalled.join());
        var storage = new NodeContext.Storage(blobs, 1, new ContentLimits(1), Runnable::run);
        var writer = new BatchWriter(new TestNode(node.log.state(), storage).context);
        var batch = new SegmentCodec.Encoded(new byte[1], 1);
        try (var threads = Executors.newVirtualThreadPerTaskExecutor()) {
            var writes = new ExecutorCompletionService<>(threads);
            try {
                for (int i = 0; i <= 768; i++) {
                    var _ = writes.submit(() -> writer.write(TENANT, batch));
                }
                assertThatThrownBy(() -> writes.take().get()).hasMessageContaining("share of the node's log buffer");
            } finally {
                stalled.complete(null);
            }
        }
        assertThat(writer.write(TENANT, batch)).as("the slots are released").isNotNull();
    }
}
