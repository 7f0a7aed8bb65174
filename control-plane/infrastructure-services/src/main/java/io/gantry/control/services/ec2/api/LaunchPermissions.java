package io.gantry.control.services.ec2.api;

import io.gantry.control.aws.ModelCopy;
import io.gantry.control.aws.RequestMembers;
import io.gantry.control.aws.Scope;
import io.gantry.control.aws.policy.Permission;
import io.gantry.control.kernel.state.View;
import io.gantry.control.services.ec2.core.DefaultVpc;
import io.gantry.control.services.ec2.core.Ec2State;
import io.gantry.control.services.iam.core.IamState;
import java.util.ArrayList;
import java.util.List;
import java.util.Objects;
import java.util.stream.Stream;
import software.amazon.awssdk.services.ec2.model.LaunchTemplateVersion;
import software.amazon.awssdk.services.ec2.model.ResponseLaunchTemplateData;
import software.amazon.awssdk.services.ec2.model.RunInstancesRequest;

/** Derives what RunInstances needs beside its action on the instance. The request is not validated yet. */
final class LaunchPermissions {
    private LaunchPermissions() {}

    static List<Permission> of(Scope scope, RunInstancesRequest request) {
        LaunchTemplateVersion template;
        try {
            template = InstanceLaunches.template(scope.state(), request);
        } catch (IllegalArgumentException missing) {
            return List.of(Ec2Resources.TEMPLATE.permission(scope, "*"));
        }
        var data = merge(template, request);
        var needed = new ArrayList<Permission>();
        Stream.ofNullable(template.launchTemplateId())
                .forEach(id -> needed.add(Ec2Resources.TEMPLATE.permission(scope, id)));

        String subnet =
                Objects.requireNonNullElse(request.subnetId(), RequestMembers.text(data, "NetworkInterfaces.SubnetId"));
        needed.addAll(network(
                scope,
                subnet,
                RequestMembers.texts(data, "SecurityGroupIds", "SecurityGroups", "NetworkInterfaces.Groups")));
        String templateArn = template.launchTemplateId() == null
                ? null
                : Ec2Resources.TEMPLATE.arn(scope.region(), template.launchTemplateId());
        needed.replaceAll(each -> each.with("ec2:LaunchTemplate", templateArn)
                .with("ec2:Region", scope.region().region()));
        // In AWS, it is its role that lets an instance join a cluster.
        if (data.userData() != null) {
            needed.add(Permission.of(
                            "iam:PassRole",
                            role(scope, RequestMembers.text(data, "IamInstanceProfile.Name", "IamInstanceProfile.Arn")))
                    .with("iam:PassedToService", "ec2.amazonaws.com"));
        }
        return needed;
    }

    /** A template's settings, overridden by those of a request. */
    static ResponseLaunchTemplateData merge(LaunchTemplateVersion template, RunInstancesRequest request) {
        return ModelCopy.into(template.launchTemplateData().toBuilder(), request)
                .build();
    }

    /** The ARN of a profile's role; all roles if it has none. */
    private static String role(Scope scope, String profile) {
        View iam = scope.global().state();
        var row = IamState.INSTANCE_PROFILES.find(iam, IamState.idOf(profile.substring(profile.lastIndexOf('/') + 1)));
        String name = row == null ? null : row.model().role();
        var role = name == null ? null : IamState.ROLES.find(iam, name);
        return role == null
                ? "arn:aws:iam::%s:role/*".formatted(scope.region().account())
                : role.model().arn(scope.region().account());
    }

    /** Without a subnet, the action is needed on each that the instance may get. */
    private static List<Permission> network(Scope scope, String subnet, List<String> groups) {
        View view = DefaultVpc.include(scope.state());
        var row = Ec2State.SUBNETS.find(view, subnet);
        String vpc = row == null ? DefaultVpc.id(scope.state()) : row.model().vpcId();
        List<String> names = groups.isEmpty() ? List.of("default") : groups;
        Stream<String> subnetIds = subnet.isEmpty()
                ? Ec2State.inVpc(view, Ec2State.SUBNETS, vpc).map(each -> each.id())
                : Stream.of(subnet);
        Stream<String> groupIds = Stream.concat(
                names.stream().filter(name -> name.startsWith("sg-")),
                Ec2State.inVpc(view, Ec2State.GROUPS, vpc)
                        .filter(each -> names.stream().anyMatch(each.model().groupName()::equalsIgnoreCase))
                        .map(each -> each.id()));
        return Stream.concat(
                        subnetIds.map(id -> Ec2Resources.SUBNET.permission(scope, id)),
                        groupIds.map(id -> Ec2Resources.GROUP.permission(scope, id)))
                .toList();
    }
}
