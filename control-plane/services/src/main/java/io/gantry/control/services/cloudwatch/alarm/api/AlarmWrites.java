package io.gantry.control.services.cloudwatch.alarm.api;

import io.gantry.control.aws.AwsErrors;
import io.gantry.control.aws.Operations;
import io.gantry.control.aws.RequestContext;
import io.gantry.control.services.cloudwatch.alarm.core.AlarmCommands;
import io.gantry.control.services.cloudwatch.alarm.core.AlarmRow;
import io.gantry.control.services.cloudwatch.alarm.core.AlarmState;
import io.gantry.control.services.cloudwatch.alarm.core.Evaluator;
import java.time.Instant;
import java.util.List;
import software.amazon.awssdk.services.cloudwatch.model.CompositeAlarm;
import software.amazon.awssdk.services.cloudwatch.model.DeleteAlarmsRequest;
import software.amazon.awssdk.services.cloudwatch.model.DeleteAlarmsResponse;
import software.amazon.awssdk.services.cloudwatch.model.DisableAlarmActionsRequest;
import software.amazon.awssdk.services.cloudwatch.model.DisableAlarmActionsResponse;
import software.amazon.awssdk.services.cloudwatch.model.EnableAlarmActionsRequest;
import software.amazon.awssdk.services.cloudwatch.model.EnableAlarmActionsResponse;
import software.amazon.awssdk.services.cloudwatch.model.MetricAlarm;
import software.amazon.awssdk.services.cloudwatch.model.PutCompositeAlarmRequest;
import software.amazon.awssdk.services.cloudwatch.model.PutCompositeAlarmResponse;
import software.amazon.awssdk.services.cloudwatch.model.PutMetricAlarmRequest;
import software.amazon.awssdk.services.cloudwatch.model.PutMetricAlarmResponse;
import software.amazon.awssdk.services.cloudwatch.model.SetAlarmStateRequest;
import software.amazon.awssdk.services.cloudwatch.model.SetAlarmStateResponse;
import software.amazon.awssdk.services.cloudwatch.model.StateValue;
import software.amazon.awssdk.services.cloudwatch.model.Tag;
import tools.jackson.core.JacksonException;
import tools.jackson.databind.json.JsonMapper;

/** The operations that change alarms. */
public final class AlarmWrites {
    private AlarmWrites() {}

    public static void serve(Operations operations) {
        operations
                .writes(PutMetricAlarmRequest.class, AlarmWrites::putMetricAlarm)
                .writes(PutCompositeAlarmRequest.class, AlarmWrites::putCompositeAlarm)
                .writes(SetAlarmStateRequest.class, AlarmWrites::setState)
                .writes(
                        DeleteAlarmsRequest.class,
                        (context, request) -> {
                            context.commit(new AlarmCommands.Delete(request.alarmNames()));
                            return DeleteAlarmsResponse.builder().build();
                        })
                .writes(
                        EnableAlarmActionsRequest.class,
                        (context, request) -> {
                            context.commit(
                                    new AlarmCommands.EnableActions(request.alarmNames(), true));
                            return EnableAlarmActionsResponse.builder().build();
                        })
                .writes(
                        DisableAlarmActionsRequest.class,
                        (context, request) -> {
                            context.commit(
                                    new AlarmCommands.EnableActions(request.alarmNames(), false));
                            return DisableAlarmActionsResponse.builder().build();
                        });
    }

