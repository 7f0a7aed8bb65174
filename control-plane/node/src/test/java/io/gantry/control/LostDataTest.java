package io.gantry.control;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.gantry.control.admin.backup.StoredItems;
import io.gantry.control.aws.content.ContentStore;
import io.gantry.control.aws.core.Content;
import io.gantry.control.aws.core.StoredItem;
import io.gantry.control.services.cloudformation.Stacks;
import java.io.ByteArrayInputStream;
import java.io.ByteArrayOutputStream;
import java.io.IOException;
import java.time.Duration;
import java.time.Instant;
import java.util.List;
import org.assertj.core.api.ThrowableAssert.ThrowingCallable;
import org.junit.jupiter.api.Test;
import software.amazon.awssdk.awscore.exception.AwsServiceException;
import software.amazon.awssdk.core.sync.RequestBody;
import software.amazon.awssdk.services.cloudformation.model.DeletionMode;
import software.amazon.awssdk.services.cloudwatch.CloudWatchClient;
import software.amazon.awssdk.services.cloudwatch.model.Metric;
import software.amazon.awssdk.services.cloudwatch.model.MetricDatum;
import software.amazon.awssdk.services.cloudwatchlogs.CloudWatchLogsClient;
import software.amazon.awssdk.services.cloudwatchlogs.model.InputLogEvent;
import software.amazon.awssdk.services.cloudwatchlogs.model.OutputLogEvent;
import software.amazon.awssdk.services.s3.S3Client;

/** Rows whose blobs no node has, as after a recovery. */
final class LostDataTest {
    private final FaultyStore store = new FaultyStore();
    private final TestNode node = store.node();

    private List<String> reported() {
        return StoredItems.incomplete(node.log.state(), store::has)
                .map(StoredItem::name)
                .toList();
    }

    private static void assertLost(String message, ThrowingCallable call) {
        assertThatThrownBy(call)
                .hasMessageContaining(message)
                .isInstanceOfSatisfying(AwsServiceException.class, error -> {
                    assertThat(error.statusCode()).isEqualTo(410);
                    assertThat(error.awsErrorDetails().errorCode()).isEqualTo("DataLost");
                });
    }

    @Test
    void nothingIsWrittenOfARangeWhoseLastBlobIsLost() throws IOException {
        ContentStore contents = node.context.contents();
        Content small = contents.write(new ByteArrayInputStream("ab".getBytes(UTF_8)));
        Content large = contents.write(new ByteArrayInputStream(new byte[(2 << 20) + 1]));
        store.delete(large.id() + "-1");
        var out = new ByteArrayOutputStream();

        assertThatThrownBy(() -> contents.read(List.of(small, large), 0, (2 << 20) + 3, out))
                .hasMessageContaining("was lost");
        assertThat(out.size()).isZero();

        contents.read(List.of(small, large), 0, (2 << 20) + 2, out);
        assertThat(out.size()).isEqualTo((2 << 20) + 2);
    }

    @Test
    void anObjectIsNamedFailsClearlyAndCanBeWrittenAgain() {
        S3Client s3 = node.client(S3Client.builder(), "eu-west-1", "210987654321");
        s3.createBucket(r -> r.bucket("data").createBucketConfiguration(c -> c.locationConstraint("eu-west-1")));
        s3.putObject(r -> r.bucket("data").key("kept"), RequestBody.fromString("kept"));
        store.lose(() -> s3.putObject(r -> r.bucket("data").key("a/b"), RequestBody.fromString("old")));

        assertThat(reported()).containsExactly("s3://data/a/b (account 210987654321, eu-west-1)");
        assertLost("was lost", () -> s3.getObjectAsBytes(r -> r.bucket("data").key("a/b")));
        assertLost(
                "was lost",
                () -> s3.copyObject(r -> r.sourceBucket("data")
                        .sourceKey("a/b")
                        .destinationBucket("data")
                        .destinationKey("c")));

        s3.putObject(r -> r.bucket("data").key("a/b"), RequestBody.fromString("new"));
        assertThat(s3.getObjectAsBytes(r -> r.bucket("data").key("a/b")).asUtf8String())
                .isEqualTo("new");
        assertThat(reported()).isEmpty();
    }

