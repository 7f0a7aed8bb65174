package io.gantry.control.services.cloudwatch.alarm.api;

import static io.gantry.control.services.cloudwatch.alarm.api.AlarmValidator.INVALID;
import static io.gantry.control.services.cloudwatch.alarm.api.AlarmWrites.onAlarms;

import io.gantry.common.check.Check;
import io.gantry.control.aws.ErrorType;
import io.gantry.control.aws.Pages;
import io.gantry.control.aws.RequestContext;
import io.gantry.control.aws.api.Paging;
import io.gantry.control.aws.api.ServiceApi;
import io.gantry.control.kernel.resource.Resource;
import io.gantry.control.kernel.state.State;
import io.gantry.control.services.cloudwatch.alarm.core.AlarmHistory;
import io.gantry.control.services.cloudwatch.alarm.core.AlarmRow;
import io.gantry.control.services.cloudwatch.alarm.core.AlarmRule;
import io.gantry.control.services.cloudwatch.alarm.core.Alarms;
import io.gantry.control.services.cloudwatch.alarm.core.Composites;
import java.time.Instant;
import java.util.List;
import java.util.Objects;
import java.util.Set;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;
import software.amazon.awssdk.services.cloudwatch.model.AlarmHistoryItem;
import software.amazon.awssdk.services.cloudwatch.model.AlarmType;
import software.amazon.awssdk.services.cloudwatch.model.CompositeAlarm;
import software.amazon.awssdk.services.cloudwatch.model.DescribeAlarmHistoryRequest;
import software.amazon.awssdk.services.cloudwatch.model.DescribeAlarmHistoryResponse;
import software.amazon.awssdk.services.cloudwatch.model.DescribeAlarmsForMetricRequest;
import software.amazon.awssdk.services.cloudwatch.model.DescribeAlarmsForMetricResponse;
import software.amazon.awssdk.services.cloudwatch.model.DescribeAlarmsRequest;
import software.amazon.awssdk.services.cloudwatch.model.DescribeAlarmsResponse;
import software.amazon.awssdk.services.cloudwatch.model.MetricAlarm;
import software.amazon.awssdk.services.cloudwatch.model.ScanBy;

/** The operations that describe alarms and their history. */
public final class AlarmReads {
    private static final Paging PAGING = new Paging(50, 100, new ErrorType("InvalidNextToken"), INVALID);

    private AlarmReads() {}

    public static void declare(ServiceApi service) {
        onAlarms(service.read(DescribeAlarmsRequest.class, AlarmReads::describe));
        onAlarms(service.read(DescribeAlarmHistoryRequest.class, AlarmReads::history))
                .withoutEffect("AlarmContributorId");
        service.read(DescribeAlarmsForMetricRequest.class, AlarmReads::forMetric);
    }

    private static DescribeAlarmsResponse describe(RequestContext context, DescribeAlarmsRequest request) {
        INVALID.unless(
                countSelectors(request) <= 1,
                "At most one of AlarmNames, AlarmNamePrefix, ChildrenOfAlarmName and ParentsOfAlarmName may be set.");
        State state = context.state();
        var rows = candidates(state, request).filter(row -> selects(request, row));
        var page = PAGING.page(request, rows, AlarmRow::name);
        long now = context.node().clock().nowMillis();
        return DescribeAlarmsResponse.builder()
                .nextToken(page.nextToken())
                .metricAlarms(page.rows().stream()
                        .filter(row -> row.metric() != null)
                        .map(AlarmReads::metricAlarm)
                        .toList())
                .compositeAlarms(page.rows().stream()
                        .filter(row -> row.composite() != null)
                        .map(row -> compositeAlarm(state, row, now))
                        .toList())
                .build();
    }

    private static long countSelectors(DescribeAlarmsRequest request) {
        return Stream.of(
                        !request.alarmNames().isEmpty(),
                        request.alarmNamePrefix() != null,
                        request.childrenOfAlarmName() != null,
                        request.parentsOfAlarmName() != null)
                .filter(set -> set)
                .count();
    }

    /** In the order of their names. */
    private static Stream<AlarmRow> candidates(State state, DescribeAlarmsRequest request) {
        List<String> names = request.alarmNames();
        if (request.childrenOfAlarmName() != null) {
            names = children(Alarms.find(state, request.childrenOfAlarmName()));
        } else if (names.isEmpty()) {
            return Alarms.TYPE
                    .list(state, Objects.requireNonNullElse(request.alarmNamePrefix(), ""))
                    .map(Resource::model)
                    .filter(row -> request.parentsOfAlarmName() == null
                            || children(row).contains(request.parentsOfAlarmName()));
        }
        return names.stream()
                .sorted()
                .distinct()
                .map(name -> Alarms.find(state, name))
                .filter(Objects::nonNull);
    }