    private static PutMetricAlarmResponse putMetricAlarm(
            RequestContext context, PutMetricAlarmRequest request) {
        AlarmValidator.require(
                request.warmUpConfiguration() == null && request.actionConfiguration() == null,
                "Gantry does not support WarmUpConfiguration or ActionConfiguration.");
        Instant now = context.node().clock().now();
        MetricAlarm alarm =
                MetricAlarm.builder()
                        .alarmName(request.alarmName())
                        .alarmArn(context.arn("cloudwatch", "alarm:" + request.alarmName()))
                        .alarmDescription(request.alarmDescription())
                        .alarmConfigurationUpdatedTimestamp(now)
                        .actionsEnabled(!Boolean.FALSE.equals(request.actionsEnabled()))
                        .okActions(List.copyOf(request.okActions()))
                        .alarmActions(List.copyOf(request.alarmActions()))
                        .insufficientDataActions(List.copyOf(request.insufficientDataActions()))
                        .metricName(request.metricName())
                        .namespace(request.namespace())
                        .statistic(request.statisticAsString())
                        .extendedStatistic(request.extendedStatistic())
                        .dimensions(List.copyOf(request.dimensions()))
                        .period(request.period())
                        .unit(request.unitAsString())
                        .evaluationPeriods(request.evaluationPeriods())
                        .datapointsToAlarm(request.datapointsToAlarm())
                        .threshold(request.threshold())
                        .comparisonOperator(request.comparisonOperatorAsString())
                        .treatMissingData(request.treatMissingData())
                        .evaluateLowSampleCountPercentile(
                                request.evaluateLowSampleCountPercentile())
                        .metrics(request.metrics())
                        .thresholdMetricId(request.thresholdMetricId())
                        .evaluationWindow(request.evaluationWindow())
                        .evaluationCriteria(request.evaluationCriteria())
                        .evaluationInterval(request.evaluationInterval())
                        .build();
        put(
                context,
                new AlarmRow(alarm, null, AlarmRow.Status.initial(now.toEpochMilli())),
                request.tags());
        return PutMetricAlarmResponse.builder().build();
    }

    private static PutCompositeAlarmResponse putCompositeAlarm(
            RequestContext context, PutCompositeAlarmRequest request) {
        AlarmValidator.require(
                request.actionConfiguration() == null,
                "Gantry does not support ActionConfiguration.");
        Instant now = context.node().clock().now();
        CompositeAlarm alarm =
                CompositeAlarm.builder()
                        .alarmName(request.alarmName())
                        .alarmArn(context.arn("cloudwatch", "alarm:" + request.alarmName()))
                        .alarmRule(request.alarmRule())
                        .alarmDescription(request.alarmDescription())
                        .alarmConfigurationUpdatedTimestamp(now)
                        .actionsEnabled(!Boolean.FALSE.equals(request.actionsEnabled()))
                        .actionsSuppressor(request.actionsSuppressor())
                        .actionsSuppressorWaitPeriod(request.actionsSuppressorWaitPeriod())
                        .actionsSuppressorExtensionPeriod(
                                request.actionsSuppressorExtensionPeriod())
                        .okActions(List.copyOf(request.okActions()))
                        .alarmActions(List.copyOf(request.alarmActions()))
                        .insufficientDataActions(List.copyOf(request.insufficientDataActions()))
                        .build();
        put(
                context,
                new AlarmRow(null, alarm, AlarmRow.Status.initial(now.toEpochMilli())),
                request.tags());
        return PutCompositeAlarmResponse.builder().build();
    }

    private static void put(RequestContext context, AlarmRow alarm, List<Tag> tags) {
        AlarmValidator.validate(context, alarm);
        context.commit(new AlarmCommands.Put(alarm, AlarmTags.toMap(tags)));
    }

    private static SetAlarmStateResponse setState(
            RequestContext context, SetAlarmStateRequest request) {
        AlarmValidator.require(
                request.stateValue() != StateValue.UNKNOWN_TO_SDK_VERSION,
                "StateValue must be OK, ALARM or INSUFFICIENT_DATA.");
        String data =
                request.stateReasonData() == null || request.stateReasonData().isBlank()
                        ? null
                        : request.stateReasonData();
        if (data != null && !isJsonObject(data)) {
            throw AwsErrors.of("InvalidFormat", "StateReasonData must be a JSON object.");
        }
        context.commit(
                new AlarmCommands.ChangeState(
                        request.alarmName(),
                        0,
                        new Evaluator.Result(
                                AlarmState.valueOf(request.stateValueAsString()),
                                request.stateReason(),
                                data)));
        return SetAlarmStateResponse.builder().build();
    }

    /** Parses it as deeply nested as the history has it. */
    private static boolean isJsonObject(String text) {
        try {
            return JsonMapper.shared().readTree(text).isObject()
                    && JsonMapper.shared().readTree("[[[" + text + "]]]").isArray();
        } catch (JacksonException malformed) {
            return false;
        }
    }
}
