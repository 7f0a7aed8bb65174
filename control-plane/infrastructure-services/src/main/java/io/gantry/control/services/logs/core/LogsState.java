package io.gantry.control.services.logs.core;

import io.gantry.control.kernel.resource.ResourceType;
import io.gantry.control.kernel.state.FeatureLevel;
import io.gantry.control.kernel.state.Present;
import io.gantry.control.kernel.state.Reply.Rejected;
import io.gantry.control.kernel.state.Schema;
import io.gantry.control.kernel.state.Table;
import io.gantry.control.kernel.state.View;
import io.gantry.control.services.logs.core.LogCommands.AppendEvents;
import io.gantry.control.services.logs.core.LogCommands.CompactSegments;
import io.gantry.control.services.logs.core.LogCommands.CreateStream;
import io.gantry.control.services.logs.core.LogCommands.DeleteGroup;
import io.gantry.control.services.logs.core.LogCommands.DeleteStream;
import io.gantry.control.services.logs.core.LogCommands.ExpireEvents;
import java.util.Map;
import java.util.stream.Stream;
import software.amazon.awssdk.services.cloudwatchlogs.model.LogGroup;
import software.amazon.awssdk.services.cloudwatchlogs.model.MetricFilter;
import software.amazon.awssdk.services.cloudwatchlogs.model.QueryDefinition;
import software.amazon.awssdk.services.cloudwatchlogs.model.ResourcePolicy;
import software.amazon.awssdk.services.cloudwatchlogs.model.SubscriptionFilter;

/** Declares the state of CloudWatch Logs. */
public final class LogsState {
    /** Log groups by name. */
    public static final ResourceType<LogGroup> GROUPS = ResourceType.of(
                    "logs.groups", LogGroup.class, _ -> notFound("log group"))
            .duplicate(_ -> new Rejected("ResourceAlreadyExistsException", "The specified log group already exists"))
            .build();

    /** Metric filters by {@code group:name}. */
    public static final ResourceType<MetricFilter> METRIC_FILTERS = ResourceType.of(
                    "logs.metricFilters", MetricFilter.class, _ -> notFound("metric filter"))
            .build();

    /** Resource policies by name. */
    public static final ResourceType<ResourcePolicy> POLICIES = ResourceType.of(
                    "logs.policies", ResourcePolicy.class, _ -> notFound("resource policy"))
            .quota(10, "LimitExceededException")
            .build();

    /** Saved queries by id. */
    public static final ResourceType<QueryDefinition> QUERY_DEFINITIONS = ResourceType.of(
                    "logs.queryDefinitions", QueryDefinition.class, _ -> notFound("query definition"))
            .quota(1_000, "LimitExceededException")
            .build();

    public static final Table<String, LogStream> STREAMS = Table.of("logs.streams", LogStream.class, LogStream::key);

    public static final Table<LogSegment.Key, LogSegment> SEGMENTS =
            Table.of("logs.segments", LogSegment.class, LogSegment::key);

    /** The segments that wait for compaction. */
    public static final Table<LogSegment.Key, Present> UNCOMPACTED =
            SEGMENTS.index("logs.segments.uncompacted", segment -> segment.compacted() ? null : segment.key());

    /** The compressed size of the events of all accounts and regions. */
    public record Usage(long bytes) {}

    static final String TOTAL = "total";
    static final Table<String, Usage> USAGE = Table.of("logs.usage", Usage.class, _ -> TOTAL, Table.Scope.INSTALLATION);

    private LogsState() {}

    /** Subscription filters by {@code group:name}. */
    public static final ResourceType<SubscriptionFilter> SUBSCRIPTION_FILTERS = ResourceType.of(
                    "logs.subscriptionFilters", SubscriptionFilter.class, _ -> notFound("subscription filter"))
            .build();

    public static void declare(Schema.Builder schema) {
        GROUPS.declare(schema);
        METRIC_FILTERS.declare(schema);
        SUBSCRIPTION_FILTERS.declare(schema);
        POLICIES.declare(schema);
        QUERY_DEFINITIONS.declare(schema);
        Deliveries.declare(schema);
        schema.tables(STREAMS, SEGMENTS, USAGE, LogUsage.GROUPS)
                .command("logs.createStream", FeatureLevel.V2, CreateStream.class, LogTransitions::createStream)
                .command("logs.deleteStream", FeatureLevel.V2, DeleteStream.class, LogTransitions::deleteStream)
                .command("logs.deleteGroup", FeatureLevel.V2, DeleteGroup.class, LogTransitions::deleteGroup)
                .command("logs.append", FeatureLevel.V2, AppendEvents.class, LogTransitions::append)
                .command("logs.compact", FeatureLevel.V2, CompactSegments.class, LogTransitions::compact)
                .command("logs.expire", FeatureLevel.V2, ExpireEvents.class, LogTransitions::expire);
    }

    static Rejected notFound(String kind) {
        return new Rejected("ResourceNotFoundException", "The specified " + kind + " does not exist.");
    }

    /** The error for a stream that does not exist in a group, which may not exist either. */
    public static Rejected streamNotFound(View view, String group) {
        return notFound(GROUPS.find(view, group) == null ? "log group" : "log stream");
    }

    /** The streams of a group whose names start with a prefix, in the order of their names. */
    public static Stream<LogStream> streams(View view, String group, String prefix) {
        String from = LogStream.key(group, prefix);
        return view.get(STREAMS)
                .streamFrom(from)
                .takeWhile(entry -> entry.getKey().startsWith(from))
                .map(Map.Entry::getValue);
    }

    /** The segments of a stream, in the order of their arrival. */
    public static Stream<LogSegment> segments(View view, String stream) {
        return segments(view, stream, 0);
    }

    static Stream<LogSegment> segments(View view, String stream, long fromSequence) {
        return view.get(SEGMENTS)
                .streamFrom(new LogSegment.Key(stream, fromSequence))
                .map(Map.Entry::getValue)
                .takeWhile(segment -> segment.stream().equals(stream));
    }

    /** The bytes that count against the log quota. */
    public static long storedBytes(View view) {
        Usage usage = view.get(USAGE, TOTAL);
        return usage == null ? 0 : usage.bytes();
    }

    /** The texts of the resource policies. */
    public static Stream<String> policies(View view) {
        return POLICIES.list(view, "").map(row -> row.model().policyDocument());
    }
}
