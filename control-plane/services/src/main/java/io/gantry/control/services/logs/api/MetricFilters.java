package io.gantry.control.services.logs.api;

import static io.gantry.control.services.logs.core.LogsState.METRIC_FILTERS;

import io.gantry.control.aws.AwsErrors;
import io.gantry.control.aws.Operations;
import io.gantry.control.aws.RequestContext;
import io.gantry.control.kernel.resource.Resource;
import io.gantry.control.services.logs.core.LogsState;
import io.gantry.control.services.logs.store.LogEvent;
import java.util.Collection;
import java.util.List;
import java.util.Map;
import java.util.stream.Stream;
import software.amazon.awssdk.services.cloudwatchlogs.model.DeleteMetricFilterRequest;
import software.amazon.awssdk.services.cloudwatchlogs.model.DeleteMetricFilterResponse;
import software.amazon.awssdk.services.cloudwatchlogs.model.DescribeMetricFiltersRequest;
import software.amazon.awssdk.services.cloudwatchlogs.model.DescribeMetricFiltersResponse;
import software.amazon.awssdk.services.cloudwatchlogs.model.MetricFilter;
import software.amazon.awssdk.services.cloudwatchlogs.model.MetricTransformation;
import software.amazon.awssdk.services.cloudwatchlogs.model.PutMetricFilterRequest;
import software.amazon.awssdk.services.cloudwatchlogs.model.PutMetricFilterResponse;

/** Serves metric filters, and applies them to new events. */
public final class MetricFilters {
    private static final int MAX_FILTERS_PER_GROUP = 100;
    private static final int MAX_DIMENSIONS = 3;
    private static final int MAX_DIMENSION_LENGTH = 255;

    private MetricFilters() {}

    public static void serve(Operations operations) {
        operations
                .writes(PutMetricFilterRequest.class, MetricFilters::put)
                .writes(DeleteMetricFilterRequest.class, MetricFilters::delete)
                .reads(DescribeMetricFiltersRequest.class, MetricFilters::describe);
    }

    private static PutMetricFilterResponse put(
            RequestContext context, PutMetricFilterRequest request) {
        validate(request);
        String id = request.logGroupName() + ':' + request.filterName();
        var filter =
                MetricFilter.builder()
                        .logGroupName(request.logGroupName())
                        .filterName(request.filterName())
                        .filterPattern(request.filterPattern())
                        .metricTransformations(request.metricTransformations())
                        .applyOnTransformedLogs(
                                Boolean.TRUE.equals(request.applyOnTransformedLogs()))
                        .fieldSelectionCriteria(request.fieldSelectionCriteria())
                        .emitSystemFieldDimensions(request.emitSystemFieldDimensions())
                        .build();
        try {
            var _ = new FilterMetric(filter, context.region());
        } catch (IllegalArgumentException invalid) {
            throw LogRequests.invalid("Invalid metric transformation: " + invalid.getMessage());
        }
        var filters = context.resources(METRIC_FILTERS);
        if (filters.find(id) == null
                && filters.list(request.logGroupName() + ':').count() >= MAX_FILTERS_PER_GROUP) {
            throw AwsErrors.of(
                    "LimitExceededException",
                    "A log group can have " + MAX_FILTERS_PER_GROUP + " metric filters.");
        }
        filters.put(
                () -> {
                    var old = filters.find(id);
                    return old != null
                            ? old.withModel(filter)
                            : Resource.of(id, filter)
                                    .withReferences(
                                            List.of(
                                                    LogsState.GROUPS.reference(
                                                            request.logGroupName())));
                });
        return PutMetricFilterResponse.builder().build();
    }

    /** Records the samples that a group's filters derive from events. */
    static void apply(RequestContext context, String group, List<LogEvent> events) {
        context.resources(METRIC_FILTERS)
                .list(group + ':')
                .forEach(
                        row ->
                                new FilterMetric(row.model(), context.region())
                                        .record(events, context.node().metrics()));
    }

    private static void validate(PutMetricFilterRequest request) {
        var _ = LogRequests.pattern(request.filterPattern());
        if (request.metricTransformations().getFirst().metricNamespace().startsWith("AWS/")) {
            throw LogRequests.invalid("Namespaces that begin with AWS/ are reserved.");
        }
        Map<String, String> dimensions = request.metricTransformations().getFirst().dimensions();
        List<String> system = request.emitSystemFieldDimensions();
        if (dimensions.size() + system.size() > MAX_DIMENSIONS
                || Stream.of(dimensions.keySet(), dimensions.values(), system)
                        .flatMap(Collection::stream)
                        .anyMatch(text -> text == null || text.length() > MAX_DIMENSION_LENGTH)) {
            throw LogRequests.invalid("A metric can have 3 dimensions of at most 255 characters.");
        }
    }

    private static DeleteMetricFilterResponse delete(
            RequestContext context, DeleteMetricFilterRequest request) {
        context.resources(METRIC_FILTERS)
                .delete(request.logGroupName() + ':' + request.filterName());
        return DeleteMetricFilterResponse.builder().build();
    }

    private static DescribeMetricFiltersResponse describe(
            RequestContext context, DescribeMetricFiltersRequest request) {
        String prefix =
                request.logGroupName() == null
                        ? ""
                        : LogRequests.group(context, request.logGroupName(), null)
                                + ':'
                                + LogRequests.orEmpty(request.filterNamePrefix());
        var pages =
                LogRequests.pages(
                        request.limit(),
                        request.nextToken(),
                        prefix,
                        request.metricName(),
                        request.metricNamespace());
        String last = pages.last(id -> id);
        var page =
                pages.cut(
                        context.resources(METRIC_FILTERS)
                                .list(prefix)
                                .filter(row -> last == null || row.id().compareTo(last) > 0)
                                .filter(
                                        row ->
                                                row.model().metricTransformations().stream()
                                                        .anyMatch(
                                                                metric ->
                                                                        matches(request, metric))),
                        Resource::id);
        return DescribeMetricFiltersResponse.builder()
                .metricFilters(
                        page.rows().stream()
                                .map(
                                        row ->
                                                row.model().toBuilder()
                                                        .creationTime(row.createdAtMillis())
                                                        .build())
                                .toList())
                .nextToken(page.nextToken())
                .build();
    }

    private static boolean matches(
            DescribeMetricFiltersRequest request, MetricTransformation metric) {
        return (request.metricName() == null || request.metricName().equals(metric.metricName()))
                && (request.metricNamespace() == null
                        || request.metricNamespace().equals(metric.metricNamespace()));
    }
}
