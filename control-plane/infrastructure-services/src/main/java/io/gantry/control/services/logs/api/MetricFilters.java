package io.gantry.control.services.logs.api;

import static io.gantry.control.services.logs.api.LogRequests.INVALID;
import static io.gantry.control.services.logs.api.LogRequests.PAGING;
import static io.gantry.control.services.logs.core.LogsState.METRIC_FILTERS;

import io.gantry.control.aws.AwsErrors;
import io.gantry.control.aws.RequestContext;
import io.gantry.control.aws.api.ServiceApi;
import io.gantry.control.kernel.resource.Resource;
import io.gantry.control.services.logs.core.LogsState;
import io.gantry.control.services.logs.store.LogEvent;
import java.util.Collection;
import java.util.List;
import java.util.Map;
import java.util.stream.Stream;
import software.amazon.awssdk.core.SdkPojo;
import software.amazon.awssdk.services.cloudwatchlogs.model.DeleteMetricFilterRequest;
import software.amazon.awssdk.services.cloudwatchlogs.model.DescribeMetricFiltersRequest;
import software.amazon.awssdk.services.cloudwatchlogs.model.DescribeMetricFiltersResponse;
import software.amazon.awssdk.services.cloudwatchlogs.model.MetricFilter;
import software.amazon.awssdk.services.cloudwatchlogs.model.MetricTransformation;
import software.amazon.awssdk.services.cloudwatchlogs.model.PutMetricFilterRequest;

/** Serves metric filters, and applies them to new events. */
public final class MetricFilters {
    private static final int MAX_FILTERS_PER_GROUP = 100;
    private static final int MAX_DIMENSIONS = 3;
    private static final int MAX_DIMENSION_LENGTH = 255;

    private MetricFilters() {}

    public static void declare(ServiceApi service) {
        service.writeVoid(PutMetricFilterRequest.class, MetricFilters::put)
                .permissions(LogRequests::onContents)
                .rejects("fieldSelectionCriteria")
                .withoutEffect("applyOnTransformedLogs");
        service.writeVoid(DeleteMetricFilterRequest.class, MetricFilters::delete)
                .permissions(LogRequests::onContents);
        service.read(DescribeMetricFiltersRequest.class, MetricFilters::describe)
                .permissions(LogRequests::onContents);
    }

    private static void put(RequestContext context, PutMetricFilterRequest request) {
        validate(request);
        String id = request.logGroupName() + ':' + request.filterName();
        var filter = MetricFilter.builder()
                .logGroupName(request.logGroupName())
                .filterName(request.filterName())
                .filterPattern(request.filterPattern())
                .metricTransformations(request.metricTransformations())
                .applyOnTransformedLogs(Boolean.TRUE.equals(request.applyOnTransformedLogs()))
                .fieldSelectionCriteria(request.fieldSelectionCriteria())
                .emitSystemFieldDimensions(request.emitSystemFieldDimensions())
                .build();
        try {
            var _ = new FilterMetric(filter, context.region());
        } catch (IllegalArgumentException invalid) {
            throw INVALID.apply("Invalid metric transformation: " + invalid.getMessage());
        }
        var filters = context.resources(METRIC_FILTERS);
        if (filters.find(id) == null
                && filters.list(request.logGroupName() + ':').count() >= MAX_FILTERS_PER_GROUP) {
            throw AwsErrors.of(
                    "LimitExceededException", "A log group can have " + MAX_FILTERS_PER_GROUP + " metric filters.");
        }
        filters.put(() -> {
            var old = filters.find(id);
            return old != null
                    ? old.withModel(filter)
                    : Resource.of(id, filter)
                            .withReferences(List.of(LogsState.GROUPS.reference(request.logGroupName())));
        });
    }

    /** Records the samples that a group's filters derive from events. */
    static void apply(RequestContext context, String group, List<LogEvent> events) {
        context.resources(METRIC_FILTERS)
                .list(group + ':')
                .forEach(row -> new FilterMetric(row.model(), context.region())
                        .record(events, context.node().metrics()));
    }

    private static void validate(PutMetricFilterRequest request) {
        var _ = LogRequests.pattern(request.filterPattern());
        if (request.metricTransformations().getFirst().metricNamespace().startsWith("AWS/")) {
            throw INVALID.apply("Namespaces that begin with AWS/ are reserved.");
        }
        Map<String, String> dimensions =
                request.metricTransformations().getFirst().dimensions();
        List<String> system = request.emitSystemFieldDimensions();
        if (dimensions.size() + system.size() > MAX_DIMENSIONS
                || Stream.of(dimensions.keySet(), dimensions.values(), system)
                        .flatMap(Collection::stream)
                        .anyMatch(text -> text == null || text.length() > MAX_DIMENSION_LENGTH)) {
            throw INVALID.apply("A metric can have 3 dimensions of at most 255 characters.");
        }
    }

    private static void delete(RequestContext context, DeleteMetricFilterRequest request) {
        context.resources(METRIC_FILTERS).delete(request.logGroupName() + ':' + request.filterName());
    }

    private static SdkPojo describe(RequestContext context, DescribeMetricFiltersRequest request) {
        String prefix = request.logGroupName() == null
                ? ""
                : LogRequests.group(context, request) + ':' + LogRequests.orEmpty(request.filterNamePrefix());
        var page = PAGING.page(
                request, METRIC_FILTERS.list(context.state(), prefix).filter(row -> matches(request, row.model())));
        return DescribeMetricFiltersResponse.builder()
                .metricFilters(page.map(row -> row.model().copy(it -> it.creationTime(row.createdAtMillis()))))
                .nextToken(page.nextToken())
                .build();
    }

    private static boolean matches(DescribeMetricFiltersRequest request, MetricFilter filter) {
        MetricTransformation metric = filter.metricTransformations().getFirst();
        return (request.metricName() == null || request.metricName().equals(metric.metricName()))
                && (request.metricNamespace() == null
                        || request.metricNamespace().equals(metric.metricNamespace()));
    }
}
