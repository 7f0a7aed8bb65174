package io.gantry.control.services.cloudwatch.alarm.api;

import io.gantry.control.aws.Permissions;
import io.gantry.control.aws.Scope;
import io.gantry.control.aws.policy.Permission;
import io.gantry.control.kernel.resource.Resource;
import io.gantry.control.services.cloudwatch.alarm.core.AlarmRow;
import io.gantry.control.services.cloudwatch.alarm.core.AlarmRule;
import io.gantry.control.services.cloudwatch.alarm.core.Alarms;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import org.jspecify.annotations.Nullable;
import software.amazon.awssdk.services.cloudwatch.model.DeleteAlarmsRequest;
import software.amazon.awssdk.services.cloudwatch.model.DescribeAlarmHistoryRequest;
import software.amazon.awssdk.services.cloudwatch.model.DescribeAlarmsForMetricRequest;
import software.amazon.awssdk.services.cloudwatch.model.DescribeAlarmsRequest;
import software.amazon.awssdk.services.cloudwatch.model.DisableAlarmActionsRequest;
import software.amazon.awssdk.services.cloudwatch.model.EnableAlarmActionsRequest;
import software.amazon.awssdk.services.cloudwatch.model.ListTagsForResourceRequest;
import software.amazon.awssdk.services.cloudwatch.model.PutCompositeAlarmRequest;
import software.amazon.awssdk.services.cloudwatch.model.PutMetricAlarmRequest;
import software.amazon.awssdk.services.cloudwatch.model.SetAlarmStateRequest;
import software.amazon.awssdk.services.cloudwatch.model.Tag;
import software.amazon.awssdk.services.cloudwatch.model.TagResourceRequest;
import software.amazon.awssdk.services.cloudwatch.model.UntagResourceRequest;

/** Declares the permissions of the operations on alarms. */
public final class AlarmPermissions {
    private AlarmPermissions() {}

    public static Permissions declare() {
        return new Permissions()
                .one(
                        PutMetricAlarmRequest.class,
                        (scope, request) ->
                                put(
                                        scope,
                                        request.alarmName(),
                                        request.tags(),
                                        List.of(
                                                request.okActions(),
                                                request.alarmActions(),
                                                request.insufficientDataActions())))
                .one(
                        PutCompositeAlarmRequest.class,
                        (scope, request) ->
                                put(
                                        scope,
                                        request.alarmName(),
                                        request.tags(),
                                        List.of(
                                                request.okActions(),
                                                request.alarmActions(),
                                                request.insufficientDataActions())))
                .one(SetAlarmStateRequest.class, (scope, request) -> on(scope, request.alarmName()))
                .one(
                        DescribeAlarmHistoryRequest.class,
                        (scope, request) -> on(scope, request.alarmName()))
                .all(
                        DescribeAlarmsRequest.class,
                        (scope, request) ->
                                request.alarmNames().isEmpty()
                                        ? List.of(on(scope, null))
                                        : each(scope, request.alarmNames()))
                .all(
                        DeleteAlarmsRequest.class,
                        (scope, request) -> each(scope, request.alarmNames()))
                .all(
                        EnableAlarmActionsRequest.class,
                        (scope, request) -> each(scope, request.alarmNames()))
                .all(
                        DisableAlarmActionsRequest.class,
                        (scope, request) -> each(scope, request.alarmNames()))
                .one(
                        ListTagsForResourceRequest.class,
                        (scope, request) -> onArn(scope, request.resourceARN()))
                .one(
                        TagResourceRequest.class,
                        (scope, request) ->
                                onArn(scope, request.resourceARN())
                                        .withRequestTags(AlarmTags.toMap(request.tags())))
                .one(
                        UntagResourceRequest.class,
                        (scope, request) ->
                                onArn(scope, request.resourceARN()).withTagKeys(request.tagKeys()))
                .withoutResource(DescribeAlarmsForMetricRequest.class);
    }

    private static Permission put(
            Scope scope, @Nullable String name, List<Tag> tags, List<List<String>> actions) {
        List<String> all = actions.stream().flatMap(List::stream).filter(Objects::nonNull).toList();
        return on(scope, name)
                .withRequestTags(AlarmTags.toMap(tags))
                .with(all.isEmpty() ? Map.of() : Map.of("cloudwatch:AlarmActions", all));
    }

    private static Permission onArn(Scope scope, @Nullable String arn) {
        return on(scope, arn == null ? null : AlarmRule.nameOf(arn));
    }

    private static List<Permission> each(Scope scope, List<String> names) {
        return names.stream().map(name -> on(scope, name)).toList();
    }

    private static Permission on(Scope scope, @Nullable String name) {
        Resource<AlarmRow> row = name == null ? null : Alarms.TYPE.find(scope.state(), name);
        return scope.on(scope.arn("cloudwatch", "alarm:" + Objects.requireNonNullElse(name, "*")))
                .withResourceTags(row == null ? Map.of() : row.tags());
    }
}
