package io.gantry.control.services.logs;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.assertj.core.api.Assertions.tuple;

import io.gantry.control.TestNode;
import io.gantry.control.aws.NodeContext;
import io.gantry.control.kernel.blob.MemoryBlobStore;
import io.gantry.control.kernel.state.Reply;
import io.gantry.control.kernel.state.State;
import io.gantry.control.kernel.state.Transitions;
import io.gantry.control.services.logs.controller.LogMaintenance;
import io.gantry.control.services.logs.core.LogCommands;
import io.gantry.control.services.logs.core.LogSegment;
import io.gantry.control.services.logs.core.LogsState;
import java.io.IOException;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.Base64;
import java.util.Comparator;
import java.util.List;
import java.util.Random;
import java.util.stream.IntStream;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import software.amazon.awssdk.services.cloudwatchlogs.CloudWatchLogsClient;
import software.amazon.awssdk.services.cloudwatchlogs.model.FilterLogEventsRequest;
import software.amazon.awssdk.services.cloudwatchlogs.model.FilteredLogEvent;
import software.amazon.awssdk.services.cloudwatchlogs.model.GetLogEventsResponse;
import software.amazon.awssdk.services.cloudwatchlogs.model.InputLogEvent;
import software.amazon.awssdk.services.cloudwatchlogs.model.InvalidParameterException;
import software.amazon.awssdk.services.cloudwatchlogs.model.LogStream;
import software.amazon.awssdk.services.cloudwatchlogs.model.OrderBy;
import software.amazon.awssdk.services.cloudwatchlogs.model.OutputLogEvent;
import software.amazon.awssdk.services.cloudwatchlogs.model.PutLogEventsResponse;
import software.amazon.awssdk.services.cloudwatchlogs.model.RejectedLogEventsInfo;
import software.amazon.awssdk.services.cloudwatchlogs.model.ResourceNotFoundException;
import software.amazon.awssdk.services.cloudwatchlogs.model.ServiceQuotaExceededException;
import software.amazon.awssdk.services.cloudwatchlogs.model.ServiceUnavailableException;

class LogEventsTest {
    private static final String GROUP = "/ecs/web";
    private static final int QUOTA = 200_000;

    private final MemoryBlobStore blobs = new MemoryBlobStore();
    private final TestNode node = new TestNode(State.EMPTY, new NodeContext.Storage(blobs, QUOTA));
    private final CloudWatchLogsClient logs = client(node);
    private final LogMaintenance maintenance = new LogMaintenance(node.context);

    private static CloudWatchLogsClient client(TestNode node) {
        return node.client(CloudWatchLogsClient.builder(), "eu-west-1", TestNode.ACCOUNT);
    }

    @BeforeEach
    void createStreams() {
        logs.createLogGroup(r -> r.logGroupName(GROUP));
        logs.createLogStream(r -> r.logGroupName(GROUP).logStreamName("a"));
        logs.createLogStream(r -> r.logGroupName(GROUP).logStreamName("b"));
    }

    @AfterEach
    void close() {
        maintenance.close();
    }

    private static InputLogEvent event(long millis, String message) {
        return InputLogEvent.builder().timestamp(millis).message(message).build();
    }

    private PutLogEventsResponse put(String stream, Long offset, List<InputLogEvent> events) {
        return logs.putLogEvents(r -> {
            r.logGroupName(GROUP).logStreamName(stream).logEvents(events);
            if (offset != null) {
                r.overrideConfiguration(o -> o.putHeader("x-gantry-log-offset", offset.toString()));
            }
        });
    }

    private void put(String stream, Long offset, String... messages) {
        put(
                stream,
                offset,
                Arrays.stream(messages)
                        .map(text -> event(node.time.nowMillis(), text))
                        .toList());
    }

    private List<String> all() {
        return logs.filterLogEventsPaginator(r -> r.logGroupName(GROUP)).events().stream()
                .map(FilteredLogEvent::message)
                .toList();
    }

    private List<LogSegment> segments() {
        return node.log
                .state()
                .everywhere()
                .flatMap(state -> state.get(LogsState.SEGMENTS).values())
                .toList();
    }

    private void maintainAfter(Duration delay) throws Exception {
        node.time.advance(delay);
        maintenance.compact();
        for (int i = 0; i < 2; i++) {
            maintenance.sweep();
            node.time.advance(Duration.ofMillis(1));
        }
    }

    private GetLogEventsResponse get(String token) {
        return logs.getLogEvents(
                r -> r.logGroupName(GROUP).logStreamName("a").limit(2).nextToken(token));
    }

    private static List<String> messages(GetLogEventsResponse response) {
        return response.events().stream().map(OutputLogEvent::message).toList();
    }

    @Test
    void aRepeatedOrOverlappingBatchDoublesNothing() throws Exception {
        put("a", 0L, "1", "2");
        put("a", 0L, "1", "2");
        put("a", 1L, "2", "3", "4");
        put("a", null, "by hand");
        put("a", 4L, "5");
        assertThat(all()).containsExactly("1", "2", "3", "4", "by hand", "5");
        maintainAfter(Duration.ofMinutes(1));
        put("a", 3L, "4", "5", "6");
        assertThat(all()).containsExactly("1", "2", "3", "4", "by hand", "5", "6");
    }

