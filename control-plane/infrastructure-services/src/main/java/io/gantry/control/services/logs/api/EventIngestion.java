package io.gantry.control.services.logs.api;

import static io.gantry.control.services.logs.api.LogRequests.INVALID;

import io.gantry.control.aws.AwsErrors;
import io.gantry.control.aws.NodeContext;
import io.gantry.control.aws.RequestContext;
import io.gantry.control.aws.api.Operation;
import io.gantry.control.aws.api.ServiceApi;
import io.gantry.control.kernel.state.Reply;
import io.gantry.control.kernel.state.State;
import io.gantry.control.services.logs.core.Extent;
import io.gantry.control.services.logs.core.LogCommands;
import io.gantry.control.services.logs.core.LogStream;
import io.gantry.control.services.logs.core.LogTransitions;
import io.gantry.control.services.logs.core.Retention;
import io.gantry.control.services.logs.store.BatchWriter;
import io.gantry.control.services.logs.store.LogEvent;
import io.gantry.control.services.logs.store.SegmentCodec;
import java.io.IOException;
import java.util.List;
import org.jspecify.annotations.Nullable;
import software.amazon.awssdk.core.SdkPojo;
import software.amazon.awssdk.services.cloudwatchlogs.model.PutLogEventsRequest;
import software.amazon.awssdk.services.cloudwatchlogs.model.PutLogEventsResponse;

/** Serves PutLogEvents: stores the events in a blob, then commits where they are. */
public final class EventIngestion {
    /** How many events of the stream the sender shipped before this batch. */
    private static final String OFFSET_HEADER = "x-gantry-log-offset";

    private final BatchWriter writer;
    private final long quotaBytes;
    private final LogShares shares;

    public EventIngestion(NodeContext node) {
        writer = new BatchWriter(node);
        quotaBytes = node.storage().logQuotaBytes();
        shares = new LogShares(quotaBytes);
    }

    public void declare(ServiceApi service) {
        service.write(PutLogEventsRequest.class, this::put)
                .permissions(LogRequests::onContents)
                .level(Operation.Level.DATA_WRITE)
                .sensitive()
                .withoutEffect("sequenceToken", "entity");
    }

    private SdkPojo put(RequestContext context, PutLogEventsRequest request) {
        State state = context.state();
        LogStream stream = LogRequests.stream(state, request.logGroupName(), request.logStreamName());
        long now = context.node().clock().nowMillis();
        EventBatch batch = EventBatch.of(
                request.logEvents(),
                Retention.of(state, stream.group(), now),
                now,
                context.node().clock().pendingMillis());
        List<LogEvent> events = batch.accepted();
        long offset = offset(context, batch);
        int duplicates = stream.duplicates(offset, events.size());
        if (duplicates < events.size() && context.earlierReply() == null) {
            SegmentCodec.Encoded encoded = SegmentCodec.encode(events);
            throwIfRejected(LogTransitions.validateCapacity(state, stream.group(), encoded.bytes().length, quotaBytes));
            String account = context.region().account();
            throwIfRejected(shares.validate(context.node().replica().state(), account, encoded.bytes().length));
            var append = new LogCommands.AppendEvents(
                    stream.group(),
                    stream.name(),
                    offset,
                    events.size(),
                    events.getFirst().timestampMillis(),
                    events.getLast().timestampMillis(),
                    write(account, encoded),
                    quotaBytes);
            // A call token adds a row to the state, so only a service has one: a new leader repeats
            // its calls.
            boolean ofService = context.caller().identity().accessKey().endsWith(".amazonaws.com");
            throwIfRejected(
                    ofService ? context.log().commit(append) : context.log().commitUnconditionally(append));
            MetricFilters.apply(context, stream.group(), events.subList(duplicates, events.size()));
            EmbeddedMetrics.record(context, stream.group(), events.subList(duplicates, events.size()));
            SubscriptionFilters.apply(context, stream, events.subList(duplicates, events.size()));
        }
        return PutLogEventsResponse.builder()
                .nextSequenceToken(Long.toString(stream.nextSequence() + events.size()))
                .rejectedLogEventsInfo(batch.rejected())
                .build();
    }

    /** The sender's count of the events before the first accepted one. */
    private static long offset(RequestContext context, EventBatch batch) {
        String header = context.caller().header(OFFSET_HEADER);
        if (header == null) {
            return LogCommands.NO_OFFSET;
        }
        if (!header.matches("\\d{1,18}")) {
            throw INVALID.apply(OFFSET_HEADER + " must be a number that is not negative.");
        }
        return Long.parseLong(header) + batch.skipped();
    }

    private Extent write(String account, SegmentCodec.Encoded encoded) {
        try {
            return writer.write(account, encoded);
        } catch (IOException failed) {
            throw LogRequests.unavailable(failed);
        }
    }

    private static void throwIfRejected(@Nullable Reply reply) {
        switch (reply) {
            case Reply.Rejected(String code, String message) ->
                throw AwsErrors.of(code.equals(LogTransitions.UNAVAILABLE) ? 503 : 400, code, message);
            case Reply.Refused refused -> throw AwsErrors.unavailable(refused.message());
            case null, default -> {}
        }
    }
}
