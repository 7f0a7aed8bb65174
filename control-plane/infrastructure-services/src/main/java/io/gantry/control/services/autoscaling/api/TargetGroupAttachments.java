package io.gantry.control.services.autoscaling.api;

import static io.gantry.control.services.autoscaling.api.Groups.GROUP;
import static io.gantry.control.services.autoscaling.api.Groups.INVALID;

import io.gantry.control.aws.RequestContext;
import io.gantry.control.aws.api.ServiceApi;
import io.gantry.control.services.autoscaling.core.Machine;
import io.gantry.control.services.elb.core.ElbCommands;
import io.gantry.control.services.elb.core.ElbState;
import io.gantry.control.services.elb.core.TargetRow;
import io.gantry.control.services.elb.core.Targets;
import java.util.List;
import java.util.Set;
import java.util.TreeSet;
import java.util.function.Consumer;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import software.amazon.awssdk.core.SdkPojo;
import software.amazon.awssdk.services.autoscaling.model.AttachLoadBalancerTargetGroupsRequest;
import software.amazon.awssdk.services.autoscaling.model.DescribeLoadBalancerTargetGroupsRequest;
import software.amazon.awssdk.services.autoscaling.model.DescribeLoadBalancerTargetGroupsResponse;
import software.amazon.awssdk.services.autoscaling.model.DetachLoadBalancerTargetGroupsRequest;
import software.amazon.awssdk.services.autoscaling.model.LoadBalancerTargetGroupState;

/** Serves the operations that attach target groups to a group. */
public final class TargetGroupAttachments {
    private static final int MAX_TARGET_GROUPS = 50;
    private static final String TOO_MANY = "A group can have at most %d target groups.".formatted(MAX_TARGET_GROUPS);

    private TargetGroupAttachments() {}

    public static void declare(ServiceApi service) {
        service.writeVoid(AttachLoadBalancerTargetGroupsRequest.class, (context, request) -> {
                    validate(context, request.targetGroupARNs());
                    change(context, request.autoScalingGroupName(), arns -> arns.addAll(request.targetGroupARNs()));
                })
                .on(GROUP);
        service.writeVoid(DetachLoadBalancerTargetGroupsRequest.class, TargetGroupAttachments::detach)
                .on(GROUP);
        service.read(DescribeLoadBalancerTargetGroupsRequest.class, TargetGroupAttachments::describe);
    }

    static void validate(RequestContext context, List<String> arns) {
        Groups.LIMIT.unless(arns.size() <= MAX_TARGET_GROUPS, TOO_MANY);
        for (String arn : arns) {
            var row = ElbState.GROUPS.find(context.state(), arn);
            INVALID.unless(
                    row != null && row.model().group().targetTypeAsString().equals("instance"),
                    "The target group %s of TargetGroupARNs must exist, and have the target type 'instance'."
                            .formatted(arn));
        }
    }

    private static void detach(RequestContext context, DetachLoadBalancerTargetGroupsRequest request) {
        List<String> attached = GROUP.get(context, request).model().spec().targetGroupARNs();
        change(
                context,
                request.autoScalingGroupName(),
                arns -> request.targetGroupARNs().forEach(arns::remove));
        Set<String> machines = GROUP.get(context, request).model().machines().stream()
                .map(Machine::id)
                .collect(Collectors.toSet());
        List<String> keys = attached.stream()
                .filter(request.targetGroupARNs()::contains)
                .flatMap(arn -> Stream.ofNullable(ElbState.GROUPS.find(context.state(), arn)))
                .flatMap(row -> Targets.ofGroup(context.state(), row.id())
                        .filter(target -> target.port() == row.model().group().port()))
                .filter(target -> target.owner() == null && machines.contains(target.id()))
                .map(TargetRow::key)
                .toList();
        if (!keys.isEmpty()) {
            context.part("targets").commit(new ElbCommands.DeregisterTargets(keys));
        }
    }

    private static void change(RequestContext context, String name, Consumer<Set<String>> change) {
        Groups.update(context, name, group -> {
            var arns = new TreeSet<>(group.spec().targetGroupARNs());
            change.accept(arns);
            Groups.LIMIT.unless(arns.size() <= MAX_TARGET_GROUPS, TOO_MANY);
            return group.configured(
                    group.spec().toBuilder().targetGroupARNs(arns).build());
        });
    }

    private static SdkPojo describe(RequestContext context, DescribeLoadBalancerTargetGroupsRequest request) {
        var page = GroupReads.PAGING.page(
                request, GROUP.get(context, request).model().spec().targetGroupARNs().stream(), arn -> arn);
        return DescribeLoadBalancerTargetGroupsResponse.builder()
                .loadBalancerTargetGroups(page.map(arn -> LoadBalancerTargetGroupState.builder()
                        .loadBalancerTargetGroupARN(arn)
                        .state("Added")
                        .build()))
                .nextToken(page.nextToken())
                .build();
    }
}
