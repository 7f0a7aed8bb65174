package io.gantry.control.services.cloudwatch.alarm.core;

import io.gantry.control.aws.JsonForm;
import io.gantry.control.kernel.state.AccountRegion;
import java.time.Instant;
import java.time.ZoneOffset;
import java.time.format.DateTimeFormatter;
import java.util.Map;
import java.util.Objects;
import java.util.TreeMap;
import org.jspecify.annotations.Nullable;
import software.amazon.awssdk.services.cloudwatch.model.CompositeAlarm;
import software.amazon.awssdk.services.cloudwatch.model.MetricAlarm;
import software.amazon.awssdk.services.cloudwatch.model.MetricDataQuery;
import software.amazon.awssdk.services.cloudwatch.model.MetricStat;
import tools.jackson.databind.JsonNode;
import tools.jackson.databind.json.JsonMapper;
import tools.jackson.databind.node.ArrayNode;
import tools.jackson.databind.node.ObjectNode;

/** Writes a state change in AWS's formats for SNS, EventBridge and the history. */
public final class AlarmMessages {
    private static final DateTimeFormatter TIME =
            DateTimeFormatter.ofPattern("yyyy-MM-dd'T'HH:mm:ss.SSSZ").withZone(ZoneOffset.UTC);
    private static final int MAX_SUBJECT_NAME = 40;

    private AlarmMessages() {}

    static String time(long millis) {
        return TIME.format(Instant.ofEpochMilli(millis));
    }

    static String history(AlarmRow.Status previous, AlarmRow.Status next) {
        ObjectNode data = JsonMapper.shared().createObjectNode().put("version", "1.0");
        Map<String, AlarmRow.Status> states = new TreeMap<>(Map.of("oldState", previous, "newState", next));
        states.forEach((name, status) -> {
            ObjectNode state = data.putObject(name)
                    .put("stateValue", status.state().name())
                    .put("stateReason", status.reason());
            if (status.data() != null) {
                state.set("stateReasonData", JsonMapper.shared().readTree(status.data()));
            }
        });
        return data.toString();
    }

    /** The subject of the SNS message, which has fewer than 100 characters. */
    public static String subject(AlarmRow alarm, AccountRegion region) {
        String name = alarm.name().replaceAll("[^ -~]", "?");
        return "%s: \"%s\" in %s"
                .formatted(
                        alarm.state(),
                        name.length() > MAX_SUBJECT_NAME ? name.substring(0, MAX_SUBJECT_NAME - 3) + "..." : name,
                        region.region());
    }

    /** The SNS message. */
    public static String notification(AlarmRow alarm, AccountRegion region) {
        AlarmRow.Status status = alarm.status();
        ObjectNode message = JsonMapper.shared()
                .createObjectNode()
                .put("AlarmName", alarm.name())
                .put(
                        "AlarmDescription",
                        alarm.<String>either(MetricAlarm::alarmDescription, CompositeAlarm::alarmDescription))
                .put("AWSAccountId", region.account())
                .put(
                        "AlarmConfigurationUpdatedTimestamp",
                        time(alarm.either(
                                        MetricAlarm::alarmConfigurationUpdatedTimestamp,
                                        CompositeAlarm::alarmConfigurationUpdatedTimestamp)
                                .toEpochMilli()))
                .put("NewStateValue", status.state().name())
                .put("NewStateReason", status.reason())
                .put("StateChangeTime", time(status.sinceMillis()))
                .put("Region", region.region())
                .put("AlarmArn", alarm.arn())
                .put("OldStateValue", status.previous().name());
        alarm.actions(AlarmState.OK).forEach(message.putArray("OKActions")::add);
        alarm.actions(AlarmState.ALARM).forEach(message.putArray("AlarmActions")::add);
        alarm.actions(AlarmState.INSUFFICIENT_DATA).forEach(message.putArray("InsufficientDataActions")::add);
        return alarm.either(
                        metric -> message.set("Trigger", trigger(metric)),
                        composite -> message.put("AlarmRule", composite.alarmRule()))
                .toString();
    }

