package io.gantry.control.services.autoscaling.api;

import static io.gantry.control.services.autoscaling.api.Groups.INVALID;
import static io.gantry.control.services.autoscaling.core.AutoScalingState.GROUPS;

import io.gantry.control.aws.ErrorType;
import io.gantry.control.aws.ModelCopy;
import io.gantry.control.aws.RequestContext;
import io.gantry.control.aws.api.Paging;
import io.gantry.control.aws.api.ServiceApi;
import io.gantry.control.kernel.resource.Resource;
import io.gantry.control.services.autoscaling.core.AutoScalingState;
import io.gantry.control.services.autoscaling.core.Machine;
import io.gantry.control.services.autoscaling.core.SingleInstances;
import io.gantry.control.services.autoscaling.core.StoredGroup;
import java.time.Instant;
import java.util.List;
import java.util.UUID;
import java.util.function.Function;
import java.util.function.Predicate;
import software.amazon.awssdk.core.SdkPojo;
import software.amazon.awssdk.services.autoscaling.model.AutoScalingGroup;
import software.amazon.awssdk.services.autoscaling.model.AutoScalingInstanceDetails;
import software.amazon.awssdk.services.autoscaling.model.DescribeAutoScalingGroupsRequest;
import software.amazon.awssdk.services.autoscaling.model.DescribeAutoScalingGroupsResponse;
import software.amazon.awssdk.services.autoscaling.model.DescribeAutoScalingInstancesRequest;
import software.amazon.awssdk.services.autoscaling.model.DescribeAutoScalingInstancesResponse;
import software.amazon.awssdk.services.autoscaling.model.DescribeScalingActivitiesRequest;
import software.amazon.awssdk.services.autoscaling.model.DescribeScalingActivitiesResponse;
import software.amazon.awssdk.services.autoscaling.model.DescribeTagsRequest;
import software.amazon.awssdk.services.autoscaling.model.DescribeTagsResponse;
import software.amazon.awssdk.services.autoscaling.model.Filter;
import software.amazon.awssdk.services.autoscaling.model.Instance;
import software.amazon.awssdk.services.autoscaling.model.LifecycleState;
import software.amazon.awssdk.services.autoscaling.model.TagDescription;

/** Serves the operations that describe groups, their instances, activities and tags. */
public final class GroupReads {
    static final int MAX_INSTANCE_IDS = 50;

    static final Paging PAGING = new Paging(50, 100, new ErrorType("InvalidNextToken"), INVALID);

    private GroupReads() {}

    public static void declare(ServiceApi service) {
        service.read(DescribeAutoScalingGroupsRequest.class, GroupReads::groups)
                .withoutEffect("IncludeInstances", "IncludeManagedResources");
        service.read(DescribeAutoScalingInstancesRequest.class, GroupReads::instances)
                .withoutEffect("IncludeManagedResources");
        service.read(DescribeScalingActivitiesRequest.class, GroupReads::activities)
                .rejects("Filters")
                .withoutEffect("IncludeDeletedGroups", "IncludeManagedResources");
        service.read(DescribeTagsRequest.class, GroupReads::tags).withoutEffect("IncludeManagedResources");
    }

    static boolean includes(List<String> wanted, String value) {
        return wanted.isEmpty() || wanted.contains(value);
    }

    private static SdkPojo groups(RequestContext context, DescribeAutoScalingGroupsRequest request) {
        var filters = request.filters().stream().map(GroupReads::compile).toList();
        Predicate<List<TagDescription>> matches =
                tags -> filters.stream().allMatch(filter -> tags.stream().anyMatch(filter));
        var rows = GROUPS.list(context.state(), "")
                .filter(row -> !SingleInstances.owns(row.model()))
                .filter(row -> includes(request.autoScalingGroupNames(), row.id()))
                .filter(row -> matches.test(row.model().spec().tags()));
        var page = PAGING.page(request, rows);
        return DescribeAutoScalingGroupsResponse.builder()
                .autoScalingGroups(page.map(GroupReads::group))
                .nextToken(page.nextToken())
                .build();
    }

    private static AutoScalingGroup group(Resource<StoredGroup> row) {
        return row.model().spec().toBuilder()
                .createdTime(Instant.ofEpochMilli(row.createdAtMillis()))
                .instances(row.model().machines().stream()
                        .map(machine -> instance(row.model(), machine))
                        .toList())
                .build();
    }

