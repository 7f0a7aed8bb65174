package io.gantry.control.services.cloudwatch.alarm.api;

import software.amazon.awssdk.services.cloudwatch.model.*;
import io.gantry.control.services.cloudwatch.alarm.core.*;
import io.gantry.control.kernel.state.Table;
import io.gantry.control.kernel.state.Reply;
import io.gantry.control.kernel.state.Command;
import io.gantry.control.kernel.state.State;
import io.gantry.control.kernel.resource.Resource;
import io.gantry.control.kernel.state.Reply.Rejected;
import io.gantry.control.aws.Permissions;import io.gantry.control.aws.policy.Permission;

/** Declares the permissions of the operations on alarms. */
public final class AlarmPermissions {
    private AlarmPermissions() {}

    public static Permissions declare() {
        return new Permissions()
                .one(PutMetricAlarmRequest.class, (scope, request) -> put(scope, request.alarmName(), request.tags(), List.of(request.okActions(), request.alarmActions(), request.insufficientDataActions())))
                .one(PutCompositeAlarmRequest.class, (scope, request) -> put(scope, request.alarmName(), request.tags(), List.of(request.okActions(), request.alarmActions(), request.insufficientDataActions())))
                .one(SetAlarmStateRequest.class, (scope, request) -> on(scope, request.alarmName()))
                .one(DescribeAlarmHistoryRequest.class, (scope, request) -> on(scope, request.alarmName()))
                .all(DescribeAlarmsRequest.class, (scope, request) -> request.alarmNames().isEmpty() ? List.of(on(scope, null)) : each(scope, request.alarmNames()))
                .all(DeleteAlarmsRequest.class, (scope, request) -> each(scope, request.alarmNames()))
                .all(EnableAlarmActionsRequest.class, (scope, request) -> each(scope, request.alarmNames()))
                .all(DisableAlarmActionsRequest.class, (scope, request) -> each(scope, request.alarmNames()))
                .withoutResource(DescribeAlarmsForMetricRequest.class);
    }

    private static Permission put(Permissions.Scope scope, @Nullable String name, List<Tag> tags, List<List<String>> actions) {
        List<String> all = actions.stream().flatMap(List::stream).filter(Objects::nonNull).toList();
        return on(scope, name).withRequestTags(CloudWatchTags.toMap(tags)).with(all.isEmpty() ? Map.of() : Map.of("cloudwatch:AlarmActions", all));
    }

    private static List<Permission> each(Permissions.Scope scope, List<String> names) {
        return names.stream().map(name -> on(scope, name)).toList();
    }

    private static Permission on(Permissions.Scope scope, @Nullable String name) {
        Resource<AlarmRow> row = name == null ? null : Alarms.TYPE.find(scope.state(), name);
        return scope.on(scope.arn("cloudwatch", "alarm:" + Objects.requireNonNullElse(name, "*"))).withResourceTags(row == null ? Map.of() : row.tags());
    }
}
