package io.gantry.control.services.cloudwatch.alarm.api;

import static io.gantry.control.services.cloudwatch.alarm.api.AlarmValidator.INVALID;

import io.gantry.control.aws.AwsErrors;
import io.gantry.control.aws.ErrorType;
import io.gantry.control.aws.ModelCopy;
import io.gantry.control.aws.RequestContext;
import io.gantry.control.aws.RequestMembers;
import io.gantry.control.aws.api.ApiResource;
import io.gantry.control.aws.api.Operation;
import io.gantry.control.aws.api.ServiceApi;
import io.gantry.control.aws.api.TagRules;
import io.gantry.control.services.cloudwatch.alarm.core.AlarmCommands;
import io.gantry.control.services.cloudwatch.alarm.core.AlarmRow;
import io.gantry.control.services.cloudwatch.alarm.core.AlarmState;
import io.gantry.control.services.cloudwatch.alarm.core.Alarms;
import io.gantry.control.services.cloudwatch.alarm.core.Evaluator;
import java.time.Instant;
import java.util.List;
import software.amazon.awssdk.core.SdkPojo;
import software.amazon.awssdk.services.cloudwatch.model.CompositeAlarm;
import software.amazon.awssdk.services.cloudwatch.model.DeleteAlarmsRequest;
import software.amazon.awssdk.services.cloudwatch.model.DisableAlarmActionsRequest;
import software.amazon.awssdk.services.cloudwatch.model.EnableAlarmActionsRequest;
import software.amazon.awssdk.services.cloudwatch.model.ListTagsForResourceRequest;
import software.amazon.awssdk.services.cloudwatch.model.MetricAlarm;
import software.amazon.awssdk.services.cloudwatch.model.PutCompositeAlarmRequest;
import software.amazon.awssdk.services.cloudwatch.model.PutMetricAlarmRequest;
import software.amazon.awssdk.services.cloudwatch.model.SetAlarmStateRequest;
import software.amazon.awssdk.services.cloudwatch.model.StateValue;
import software.amazon.awssdk.services.cloudwatch.model.TagResourceRequest;
import software.amazon.awssdk.services.cloudwatch.model.UntagResourceRequest;
import tools.jackson.core.JacksonException;
import tools.jackson.databind.json.JsonMapper;

/** The operations that change alarms. */
public final class AlarmWrites {
    private static final TagRules TAGS = new TagRules("cloudwatch:TagResource", new ErrorType("InvalidParameterValue"))
            .notFound(new ErrorType(404, "ResourceNotFoundException"));
    private static final ApiResource<AlarmRow> ALARM =
            ApiResource.of(Alarms.TYPE, "cloudwatch:alarm", "alarm:").tags(TAGS);

    private AlarmWrites() {}

    public static void declare(ServiceApi service) {
        service.rejectsWith(INVALID);
        puts(service.writeVoid(PutMetricAlarmRequest.class, AlarmWrites::putMetricAlarm))
                .rejects("WarmUpConfiguration", "ThresholdMetricId")
                .restricts("ComparisonOperator", "those with a static threshold")
                .rejects("EvaluationWindow");
        puts(service.writeVoid(PutCompositeAlarmRequest.class, AlarmWrites::putCompositeAlarm));
        onAlarms(service.writeVoid(SetAlarmStateRequest.class, AlarmWrites::setState));
        onAlarms(service.writeVoid(DeleteAlarmsRequest.class, AlarmWrites::delete));
        onAlarms(service.writeVoid(EnableAlarmActionsRequest.class, AlarmWrites::enable));
        onAlarms(service.writeVoid(DisableAlarmActionsRequest.class, AlarmWrites::disable));
        service.tagOperations(
                TagResourceRequest.class, UntagResourceRequest.class, ListTagsForResourceRequest.class, ALARM);
    }

