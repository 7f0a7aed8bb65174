package io.gantry.control.services.ecs.api.service;

import io.gantry.control.services.ecs.api.common.EcsArns;
import io.gantry.control.services.ecs.api.common.Views;
import io.gantry.control.services.ecs.core.state.ClusterState;
import io.gantry.control.services.ecs.core.state.Deployment;
import io.gantry.control.services.ecs.core.state.ExpressIngress;
import io.gantry.control.services.ecs.core.state.ExpressScaling;
import io.gantry.control.services.ecs.core.state.Service;
import io.gantry.control.services.ecs.core.state.ServiceDeployment;
import io.gantry.control.services.ecs.core.state.TaskDefinitionRow;
import java.time.Instant;
import org.jspecify.annotations.Nullable;
import software.amazon.awssdk.services.ecs.model.ECSExpressGatewayService;
import software.amazon.awssdk.services.ecs.model.ExpressGatewayScalingTarget;
import software.amazon.awssdk.services.ecs.model.ExpressGatewayServiceConfiguration;
import software.amazon.awssdk.services.ecs.model.ExpressGatewayServiceStatus;
import software.amazon.awssdk.services.ecs.model.NetworkConfiguration;
import software.amazon.awssdk.services.ecs.model.ResourceManagementType;
import software.amazon.awssdk.services.ecs.model.UpdatedExpressGatewayService;

/** Express services as ECS describes them. */
final class ExpressView {
    private final ClusterState state;
    private final EcsArns names;

    ExpressView(ClusterState state) {
        this.state = state;
        this.names = EcsArns.of(state);
    }

    static boolean isExpress(Service service) {
        return service.spec().resourceManagementType() == ResourceManagementType.ECS;
    }

    ECSExpressGatewayService of(Service service, boolean tagged) {
        ServiceDeployment.Key ongoing = service.ongoing();
        var builder = ECSExpressGatewayService.builder()
                .cluster(names.cluster(service.key().cluster()))
                .serviceName(service.key().name())
                .serviceArn(names.service(service.key()))
                .infrastructureRoleArn(service.spec().roleArn())
                .status(status(service))
                .currentDeployment(ongoing == null ? null : names.serviceDeployment(ongoing))
                .activeConfigurations(service.deployments().stream()
                        .map(each -> configuration(service, each))
                        .toList())
                .createdAt(Views.time(service.createdAtMillis()))
                .updatedAt(updatedAt(service));
        if (tagged) {
            builder.tags(service.tags());
        }
        return builder.build();
    }

    UpdatedExpressGatewayService updated(Service service) {
        return UpdatedExpressGatewayService.builder()
                .cluster(names.cluster(service.key().cluster()))
                .serviceName(service.key().name())
                .serviceArn(names.service(service.key()))
                .status(status(service))
                .targetConfiguration(
                        service.deployments().isEmpty()
                                ? null
                                : configuration(service, service.deployments().getFirst()))
                .createdAt(Views.time(service.createdAtMillis()))
                .updatedAt(updatedAt(service))
                .build();
    }

    private static ExpressGatewayServiceStatus status(Service service) {
        return ExpressGatewayServiceStatus.builder()
                .statusCode(service.status().name())
                .build();
    }

    private static @Nullable Instant updatedAt(Service service) {
        return Views.time(service.deployments().stream()
                .mapToLong(Deployment::updatedAtMillis)
                .max()
                .orElse(service.createdAtMillis()));
    }

    private ExpressGatewayScalingTarget scalingTarget(Service service) {
        var row = ExpressScaling.find(state.state(), service.key());
        return row != null
                ? ExpressScaling.withDefaults(row.model())
                : ExpressGatewayScalingTarget.builder()
                        .minTaskCount(service.desiredCount())
                        .maxTaskCount(service.desiredCount())
                        .build();
    }

    private ExpressGatewayServiceConfiguration configuration(Service service, Deployment deployment) {
        var ingress = new ExpressIngress(state.state(), service.key());
        NetworkConfiguration network =
                new ServiceView(state).spec(service, deployment).networkConfiguration();
        var group = ingress.group(network != null);
        var builder = ExpressGatewayServiceConfiguration.builder()
                .serviceRevisionArn(names.serviceRevision(service.key(), deployment.number()))
                .taskDefinitionArn(names.taskDefinition(deployment.taskDefinition()))
                .scalingTarget(scalingTarget(service))
                .networkConfiguration(ExpressNetwork.describe(network, ingress.taskSecurityGroup()))
                .healthCheckPath(group == null ? null : group.model().group().healthCheckPath())
                .ingressPaths(ExpressBalancer.paths(ingress))
                .createdAt(Views.time(deployment.createdAtMillis()));
        TaskDefinitionRow row = state.taskDefinitions().get(deployment.taskDefinition());
        if (row != null) {
            var form = ExpressConfiguration.of(row.definition());
            builder.executionRoleArn(form.executionRole())
                    .taskRoleArn(form.taskRole())
                    .cpu(form.cpu())
                    .memory(form.memory())
                    .cpuArchitecture(form.architecture())
                    .primaryContainer(form.container());
        }
        return builder.build();
    }
}
