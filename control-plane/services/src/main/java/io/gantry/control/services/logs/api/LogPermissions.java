package io.gantry.control.services.logs.api;

import static io.gantry.control.aws.RequestMembers.text;

import io.gantry.control.aws.Permissions;
import io.gantry.control.aws.RequestMembers;
import io.gantry.control.aws.Scope;
import io.gantry.control.aws.policy.Permission;
import io.gantry.control.services.logs.core.Deliveries;
import io.gantry.control.services.logs.core.LogsState;
import java.util.List;
import java.util.Map;
import java.util.stream.Stream;
import software.amazon.awssdk.core.SdkPojo;
import software.amazon.awssdk.services.cloudwatchlogs.model.CreateDeliveryRequest;
import software.amazon.awssdk.services.cloudwatchlogs.model.CreateLogGroupRequest;
import software.amazon.awssdk.services.cloudwatchlogs.model.CreateLogStreamRequest;
import software.amazon.awssdk.services.cloudwatchlogs.model.DeleteDeliveryDestinationRequest;
import software.amazon.awssdk.services.cloudwatchlogs.model.DeleteDeliveryRequest;
import software.amazon.awssdk.services.cloudwatchlogs.model.DeleteDeliverySourceRequest;
import software.amazon.awssdk.services.cloudwatchlogs.model.DeleteLogGroupRequest;
import software.amazon.awssdk.services.cloudwatchlogs.model.DeleteLogStreamRequest;
import software.amazon.awssdk.services.cloudwatchlogs.model.DeleteMetricFilterRequest;
import software.amazon.awssdk.services.cloudwatchlogs.model.DeleteResourcePolicyRequest;
import software.amazon.awssdk.services.cloudwatchlogs.model.DeleteRetentionPolicyRequest;
import software.amazon.awssdk.services.cloudwatchlogs.model.DescribeDeliveriesRequest;
import software.amazon.awssdk.services.cloudwatchlogs.model.DescribeDeliveryDestinationsRequest;
import software.amazon.awssdk.services.cloudwatchlogs.model.DescribeDeliverySourcesRequest;
import software.amazon.awssdk.services.cloudwatchlogs.model.DescribeLogGroupsRequest;
import software.amazon.awssdk.services.cloudwatchlogs.model.DescribeLogStreamsRequest;
import software.amazon.awssdk.services.cloudwatchlogs.model.DescribeMetricFiltersRequest;
import software.amazon.awssdk.services.cloudwatchlogs.model.DescribeResourcePoliciesRequest;
import software.amazon.awssdk.services.cloudwatchlogs.model.FilterLogEventsRequest;
import software.amazon.awssdk.services.cloudwatchlogs.model.GetDeliveryDestinationRequest;
import software.amazon.awssdk.services.cloudwatchlogs.model.GetDeliveryRequest;
import software.amazon.awssdk.services.cloudwatchlogs.model.GetDeliverySourceRequest;
import software.amazon.awssdk.services.cloudwatchlogs.model.GetLogEventsRequest;
import software.amazon.awssdk.services.cloudwatchlogs.model.ListTagsForResourceRequest;
import software.amazon.awssdk.services.cloudwatchlogs.model.ListTagsLogGroupRequest;
import software.amazon.awssdk.services.cloudwatchlogs.model.PutDeliveryDestinationRequest;
import software.amazon.awssdk.services.cloudwatchlogs.model.PutDeliverySourceRequest;
import software.amazon.awssdk.services.cloudwatchlogs.model.PutLogEventsRequest;
import software.amazon.awssdk.services.cloudwatchlogs.model.PutLogGroupDeletionProtectionRequest;
import software.amazon.awssdk.services.cloudwatchlogs.model.PutMetricFilterRequest;
import software.amazon.awssdk.services.cloudwatchlogs.model.PutResourcePolicyRequest;
import software.amazon.awssdk.services.cloudwatchlogs.model.PutRetentionPolicyRequest;
import software.amazon.awssdk.services.cloudwatchlogs.model.TagLogGroupRequest;
import software.amazon.awssdk.services.cloudwatchlogs.model.TagResourceRequest;
import software.amazon.awssdk.services.cloudwatchlogs.model.UntagLogGroupRequest;
import software.amazon.awssdk.services.cloudwatchlogs.model.UntagResourceRequest;

/** Declares the actions and resources of CloudWatch Logs. */
public final class LogPermissions {
    private LogPermissions() {}

