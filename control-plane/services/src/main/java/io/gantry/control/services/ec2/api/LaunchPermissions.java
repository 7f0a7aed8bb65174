package io.gantry.control.services.ec2.api;

import io.gantry.control.aws.ModelCopy;
import io.gantry.control.aws.RequestMembers;
import io.gantry.control.aws.Scope;
import io.gantry.control.aws.policy.Permission;
import io.gantry.control.kernel.state.View;
import io.gantry.control.services.iam.core.IamState;
import java.util.ArrayList;
import java.util.List;
import java.util.Objects;
import java.util.stream.Stream;
import software.amazon.awssdk.services.ec2.model.LaunchTemplateVersion;
import software.amazon.awssdk.services.ec2.model.RunInstancesRequest;

/**
 * Derives what RunInstances needs beside its action on the instance. The request is not validated
 * yet.
 */
final class LaunchPermissions {
    private LaunchPermissions() {}

    static List<Permission> of(Scope scope, RunInstancesRequest request) {
        LaunchTemplateVersion template;
        try {
            template = InstanceLaunches.template(scope.state(), request);
        } catch (IllegalArgumentException missing) {
            return List.of(Ec2Resources.TEMPLATE.permission(scope, "*"));
        }
        var data = ModelCopy.into(template.launchTemplateData().toBuilder(), request).build();
        var needed = new ArrayList<Permission>();
        Stream.ofNullable(template.launchTemplateId())
                .forEach(id -> needed.add(Ec2Resources.TEMPLATE.permission(scope, id)));
        // A default, or a name, needs the action on all resources of its type.
        String subnet =
                Objects.requireNonNullElse(
                        request.subnetId(),
                        RequestMembers.text(data, "NetworkInterfaces.SubnetId"));
        needed.add(Ec2Resources.SUBNET.permission(scope, subnet.isEmpty() ? "*" : subnet));
        List<String> groups =
                RequestMembers.texts(
                        data, "SecurityGroupIds", "SecurityGroups", "NetworkInterfaces.Groups");
        (groups.isEmpty() ? List.of("*") : groups)
                .forEach(
                        id ->
                                needed.add(
                                        Ec2Resources.GROUP.permission(
                                                scope, id.startsWith("sg-") ? id : "*")));
        // In AWS, it is its role that lets an instance join a cluster.
        if (data.userData() != null) {
            needed.add(
                    Permission.of(
                                    "iam:PassRole",
                                    role(
                                            scope,
                                            RequestMembers.text(
                                                    data,
                                                    "IamInstanceProfile.Name",
                                                    "IamInstanceProfile.Arn")))
                            .with("iam:PassedToService", "ec2.amazonaws.com"));
        }
        return needed;
    }

    /** The ARN of a profile's role; all roles if it has none. */
    private static String role(Scope scope, String profile) {
        View iam = scope.global().state();
        var row =
                IamState.INSTANCE_PROFILES.find(
                        iam, IamState.idOf(profile.substring(profile.lastIndexOf('/') + 1)));
        String name = row == null ? null : row.model().role();
        var role = name == null ? null : IamState.ROLES.find(iam, name);
        return role == null
                ? "arn:aws:iam::%s:role/*".formatted(scope.region().account())
                : role.model().arn(scope.region().account());
    }
}
