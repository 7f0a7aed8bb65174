package io.gantry.control.services.codedeploy.api;

import io.gantry.common.wire.WireException;
import io.gantry.control.aws.FunctionArns;
import io.gantry.control.aws.Scope;
import io.gantry.control.aws.auth.Delegation;
import io.gantry.control.aws.policy.Permission;
import io.gantry.control.services.codedeploy.core.DeployState;
import io.gantry.control.services.codedeploy.core.DeployState.GroupRow;
import io.gantry.control.services.codedeploy.core.TrafficRoutes;
import io.gantry.control.services.ecs.api.EcsPermissions;
import io.gantry.control.services.ecs.api.ServiceDelegations;
import io.gantry.control.services.ecs.core.state.ClusterState;
import io.gantry.control.services.ecs.core.state.ServiceKey;
import io.gantry.control.services.elb.api.ForwardPermissions;
import java.util.ArrayList;
import java.util.List;
import java.util.stream.Stream;
import software.amazon.awssdk.awscore.exception.AwsServiceException;
import software.amazon.awssdk.services.codedeploy.model.CreateDeploymentRequest;
import software.amazon.awssdk.services.ecs.model.UpdateServiceRequest;

/** Derives what a deployment does under the service role of its group. */
final class DeploymentDelegations {
    private DeploymentDelegations() {}

    static List<Delegation> of(Scope scope, CreateDeploymentRequest request) {
        String application = String.valueOf(request.applicationName());
        String name = application + '/' + request.deploymentGroupName();
        String source = DeployResources.GROUP.arn(scope.region(), name);
        var row = DeployResources.GROUP.find(scope, name);
        try {
            if (row == null) {
                ServiceKey service = DeployTarget.ofGroup(
                                ClusterState.of(scope.state()), application, request.deploymentGroupName())
                        .key();
                return ofImplicitGroup(scope, source, service, AppSpec.of(request.revision()));
            }
            GroupRow group = row.model();
            AppSpec spec = AppSpec.of(AppRevisions.resolve(scope.state(), group.applicationId(), request.revision()));
            return List.of(new Delegation(
                    DeployState.SERVICE_PRINCIPAL, group.info().serviceRoleArn(), source, needed(scope, group, spec)));
        } catch (AwsServiceException | WireException rejectedByTheHandler) {
            return List.of();
        }
    }

    /** Such a group has no role, so the caller updates the service. */
    private static List<Delegation> ofImplicitGroup(Scope scope, String source, ServiceKey key, AppSpec spec) {
        Scope updating = scope.withAction("ecs:UpdateService");
        var update = UpdateServiceRequest.builder()
                .cluster(key.cluster())
                .service(key.name())
                .taskDefinition(spec.taskDefinition())
                .build();
        var needed = new ArrayList<>(EcsPermissions.passRolesOf(scope, spec.taskDefinition()));
        needed.add(ServiceDelegations.deploying(
                scope, spec.taskDefinition(), ServiceDelegations.onService(updating, key.cluster(), key.name())));
        var all = new ArrayList<>(ServiceDelegations.ofUpdate(updating, update));
        all.addFirst(new Delegation(DeployState.SERVICE_PRINCIPAL, null, source, needed));
        return all;
    }

    private static List<Permission> needed(Scope scope, GroupRow group, AppSpec spec) {
        ServiceKey key = group.service();
        var needed = new ArrayList<>(EcsPermissions.passRolesOf(scope, spec.taskDefinition()));
        needed.add(ServiceDelegations.deploying(
                scope,
                spec.taskDefinition(),
                ServiceDelegations.onTaskSets(scope.withAction("ecs:CreateTaskSet"), key)));
        needed.add(ServiceDelegations.onService(
                scope.withAction("ecs:UpdateServicePrimaryTaskSet"), key.cluster(), key.name()));
        needed.add(ServiceDelegations.onTaskSets(scope.withAction("ecs:DeleteTaskSet"), key));
        var balancer = group.info().loadBalancerInfo();
        List<String> groups = GroupValidator.targetGroups(scope.state(), balancer);
        var pair = balancer.targetGroupPairInfoList().getFirst();
        Stream.of(pair.prodTrafficRoute(), pair.testTrafficRoute())
                .flatMap(route -> TrafficRoutes.listeners(route).stream())
                .flatMap(listener -> TrafficRoutes.forwarding(scope.state(), listener, groups).stream())
                .forEach(arn -> needed.add(ForwardPermissions.of(scope.state(), arn)));
        spec.hooks().values().forEach(hook -> needed.addAll(FunctionArns.ofHook(scope.region(), hook)));
        return needed;
    }
}
