package io.gantry.control.services.cloudformation.types.ecs;

import io.gantry.control.services.cloudformation.resource.Properties;
import io.gantry.control.services.cloudformation.resource.ResourceContext;
import io.gantry.control.services.cloudformation.resource.ResourceException;
import io.gantry.control.services.cloudformation.resource.ResourceHandler;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import software.amazon.awssdk.services.ecs.model.CreateDaemonRequest;
import software.amazon.awssdk.services.ecs.model.CreateDaemonResponse;
import software.amazon.awssdk.services.ecs.model.CreateExpressGatewayServiceRequest;
import software.amazon.awssdk.services.ecs.model.CreateExpressGatewayServiceResponse;
import software.amazon.awssdk.services.ecs.model.DaemonDetail;
import software.amazon.awssdk.services.ecs.model.DeleteDaemonRequest;
import software.amazon.awssdk.services.ecs.model.DeleteDaemonTaskDefinitionRequest;
import software.amazon.awssdk.services.ecs.model.DeleteExpressGatewayServiceRequest;
import software.amazon.awssdk.services.ecs.model.DescribeDaemonDeploymentsRequest;
import software.amazon.awssdk.services.ecs.model.DescribeDaemonDeploymentsResponse;
import software.amazon.awssdk.services.ecs.model.DescribeDaemonRequest;
import software.amazon.awssdk.services.ecs.model.DescribeDaemonResponse;
import software.amazon.awssdk.services.ecs.model.DescribeExpressGatewayServiceRequest;
import software.amazon.awssdk.services.ecs.model.DescribeExpressGatewayServiceResponse;
import software.amazon.awssdk.services.ecs.model.ECSExpressGatewayService;
import software.amazon.awssdk.services.ecs.model.IngressPathSummary;
import software.amazon.awssdk.services.ecs.model.RegisterDaemonTaskDefinitionRequest;
import software.amazon.awssdk.services.ecs.model.RegisterDaemonTaskDefinitionResponse;
import software.amazon.awssdk.services.ecs.model.Service;
import software.amazon.awssdk.services.ecs.model.UpdateDaemonRequest;
import software.amazon.awssdk.services.ecs.model.UpdateExpressGatewayServiceRequest;

/** The resource types of Express services and managed daemons. */
final class EcsManagedTypes {
    private static final Map<String, Object> EXPRESS_DEFAULTS = Map.of(
            "Cpu", "256",
            "Memory", "512",
            "TaskRoleArn", "",
            "HealthCheckPath", "/ping",
            "ScalingTarget", Map.of("MinTaskCount", 1, "MaxTaskCount", 1));

    private EcsManagedTypes() {}

    static List<ResourceHandler> all() {
        return List.of(expressService(), daemonTaskDefinition(), daemon());
    }

    private static ResourceHandler expressService() {
        return ResourceHandler.of("AWS::ECS::ExpressGatewayService")
                .model(CreateExpressGatewayServiceRequest::builder)
                .notReplacedBy("Tags")
                .tags("Tags")
                .attributes("ServiceArn", "Endpoint", "CreatedAt", "UpdatedAt")
                .create(context -> {
                    var created = context.call(
                            context.request(CreateExpressGatewayServiceRequest.builder()),
                            CreateExpressGatewayServiceResponse.class);
                    return context.identifiedBy("ServiceArn", created.service().serviceArn());
                })
                .configure(EcsManagedTypes::configureExpress)
                .stable(EcsDeployments::isSteady)
                .delete(
                        context -> {
                            Service service = EcsDeployments.describe(context);
                            if (service != null && "ACTIVE".equals(service.status())) {
                                context.call(DeleteExpressGatewayServiceRequest.builder()
                                        .serviceArn(context.id()));
                            }
                        },
                        "ClusterNotFoundException")
                .deleted(EcsDeployments::isInactive)
                .build();
    }

