package io.gantry.control.services.ecs.api.service;

import io.gantry.control.services.ecs.api.definition.FargateRules;
import java.util.List;
import java.util.Objects;
import org.jspecify.annotations.Nullable;
import software.amazon.awssdk.services.ecs.model.Compatibility;
import software.amazon.awssdk.services.ecs.model.ContainerDefinition;
import software.amazon.awssdk.services.ecs.model.CreateExpressGatewayServiceRequest;
import software.amazon.awssdk.services.ecs.model.ExpressGatewayContainer;
import software.amazon.awssdk.services.ecs.model.NetworkMode;
import software.amazon.awssdk.services.ecs.model.PortMapping;
import software.amazon.awssdk.services.ecs.model.RegisterTaskDefinitionRequest;
import software.amazon.awssdk.services.ecs.model.RepositoryCredentials;
import software.amazon.awssdk.services.ecs.model.RuntimePlatform;
import software.amazon.awssdk.services.ecs.model.TaskDefinition;
import software.amazon.awssdk.services.ecs.model.UpdateExpressGatewayServiceRequest;

/**
 * What the tasks of an Express service are: a form with few fields for a task definition of one
 * container. It can be read back from any definition that an Express service may have.
 *
 * @param architecture null for any
 */
record ExpressConfiguration(
        @Nullable String executionRole,
        @Nullable String taskRole,
        String cpu,
        String memory,
        @Nullable String architecture,
        ExpressGatewayContainer container) {

    /** What Amazon ECS calls the container. */
    static final String CONTAINER = "Main";

    private static final String CPU = "256";
    private static final String MEMORY = "512";
    private static final int PORT = 80;

    static ExpressConfiguration of(CreateExpressGatewayServiceRequest request) {
        return new ExpressConfiguration(
                request.executionRoleArn(),
                request.taskRoleArn(),
                Objects.requireNonNullElse(request.cpu(), CPU),
                Objects.requireNonNullElse(request.memory(), MEMORY),
                request.cpuArchitectureAsString(),
                request.primaryContainer());
    }

    /** What is there, but for what the request has; a container is replaced as a whole. */
    ExpressConfiguration with(UpdateExpressGatewayServiceRequest request) {
        return new ExpressConfiguration(
                request.executionRoleArn() == null ? executionRole : request.executionRoleArn(),
                request.taskRoleArn() == null ? taskRole : request.taskRoleArn(),
                Objects.requireNonNullElse(request.cpu(), cpu),
                Objects.requireNonNullElse(request.memory(), memory),
                request.cpuArchitecture() == null
                        ? architecture
                        : request.cpuArchitectureAsString(),
                Objects.requireNonNullElse(request.primaryContainer(), container));
    }

    /** Reads a definition that {@link #suits}. */
    static ExpressConfiguration of(TaskDefinition definition) {
        ContainerDefinition main = main(definition);
        RepositoryCredentials credentials = main.repositoryCredentials();
        var container =
                ExpressGatewayContainer.builder()
                        .image(main.image())
                        .containerPort(
                                main.portMappings().isEmpty()
                                        ? null
                                        : main.portMappings().getFirst().containerPort());
        if (!main.command().isEmpty()) {
            container.command(main.command());
        }
        if (!main.environment().isEmpty()) {
            container.environment(main.environment());
        }
        if (!main.secrets().isEmpty()) {
            container.secrets(main.secrets());
        }
        if (credentials != null) {
            container.repositoryCredentials(
                    c -> c.credentialsParameter(credentials.credentialsParameter()));
        }
        RuntimePlatform platform = definition.runtimePlatform();
        return new ExpressConfiguration(
                definition.executionRoleArn(),
                definition.taskRoleArn(),
                Objects.requireNonNullElse(definition.cpu(), CPU),
                Objects.requireNonNullElse(definition.memory(), MEMORY),
                platform == null ? null : platform.cpuArchitectureAsString(),
                container.build());
    }

    private static ContainerDefinition main(TaskDefinition definition) {
        List<ContainerDefinition> all = definition.containerDefinitions();
        return all.stream()
                .filter(each -> each.name().equals(CONTAINER))
                .findFirst()
                .orElse(all.getFirst());
    }

    /** Whether an Express service may run tasks of a definition that it has not made itself. */
    static boolean suits(TaskDefinition definition) {
        ContainerDefinition main = main(definition);
        return main.name().equals(CONTAINER)
                && main.portMappings().size() == 1
                && !"udp".equals(main.portMappings().getFirst().protocolAsString())
                && FargateRules.complaint(definition) == null;
    }

    /** The definition that says the same. Its tasks publish the port on any free one. */
    RegisterTaskDefinitionRequest definition(String family) {
        Integer port = container.containerPort();
        var main =
                ContainerDefinition.builder()
                        .name(CONTAINER)
                        .image(container.image())
                        .essential(true)
                        .command(container.command())
                        .environment(container.environment())
                        .secrets(container.secrets())
                        .portMappings(
                                PortMapping.builder()
                                        .containerPort(port == null ? PORT : port)
                                        .build());
        if (container.repositoryCredentials() != null) {
            String parameter = container.repositoryCredentials().credentialsParameter();
            main.repositoryCredentials(c -> c.credentialsParameter(parameter));
        }
        var request =
                RegisterTaskDefinitionRequest.builder()
                        .family(family)
                        .networkMode(NetworkMode.BRIDGE)
                        .requiresCompatibilities(Compatibility.FARGATE)
                        .executionRoleArn(executionRole)
                        .taskRoleArn(taskRole)
                        .cpu(cpu)
                        .memory(memory)
                        .containerDefinitions(main.build());
        if (architecture != null) {
            request.runtimePlatform(
                    p -> p.cpuArchitecture(architecture).operatingSystemFamily("LINUX"));
        }
        return request.build();
    }
}
