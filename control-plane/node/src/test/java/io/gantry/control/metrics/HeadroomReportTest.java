package io.gantry.control.metrics;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.gantry.common.acs.TcsCodec;
import io.gantry.common.acs.TcsMessage;
import io.gantry.common.model.WorkerId;
import io.gantry.control.TestNode;
import io.gantry.control.aws.NodeContext;
import io.gantry.control.kernel.blob.MemoryBlobStore;
import io.gantry.control.kernel.state.AccountRegion;
import io.gantry.control.kernel.state.Command;
import io.gantry.control.kernel.state.Policy;
import io.gantry.control.kernel.state.State;
import io.gantry.control.kernel.tls.CertificateAuthority;
import io.gantry.control.services.ecs.agent.telemetry.Telemetry;
import io.gantry.control.services.elb.ElbFixture;
import io.gantry.control.services.elb.core.BalancerAddresses;
import java.time.Duration;
import java.time.Instant;
import java.util.HexFormat;
import java.util.List;
import java.util.Map;
import java.util.Random;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Test;
import software.amazon.awssdk.core.SdkBytes;
import software.amazon.awssdk.services.acm.AcmClient;
import software.amazon.awssdk.services.cloudwatch.CloudWatchClient;
import software.amazon.awssdk.services.cloudwatch.model.MetricDatum;
import software.amazon.awssdk.services.cloudwatchlogs.CloudWatchLogsClient;
import software.amazon.awssdk.services.cloudwatchlogs.model.InputLogEvent;
import software.amazon.awssdk.services.ecs.EcsClient;

final class HeadroomReportTest {
    private static final String HOME = " (account 123456789012, us-east-1) ";

    private final ElbFixture fixture = new ElbFixture();
    private final TestNode node = fixture.node;

    private static HeadroomReport report(TestNode node) {
        return new HeadroomReport(node.context, node.logic.modules(), List::of);
    }

    private String scrape(Audience audience) {
        var metrics = new Metrics();
        metrics.headroom(report(node), audience);
        return metrics.scrape();
    }

    private List<String> warnings() {
        return report(node).sharedWarnings();
    }

    @Test
    void aNewInstallationHasMetricsButNoWarning() {
        assertThat(warnings()).isEmpty();
        String labels = "{resource=\"subnet\",name=\"%s\",account=\"123456789012\",region=\"us-east-1\",}"
                .formatted(fixture.subnets.getFirst());
        assertThat(scrape(Audience.ANONYMOUS))
                .contains("gantry_headroom" + labels + " 251.0", "gantry_headroom_threshold" + labels + " 51.0");
    }

    @Test
    void aQuotaOfAnotherAccountIsReportedInItsLastFifthAndOnlyToOperators() {
        node.submit(new Command.SetPolicy(Policy.DEFAULT.withQuotas(Map.of("clusters", 10))));
        EcsClient ecs = node.client(EcsClient.builder(), "eu-west-1", "210987654321");
        IntStream.range(0, 8).forEach(i -> ecs.createCluster(r -> r.clusterName("c" + i)));
        assertThat(warnings()).isEmpty();

        ecs.createCluster(r -> r.clusterName("ninth"));

        assertThat(warnings())
                .singleElement()
                .asString()
                .startsWith("the quota clusters (account 210987654321, eu-west-1) has room for 1 more;");
        assertThat(scrape(Audience.OPERATOR)).contains("210987654321");
        assertThat(scrape(Audience.ANONYMOUS)).doesNotContain("210987654321");
    }

    @Test
    void theObjectStoreIsReported() {
        node.context.storage().limits().measured(Map.of(TestNode.ACCOUNT, 41L << 30));
        assertThat(warnings()).singleElement().asString().startsWith("the object store has 9.0 GiB left;");
    }

    @Test
    void theBalancerRangeIsReportedAlsoIfRangesOverlap() {
        node.submit(new BalancerAddresses.SetRanges(List.of("127.9.0.0/29", "127.9.0.0/30")));
        IntStream.range(0, 4).forEach(i -> fixture.balancer("b" + i, "application"));
        assertThat(warnings()).isEmpty();

        fixture.balancer("fifth", "application");

        assertThat(warnings()).singleElement().asString().contains("balancer-range has 1 address left;");
    }