    private static void configureExpress(ResourceContext context) {
        Properties changes = context.changes(EXPRESS_DEFAULTS).without("Tags");
        if (context.isUpdate() && !changes.equals(Properties.EMPTY)) {
            context.call(
                    changes.into(UpdateExpressGatewayServiceRequest.builder()).serviceArn(context.id()));
        }
        EcsTypes.updateTags(context, context.id());
        ECSExpressGatewayService express = context.call(
                        DescribeExpressGatewayServiceRequest.builder().serviceArn(context.id()),
                        DescribeExpressGatewayServiceResponse.class)
                .service();
        context.setAttribute("CreatedAt", express.createdAt().toString());
        context.setAttribute("UpdatedAt", express.updatedAt().toString());
        context.setAttribute(
                "Endpoint",
                express.activeConfigurations().stream()
                        .flatMap(configuration -> configuration.ingressPaths().stream())
                        .map(IngressPathSummary::endpoint)
                        .findFirst()
                        .orElse(""));
        EcsDeployments.watch(context, Objects.requireNonNull(EcsDeployments.describe(context)));
    }

    private static ResourceHandler daemonTaskDefinition() {
        return ResourceHandler.of("AWS::ECS::DaemonTaskDefinition")
                .model(RegisterDaemonTaskDefinitionRequest::builder)
                .tags("Tags")
                .replacedByAllBut("Tags")
                .create(context -> {
                    var request = RegisterDaemonTaskDefinitionRequest.builder()
                            .family(context.generatedName(EcsTypes.MAX_NAME_LENGTH));
                    return context.identifiedBy(
                            "DaemonTaskDefinitionArn",
                            context.call(context.request(request), RegisterDaemonTaskDefinitionResponse.class)
                                    .daemonTaskDefinitionArn());
                })
                .configure(context -> EcsTypes.updateTags(context, context.id()))
                .delete(
                        context -> context.call(
                                DeleteDaemonTaskDefinitionRequest.builder().daemonTaskDefinition(context.id())),
                        "ClientException")
                .build();
    }

    private static ResourceHandler daemon() {
        return ResourceHandler.of("AWS::ECS::Daemon")
                .model(CreateDaemonRequest::builder)
                .tags("Tags")
                .create(context -> {
                    var request =
                            CreateDaemonRequest.builder().daemonName(context.generatedName(EcsTypes.MAX_NAME_LENGTH));
                    return context.identifiedBy(
                            "DaemonArn",
                            context.call(context.request(request), CreateDaemonResponse.class)
                                    .daemonArn());
                })
                .configure(EcsManagedTypes::configureDaemon)
                .stable(EcsManagedTypes::isDeployed)
                .delete(
                        context -> context.callIgnoring(
                                DeleteDaemonRequest.builder().daemonArn(context.id()), "DaemonNotActiveException"),
                        "DaemonNotFoundException",
                        "ClusterNotFoundException")
                .deleted(context -> !context.callIgnoring(
                        DescribeDaemonRequest.builder().daemonArn(context.id()), "DaemonNotFoundException"))
                .build();
    }

    private static void configureDaemon(ResourceContext context) {
        if (context.isUpdate()
                && context.changed(
                        "DaemonTaskDefinitionArn",
                        "CapacityProviderArns",
                        "DeploymentConfiguration",
                        "EnableECSManagedTags",
                        "EnableExecuteCommand",
                        "PropagateTags",
                        "Critical")) {
            context.call(context.request(UpdateDaemonRequest.builder()).daemonArn(context.id()));
        }
        EcsTypes.updateTags(context, context.id());
        DaemonDetail daemon = context.call(
                        DescribeDaemonRequest.builder().daemonArn(context.id()), DescribeDaemonResponse.class)
                .daemon();
        context.setAttribute("DeploymentArn", daemon.deploymentArn());
        context.setAttribute("DaemonStatus", daemon.statusAsString());
        context.setAttribute("CreatedAt", daemon.createdAt().toString());
        context.setAttribute("UpdatedAt", daemon.updatedAt().toString());
    }

    private static boolean isDeployed(ResourceContext context) {
        var request =
                DescribeDaemonDeploymentsRequest.builder().daemonDeploymentArns(context.attribute("DeploymentArn"));
        return context.call(request, DescribeDaemonDeploymentsResponse.class).daemonDeployments().stream()
                .allMatch(deployment -> switch (deployment.statusAsString()) {
                    case "SUCCESSFUL" -> true;
                    case "PENDING", "IN_PROGRESS" ->
                        context.until(
                                false,
                                () -> Objects.requireNonNullElse(
                                        deployment.statusReason(),
                                        "Waiting for the daemon to run on each container instance."));
                    default ->
                        throw new ResourceException(Objects.requireNonNullElse(
                                deployment.statusReason(), "The deployment of the daemon failed."));
                });
    }
}
