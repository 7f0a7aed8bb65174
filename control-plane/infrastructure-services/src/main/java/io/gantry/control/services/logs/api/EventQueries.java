package io.gantry.control.services.logs.api;

import static io.gantry.control.services.logs.api.LogRequests.INVALID;

import io.gantry.common.check.Check;
import io.gantry.control.aws.RequestContext;
import io.gantry.control.aws.api.ServiceApi;
import io.gantry.control.kernel.state.State;
import io.gantry.control.services.logs.core.LogStream;
import io.gantry.control.services.logs.core.LogsState;
import io.gantry.control.services.logs.core.Retention;
import io.gantry.control.services.logs.store.EventPosition;
import io.gantry.control.services.logs.store.EventSearch;
import io.gantry.control.services.logs.store.LogEvent;
import java.io.IOException;
import java.util.List;
import java.util.Locale;
import java.util.Objects;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;
import software.amazon.awssdk.core.SdkPojo;
import software.amazon.awssdk.services.cloudwatchlogs.model.FilterLogEventsRequest;
import software.amazon.awssdk.services.cloudwatchlogs.model.FilterLogEventsResponse;
import software.amazon.awssdk.services.cloudwatchlogs.model.FilteredLogEvent;
import software.amazon.awssdk.services.cloudwatchlogs.model.GetLogEventsRequest;
import software.amazon.awssdk.services.cloudwatchlogs.model.GetLogEventsResponse;
import software.amazon.awssdk.services.cloudwatchlogs.model.OutputLogEvent;
import software.amazon.awssdk.services.cloudwatchlogs.model.SearchedLogStream;

/** Serves GetLogEvents and FilterLogEvents. */
public final class EventQueries {
    private static final int MAX_EVENTS = 10_000;

    private EventQueries() {}

    public static void declare(ServiceApi service) {
        service.read(GetLogEventsRequest.class, EventQueries::get)
                .permissions(LogRequests::onContents)
                .withoutEffect("unmask");
        service.read(FilterLogEventsRequest.class, EventQueries::filter)
                .permissions(LogRequests::onContents)
                .withoutEffect("interleaved", "unmask");
    }

    private static SdkPojo get(RequestContext context, GetLogEventsRequest request) {
        String group = LogRequests.group(context, request);
        State state = context.state();
        LogStream stream = LogRequests.stream(state, group, request.logStreamName());
        long start = start(context, group, request.startTime());
        long end = request.endTime() == null ? Long.MAX_VALUE : request.endTime() - 1;
        EventToken token = EventToken.parse(request.nextToken());
        boolean forward = token == null ? Boolean.TRUE.equals(request.startFromHead()) : token.forward();
        var query = new EventSearch.Query(
                start,
                end,
                forward,
                token == null ? null : token.position(),
                _ -> true,
                Objects.requireNonNullElse(request.limit(), MAX_EVENTS));
        EventSearch.Page page = search(context, state, Stream.of(stream), query);
        var events = forward ? page.events() : page.events().descendingMap();
        // An empty page repeats the token of its direction, which tells clients to stop.
        EventPosition here =
                Objects.requireNonNullElse(page.next(), token == null ? new EventPosition(0, "", 0) : token.position());
        EventPosition after =
                events.isEmpty() ? here.step(forward ? 0 : 1) : events.lastKey().step(1);
        EventPosition before = events.isEmpty()
                ? here.step(forward ? -1 : 0)
                : events.firstKey().step(-1);
        return GetLogEventsResponse.builder()
                .events(events.values().stream().map(EventQueries::output).toList())
                .nextForwardToken(new EventToken(true, after).text())
                .nextBackwardToken(new EventToken(false, before).text())
                .build();
    }

    private static OutputLogEvent output(LogEvent event) {
        return OutputLogEvent.builder()
                .timestamp(event.timestampMillis())
                .ingestionTime(event.ingestionMillis())
                .message(event.message())
                .build();
    }

    private static SdkPojo filter(RequestContext context, FilterLogEventsRequest request) {
        String group = LogRequests.group(context, request);
        State state = context.state();
        // The times are left out, as a client that follows a log moves them.
        String suffix = "."
                + Objects.hash(group, request.logStreamNames(), request.logStreamNamePrefix(), request.filterPattern());
        String given = request.nextToken();
        // The suffix of other filters remains, and makes the token invalid.
        EventToken token = EventToken.parse(given == null ? null : given.replace(suffix, ""));
        boolean forward = token == null ? !Boolean.FALSE.equals(request.startFromHead()) : token.forward();
        var query = new EventSearch.Query(
                start(context, group, request.startTime()),
                Objects.requireNonNullElse(request.endTime(), Long.MAX_VALUE),
                forward,
                token == null ? null : token.position(),
                LogRequests.pattern(request.filterPattern()),
                Objects.requireNonNullElse(request.limit(), MAX_EVENTS));
        EventSearch.Page page = search(context, state, streams(state, group, request), query);
        return FilterLogEventsResponse.builder()
                .events(page.events().entrySet().stream()
                        .map(entry -> filtered(state, entry.getKey(), entry.getValue()))
                        .toList())
                .searchedLogStreams(List.<SearchedLogStream>of())
                .nextToken(page.next() == null ? null : new EventToken(forward, page.next()).text() + suffix)
                .build();
    }

    private static Stream<LogStream> streams(State state, String group, FilterLogEventsRequest request) {
        if (request.logStreamNames().isEmpty()) {
            return LogsState.streams(state, group, LogRequests.orEmpty(request.logStreamNamePrefix()));
        }
        if (request.logStreamNamePrefix() != null) {
            throw INVALID.apply("logStreamNames and logStreamNamePrefix are mutually exclusive.");
        }
        return request.logStreamNames().stream()
                .distinct()
                .flatMap(name -> Stream.ofNullable(state.get(LogsState.STREAMS, LogStream.key(group, name))));
    }

    private static FilteredLogEvent filtered(State state, EventPosition position, LogEvent event) {
        LogStream stream = Check.present(state.get(LogsState.STREAMS, position.stream()), position);
        return FilteredLogEvent.builder()
                .eventId(String.format(
                        Locale.ROOT, "%d%019d%019d", event.timestampMillis(), stream.id(), position.sequence()))
                .logStreamName(stream.name())
                .timestamp(event.timestampMillis())
                .ingestionTime(event.ingestionMillis())
                .message(event.message())
                .build();
    }

    /** Expired events are hidden at once, although their segment may be deleted later. */
    private static long start(RequestContext context, String group, @Nullable Long requested) {
        long oldest = Retention.of(
                        context.state(), group, context.node().clock().nowMillis())
                .oldestMillis();
        return requested == null ? oldest : Math.max(requested, oldest);
    }

    private static EventSearch.Page search(
            RequestContext context, State state, Stream<LogStream> streams, EventSearch.Query query) {
        try {
            return EventSearch.run(state, context.node().storage().blobs(), streams, query);
        } catch (IOException failed) {
            throw LogRequests.unavailable(failed);
        }
    }
}
