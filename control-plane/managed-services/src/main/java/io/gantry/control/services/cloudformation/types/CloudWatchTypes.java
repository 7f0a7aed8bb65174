package io.gantry.control.services.cloudformation.types;

import io.gantry.control.services.cloudformation.resource.ResourceHandler;
import io.gantry.control.services.cloudformation.resource.Upserts;
import java.util.List;
import java.util.function.Supplier;
import software.amazon.awssdk.core.SdkPojo;
import software.amazon.awssdk.services.cloudwatch.model.AlarmType;
import software.amazon.awssdk.services.cloudwatch.model.DeleteAlarmsRequest;
import software.amazon.awssdk.services.cloudwatch.model.DeleteDashboardsRequest;
import software.amazon.awssdk.services.cloudwatch.model.DescribeAlarmsRequest;
import software.amazon.awssdk.services.cloudwatch.model.DescribeAlarmsResponse;
import software.amazon.awssdk.services.cloudwatch.model.GetDashboardRequest;
import software.amazon.awssdk.services.cloudwatch.model.PutCompositeAlarmRequest;
import software.amazon.awssdk.services.cloudwatch.model.PutDashboardRequest;
import software.amazon.awssdk.services.cloudwatch.model.PutMetricAlarmRequest;
import software.amazon.awssdk.services.cloudwatch.model.TagResourceRequest;
import software.amazon.awssdk.services.cloudwatch.model.UntagResourceRequest;

/** The resource types of CloudWatch. */
final class CloudWatchTypes {
    private static final int MAX_NAME_LENGTH = 255;
    private static final String[] GONE = {"ResourceNotFound", "DashboardNotFoundError"};

    private CloudWatchTypes() {}

    static List<ResourceHandler> all() {
        return List.of(
                alarm("AWS::CloudWatch::Alarm", PutMetricAlarmRequest::builder).build(),
                alarm("AWS::CloudWatch::CompositeAlarm", PutCompositeAlarmRequest::builder)
                        .build(),
                dashboard());
    }

    private static ResourceHandler.Builder alarm(String type, Supplier<SdkPojo> put) {
        return ResourceHandler.of(type)
                .model(put)
                .name("AlarmName", MAX_NAME_LENGTH)
                .tags("Tags")
                .create(context -> {
                    String name = context.properties().required("AlarmName");
                    context.setAttribute("Arn", context.arn("cloudwatch", "alarm:" + name));
                    var request = DescribeAlarmsRequest.builder()
                            .alarmNames(name)
                            .alarmTypes(AlarmType.METRIC_ALARM, AlarmType.COMPOSITE_ALARM);
                    var found = context.call(request, DescribeAlarmsResponse.class);
                    return Upserts.requireNew(
                            name,
                            !found.metricAlarms().isEmpty()
                                    || !found.compositeAlarms().isEmpty());
                })
                .configure(context -> {
                    context.call(context.request(put.get()));
                    String arn = context.attribute("Arn");
                    context.updateTags(
                            "Tags",
                            tags -> tags.into(TagResourceRequest.builder()).resourceARN(arn),
                            keys -> UntagResourceRequest.builder()
                                    .resourceARN(arn)
                                    .tagKeys(keys));
                })
                .delete(context -> context.call(DeleteAlarmsRequest.builder().alarmNames(context.id())), GONE);
    }

    private static ResourceHandler dashboard() {
        return ResourceHandler.of("AWS::CloudWatch::Dashboard")
                .model(PutDashboardRequest::builder)
                .name("DashboardName", MAX_NAME_LENGTH)
                .withoutEffect("Tags")
                .create(context -> Upserts.requireNew(
                        context.properties().required("DashboardName"),
                        context.callIgnoring(context.request(GetDashboardRequest.builder()), GONE)))
                .configure(context -> context.call(context.request(PutDashboardRequest.builder())))
                .delete(
                        context ->
                                context.call(DeleteDashboardsRequest.builder().dashboardNames(context.id())),
                        GONE)
                .build();
    }
}
