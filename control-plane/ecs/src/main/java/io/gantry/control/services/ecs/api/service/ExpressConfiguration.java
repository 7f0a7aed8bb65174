package io.gantry.control.services.ecs.api.service;

import io.gantry.common.model.AwsLogsOptions;
import io.gantry.control.services.ecs.api.common.Members;
import io.gantry.control.services.ecs.api.definition.FargateRules;
import java.util.List;
import java.util.Objects;
import java.util.TreeMap;
import org.jspecify.annotations.Nullable;
import software.amazon.awssdk.services.ecs.model.Compatibility;
import software.amazon.awssdk.services.ecs.model.ContainerDefinition;
import software.amazon.awssdk.services.ecs.model.CreateExpressGatewayServiceRequest;
import software.amazon.awssdk.services.ecs.model.ExpressGatewayContainer;
import software.amazon.awssdk.services.ecs.model.LogConfiguration;
import software.amazon.awssdk.services.ecs.model.LogDriver;
import software.amazon.awssdk.services.ecs.model.NetworkMode;
import software.amazon.awssdk.services.ecs.model.PortMapping;
import software.amazon.awssdk.services.ecs.model.RegisterTaskDefinitionRequest;
import software.amazon.awssdk.services.ecs.model.RepositoryCredentials;
import software.amazon.awssdk.services.ecs.model.RuntimePlatform;
import software.amazon.awssdk.services.ecs.model.TaskDefinition;
import software.amazon.awssdk.services.ecs.model.UpdateExpressGatewayServiceRequest;

/**
 * The configuration of an Express service's tasks, a short form of a task definition with one container. It can be read
 * back from any definition that an Express service may have.
 *
 * @param architecture null for any
 */
record ExpressConfiguration(
        @Nullable String executionRole,
        @Nullable String taskRole,
        String cpu,
        String memory,
        @Nullable String architecture,
        boolean awsvpc,
        ExpressGatewayContainer container) {

    /** The container's name in Amazon ECS. */
    static final String CONTAINER = "Main";

    private static final String CPU = "256";
    private static final String MEMORY = "512";
    private static final int PORT = 80;
    private static final String DEFAULT_STREAM_PREFIX = "ecs";

    static ExpressConfiguration of(CreateExpressGatewayServiceRequest request) {
        return new ExpressConfiguration(
                request.executionRoleArn(),
                request.taskRoleArn(),
                Objects.requireNonNullElse(request.cpu(), CPU),
                Objects.requireNonNullElse(request.memory(), MEMORY),
                request.cpuArchitectureAsString(),
                !Members.isEmpty(request.networkConfiguration()),
                request.primaryContainer());
    }

    /** Merges a request into this configuration; the container is replaced as a whole. */
    ExpressConfiguration with(UpdateExpressGatewayServiceRequest request) {
        return new ExpressConfiguration(
                request.executionRoleArn() == null ? executionRole : request.executionRoleArn(),
                request.taskRoleArn() == null ? taskRole : request.taskRoleArn(),
                Objects.requireNonNullElse(request.cpu(), cpu),
                Objects.requireNonNullElse(request.memory(), memory),
                request.cpuArchitecture() == null ? architecture : request.cpuArchitectureAsString(),
                awsvpc || !Members.isEmpty(request.networkConfiguration()),
                Objects.requireNonNullElse(request.primaryContainer(), container));
    }

    /** Reads a definition that {@link #suits}. */
    static ExpressConfiguration of(TaskDefinition definition) {
        ContainerDefinition main = main(definition);
        RepositoryCredentials credentials = main.repositoryCredentials();
        var container = ExpressGatewayContainer.builder()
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
            container.repositoryCredentials(c -> c.credentialsParameter(credentials.credentialsParameter()));
        }
        LogConfiguration logs = main.logConfiguration();
        if (logs != null && logs.logDriver() == LogDriver.AWSLOGS) {
            container.awsLogsConfiguration(l -> l.logGroup(logs.options().get(AwsLogsOptions.GROUP))
                    .logStreamPrefix(logs.options().get(AwsLogsOptions.STREAM_PREFIX)));
        }
        RuntimePlatform platform = definition.runtimePlatform();
        return new ExpressConfiguration(
                definition.executionRoleArn(),
                definition.taskRoleArn(),
                Objects.requireNonNullElse(definition.cpu(), CPU),
                Objects.requireNonNullElse(definition.memory(), MEMORY),
                platform == null ? null : platform.cpuArchitectureAsString(),
                definition.networkMode() == NetworkMode.AWSVPC,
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
                && FargateRules.violation(definition) == null;
    }

    /** The equivalent task definition. Without awsvpc, tasks publish the port on a free one. */
    RegisterTaskDefinitionRequest definition(String family, String region) {
        Integer port = container.containerPort();
        var main = ContainerDefinition.builder()
                .name(CONTAINER)
                .image(container.image())
                .essential(true)
                .command(container.command())
                .environment(container.environment())
                .secrets(container.secrets())
                .logConfiguration(logConfiguration(region))
                .portMappings(PortMapping.builder()
                        .containerPort(port == null ? PORT : port)
                        .build());
        if (container.repositoryCredentials() != null) {
            String parameter = container.repositoryCredentials().credentialsParameter();
            main.repositoryCredentials(c -> c.credentialsParameter(parameter));
        }
        var request = RegisterTaskDefinitionRequest.builder()
                .family(family)
                .networkMode(awsvpc ? NetworkMode.AWSVPC : NetworkMode.BRIDGE)
                .requiresCompatibilities(Compatibility.FARGATE)
                .executionRoleArn(executionRole)
                .taskRoleArn(taskRole)
                .cpu(cpu)
                .memory(memory)
                .containerDefinitions(main.build());
        if (architecture != null) {
            request.runtimePlatform(p -> p.cpuArchitecture(architecture).operatingSystemFamily("LINUX"));
        }
        return request.build();
    }

    private @Nullable LogConfiguration logConfiguration(String region) {
        var logs = container.awsLogsConfiguration();
        if (logs == null || Members.isEmpty(logs)) {
            return null;
        }
        var options = new TreeMap<String, String>();
        options.put(AwsLogsOptions.GROUP, Objects.requireNonNullElse(logs.logGroup(), ""));
        options.put(AwsLogsOptions.REGION, region);
        options.put(
                AwsLogsOptions.STREAM_PREFIX,
                Objects.requireNonNullElse(logs.logStreamPrefix(), DEFAULT_STREAM_PREFIX));
        options.put(AwsLogsOptions.CREATE_GROUP, "true");
        return LogConfiguration.builder()
                .logDriver(LogDriver.AWSLOGS)
                .options(options)
                .build();
    }
}