    private static void log(CloudWatchLogsClient logs, long millis, String message) {
        var event = InputLogEvent.builder().timestamp(millis).message(message).build();
        logs.putLogEvents(r -> r.logGroupName("/web").logStreamName("a").logEvents(event));
    }

    @Test
    void logEventsAreNamedByTheirTimesAndTheOthersCanBeRead() {
        CloudWatchLogsClient logs = node.client(CloudWatchLogsClient.builder());
        logs.createLogGroup(r -> r.logGroupName("/web"));
        logs.createLogStream(r -> r.logGroupName("/web").logStreamName("a"));
        long now = node.time.nowMillis();
        store.lose(() -> log(logs, now, "lost"));
        log(logs, now + 1, "kept");

        Instant time = Instant.ofEpochMilli(now);
        String name = "log group /web, stream a, 1 event from " + time + " to " + time;
        assertThat(reported()).containsExactly(name);
        assertLost(name, () -> logs.getLogEvents(r -> r.logGroupName("/web").logStreamName("a")));
        assertLost(name, () -> logs.filterLogEvents(r -> r.logGroupName("/web")));
        assertThat(logs.getLogEvents(
                                r -> r.logGroupName("/web").logStreamName("a").startTime(now + 1))
                        .events())
                .extracting(OutputLogEvent::message)
                .containsExactly("kept");

        logs.deleteLogStream(r -> r.logGroupName("/web").logStreamName("a"));
        assertThat(logs.filterLogEvents(r -> r.logGroupName("/web")).events()).isEmpty();
        assertThat(reported()).isEmpty();
    }

    private void measure(CloudWatchClient metrics, String name) {
        var datum = MetricDatum.builder().metricName(name).value(1.0).build();
        metrics.putMetricData(r -> r.namespace("App").metricData(datum));
        node.context.metrics().flush().join();
    }

    @Test
    void lostSamplesDoNotKeepOtherMetricsFromBeingListed() throws IOException {
        CloudWatchClient metrics = node.client(CloudWatchClient.builder());
        store.lose(() -> measure(metrics, "Lost"));
        measure(metrics, "Kept");

        assertThat(reported()).singleElement().asString().startsWith("samples from ");
        assertThat(node.restored()
                        .client(CloudWatchClient.builder())
                        .listMetrics()
                        .metrics())
                .extracting(Metric::metricName)
                .containsExactly("Kept");
    }

    @Test
    void aStackIsNamedFailsClearlyAndCanBeDeleted() throws IOException {
        String template = """
                {"Resources": {"Logs": {"Type": "AWS::Logs::LogGroup"}}, "Outputs": {"Name": {"Value": "x"}}}
                """;
        store.lose(() -> new Stacks(node).deploy("shop", template).succeeded());
        var stacks = new Stacks(node.successor(Duration.ofMinutes(1)));

        assertThat(reported()).containsExactly("shop");
        assertLost("was lost", () -> stacks.client.getTemplate(r -> r.stackName("shop")));
        assertLost("was lost", () -> stacks.describe("shop"));
        var listed = stacks.client.describeStacks().stacks().getFirst();
        assertThat(listed.stackStatusReason()).contains("was lost");

        stacks.client.deleteStack(r -> r.stackName("shop"));
        assertThat(stacks.await("shop").failures()).singleElement().asString().contains("FORCE_DELETE_STACK");
        stacks.client.deleteStack(r -> r.stackName("shop").deletionMode(DeletionMode.FORCE_DELETE_STACK));
        assertThat(stacks.await(listed.stackId()).status()).isEqualTo("DELETE_COMPLETE");
        stacks.deploy("shop", template).succeeded();
    }
}
