package io.gantry.control.services.autoscaling.api;

import static io.gantry.control.services.autoscaling.core.AutoScalingState.GROUPS;

import io.gantry.control.aws.AwsErrors;
import io.gantry.control.aws.ModelCopy;
import io.gantry.control.aws.Operations;
import io.gantry.control.aws.Pages;
import io.gantry.control.aws.RequestContext;
import io.gantry.control.aws.RequestMembers;
import io.gantry.control.kernel.resource.Resource;
import io.gantry.control.services.autoscaling.core.AutoScalingState;
import io.gantry.control.services.autoscaling.core.Machine;
import java.time.Instant;
import java.util.Comparator;
import java.util.List;
import java.util.UUID;
import java.util.function.Function;
import java.util.function.Predicate;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;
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

    private static final int MAX_PAGE = 100;

    private GroupReads() {}

    public static void serve(Operations operations) {
        operations
                .reads(DescribeAutoScalingGroupsRequest.class, GroupReads::groups)
                .reads(DescribeAutoScalingInstancesRequest.class, GroupReads::instances)
                .reads(DescribeScalingActivitiesRequest.class, GroupReads::activities)
                .reads(DescribeTagsRequest.class, GroupReads::tags);
    }

    private static <T> Pages.Page<T> page(
            @Nullable Integer maxRecords,
            @Nullable String token,
            Stream<T> rows,
            Function<T, String> key) {
        var pages =
                Pages.of(
                        message ->
                                AwsErrors.of(
                                        token == null ? "ValidationError" : "InvalidNextToken",
                                        message),
                        MAX_PAGE / 2,
                        MAX_PAGE,
                        maxRecords,
                        token,
                        List.of());
        String last = pages.last(text -> text);
        return pages.cut(
                rows.filter(row -> last == null || key.apply(row).compareTo(last) > 0)
                        .sorted(Comparator.comparing(key)),
                key);
    }

    private static boolean includes(List<String> wanted, String value) {
        return wanted.isEmpty() || wanted.contains(value);
    }

    private static DescribeAutoScalingGroupsResponse groups(
            RequestContext context, DescribeAutoScalingGroupsRequest request) {
        List<Predicate<TagDescription>> filters =
                request.filters().stream().map(GroupReads::compile).toList();
        var page =
                page(
                        request.maxRecords(),
                        request.nextToken(),
                        context.resources(GROUPS)
                                .list("")
                                .filter(
                                        row ->
                                                includes(request.autoScalingGroupNames(), row.id())
                                                        && filters.stream()
                                                                .allMatch(
                                                                        filter ->
                                                                                row
                                                                                        .model()
                                                                                        .spec()
                                                                                        .tags()
                                                                                        .stream()
                                                                                        .anyMatch(
                                                                                                filter))),
                        Resource::id);
        return DescribeAutoScalingGroupsResponse.builder()
                .autoScalingGroups(
                        page.rows().stream()
                                .map(
                                        row ->
                                                row.model().spec().toBuilder()
                                                        .createdTime(
                                                                Instant.ofEpochMilli(
                                                                        row.createdAtMillis()))
                                                        .instances(
                                                                row.model().machines().stream()
                                                                        .map(GroupReads::instance)
                                                                        .toList())
                                                        .build())
                                .toList())
                .nextToken(page.nextToken())
                .build();
    }

    private static Instance instance(Machine machine) {
        LifecycleState state =
                switch (machine.phase()) {
                    case LAUNCHING, JOINING -> LifecycleState.PENDING;
                    case IN_SERVICE -> LifecycleState.IN_SERVICE;
                    case DRAINING -> LifecycleState.TERMINATING_WAIT;
                    case TERMINATING -> LifecycleState.TERMINATING;
                };
        return Instance.builder()
                .instanceId(machine.id())
                .instanceType(machine.spec().instanceType())
                .availabilityZone(machine.spec().zone())
                .launchTemplate(machine.spec().template())
                .lifecycleState(state)
                .healthStatus("Healthy")
                .protectedFromScaleIn(machine.protectedFromScaleIn())
                .build();
    }

    private static DescribeAutoScalingInstancesResponse instances(
            RequestContext context, DescribeAutoScalingInstancesRequest request) {
        GroupRules.require(
                request.instanceIds().size() <= MAX_INSTANCE_IDS,
                "A request can name at most 50 instances.");
        var page =
                page(
                        request.maxRecords(),
                        request.nextToken(),
                        AutoScalingState.groups(context.state())
                                .flatMap(
                                        group ->
                                                group.machines().stream()
                                                        .filter(
                                                                machine ->
                                                                        includes(
                                                                                request
                                                                                        .instanceIds(),
                                                                                machine.id()))
                                                        .map(
                                                                machine ->
                                                                        ModelCopy.into(
                                                                                        AutoScalingInstanceDetails
                                                                                                .builder(),
                                                                                        instance(
                                                                                                machine))
                                                                                .autoScalingGroupName(
                                                                                        group
                                                                                                .name())
                                                                                .healthStatus(
                                                                                        "HEALTHY")
                                                                                .build())),
                        AutoScalingInstanceDetails::instanceId);
        return DescribeAutoScalingInstancesResponse.builder()
                .autoScalingInstances(page.rows())
                .nextToken(page.nextToken())
                .build();
    }

    private static DescribeScalingActivitiesResponse activities(
            RequestContext context, DescribeScalingActivitiesRequest request) {
        GroupRules.require(
                RequestMembers.structures(request, "Filters").isEmpty(),
                "Gantry does not support the parameter Filters.");
        String name = request.autoScalingGroupName();
        var page =
                page(
                        request.maxRecords(),
                        request.nextToken(),
                        AutoScalingState.groups(context.state())
                                .filter(group -> name == null || name.equals(group.name()))
                                .flatMap(group -> group.activities().stream())
                                .filter(each -> includes(request.activityIds(), each.activityId())),
                        each ->
                                "%019d %019d %s"
                                        .formatted(
                                                Long.MAX_VALUE - each.startTime().toEpochMilli(),
                                                Long.MAX_VALUE
                                                        - UUID.fromString(each.activityId())
                                                                .getLeastSignificantBits(),
                                                each.activityId()));
        return DescribeScalingActivitiesResponse.builder()
                .activities(page.rows())
                .nextToken(page.nextToken())
                .build();
    }

    private static DescribeTagsResponse tags(RequestContext context, DescribeTagsRequest request) {
        Predicate<TagDescription> filter =
                request.filters().stream()
                        .map(GroupReads::compile)
                        .reduce(_ -> true, Predicate::and);
        var page =
                page(
                        request.maxRecords(),
                        request.nextToken(),
                        AutoScalingState.groups(context.state())
                                .flatMap(group -> group.spec().tags().stream())
                                .filter(filter),
                        tag -> tag.resourceId() + ':' + tag.key());
        return DescribeTagsResponse.builder().tags(page.rows()).nextToken(page.nextToken()).build();
    }

    private static Predicate<TagDescription> compile(Filter filter) {
        String name = String.valueOf(filter.name());
        if (name.startsWith("tag:")) {
            return tag -> name.equals("tag:" + tag.key()) && includes(filter.values(), tag.value());
        }
        Function<TagDescription, String> member =
                switch (name) {
                    case "auto-scaling-group" -> TagDescription::resourceId;
                    case "key", "tag-key" -> TagDescription::key;
                    case "value", "tag-value" -> TagDescription::value;
                    case "propagate-at-launch" -> tag -> tag.propagateAtLaunch().toString();
                    default ->
                            throw GroupRules.invalid("The filter '" + name + "' is not supported.");
                };
        return tag -> includes(filter.values(), member.apply(tag));
    }
}