    public static Permissions declare() {
        var all =
                new Permissions()
                        .withoutResource(
                                PutResourcePolicyRequest.class,
                                DeleteResourcePolicyRequest.class,
                                DescribeResourcePoliciesRequest.class)
                        .all(
                                CreateLogGroupRequest.class,
                                (scope, request) ->
                                        RequestMembers.creating(
                                                request,
                                                contents(scope, request),
                                                "logs:TagResource"));
        List.<Class<? extends SdkPojo>>of(
                        DeleteLogGroupRequest.class,
                        DescribeLogGroupsRequest.class,
                        PutRetentionPolicyRequest.class,
                        DeleteRetentionPolicyRequest.class,
                        PutLogGroupDeletionProtectionRequest.class,
                        CreateLogStreamRequest.class,
                        DeleteLogStreamRequest.class,
                        DescribeLogStreamsRequest.class,
                        PutLogEventsRequest.class,
                        GetLogEventsRequest.class,
                        FilterLogEventsRequest.class,
                        PutMetricFilterRequest.class,
                        DeleteMetricFilterRequest.class,
                        DescribeMetricFiltersRequest.class,
                        TagLogGroupRequest.class,
                        UntagLogGroupRequest.class,
                        ListTagsLogGroupRequest.class)
                .forEach(type -> all.one(type, LogPermissions::contents));
        List.<Class<? extends SdkPojo>>of(
                        TagResourceRequest.class,
                        UntagResourceRequest.class,
                        ListTagsForResourceRequest.class)
                .forEach(type -> all.one(type, LogPermissions::tagged));
        declareDeliveries(all);
        return all;
    }

    /**
     * As in AWS, the ARN ends with the stream, also an empty one, so {@code log-group:NAME:*}
     * matches.
     */
    private static Permission contents(Scope scope, SdkPojo request) {
        return group(scope, request, ":log-stream:" + text(request, "logStreamName"));
    }

    private static Permission group(Scope scope, SdkPojo request, String suffix) {
        String prefix = scope.arn("logs", "log-group:");
        String name =
                LogRequests.groupName(
                        prefix, text(request, "logGroupName", "logGroupIdentifier", "resourceArn"));
        var row = LogsState.GROUPS.find(scope.state(), name);
        return RequestMembers.withTagsOf(
                request,
                scope.on(prefix + name + suffix)
                        .withResourceTags(row == null ? Map.of() : row.tags()));
    }

    private static void declareDeliveries(Permissions all) {
        all.withoutResource(
                DescribeDeliverySourcesRequest.class,
                DescribeDeliveryDestinationsRequest.class,
                DescribeDeliveriesRequest.class);
        Map.<Class<? extends SdkPojo>, String>of(
                        GetDeliverySourceRequest.class,
                        LogDeliveries.SOURCE,
                        DeleteDeliverySourceRequest.class,
                        LogDeliveries.SOURCE,
                        GetDeliveryDestinationRequest.class,
                        LogDeliveries.DESTINATION,
                        DeleteDeliveryDestinationRequest.class,
                        LogDeliveries.DESTINATION,
                        GetDeliveryRequest.class,
                        LogDeliveries.DELIVERY,
                        DeleteDeliveryRequest.class,
                        LogDeliveries.DELIVERY)
                .forEach(
                        (type, kind) ->
                                all.one(
                                        type,
                                        (scope, request) ->
                                                named(
                                                        scope,
                                                        request,
                                                        kind + text(request, "name", "id"))));
        all.all(
                        PutDeliverySourceRequest.class,
                        (scope, request) ->
                                creating(
                                        scope,
                                        request,
                                        LogDeliveries.SOURCE + request.name(),
                                        Permission.of(
                                                "elasticloadbalancing:AllowVendedLogDeliveryForResource",
                                                text(request, "resourceArn"))))
                .all(
                        PutDeliveryDestinationRequest.class,
                        (scope, request) ->
                                creating(
                                        scope, request, LogDeliveries.DESTINATION + request.name()))
                .all(
                        CreateDeliveryRequest.class,
                        (scope, request) ->
                                creating(
                                        scope,
                                        request,
                                        LogDeliveries.DELIVERY + '*',
                                        named(
                                                scope,
                                                request,
                                                LogDeliveries.SOURCE
                                                        + request.deliverySourceName()),
                                        delivery(
                                                scope,
                                                request,
                                                text(request, "deliveryDestinationArn"))));
    }

    private static List<Permission> creating(
            Scope scope, SdkPojo request, String resource, Permission... others) {
        return Stream.concat(
                        RequestMembers.creating(
                                request, named(scope, request, resource), "logs:TagResource")
                                .stream(),
                        Stream.of(others))
                .toList();
    }

    private static Permission tagged(Scope scope, SdkPojo request) {
        String arn = text(request, "resourceArn");
        return LogDeliveries.typeOf(scope.arn("logs", ""), arn) == null
                ? group(scope, request, "")
                : delivery(scope, request, arn);
    }

    private static Permission named(Scope scope, SdkPojo request, String resource) {
        return delivery(scope, request, scope.arn("logs", resource));
    }

    private static Permission delivery(Scope scope, SdkPojo request, String arn) {
        var type = LogDeliveries.typeOf(scope.arn("logs", ""), arn);
        var row = type == null ? null : type.find(scope.state(), Deliveries.nameIn(arn));
        return RequestMembers.withTagsOf(
                request, scope.on(arn).withResourceTags(row == null ? Map.of() : row.tags()));
    }
}