    private static AutoScalingInstanceDetails details(StoredGroup group, Machine machine) {
        return ModelCopy.into(AutoScalingInstanceDetails.builder(), instance(group, machine))
                .autoScalingGroupName(group.name())
                .healthStatus("HEALTHY")
                .build();
    }

    private static Instance instance(StoredGroup group, Machine machine) {
        LifecycleState state = switch (machine.phase()) {
            case LAUNCHING, JOINING -> LifecycleState.PENDING;
            case AWAITING_CLUSTER, IN_SERVICE -> LifecycleState.IN_SERVICE;
            case DRAINING -> LifecycleState.TERMINATING_WAIT;
            case TERMINATING -> LifecycleState.TERMINATING;
        };
        return Instance.builder()
                .instanceId(machine.id())
                .instanceType(machine.spec().instanceType())
                .availabilityZone(machine.spec().zone())
                .launchTemplate(machine.spec().template())
                .launchConfigurationName(machine.spec().configuration())
                .weightedCapacity(
                        group.weightOf(machine.spec()) == 1 ? null : String.valueOf(group.weightOf(machine.spec())))
                .lifecycleState(state)
                .healthStatus("Healthy")
                .protectedFromScaleIn(machine.protectedFromScaleIn())
                .build();
    }

    private static DescribeAutoScalingInstancesResponse instances(
            RequestContext context, DescribeAutoScalingInstancesRequest request) {
        List<String> ids = request.instanceIds();
        INVALID.unless(ids.size() <= MAX_INSTANCE_IDS, "A request can name at most 50 instances.");
        var page = PAGING.page(
                request,
                AutoScalingState.visibleGroups(context.state())
                        .flatMap(group -> group.machines().stream()
                                .filter(it -> includes(ids, it.id()))
                                .map(it -> details(group, it))),
                AutoScalingInstanceDetails::instanceId);
        return DescribeAutoScalingInstancesResponse.builder()
                .autoScalingInstances(page.rows())
                .nextToken(page.nextToken())
                .build();
    }

    private static DescribeScalingActivitiesResponse activities(
            RequestContext context, DescribeScalingActivitiesRequest request) {

        String name = request.autoScalingGroupName();
        var page = PAGING.page(
                request,
                AutoScalingState.visibleGroups(context.state())
                        .filter(group -> name == null || name.equals(group.name()))
                        .flatMap(group -> group.activities().stream())
                        .filter(each -> includes(request.activityIds(), each.activityId())),
                each -> "%019d %019d %s"
                        .formatted(
                                Long.MAX_VALUE - each.startTime().toEpochMilli(),
                                Long.MAX_VALUE
                                        - UUID.fromString(each.activityId()).getLeastSignificantBits(),
                                each.activityId()));
        return DescribeScalingActivitiesResponse.builder()
                .activities(page.rows())
                .nextToken(page.nextToken())
                .build();
    }

    private static DescribeTagsResponse tags(RequestContext context, DescribeTagsRequest request) {
        Predicate<TagDescription> filter =
                request.filters().stream().map(GroupReads::compile).reduce(_ -> true, Predicate::and);
        var page = PAGING.page(
                request,
                AutoScalingState.visibleGroups(context.state())
                        .flatMap(group -> group.spec().tags().stream())
                        .filter(filter),
                tag -> tag.resourceId() + ':' + tag.key());
        return DescribeTagsResponse.builder()
                .tags(page.rows())
                .nextToken(page.nextToken())
                .build();
    }

    private static Predicate<TagDescription> compile(Filter filter) {
        String name = String.valueOf(filter.name());
        if (name.startsWith("tag:")) {
            return tag -> name.equals("tag:" + tag.key()) && includes(filter.values(), tag.value());
        }
        Function<TagDescription, String> member = switch (name) {
            case "auto-scaling-group" -> TagDescription::resourceId;
            case "key", "tag-key" -> TagDescription::key;
            case "value", "tag-value" -> TagDescription::value;
            case "propagate-at-launch" -> tag -> tag.propagateAtLaunch().toString();
            default -> throw INVALID.apply("The filter '" + name + "' is not supported.");
        };
        return tag -> includes(filter.values(), member.apply(tag));
    }
}
