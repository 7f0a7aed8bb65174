package io.gantry.control.services.cloudwatch.alarm.core;

import io.gantry.common.check.Check;
import java.util.List;
import java.util.function.Function;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;
import software.amazon.awssdk.services.cloudwatch.model.AlarmType;
import software.amazon.awssdk.services.cloudwatch.model.CompositeAlarm;
import software.amazon.awssdk.services.cloudwatch.model.MetricAlarm;

/** An alarm: its configuration, as exactly one of AWS's two models, and its state. */
public record AlarmRow(
        @Nullable MetricAlarm metric, @Nullable CompositeAlarm composite, Status status) {
    /**
     * The last change of state.
     *
     * @param data JSON
     * @param sequence the number of the command that made the change
     * @param manual whether SetAlarmState made it
     */
    public record Status(
            AlarmState state,
            AlarmState previous,
            String reason,
            @Nullable String data,
            long sinceMillis,
            long sequence,
            boolean manual) {
        /** The same state, which the next evaluation may change. */
        Status automatic() {
            return new Status(state, previous, reason, data, sinceMillis, sequence, false);
        }

        public static Status initial(long nowMillis) {
            return new Status(
                    AlarmState.INSUFFICIENT_DATA,
                    AlarmState.INSUFFICIENT_DATA,
                    "Unchecked: Initial alarm creation",
                    null,
                    nowMillis,
                    0,
                    false);
        }
    }

    public String name() {
        return either(MetricAlarm::alarmName, CompositeAlarm::alarmName);
    }

    public String arn() {
        return either(MetricAlarm::alarmArn, CompositeAlarm::alarmArn);
    }

    public AlarmType type() {
        return metric == null ? AlarmType.COMPOSITE_ALARM : AlarmType.METRIC_ALARM;
    }

    public AlarmState state() {
        return status.state();
    }

    /** The configured actions of a state. */
    public List<String> actions(AlarmState state) {
        return switch (state) {
            case OK -> either(MetricAlarm::okActions, CompositeAlarm::okActions);
            case ALARM -> either(MetricAlarm::alarmActions, CompositeAlarm::alarmActions);
            case INSUFFICIENT_DATA ->
                either(MetricAlarm::insufficientDataActions, CompositeAlarm::insufficientDataActions);
        };
    }

    /** The actions of the current state; none if actions are disabled. */
    public List<String> currentActions() {
        return either(MetricAlarm::actionsEnabled, CompositeAlarm::actionsEnabled) ? actions(state()) : List.of();
    }

    public Stream<String> allActions() {
        return Stream.of(AlarmState.values()).flatMap(state -> actions(state).stream());
    }

    public AlarmRow withStatus(Status changed) {
        return new AlarmRow(metric, composite, changed);
    }

    public AlarmRow withActionsEnabled(boolean enabled) {
        return new AlarmRow(
                metric == null
                        ? null
                        : metric.toBuilder().actionsEnabled(enabled).build(),
                composite == null
                        ? null
                        : composite.toBuilder().actionsEnabled(enabled).build(),
                status);
    }

    /** Applies the function for the alarm's type. */
    public <T> T either(Function<MetricAlarm, T> ofMetric, Function<CompositeAlarm, T> ofComposite) {
        return metric == null ? ofComposite.apply(Check.present(composite, status)) : ofMetric.apply(metric);
    }
}