    @Test
    void tokensPageInBothDirectionsAndFollowNewEvents() {
        String beforeAny = get(null).nextForwardToken();
        put("a", null, "1", "2", "3");
        assertThat(messages(get(beforeAny))).containsExactly("1", "2");
        var tail = get(null);
        assertThat(messages(tail)).containsExactly("2", "3");
        var older = get(tail.nextBackwardToken());
        assertThat(messages(older)).containsExactly("1");
        assertThat(get(older.nextBackwardToken()).nextBackwardToken()).isEqualTo(older.nextBackwardToken());
        assertThat(get(tail.nextForwardToken()).nextForwardToken()).isEqualTo(tail.nextForwardToken());
        put("a", null, "ü€😀");
        assertThat(messages(get(tail.nextForwardToken()))).containsExactly("ü€😀");
        assertThatThrownBy(() -> get("f/???")).isInstanceOf(InvalidParameterException.class);
    }

    @Test
    void overlappingBatchesAreReadInTimeOrderWithTheSameIdsAfterCompaction() throws Exception {
        var random = new Random(1);
        long now = node.time.nowMillis();
        var expected = new ArrayList<InputLogEvent>();
        var times = random.longs(now - 5_000, now).distinct().iterator();
        for (int batch = 0; batch < 30; batch++) {
            var events = IntStream.range(0, 1 + random.nextInt(9))
                    .mapToObj(_ -> event(times.next(), (random.nextBoolean() ? "ERROR " : "INFO ") + random.nextInt()))
                    .sorted(Comparator.comparing(InputLogEvent::timestamp))
                    .toList();
            put(random.nextBoolean() ? "a" : "b", null, events);
            expected.addAll(events);
        }
        var request = FilterLogEventsRequest.builder()
                .logGroupName(GROUP)
                .filterPattern("ERROR")
                .startTime(now - 4_000)
                .endTime(now - 1_000)
                .limit(7)
                .build();
        var found = logs.filterLogEventsPaginator(request).events().stream().toList();
        assertThat(found)
                .extracting(FilteredLogEvent::message)
                .hasSizeGreaterThan(20)
                .isEqualTo(expected.stream()
                        .filter(e -> e.message().startsWith("E")
                                && e.timestamp() >= now - 4_000
                                && e.timestamp() <= now - 1_000)
                        .sorted(Comparator.comparing(InputLogEvent::timestamp))
                        .map(InputLogEvent::message)
                        .toList());
        assertThat(found).extracting(FilteredLogEvent::eventId).doesNotHaveDuplicates();
        assertThat(logs.filterLogEventsPaginator(request.copy(r -> r.startFromHead(false)))
                        .events())
                .containsExactlyElementsOf(found.reversed());

        maintainAfter(Duration.ofMinutes(3));
        assertThat(segments()).hasSize(2);
        assertThat(blobs.list("")).hasSize(2);
        assertThat(client(node.restored()).filterLogEventsPaginator(request).events())
                .containsExactlyElementsOf(found);
    }

    @Test
    void aSteadyStreamKeepsFewSegments() throws Exception {
        for (int i = 0; i < 120; i++) {
            put("a", null, i + " " + "x".repeat(40_000));
            maintainAfter(Duration.ofMinutes(1));
            assertThat(segments()).hasSizeLessThan(9);
        }
        assertThat(blobs.list("")).hasSizeLessThan(15);
        assertThat(all())
                .extracting(text -> Integer.parseInt(text.substring(0, text.indexOf(' '))))
                .isEqualTo(IntStream.range(0, 120).boxed().toList());
    }

    @Test
    void aLostBlobIsAnErrorAndDoesNotBlockLaterEvents() throws Exception {
        put("a", null, "lost");
        blobs.list("").forEach(blobs::delete);
        node.time.advance(Duration.ofSeconds(1));
        long later = node.time.nowMillis();
        put("a", null, "1");
        put("a", null, "2");
        maintainAfter(Duration.ofMinutes(1));
        assertThat(segments()).extracting(LogSegment::count).containsExactly(1, 2);
        assertThatThrownBy(this::all).isInstanceOf(ServiceUnavailableException.class);
        assertThat(logs.filterLogEvents(r -> r.logGroupName(GROUP).startTime(later))
                        .events())
                .hasSize(2);
    }

    @Test
    void retentionHidesAndDeletesOldEvents() throws Exception {
        long now = node.time.nowMillis();
        put("a", null, List.of(event(now - Duration.ofDays(2).toMillis(), "old")));
        put("b", null, "new");
        logs.putRetentionPolicy(r -> r.logGroupName(GROUP).retentionInDays(1));
        assertThat(all()).containsExactly("new");
        maintainAfter(Duration.ofSeconds(1));
        assertThat(segments()).extracting(LogSegment::stream).containsExactly(GROUP + ":b");
        maintainAfter(Duration.ofMinutes(3));
        assertThat(blobs.list("")).hasSize(1);
    }

