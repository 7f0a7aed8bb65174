package io.gantry.control.services.logs;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.assertj.core.api.Assertions.tuple;

import io.gantry.common.time.Await;
import io.gantry.control.TestNode;
import io.gantry.control.aws.NodeContext;
import io.gantry.control.kernel.blob.BlobStore;
import io.gantry.control.kernel.blob.MemoryBlobStore;
import io.gantry.control.kernel.state.State;
import io.gantry.control.services.logs.controller.LogMaintenance;
import java.io.IOException;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;
import software.amazon.awssdk.auth.credentials.AwsBasicCredentials;
import software.amazon.awssdk.services.cloudwatchlogs.CloudWatchLogsClient;
import software.amazon.awssdk.services.cloudwatchlogs.model.GetQueryResultsResponse;
import software.amazon.awssdk.services.cloudwatchlogs.model.InputLogEvent;
import software.amazon.awssdk.services.cloudwatchlogs.model.LogGroupField;
import software.amazon.awssdk.services.cloudwatchlogs.model.MalformedQueryException;
import software.amazon.awssdk.services.cloudwatchlogs.model.QueryInfo;
import software.amazon.awssdk.services.cloudwatchlogs.model.QueryStatus;
import software.amazon.awssdk.services.cloudwatchlogs.model.ResultField;
import software.amazon.awssdk.services.iam.IamClient;

class InsightsQueriesTest {
    private static final String OTHER_ACCOUNT = "222222222222";
    private static final Await POLL = Await.THREADS;

    /** Counts reads, and holds those of queries until it is opened. */
    private static final class GatedStore implements BlobStore {
        final MemoryBlobStore blobs = new MemoryBlobStore();
        final AtomicInteger reads = new AtomicInteger();
        volatile CompletableFuture<Boolean> open = CompletableFuture.completedFuture(true);

        @Override
        public byte[] read(String id, int position, int length) throws IOException {
            if (Thread.currentThread().getName().equals("log-query")) {
                reads.incrementAndGet();
                var _ = open.join();
            }
            return blobs.read(id, position, length);
        }

        @Override
        public void put(String id, byte[] content) throws IOException {
            blobs.put(id, content);
        }

        @Override
        public List<String> list(String prefix) throws IOException {
            return blobs.list(prefix);
        }

        @Override
        public Map<String, Long> sizes() throws IOException {
            return blobs.sizes();
        }

        @Override
        public void delete(String id) throws IOException {
            blobs.delete(id);
        }
    }

    private final GatedStore store = new GatedStore();
    private final TestNode node = new TestNode(State.EMPTY, new NodeContext.Storage(store, 1L << 30));
    private final CloudWatchLogsClient logs = node.client(CloudWatchLogsClient.builder());
    private final long second = node.time.nowMillis() / 1_000;

    InsightsQueriesTest() {
        createGroup(logs, "web");
        createGroup(logs, "billing");
    }

    @AfterEach
    void release() {
        store.open.complete(true);
    }

    private static void createGroup(CloudWatchLogsClient client, String name) {
        client.createLogGroup(r -> r.logGroupName(name));
        client.createLogStream(r -> r.logGroupName(name).logStreamName("s"));
    }

    private void put(String group, long millis, String... messages) {
        logs.putLogEvents(r -> r.logGroupName(group)
                .logStreamName("s")
                .logEvents(Stream.of(messages)
                        .map(text -> InputLogEvent.builder()
                                .timestamp(second * 1_000 + millis)
                                .message(text)
                                .build())
                        .toList()));
    }

    private String start(CloudWatchLogsClient client, String query, String... groups) {
        return client.startQuery(r -> r.logGroupIdentifiers(groups)
                        .startTime(second)
                        .endTime(second + 1)
                        .queryString(query))
                .queryId();
    }

    private GetQueryResultsResponse await(String id) {
        return POLL.value(
                "the query's end",
                () -> logs.getQueryResults(r -> r.queryId(id)),
                answer -> answer.status() != QueryStatus.SCHEDULED && answer.status() != QueryStatus.RUNNING);
    }