    /** Handlers take a name literally, even if it looks like an ARN, so the authorizer must too. */
    static Operation<?> onAlarms(Operation<?> operation) {
        return operation.on(
                ALARM,
                (scope, request) -> RequestMembers.texts(request, "AlarmName", "AlarmNames").stream()
                        .map(name -> ALARM.arn(scope.region(), name))
                        .toList());
    }

    private static Operation<?> puts(Operation<?> operation) {
        String[] actions = {"OKActions", "AlarmActions", "InsufficientDataActions"};
        for (String member : actions) {
            operation.restricts(member, "topics and, for a metric alarm, scaling policies");
        }
        return onAlarms(operation)
                .createsChild(ALARM, request -> RequestMembers.text(request, "AlarmName"))
                .condition("cloudwatch:AlarmActions", put -> RequestMembers.texts(put, actions))
                .rejects("ActionConfiguration");
    }

    private static void delete(RequestContext context, DeleteAlarmsRequest request) {
        context.commit(new AlarmCommands.Delete(request.alarmNames()));
    }

    private static void enable(RequestContext context, EnableAlarmActionsRequest request) {
        context.commit(new AlarmCommands.EnableActions(request.alarmNames(), true));
    }

    private static void disable(RequestContext context, DisableAlarmActionsRequest request) {
        context.commit(new AlarmCommands.EnableActions(request.alarmNames(), false));
    }

    private static void putMetricAlarm(RequestContext context, PutMetricAlarmRequest request) {
        Instant now = context.node().clock().now();
        MetricAlarm alarm = ModelCopy.into(MetricAlarm.builder(), request)
                .alarmArn(ALARM.arn(context.region(), request.alarmName()))
                .alarmConfigurationUpdatedTimestamp(now)
                .actionsEnabled(!Boolean.FALSE.equals(request.actionsEnabled()))
                .okActions(List.copyOf(request.okActions()))
                .alarmActions(List.copyOf(request.alarmActions()))
                .insufficientDataActions(List.copyOf(request.insufficientDataActions()))
                .dimensions(List.copyOf(request.dimensions()))
                .build();
        put(context, new AlarmRow(alarm, null, AlarmRow.Status.initial(now.toEpochMilli())), request);
    }

    private static void putCompositeAlarm(RequestContext context, PutCompositeAlarmRequest request) {
        Instant now = context.node().clock().now();
        CompositeAlarm alarm = ModelCopy.into(CompositeAlarm.builder(), request)
                .alarmArn(ALARM.arn(context.region(), request.alarmName()))
                .alarmConfigurationUpdatedTimestamp(now)
                .actionsEnabled(!Boolean.FALSE.equals(request.actionsEnabled()))
                .okActions(List.copyOf(request.okActions()))
                .alarmActions(List.copyOf(request.alarmActions()))
                .insufficientDataActions(List.copyOf(request.insufficientDataActions()))
                .build();
        put(context, new AlarmRow(null, alarm, AlarmRow.Status.initial(now.toEpochMilli())), request);
    }

    private static void put(RequestContext context, AlarmRow alarm, SdkPojo request) {
        AlarmValidator.validate(context, alarm);
        context.commit(new AlarmCommands.Put(alarm, RequestMembers.tags(request)));
    }

    private static void setState(RequestContext context, SetAlarmStateRequest request) {
        INVALID.unless(
                request.stateValue() != StateValue.UNKNOWN_TO_SDK_VERSION,
                "StateValue must be OK, ALARM or INSUFFICIENT_DATA.");
        String data =
                request.stateReasonData() == null || request.stateReasonData().isBlank()
                        ? null
                        : request.stateReasonData();
        if (data != null && !isJsonObject(data)) {
            throw AwsErrors.of("InvalidFormat", "StateReasonData must be a JSON object.");
        }
        context.commit(new AlarmCommands.ChangeState(
                request.alarmName(),
                0,
                new Evaluator.Result(AlarmState.valueOf(request.stateValueAsString()), request.stateReason(), data)));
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