    private static List<String> children(@Nullable AlarmRow row) {
        return row == null || row.composite() == null
                ? List.of()
                : AlarmRule.parse(row.composite().alarmRule()).children();
    }

    private static boolean hasType(List<AlarmType> wanted, AlarmType type) {
        return wanted.isEmpty() ? type == AlarmType.METRIC_ALARM : wanted.contains(type);
    }

    private static DescribeAlarmsForMetricResponse forMetric(
            RequestContext context, DescribeAlarmsForMetricRequest request) {
        return DescribeAlarmsForMetricResponse.builder()
                .metricAlarms(Alarms.TYPE
                        .list(context.state(), "")
                        .map(Resource::model)
                        .filter(row -> row.either(alarm -> watches(alarm, request), _ -> false))
                        .map(AlarmReads::metricAlarm)
                        .toList())
                .build();
    }

    private static boolean watches(MetricAlarm alarm, DescribeAlarmsForMetricRequest request) {
        return request.metricName().equals(alarm.metricName())
                && request.namespace().equals(alarm.namespace())
                && Set.copyOf(request.dimensions()).equals(Set.copyOf(alarm.dimensions()))
                && matches(request.statistic(), alarm.statistic())
                && matches(request.extendedStatistic(), alarm.extendedStatistic())
                && matches(request.period(), alarm.period())
                && matches(request.unit(), alarm.unit());
    }

    private static boolean matches(@Nullable Object filter, @Nullable Object value) {
        return filter == null || filter.equals(value);
    }

    private static DescribeAlarmHistoryResponse history(RequestContext context, DescribeAlarmHistoryRequest request) {
        Pages pages = PAGING.of(request);
        Long last = pages.last(Long::valueOf);
        boolean ascending = request.scanBy() == ScanBy.TIMESTAMP_ASCENDING;
        List<AlarmHistory.Entry> entries = AlarmHistory.list(
                        context.state(), context.node().clock().now())
                .filter(entry -> last == null || (ascending ? entry.number() > last : entry.number() < last))
                .filter(entry -> selects(request, entry.item()))
                .toList();
        Pages.Page<AlarmHistory.Entry> page =
                pages.cut(ascending ? entries.reversed() : entries, AlarmHistory.Entry::number);
        return DescribeAlarmHistoryResponse.builder()
                .alarmHistoryItems(page.map(AlarmHistory.Entry::item))
                .nextToken(page.nextToken())
                .build();
    }

    private static boolean selects(DescribeAlarmsRequest request, AlarmRow row) {
        String prefix = request.actionPrefix();
        return (request.childrenOfAlarmName() != null
                        || request.parentsOfAlarmName() != null
                        || hasType(request.alarmTypes(), row.type()))
                && matches(request.stateValueAsString(), row.state().name())
                && (prefix == null || row.allActions().anyMatch(each -> each.startsWith(prefix)));
    }

    private static boolean selects(DescribeAlarmHistoryRequest request, AlarmHistoryItem item) {
        return matches(request.alarmName(), item.alarmName())
                && matches(request.historyItemType(), item.historyItemType())
                && hasType(request.alarmTypes(), item.alarmType())
                && (request.startDate() == null || !item.timestamp().isBefore(request.startDate()))
                && (request.endDate() == null || !item.timestamp().isAfter(request.endDate()));
    }

    private static MetricAlarm metricAlarm(AlarmRow row) {
        Instant since = Instant.ofEpochMilli(row.status().sinceMillis());
        return Check.present(row.metric(), row).toBuilder()
                .stateValue(row.state().name())
                .stateReason(row.status().reason())
                .stateReasonData(row.status().data())
                .stateUpdatedTimestamp(since)
                .stateTransitionedTimestamp(since)
                .build();
    }

    private static CompositeAlarm compositeAlarm(State state, AlarmRow row, long nowMillis) {
        Instant since = Instant.ofEpochMilli(row.status().sinceMillis());
        return Check.present(row.composite(), row).toBuilder()
                .actionsSuppressedBy(Composites.suppression(state, row, nowMillis))
                .stateUpdatedTimestamp(since)
                .stateTransitionedTimestamp(since)
                .stateValue(row.state().name())
                .stateReason(row.status().reason())
                .stateReasonData(row.status().data())
                .build();
    }
}