    private static List<String> firstColumn(GetQueryResultsResponse answer) {
        return answer.results().stream().map(row -> row.getFirst().value()).toList();
    }

    private String startBlocked() {
        store.open = new CompletableFuture<>();
        String id = start(logs, "fields @message", "web");
        POLL.until("the first read", () -> store.reads.get() == 1);
        return id;
    }

    @Test
    void onlyTheSegmentsOfTheTimeRangeAreReadAndBothEndsCount() {
        put("web", -1, "early");
        put("web", 0, "first");
        put("billing", 1_999, "last");
        put("web", 2_000, "late");
        // Grafana removes the asterisk of an ARN, and leaves the colon.
        String arn = "arn:aws:logs:us-east-1:" + TestNode.ACCOUNT + ":log-group:web:";
        GetQueryResultsResponse answer = await(start(logs, "fields @message", arn, "billing", "web"));
        assertThat(firstColumn(answer)).containsExactly("last", "first");
        assertThat(answer.statistics().recordsMatched()).isEqualTo(2);
        assertThat(store.reads).hasValue(2);
    }

    @Test
    void aPointerLeadsToTheWholeRecord() {
        put("web", 0, "plain", "{\"http\":{\"status\":500}}");
        ResultField pointer = await(start(logs, "filter http.status = 500", "web"))
                .results()
                .getFirst()
                .getLast();
        assertThat(pointer.field()).isEqualTo("@ptr");
        assertThat(logs.getLogRecord(r -> r.logRecordPointer(pointer.value())).logRecord())
                .containsEntry("http.status", "500")
                .containsEntry("@log", TestNode.ACCOUNT + ":web")
                .containsEntry("@timestamp", second + "000");
        assertThat(logs.getLogGroupFields(r -> r.logGroupName("web")).logGroupFields())
                .extracting(LogGroupField::name, LogGroupField::percent)
                .contains(tuple("@message", 100))
                .endsWith(tuple("http.status", 50));
    }

    @Test
    void aMalformedQueryHasItsPosition() {
        assertThatThrownBy(() -> start(logs, "fields a\n| unnest b", "web"))
                .hasMessageContaining("line 2, column 3")
                .isInstanceOfSatisfying(
                        MalformedQueryException.class,
                        error -> assertThat(error.queryCompileError().location().startCharOffset())
                                .isEqualTo(11));
    }

    @Test
    void everyGroupNeedsThePermissionAlsoForTheResult() {
        put("billing", 0, "secret");
        IamClient iam = node.client(IamClient.builder());
        iam.createUser(r -> r.userName("dev"));
        iam.putUserPolicy(r -> r.userName("dev").policyName("p").policyDocument("""
                {"Statement": {"Effect": "Allow", "Action": "logs:*", "Resource": "arn:aws:logs:*:*:log-group:web:*"}}"""));
        var key = iam.createAccessKey(r -> r.userName("dev")).accessKey();
        CloudWatchLogsClient dev = node.client(
                CloudWatchLogsClient.builder(),
                TestNode.REGION,
                AwsBasicCredentials.create(key.accessKeyId(), key.secretAccessKey()));
        String own = start(dev, "limit 1", "web");
        assertThat(dev.getQueryResults(r -> r.queryId(own)).status()).isNotNull();
        assertThatThrownBy(() -> start(dev, "limit 1", "web", "billing")).hasMessageContaining("log-group:billing");
        String both = start(logs, "limit 1", "web", "billing");
        String pointer = await(both).results().getFirst().getLast().value();
        assertThatThrownBy(() -> dev.getQueryResults(r -> r.queryId(both))).hasMessageContaining("not authorized");
        assertThatThrownBy(() -> dev.getLogRecord(r -> r.logRecordPointer(pointer)))
                .hasMessageContaining("not authorized");
    }

    @Test
    void onlyItsAccountStopsAQuery() {
        put("web", 0, "a");
        String id = startBlocked();
        assertThatThrownBy(() -> node.client(CloudWatchLogsClient.builder(), TestNode.REGION, OTHER_ACCOUNT)
                        .stopQuery(r -> r.queryId(id)))
                .hasMessageContaining("does not exist");
        assertThat(logs.stopQuery(r -> r.queryId(id)).success()).isTrue();
        release();
        assertThat(await(id).status()).isEqualTo(QueryStatus.CANCELLED);
        assertThatThrownBy(() -> logs.stopQuery(r -> r.queryId(id))).hasMessageContaining("already ended");
    }