    @Test
    void anImportedCertificateIsReportedThirtyDaysBeforeItExpires() throws Exception {
        Instant now = Instant.ofEpochMilli(node.time.nowMillis());
        CertificateAuthority authority = CertificateAuthority.generate(now);
        for (int days : new int[] {29, 31}) {
            String host = "in" + days + ".example.com";
            var issued = authority.issue(
                    CertificateAuthority.Use.SERVER,
                    host,
                    List.of(host),
                    now,
                    Duration.ofDays(days).plusHours(1));
            String certificate =
                    CertificateAuthority.pem("CERTIFICATE", issued.certificate().getEncoded());
            String key = CertificateAuthority.pem("PRIVATE KEY", issued.key().getEncoded());
            node.client(AcmClient.builder())
                    .importCertificate(r -> r.certificate(SdkBytes.fromUtf8String(certificate))
                            .privateKey(SdkBytes.fromUtf8String(key)));
        }

        assertThat(warnings()).singleElement().asString().contains("in29.example.com" + HOME + "expires in 29 days;");

        node.time.skip(Duration.ofDays(32));
        assertThat(warnings()).as("expired, but in no use").isEmpty();
    }

    @Test
    void aLogGroupIsReportedWellBeforeItsEventsAreRejected() {
        var small = new TestNode(State.EMPTY, new NodeContext.Storage(new MemoryBlobStore(), 50_000));
        CloudWatchLogsClient logs = small.client(CloudWatchLogsClient.builder());
        logs.createLogGroup(r -> r.logGroupName("/web"));
        logs.createLogStream(r -> r.logGroupName("/web").logStreamName("a"));
        var random = new Random(1);
        Runnable putKilobyte = () -> {
            var noise = new byte[1_000];
            random.nextBytes(noise);
            var event = InputLogEvent.builder()
                    .timestamp(small.time.nowMillis())
                    .message(HexFormat.of().formatHex(noise))
                    .build();
            logs.putLogEvents(r -> r.logGroupName("/web").logStreamName("a").logEvents(event));
        };
        while (report(small).sharedWarnings().isEmpty()) {
            putKilobyte.run();
        }

        assertThat(report(small).sharedWarnings()).singleElement().asString().startsWith("the log group /web" + HOME);
        IntStream.range(0, 6).forEach(_ -> putKilobyte.run());
        assertThatThrownBy(() -> IntStream.range(0, 5).forEach(_ -> putKilobyte.run()))
                .hasMessageContaining("log quota");
    }

    @Test
    void activeMetricsAreReported() {
        CloudWatchClient metrics = node.client(CloudWatchClient.builder());
        for (int batch = 0; batch < 9; batch++) {
            List<MetricDatum> data = IntStream.range(batch * 1_000, batch * 1_000 + 1_000)
                    .mapToObj(i ->
                            MetricDatum.builder().metricName("m" + i).value(1.0).build())
                    .toList();
            metrics.putMetricData(r -> r.namespace("App").metricData(data));
        }

        assertThat(warnings()).singleElement().asString().contains("custom" + HOME + "has room for 1000 more;");
    }

    @Test
    void aWorkersDiskIsReportedWhileTheWorkerReportsToThisNode() {
        String id = "0123456789abcdef0123456789abcdef";
        var from = new Telemetry.Reporter(new AccountRegion(TestNode.REGION, TestNode.ACCOUNT), WorkerId.find(id));
        String frame = TcsCodec.encode(new TcsMessage.GantryDiskMessage(20L << 30, 3L << 30));
        node.logic.ecs().telemetry().answer(from, TcsCodec.decode(frame));

        assertThat(report(node).ownWarnings())
                .singleElement()
                .asString()
                .startsWith("the disk of worker " + id + HOME + "has 3.0 GiB left;");
        node.time.advance(Duration.ofSeconds(61));
        assertThat(report(node).ownWarnings()).isEmpty();
    }
}
