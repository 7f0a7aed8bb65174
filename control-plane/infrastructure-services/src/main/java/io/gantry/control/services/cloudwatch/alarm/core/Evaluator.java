package io.gantry.control.services.cloudwatch.alarm.core;

import io.gantry.control.services.cloudwatch.alarm.core.AlarmQuery.Sample;
import java.time.ZoneOffset;
import java.time.format.DateTimeFormatter;
import java.util.List;
import java.util.Locale;
import java.util.Objects;
import java.util.stream.Collectors;
import org.jspecify.annotations.Nullable;
import software.amazon.awssdk.services.cloudwatch.model.AlarmPromQLCriteria;
import software.amazon.awssdk.services.cloudwatch.model.MetricAlarm;
import tools.jackson.databind.json.JsonMapper;
import tools.jackson.databind.node.ArrayNode;
import tools.jackson.databind.node.ObjectNode;

/**
 * Decides the state of a metric alarm from its datapoints.
 *
 * @see <a href="https://docs.aws.amazon.com/AmazonCloudWatch/latest/monitoring/alarms-and-missing-data.html">Missing
 *     data</a>
 */
public final class Evaluator {
    /** A state with its reason. */
    public record Result(
            AlarmState state, String reason, @Nullable String data) {}

    private static final int MAX_LISTED_DATAPOINTS = 10;
    private static final DateTimeFormatter TIME =
            DateTimeFormatter.ofPattern("dd/MM/yy HH:mm:ss").withZone(ZoneOffset.UTC);

    private Evaluator() {}

    /**
     * Returns null if the alarm keeps its state.
     *
     * @param range the datapoints of the evaluation range, newest first
     */
    public static @Nullable Result evaluate(MetricAlarm alarm, List<Sample> range) {
        if (alarm.evaluationCriteria() != null) {
            return evaluatePromQl(alarm, range);
        }
        int periods = alarm.evaluationPeriods();
        int needed = Objects.requireNonNullElse(alarm.datapointsToAlarm(), periods);
        String treatment = Objects.requireNonNullElse(alarm.treatMissingData(), "missing");
        List<Sample> used = range.stream().limit(periods).toList();
        int missing = periods - used.size();
        long breaching =
                used.stream().filter(sample -> breaches(alarm, sample.value())).count();
        AlarmState state;
        if (missing == 0 || breaching >= needed || treatment.equals("notBreaching")) {
            state = breaching >= needed ? AlarmState.ALARM : AlarmState.OK;
        } else if (treatment.equals("breaching")) {
            state = breaching + missing >= needed ? AlarmState.ALARM : AlarmState.OK;
        } else if (breaching < used.size()) {
            state = AlarmState.OK;
        } else if (treatment.equals("ignore")
                || (!used.isEmpty() && used.getLast().age() < needed)) {
            return null;
        } else {
            state = used.isEmpty() ? AlarmState.INSUFFICIENT_DATA : AlarmState.ALARM;
        }
        return new Result(state, reason(alarm, state, used, breaching, treatment), data(alarm, used));
    }

    /** Each datapoint is the number of series that the query returned. */
    private static @Nullable Result evaluatePromQl(MetricAlarm alarm, List<Sample> range) {
        if (range.isEmpty()) {
            return new Result(AlarmState.INSUFFICIENT_DATA, "Insufficient Data: the query was not answered.", null);
        }
        AlarmPromQLCriteria criteria = alarm.evaluationCriteria().promQLCriteria();
        boolean breaching = range.getFirst().value() > 0;
        long alike = range.stream()
                .takeWhile(sample -> (sample.value() > 0) == breaching)
                .count();
        if (alike
                < AlarmQuery.evaluations(
                        breaching ? criteria.pendingPeriod() : criteria.recoveryPeriod(), alarm.evaluationInterval())) {
            return null;
        }
        return new Result(
                breaching ? AlarmState.ALARM : AlarmState.OK,
                "The query returned %d series."
                        .formatted((long) range.getFirst().value()),
                null);
    }

    private static boolean breaches(MetricAlarm alarm, double value) {
        return switch (alarm.comparisonOperator()) {
            case GREATER_THAN_THRESHOLD -> value > alarm.threshold();
            case GREATER_THAN_OR_EQUAL_TO_THRESHOLD -> value >= alarm.threshold();
            case LESS_THAN_THRESHOLD -> value < alarm.threshold();
            default -> value <= alarm.threshold();
        };
    }

    private static String reason(
            MetricAlarm alarm, AlarmState state, List<Sample> used, long breaching, String treatment) {
        int missing = alarm.evaluationPeriods() - used.size();
        if (state == AlarmState.INSUFFICIENT_DATA) {
            return "Insufficient Data: %d %s unknown."
                    .formatted(missing, missing == 1 ? "datapoint was" : "datapoints were");
        }
        String values = used.stream()
                .limit(MAX_LISTED_DATAPOINTS)
                .map(sample -> "%s (%s)".formatted(sample.value(), TIME.format(sample.time())))
                .collect(Collectors.joining(", "));
        String comparison = alarm.comparisonOperatorAsString()
                .replace("Threshold", "")
                .replaceAll("(?<=.)(?=[A-Z])", " ")
                .toLowerCase(Locale.ROOT);
        return "Threshold Crossed: %d out of the last %d datapoints [%s] were %s the threshold (%s)%s."
                .formatted(
                        breaching,
                        alarm.evaluationPeriods(),
                        values,
                        comparison,
                        alarm.threshold(),
                        missing == 0
                                ? ""
                                : " and %d missing datapoints were treated as [%s]".formatted(missing, treatment));
    }

    private static String data(MetricAlarm alarm, List<Sample> used) {
        ObjectNode data = JsonMapper.shared()
                .createObjectNode()
                .put("version", "1.0")
                .put("period", AlarmQuery.of(alarm).periodSeconds());
        if (alarm.statisticAsString() != null) {
            data.put("statistic", alarm.statisticAsString());
        }
        ArrayNode recent = data.putArray("recentDatapoints");
        used.stream().limit(MAX_LISTED_DATAPOINTS).toList().reversed().forEach(sample -> recent.add(sample.value()));
        return data.put("threshold", alarm.threshold()).toString();
    }
}
