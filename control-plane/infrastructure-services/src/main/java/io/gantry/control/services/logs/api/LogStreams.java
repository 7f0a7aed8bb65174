package io.gantry.control.services.logs.api;

import static io.gantry.control.services.logs.api.LogRequests.GROUP;
import static io.gantry.control.services.logs.api.LogRequests.INVALID;
import static io.gantry.control.services.logs.api.LogRequests.PAGING;

import io.gantry.control.aws.RequestContext;
import io.gantry.control.aws.api.ServiceApi;
import io.gantry.control.services.logs.core.LogCommands;
import io.gantry.control.services.logs.core.LogStream;
import io.gantry.control.services.logs.core.LogsState;
import io.gantry.control.services.logs.store.EventPosition;
import java.util.Comparator;
import java.util.function.Function;
import java.util.stream.Stream;
import software.amazon.awssdk.core.SdkPojo;
import software.amazon.awssdk.services.cloudwatchlogs.model.CreateLogStreamRequest;
import software.amazon.awssdk.services.cloudwatchlogs.model.DeleteLogStreamRequest;
import software.amazon.awssdk.services.cloudwatchlogs.model.DescribeLogStreamsRequest;
import software.amazon.awssdk.services.cloudwatchlogs.model.DescribeLogStreamsResponse;
import software.amazon.awssdk.services.cloudwatchlogs.model.OrderBy;

/** Serves the operations on log streams. */
public final class LogStreams {
    private LogStreams() {}

    public static void declare(ServiceApi service) {
        service.writeVoid(CreateLogStreamRequest.class, LogStreams::create).permissions(LogRequests::onContents);
        service.writeVoid(DeleteLogStreamRequest.class, LogStreams::delete).permissions(LogRequests::onContents);
        service.read(DescribeLogStreamsRequest.class, LogStreams::describe).permissions(LogRequests::onContents);
    }

    private static void create(RequestContext context, CreateLogStreamRequest request) {
        context.commit(new LogCommands.CreateStream(request.logGroupName(), request.logStreamName()));
    }

    private static void delete(RequestContext context, DeleteLogStreamRequest request) {
        context.commit(new LogCommands.DeleteStream(request.logGroupName(), request.logStreamName()));
    }

    private static SdkPojo describe(RequestContext context, DescribeLogStreamsRequest request) {
        String group = LogRequests.group(context, request);
        String prefix = LogRequests.orEmpty(request.logStreamNamePrefix());
        if (request.orderBy() == OrderBy.UNKNOWN_TO_SDK_VERSION) {
            throw INVALID.apply("orderBy must be LogStreamName or LastEventTime.");
        }
        boolean byTime = request.orderBy() == OrderBy.LAST_EVENT_TIME;
        if (byTime && !prefix.isEmpty()) {
            throw INVALID.apply("Cannot order by LastEventTime with a logStreamNamePrefix.");
        }
        boolean descending = Boolean.TRUE.equals(request.descending());
        Comparator<EventPosition> order = descending ? Comparator.reverseOrder() : Comparator.naturalOrder();
        Function<LogStream, EventPosition> key =
                stream -> new EventPosition(byTime ? stream.lastEventMillis() : 0, stream.name(), 0);
        var pages = PAGING.of(request);
        EventPosition last = pages.last(EventPosition::parse);
        Stream<LogStream> rest = LogsState.streams(context.state(), group, prefix)
                .filter(stream -> last == null || order.compare(key.apply(stream), last) > 0);
        var page = pages.cut(byTime || descending ? rest.sorted(Comparator.comparing(key, order)) : rest, key);
        return DescribeLogStreamsResponse.builder()
                .logStreams(page.rows().stream()
                        .map(stream -> view(context, stream))
                        .toList())
                .nextToken(page.nextToken())
                .build();
    }

    private static software.amazon.awssdk.services.cloudwatchlogs.model.LogStream view(
            RequestContext context, LogStream stream) {
        var view = software.amazon.awssdk.services.cloudwatchlogs.model.LogStream.builder()
                .logStreamName(stream.name())
                .arn(GROUP.arn(context.region(), stream.group() + ":log-stream:" + stream.name()))
                .creationTime(stream.createdAtMillis());
        if (stream.nextSequence() > 0) {
            view.firstEventTimestamp(stream.firstEventMillis())
                    .lastEventTimestamp(stream.lastEventMillis())
                    .lastIngestionTime(stream.lastIngestionMillis());
        }
        return view.build();
    }
}
