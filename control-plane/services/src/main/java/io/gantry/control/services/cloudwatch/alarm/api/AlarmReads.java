package io.gantry.control.services.cloudwatch.alarm.api;

import io.gantry.common.check.Check;
import io.gantry.control.aws.AwsErrors;
import io.gantry.control.aws.JsonForm;
import io.gantry.control.aws.Operations;
import io.gantry.control.aws.Pages;
import io.gantry.control.aws.RequestContext;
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
import software.amazon.awssdk.core.SdkPojo;
import software.amazon.awssdk.services.cloudwatch.model.ActionsSuppressedBy;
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
    private static final int DEFAULT_RECORDS = 50;
    private static final int MAX_RECORDS = 100;

    private AlarmReads() {}

    public static void serve(Operations operations) {
        operations
                .reads(DescribeAlarmsRequest.class, AlarmReads::describe)
                .reads(DescribeAlarmsForMetricRequest.class, AlarmReads::forMetric)
                .reads(DescribeAlarmHistoryRequest.class, AlarmReads::history);
    }

    private static DescribeAlarmsResponse describe(
            RequestContext context, DescribeAlarmsRequest request) {
        AlarmValidator.require(
                Stream.of(
                                        !request.alarmNames().isEmpty(),
                                        request.alarmNamePrefix() != null,
                                        request.childrenOfAlarmName() != null,
                                        request.parentsOfAlarmName() != null)
                                .filter(set -> set)
                                .count()
                        <= 1,
                "At most one of AlarmNames, AlarmNamePrefix, ChildrenOfAlarmName and ParentsOfAlarmName may be set.");
        State state = context.state();
        boolean related =
                request.childrenOfAlarmName() != null || request.parentsOfAlarmName() != null;
        Pages pages =
                pages(
                        request.maxRecords(),
                        request.nextToken(),
                        request.toBuilder().nextToken(null).maxRecords(null).build());
        String last = pages.last(key -> key);
        Pages.Page<AlarmRow> page =
                pages.cut(
                        candidates(state, request)
                                .filter(row -> last == null || row.name().compareTo(last) > 0)
                                .filter(row -> related || hasType(request.alarmTypes(), row.type()))
                                .filter(
                                        row ->
                                                request.stateValue() == null
                                                        || row.state()
                                                                .name()
                                                                .equals(
                                                                        request
                                                                                .stateValueAsString()))
                                .filter(
                                        row ->
                                                request.actionPrefix() == null
                                                        || row.allActions()
                                                                .anyMatch(
                                                                        action ->
                                                                                action.startsWith(
                                                                                        request
                                                                                                .actionPrefix()))),
                        AlarmRow::name);
        long now = context.node().clock().nowMillis();
        return DescribeAlarmsResponse.builder()
                .nextToken(page.nextToken())
                .metricAlarms(
                        page.rows().stream()
                                .filter(row -> row.metric() != null)
                                .map(AlarmReads::metricAlarm)
                                .toList())
                .compositeAlarms(
                        page.rows().stream()
                                .filter(row -> row.composite() != null)
                                .map(
                                        row ->
                                                compositeAlarm(
                                                        row,
                                                        Composites.suppression(state, row, now)))
                                .toList())
                .build();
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
                    .filter(
                            row ->
                                    request.parentsOfAlarmName() == null
                                            || children(row)
                                                    .contains(request.parentsOfAlarmName()));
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
                .metricAlarms(
                        Alarms.TYPE
                                .list(context.state(), "")
                                .map(Resource::model)
                                .filter(
                                        row ->
                                                row.either(
                                                        alarm -> watches(alarm, request),
                                                        _ -> false))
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

    private static DescribeAlarmHistoryResponse history(
            RequestContext context, DescribeAlarmHistoryRequest request) {
        Pages pages =
                pages(
                        request.maxRecords(),
                        request.nextToken(),
                        request.toBuilder().nextToken(null).maxRecords(null).build());
        Long last = pages.last(Long::valueOf);
        boolean ascending = request.scanBy() == ScanBy.TIMESTAMP_ASCENDING;
        List<AlarmHistory.Entry> entries =
                AlarmHistory.list(context.state(), context.node().clock().now())
                        .filter(
                                entry ->
                                        last == null
                                                || (ascending
                                                        ? entry.number() > last
                                                        : entry.number() < last))
                        .filter(entry -> selects(request, entry.item()))
                        .toList();
        Pages.Page<AlarmHistory.Entry> page =
                pages.cut(ascending ? entries.reversed() : entries, AlarmHistory.Entry::number);
        return DescribeAlarmHistoryResponse.builder()
                .alarmHistoryItems(page.rows().stream().map(AlarmHistory.Entry::item).toList())
                .nextToken(page.nextToken())
                .build();
    }

    private static boolean selects(DescribeAlarmHistoryRequest request, AlarmHistoryItem item) {
        return matches(request.alarmName(), item.alarmName())
                && matches(request.historyItemType(), item.historyItemType())
                && hasType(request.alarmTypes(), item.alarmType())
                && (request.startDate() == null || !item.timestamp().isBefore(request.startDate()))
                && (request.endDate() == null || !item.timestamp().isAfter(request.endDate()));
    }

    private static Pages pages(
            @Nullable Integer maxRecords, @Nullable String token, SdkPojo filters) {
        return Pages.of(
                message -> AwsErrors.of("InvalidNextToken", message),
                DEFAULT_RECORDS,
                MAX_RECORDS,
                maxRecords,
                token,
                List.of(JsonForm.fingerprint(filters)));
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

    private static CompositeAlarm compositeAlarm(
            AlarmRow row, @Nullable ActionsSuppressedBy suppression) {
        Instant since = Instant.ofEpochMilli(row.status().sinceMillis());
        return Check.present(row.composite(), row).toBuilder()
                .actionsSuppressedBy(suppression)
                .stateUpdatedTimestamp(since)
                .stateTransitionedTimestamp(since)
                .stateValue(row.state().name())
                .stateReason(row.status().reason())
                .stateReasonData(row.status().data())
                .build();
    }
}
