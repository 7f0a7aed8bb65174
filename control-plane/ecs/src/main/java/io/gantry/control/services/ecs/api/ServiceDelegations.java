package io.gantry.control.services.ecs.api;

import io.gantry.control.aws.FunctionArns;
import io.gantry.control.aws.RequestMembers;
import io.gantry.control.aws.Scope;
import io.gantry.control.aws.auth.Delegation;
import io.gantry.control.aws.policy.Permission;
import io.gantry.control.services.ecs.api.common.ApiErrors;
import io.gantry.control.services.ecs.api.service.Services;
import io.gantry.control.services.ecs.core.state.ClusterState;
import io.gantry.control.services.ecs.core.state.ExpressIngress;
import io.gantry.control.services.ecs.core.state.Service;
import io.gantry.control.services.ecs.core.state.ServiceKey;
import io.gantry.control.services.elb.api.ForwardPermissions;
import io.gantry.control.services.elb.core.BalancerAddresses;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import org.jspecify.annotations.Nullable;
import software.amazon.awssdk.core.SdkPojo;
import software.amazon.awssdk.services.ecs.model.AdvancedConfiguration;
import software.amazon.awssdk.services.ecs.model.CreateExpressGatewayServiceRequest;
import software.amazon.awssdk.services.ecs.model.CreateServiceRequest;
import software.amazon.awssdk.services.ecs.model.DeploymentLifecycleHook;
import software.amazon.awssdk.services.ecs.model.DeploymentStrategy;
import software.amazon.awssdk.services.ecs.model.UpdateExpressGatewayServiceRequest;
import software.amazon.awssdk.services.ecs.model.UpdateServiceRequest;

/** Derives what ECS does for a service under its hook and infrastructure roles. */
public final class ServiceDelegations {
    private static final String ECS = "ecs.amazonaws.com";
    private static final Map<String, String> MANAGED = Map.of("AmazonECSManaged", "true");

    private ServiceDelegations() {}

    /** The scope's action on a service, with its tags and cluster as condition keys. */
    public static Permission onService(Scope scope, String cluster, String service) {
        return EcsResource.SERVICE.permission(scope, cluster, service);
    }

    /** The scope's action on any task set of a service. */
    public static Permission onTaskSets(Scope scope, ServiceKey key) {
        return EcsResource.TASK_SET.permission(scope, key.cluster() + '/' + key.name(), "*");
    }

    /** Adds the task definition that an action deploys as a condition key. */
    public static Permission deploying(Scope scope, String definition, Permission action) {
        return action.with(
                "ecs:task-definition",
                EcsResource.TASK_DEFINITION.permission(scope, "", definition).resource());
    }

    /** Terraform retries on this code and wording, as it attaches a role's policies concurrently. */
    static RuntimeException denied(String reason) {
        return ApiErrors.invalid(
                "Please verify that the ECS service role being passed has the proper permissions. " + reason);
    }

    static List<Delegation> ofCreate(Scope scope, CreateServiceRequest request) {
        String arn = EcsResource.SERVICE.created(scope, request).getFirst().resource();
        return ofDeployment(scope, arn, request, request);
    }

    /** An update that does more than scale may deploy, with the members that it leaves unchanged. */
    public static List<Delegation> ofUpdate(Scope scope, UpdateServiceRequest request) {
        if (Services.onlyScales(request)) {
            return List.of();
        }
        String arn = arnIn(scope, request);
        Service service = find(scope, arn);
        var given = request.deploymentConfiguration();
        boolean setsHooks =
                given != null && (given.hasLifecycleHooks() || given.strategy() == DeploymentStrategy.ROLLING);
        return ofDeployment(
                scope,
                arn,
                service == null || request.hasLoadBalancers() ? request : service.spec(),
                service == null || setsHooks ? request : service.spec());
    }