    @Test
    void aQueryThatTakesTooLongHasNoResult() {
        put("web", 0, "a");
        String id = startBlocked();
        node.time.advance(Duration.ofMinutes(16));
        release();
        assertThat(await(id).status()).isEqualTo(QueryStatus.TIMEOUT);
        assertThat(await(id).results()).isEmpty();
    }

    @Test
    void compactionDuringAQueryLosesAndRepeatsNothing() throws Exception {
        List.of("a", "b", "c").forEach(message -> put("web", 0, message));
        List<String> before = store.list("logs-");
        String id = startBlocked();
        node.time.advance(Duration.ofMinutes(2));
        try (var maintenance = new LogMaintenance(node.context)) {
            maintenance.compact();
        }
        for (String blob : before) {
            store.delete(blob);
        }
        release();
        assertThat(firstColumn(await(id))).containsExactly("c", "b", "a");
    }

    @Test
    void aLostBlobFailsTheQueryWithTheCause() throws IOException {
        put("web", 0, "lost");
        store.delete(store.list("logs-").getFirst());
        put("web", 0, "kept");
        String id = start(logs, "stats count(*)", "web");
        assertThatThrownBy(() -> await(id))
                .hasMessageContaining("The query failed")
                .hasMessageContaining("log group web, stream s");
        assertThat(logs.describeQueries().queries())
                .extracting(QueryInfo::status)
                .containsExactly(QueryStatus.FAILED);
    }

    @Test
    void aResultExpires() {
        String id = start(logs, "limit 1", "web");
        await(id);
        node.time.advance(Duration.ofDays(7).plusSeconds(1));
        assertThatThrownBy(() -> await(id)).hasMessageContaining("does not exist");
    }

    @Test
    void aSlowQueryKeepsItsResultAlthoughManyHaveEndedSinceItsStart() {
        put("web", 0, "slow");
        String slow = startBlocked();
        String first = start(logs, "limit 1", "billing");
        await(first);
        IntStream.range(0, 1_000).forEach(_ -> await(start(logs, "limit 1", "billing")));
        release();
        await(slow);
        await(start(logs, "limit 1", "billing"));
        assertThatThrownBy(() -> await(first)).hasMessageContaining("does not exist");
        assertThat(firstColumn(await(slow))).containsExactly("slow");
    }

    @Test
    void oneAccountCannotTakeAllQueries() {
        CloudWatchLogsClient other = node.client(CloudWatchLogsClient.builder(), TestNode.REGION, OTHER_ACCOUNT);
        createGroup(other, "web");
        put("web", 0, "a");
        startBlocked();
        assertThatThrownBy(() -> IntStream.range(0, 100).forEach(_ -> start(logs, "limit 1", "web")))
                .hasMessageContaining("has used its share");
        String id = start(other, "limit 1", "web");
        POLL.until(
                "the other's result",
                () -> other.getQueryResults(r -> r.queryId(id)).status() == QueryStatus.COMPLETE);
    }

    @Test
    void savedQueriesCanBeChanged() {
        String id = logs.putQueryDefinition(
                        r -> r.name("a").queryString("limit 1").logGroupNames("web"))
                .queryDefinitionId();
        logs.putQueryDefinition(r -> r.queryDefinitionId(id).name("b").queryString("limit 2"));
        assertThat(logs.describeQueryDefinitions(r -> r.queryDefinitionNamePrefix("b"))
                        .queryDefinitions())
                .singleElement()
                .satisfies(saved -> {
                    assertThat(saved.queryString()).isEqualTo("limit 2");
                    assertThat(saved.logGroupNames()).isEmpty();
                });
        assertThatThrownBy(() -> logs.putQueryDefinition(
                        r -> r.queryDefinitionId("none").name("c").queryString("limit 1")))
                .hasMessageContaining("does not exist");
    }
}
