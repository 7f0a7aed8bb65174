package io.gantry.control.services.ecs.api;

import static io.gantry.control.services.ecs.api.EcsResource.DAEMON;
import static io.gantry.control.services.ecs.api.EcsResource.SERVICE;
import static io.gantry.control.services.ecs.api.EcsResource.TASK_SET;

import io.gantry.control.aws.RequestMembers;
import io.gantry.control.aws.api.Operation;
import io.gantry.control.services.ecs.api.cluster.Namespaces;
import io.gantry.control.services.ecs.api.daemon.DaemonDeployments;
import io.gantry.control.services.ecs.api.daemon.Daemons;
import io.gantry.control.services.ecs.api.service.ExpressServices;
import io.gantry.control.services.ecs.api.service.ServiceDeployments;
import io.gantry.control.services.ecs.api.service.Services;
import io.gantry.control.services.ecs.api.service.TaskSets;
import io.gantry.control.services.ecs.core.gate.ActionClass;
import java.util.Map;
import software.amazon.awssdk.services.ecs.model.ContinueServiceDeploymentRequest;
import software.amazon.awssdk.services.ecs.model.CreateDaemonRequest;
import software.amazon.awssdk.services.ecs.model.CreateExpressGatewayServiceRequest;
import software.amazon.awssdk.services.ecs.model.CreateServiceRequest;
import software.amazon.awssdk.services.ecs.model.CreateTaskSetRequest;
import software.amazon.awssdk.services.ecs.model.DeleteDaemonRequest;
import software.amazon.awssdk.services.ecs.model.DeleteExpressGatewayServiceRequest;
import software.amazon.awssdk.services.ecs.model.DeleteServiceRequest;
import software.amazon.awssdk.services.ecs.model.DeleteTaskSetRequest;
import software.amazon.awssdk.services.ecs.model.DescribeDaemonDeploymentsRequest;
import software.amazon.awssdk.services.ecs.model.DescribeDaemonRequest;
import software.amazon.awssdk.services.ecs.model.DescribeDaemonRevisionsRequest;
import software.amazon.awssdk.services.ecs.model.DescribeExpressGatewayServiceRequest;
import software.amazon.awssdk.services.ecs.model.DescribeServiceDeploymentsRequest;
import software.amazon.awssdk.services.ecs.model.DescribeServiceRevisionsRequest;
import software.amazon.awssdk.services.ecs.model.DescribeServicesRequest;
import software.amazon.awssdk.services.ecs.model.DescribeTaskSetsRequest;
import software.amazon.awssdk.services.ecs.model.ListDaemonDeploymentsRequest;
import software.amazon.awssdk.services.ecs.model.ListDaemonsRequest;
import software.amazon.awssdk.services.ecs.model.ListServiceDeploymentsRequest;
import software.amazon.awssdk.services.ecs.model.ListServicesByNamespaceRequest;
import software.amazon.awssdk.services.ecs.model.ListServicesRequest;
import software.amazon.awssdk.services.ecs.model.StopServiceDeploymentRequest;
import software.amazon.awssdk.services.ecs.model.UpdateDaemonRequest;
import software.amazon.awssdk.services.ecs.model.UpdateExpressGatewayServiceRequest;
import software.amazon.awssdk.services.ecs.model.UpdateServicePrimaryTaskSetRequest;
import software.amazon.awssdk.services.ecs.model.UpdateServiceRequest;
import software.amazon.awssdk.services.ecs.model.UpdateTaskSetRequest;

/**
 * Declares the operations on services, task sets and daemons. Some are unvalidated, because ECS has its own messages
 * for them.
 */
final class ServiceOperations {
    private ServiceOperations() {}

    static void declare(EcsApi api) {
        services(api);
        expressServices(api);
        deployments(api);
        taskSets(api);
        daemons(api);
    }

    private static void services(EcsApi api) {
        var services =
                api.group(log -> new Services(api.context, log), ActionClass.SERVICE_READ, ActionClass.SERVICE_MODIFY);
        var create = services.write(CreateServiceRequest.class, Services::create, SERVICE::created);
        TaskOperations.launchType(service(create.delegates(ServiceDelegations::ofCreate, ServiceDelegations::denied)))
                .unvalidated()
                .withoutEffectBecause("ECS registers the targets itself", "role");
        service(services.write(UpdateServiceRequest.class, Services::update, SERVICE::named)
                .delegates(ServiceDelegations::ofUpdate, ServiceDelegations::denied));
        services.write(DeleteServiceRequest.class, Services::delete, SERVICE::named);
        services.read(DescribeServicesRequest.class, Services::describe, SERVICE::named)
                .unvalidated();
        services.read(ListServicesRequest.class, Services::list, EcsResource::inCluster);
        api.group(log -> log, ActionClass.NAMESPACE_READ, ActionClass.SERVICE_MODIFY)
                .read(ListServicesByNamespaceRequest.class, Namespaces::services)
                .conditions((scope, request) -> Map.of(
                        "ecs:namespace", EcsConditions.namespaces(scope, RequestMembers.texts(request, "namespace"))));
    }