    private static List<Delegation> ofDeployment(Scope scope, String arn, SdkPojo withBalancers, SdkPojo withHooks) {
        var all = new ArrayList<Delegation>();
        for (Object each : RequestMembers.values(withBalancers, "loadBalancers.advancedConfiguration")) {
            var advanced = (AdvancedConfiguration) each;
            List<Permission> needed =
                    RequestMembers.texts(advanced, "productionListenerRule", "testListenerRule").stream()
                            .filter(rule -> !rule.isEmpty())
                            .map(rule -> ForwardPermissions.of(scope.state(), rule))
                            .toList();
            all.add(new Delegation(ECS, advanced.roleArn(), arn, needed));
        }
        for (Object each : RequestMembers.values(withHooks, "deploymentConfiguration.lifecycleHooks")) {
            var hook = (DeploymentLifecycleHook) each;
            all.add(new Delegation(
                    ECS, hook.roleArn(), arn, FunctionArns.ofHook(scope.region(), hook.hookTargetArn())));
        }
        return all;
    }

    static List<Delegation> ofExpressCreate(Scope scope, CreateExpressGatewayServiceRequest request) {
        String arn = EcsResource.SERVICE.created(scope, request).getFirst().resource();
        return ofExpress(scope, arn, request.infrastructureRoleArn(), true, request.scalingTarget() != null);
    }

    static List<Delegation> ofExpressUpdate(Scope scope, UpdateExpressGatewayServiceRequest request) {
        String arn = arnIn(scope, request);
        Service service = find(scope, arn);
        if (service == null) {
            return List.of();
        }
        boolean changesBalancer = request.networkConfiguration() != null
                || request.healthCheckPath() != null
                || new ExpressIngress(scope.state(), service.key()).balancer() == null;
        return ofExpress(scope, arn, service.spec().roleArn(), changesBalancer, request.scalingTarget() != null);
    }

    private static List<Delegation> ofExpress(
            Scope scope, String arn, @Nullable String role, boolean balancer, boolean scaling) {
        var needed = new ArrayList<Permission>();
        if (balancer && !BalancerAddresses.ranges(scope.state()).isEmpty()) {
            needed.add(
                    managed(scope, "elasticloadbalancing", "CreateLoadBalancer", "loadbalancer/app/ecs-express-*/*"));
            needed.add(managed(scope, "elasticloadbalancing", "CreateListener", "loadbalancer/app/ecs-express-*/*"));
            needed.add(managed(scope, "elasticloadbalancing", "CreateTargetGroup", "targetgroup/ecs-express-*/*"));
            needed.add(managed(scope, "ec2", "CreateSecurityGroup", "security-group/*"));
        }
        if (scaling) {
            for (String action : List.of("RegisterScalableTarget", "PutScalingPolicy")) {
                needed.add(managed(scope, "application-autoscaling", action, "scalable-target/*")
                        .with("application-autoscaling:service-namespace", "ecs"));
            }
        }
        return List.of(new Delegation(ECS, role, arn, needed));
    }

    private static Permission managed(Scope scope, String service, String action, String resource) {
        return Permission.of(service + ':' + action, scope.arn(service, resource))
                .withRequestTags(MANAGED)
                .withResourceTags(MANAGED);
    }

    /** A new container of an Express service gets the roles of the one that it replaces. */
    static List<Permission> keptRoles(Scope scope, UpdateExpressGatewayServiceRequest request) {
        Service service = find(scope, arnIn(scope, request));
        return service == null || service.spec().taskDefinition() == null || request.primaryContainer() == null
                ? List.of()
                : EcsPermissions.passRolesOf(scope, service.spec().taskDefinition());
    }

    private static String arnIn(Scope scope, SdkPojo request) {
        return EcsResource.SERVICE.named(scope, request).getFirst().resource();
    }

    private static @Nullable Service find(Scope scope, String arn) {
        String[] path = arn.split("/", -1);
        return path.length == 3
                ? ClusterState.of(scope.state()).services().get(new ServiceKey(path[1], path[2]))
                : null;
    }
}