    private static ObjectNode trigger(MetricAlarm alarm) {
        ObjectNode trigger = JsonMapper.shared().createObjectNode();
        if (alarm.metricName() != null) {
            trigger.put("MetricName", alarm.metricName()).put("Namespace", alarm.namespace());
            if (alarm.extendedStatistic() == null) {
                trigger.put("StatisticType", "Statistic")
                        .put("Statistic", alarm.statistic().name());
            } else {
                trigger.put("StatisticType", "ExtendedStatistic").put("ExtendedStatistic", alarm.extendedStatistic());
            }
            ArrayNode dimensions = trigger.put("Unit", alarm.unitAsString()).putArray("Dimensions");
            alarm.dimensions()
                    .forEach(each ->
                            dimensions.addObject().put("value", each.value()).put("name", each.name()));
        } else {
            ArrayNode metrics = trigger.putArray("Metrics");
            AlarmQuery.of(alarm)
                    .queries()
                    .forEach(query -> metrics.add(JsonMapper.shared().readTree(JsonForm.of(query))));
        }
        return trigger.put("Period", AlarmQuery.of(alarm).periodSeconds())
                .put("EvaluationPeriods", alarm.evaluationPeriods())
                .put("DatapointsToAlarm", alarm.datapointsToAlarm())
                .put("ComparisonOperator", alarm.comparisonOperatorAsString())
                .put("Threshold", alarm.threshold())
                .put("TreatMissingData", Objects.requireNonNullElse(alarm.treatMissingData(), "missing"))
                .put(
                        "EvaluateLowSampleCountPercentile",
                        Objects.requireNonNullElse(alarm.evaluateLowSampleCountPercentile(), ""));
    }

    /** The detail of the event {@code CloudWatch Alarm State Change}. */
    public static JsonNode event(AlarmRow alarm, AlarmRow.Status previous) {
        ObjectNode detail = JsonMapper.shared().createObjectNode().put("alarmName", alarm.name());
        state(detail.putObject("state"), alarm.status());
        state(detail.putObject("previousState"), previous);
        ObjectNode configuration = detail.putObject("configuration");
        putIfSet(
                configuration,
                "description",
                alarm.either(MetricAlarm::alarmDescription, CompositeAlarm::alarmDescription));
        if (alarm.composite() != null) {
            configuration.put("alarmRule", alarm.composite().alarmRule());
        }
        if (alarm.metric() != null) {
            ArrayNode metrics = configuration.putArray("metrics");
            AlarmQuery.of(alarm.metric()).queries().forEach(query -> query(metrics.addObject(), query));
        }
        return detail;
    }

    private static void state(ObjectNode out, AlarmRow.Status status) {
        putIfSet(
                out.put("value", status.state().name())
                        .put("reason", status.reason())
                        .put("timestamp", time(status.sinceMillis())),
                "reasonData",
                status.data());
    }

    private static void query(ObjectNode out, MetricDataQuery query) {
        out.put("id", query.id()).put("returnData", !Boolean.FALSE.equals(query.returnData()));
        putIfSet(out, "expression", query.expression());
        putIfSet(out, "label", query.label());
        MetricStat stat = query.metricStat();
        if (stat != null) {
            ObjectNode dimensions = out.putObject("metricStat")
                    .put("period", stat.period())
                    .put("stat", stat.stat())
                    .putObject("metric")
                    .put("namespace", stat.metric().namespace())
                    .put("name", stat.metric().metricName())
                    .putObject("dimensions");
            stat.metric().dimensions().forEach(each -> dimensions.put(each.name(), each.value()));
        }
    }

    private static void putIfSet(ObjectNode out, String name, @Nullable String value) {
        if (value != null) {
            out.put(name, value);
        }
    }
}