    private static void expressServices(EcsApi api) {
        String withBalancer = "once a worker has had a `balancer-range`";
        var express = api.group(
                log -> new ExpressServices(api.context, log), ActionClass.SERVICE_READ, ActionClass.SERVICE_MODIFY);
        express.write(CreateExpressGatewayServiceRequest.class, ExpressServices::create, SERVICE::created)
                .restricts("healthCheckPath", withBalancer)
                .delegates(ServiceDelegations::ofExpressCreate);
        express.write(UpdateExpressGatewayServiceRequest.class, ExpressServices::update, SERVICE::named)
                .alsoNeeds(ServiceDelegations::keptRoles)
                .delegates(ServiceDelegations::ofExpressUpdate)
                .restricts("healthCheckPath", withBalancer);
        express.write(DeleteExpressGatewayServiceRequest.class, ExpressServices::delete, SERVICE::named);
        express.read(DescribeExpressGatewayServiceRequest.class, ExpressServices::describe, SERVICE::named);
    }

    private static void deployments(EcsApi api) {
        var deployments =
                api.group(ServiceDeployments::new, ActionClass.SERVICE_DEPLOYMENT_READ, ActionClass.SERVICE_MODIFY);
        deployments.read(ListServiceDeploymentsRequest.class, ServiceDeployments::list, SERVICE::named);
        deployments.read(DescribeServiceDeploymentsRequest.class, ServiceDeployments::describe, SERVICE::owning);
        deployments
                .throttledAs(ActionClass.SERVICE_REVISION_READ)
                .read(DescribeServiceRevisionsRequest.class, ServiceDeployments::revisions, SERVICE::owning);
        deployments.write(StopServiceDeploymentRequest.class, ServiceDeployments::stop, SERVICE::owning);
        deployments.write(ContinueServiceDeploymentRequest.class, ServiceDeployments::decide, SERVICE::owning);
    }

    private static void taskSets(EcsApi api) {
        var sets =
                api.group(log -> new TaskSets(api.context, log), ActionClass.SERVICE_READ, ActionClass.SERVICE_MODIFY);
        TaskOperations.launchType(sets.write(CreateTaskSetRequest.class, TaskSets::create, TASK_SET::created))
                .withoutEffect("externalId")
                .rejectsInHandler("loadBalancers.loadBalancerName", "loadBalancers.advancedConfiguration");
        sets.write(UpdateTaskSetRequest.class, TaskSets::update, TASK_SET::named);
        sets.write(UpdateServicePrimaryTaskSetRequest.class, TaskSets::updatePrimary, SERVICE::named);
        sets.write(DeleteTaskSetRequest.class, TaskSets::delete, TASK_SET::named);
        sets.read(DescribeTaskSetsRequest.class, TaskSets::describe, TASK_SET::named);
    }

    private static void daemons(EcsApi api) {
        var daemons =
                api.group(log -> new Daemons(api.context, log), ActionClass.SERVICE_READ, ActionClass.SERVICE_MODIFY);
        daemon(daemons.write(CreateDaemonRequest.class, Daemons::create, DAEMON::created));
        daemon(daemons.write(UpdateDaemonRequest.class, Daemons::update, DAEMON::named));
        daemons.write(DeleteDaemonRequest.class, Daemons::delete, DAEMON::named);
        daemons.read(DescribeDaemonRequest.class, Daemons::describe, DAEMON::named);
        daemons.read(ListDaemonsRequest.class, Daemons::list, EcsResource::inCluster);
        var deployments =
                api.group(DaemonDeployments::new, ActionClass.SERVICE_DEPLOYMENT_READ, ActionClass.SERVICE_MODIFY);
        deployments.read(ListDaemonDeploymentsRequest.class, DaemonDeployments::list, DAEMON::named);
        deployments.read(DescribeDaemonDeploymentsRequest.class, DaemonDeployments::describe, DAEMON::owning);
        deployments
                .throttledAs(ActionClass.SERVICE_REVISION_READ)
                .read(DescribeDaemonRevisionsRequest.class, DaemonDeployments::revisions, DAEMON::owning);
    }

    private static void daemon(Operation<?> operation) {
        operation.rejects("deploymentConfiguration.alarms").restricts("critical", "`true`");
    }

    private static Operation<?> service(Operation<?> operation) {
        String connect = "serviceConnectConfiguration.";
        return TaskOperations.volumes(operation)
                .storesWebhooks("deploymentConfiguration.lifecycleHooks.hookTargetArn")
                .rejects("vpcLatticeConfigurations", "gatewayConnectors", "monitoring")
                .rejectsInHandler(
                        "loadBalancers.loadBalancerName",
                        connect + "services.tls",
                        connect + "accessLogConfiguration",
                        connect + "containerConfigurations")
                .withoutEffectBecause(
                        "the Service Connect proxy logs to the worker's data-plane.log", connect + "logConfiguration");
    }
}
