package io.gantry.control.services.cloudwatch.metric;

import io.gantry.control.aws.Permissions;
import io.gantry.control.aws.RequestMembers;
import java.util.Map;
import software.amazon.awssdk.services.cloudwatch.model.GetMetricDataRequest;
import software.amazon.awssdk.services.cloudwatch.model.GetMetricStatisticsRequest;
import software.amazon.awssdk.services.cloudwatch.model.ListMetricsRequest;
import software.amazon.awssdk.services.cloudwatch.model.PutMetricDataRequest;

/** Declares the actions on metrics, which have no ARNs. */
public final class MetricPermissions {
    private MetricPermissions() {}

    public static Permissions declare() {
        return new Permissions()
                .withoutResource(
                        GetMetricDataRequest.class,
                        GetMetricStatisticsRequest.class,
                        ListMetricsRequest.class)
                .one(
                        PutMetricDataRequest.class,
                        (scope, request) ->
                                scope.on("*")
                                        .with(
                                                Map.of(
                                                        "cloudwatch:namespace",
                                                        RequestMembers.texts(
                                                                request, "namespace"))));
    }
}