    @Test
    void aStreamIsDeletedThirtyDaysAfterItsEventsExpired() {
        var home = node.client(CloudWatchLogsClient.builder());
        home.createLogGroup(r -> r.logGroupName("g"));
        home.putRetentionPolicy(r -> r.logGroupName("g").retentionInDays(1));
        home.createLogStream(r -> r.logGroupName("g").logStreamName("s"));
        assertThat(streamsAfterExpiry(30)).isEqualTo(1);
        assertThat(streamsAfterExpiry(32)).isZero();
    }

    private int streamsAfterExpiry(int days) {
        long later = node.time.nowMillis() + Duration.ofDays(days).toMillis();
        return Transitions.apply(node.log.state(), new LogCommands.ExpireEvents("g:s"), later)
                .state()
                .get(LogsState.STREAMS)
                .size();
    }

    @Test
    void aBlobThatMayHaveBeenDeletedCannotBeCommitted() {
        put("a", null, "1");
        var extent = segments().getFirst().extent();
        var home = node.client(CloudWatchLogsClient.builder());
        home.createLogGroup(r -> r.logGroupName("g"));
        home.createLogStream(r -> r.logGroupName("g").logStreamName("s"));
        var append = new LogCommands.AppendEvents("g", "s", LogCommands.NO_OFFSET, 1, 1, 1, extent, QUOTA);
        assertThat(node.submit(append)).isEqualTo(Reply.DONE);
        node.time.advance(Duration.ofMinutes(3));
        assertThat(node.submit(append)).isInstanceOf(Reply.Rejected.class);
    }

    @Test
    void aFullQuotaRefusesEventsUntilLogsAreDeleted() throws IOException {
        var noise = new byte[QUOTA * 6 / 10];
        new Random(2).nextBytes(noise);
        String large = Base64.getEncoder().encodeToString(noise);
        put("a", 0L, large);
        assertThatThrownBy(() -> put("b", 0L, large)).isInstanceOf(ServiceQuotaExceededException.class);
        assertThat(blobs.list("")).hasSize(1);
        put("a", 0L, large);
        logs.createLogStream(r -> r.logGroupName(GROUP).logStreamName("c"));
        logs.deleteLogStream(r -> r.logGroupName(GROUP).logStreamName("a"));
        put("b", 0L, large);
        assertThat(all()).containsExactly(large);
        logs.deleteLogGroup(r -> r.logGroupName(GROUP));
        assertThat(LogsState.storedBytes(node.log.state())).isZero();
    }

    @Test
    void eventsOutsideTheTimeWindowAreReportedAndStillCounted() {
        long now = node.time.nowMillis();
        var batch = List.of(
                event(now - Duration.ofDays(15).toMillis(), "old"),
                event(now, "kept"),
                event(now + Duration.ofHours(3).toMillis(), "future"));
        assertThat(put("a", 0L, batch).rejectedLogEventsInfo())
                .isEqualTo(RejectedLogEventsInfo.builder()
                        .tooOldLogEventEndIndex(1)
                        .tooNewLogEventStartIndex(2)
                        .build());
        put("a", 0L, batch);
        put("a", 3L, "next");
        assertThat(all()).containsExactly("kept", "next");
    }

    @Test
    void badBatchesAreRejected() {
        long now = node.time.nowMillis();
        assertThatThrownBy(() -> put("missing", null, "x"))
                .isInstanceOf(ResourceNotFoundException.class)
                .hasMessageContaining("log stream");
        assertThatThrownBy(() -> put("a", null, List.of(event(now, "x"), event(now - 1, "y"))))
                .isInstanceOf(InvalidParameterException.class)
                .hasMessageContaining("chronological");
        assertThatThrownBy(() -> put("a", null, "x".repeat(1 << 20))).hasMessageContaining("too large");
        assertThatThrownBy(() -> put("a", null, "")).isInstanceOf(InvalidParameterException.class);
        assertThatThrownBy(() -> put("a", -2L, "x")).isInstanceOf(InvalidParameterException.class);
        assertThatThrownBy(() -> logs.createLogStream(r -> r.logGroupName(GROUP).logStreamName("x:y")))
                .isInstanceOf(InvalidParameterException.class);
        assertThat(all()).isEmpty();
    }

    @Test
    void streamsAreListedByNameOrLastEvent() {
        put("b", null, "1");
        long first = node.time.nowMillis();
        node.time.advance(Duration.ofSeconds(1));
        put("a", null, "2");
        assertThat(logs.describeLogStreamsPaginator(
                                r -> r.logGroupName(GROUP).limit(1).orderBy(OrderBy.LAST_EVENT_TIME))
                        .logStreams())
                .extracting(LogStream::logStreamName, LogStream::lastEventTimestamp)
                .containsExactly(tuple("b", first), tuple("a", first + 1_000));
        assertThat(logs.describeLogStreamsPaginator(r -> r.logGroupName(GROUP).limit(1))
                        .logStreams())
                .extracting(LogStream::logStreamName)
                .containsExactly("a", "b");
    }
}
