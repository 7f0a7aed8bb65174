package io.gantry.control.services.ecs.api.service;

import io.gantry.control.services.ecs.api.common.ApiErrors;
import io.gantry.control.services.ecs.api.common.Members;
import io.gantry.control.services.ecs.core.state.ClusterState;
import io.gantry.control.services.servicediscovery.core.CloudMapServices;
import java.util.List;
import org.jspecify.annotations.Nullable;
import software.amazon.awssdk.services.ecs.model.ContainerDefinition;
import software.amazon.awssdk.services.ecs.model.NetworkMode;
import software.amazon.awssdk.services.ecs.model.ServiceRegistry;
import software.amazon.awssdk.services.ecs.model.TaskDefinition;
import software.amazon.awssdk.services.servicediscovery.model.DnsConfig;
import software.amazon.awssdk.services.servicediscovery.model.DnsRecord;

/** Validates the service registries of services and task sets. */
final class RegistryRules {
    private static final int MAX_PORT = 65_535;

    private RegistryRules() {}

    /** The stored form: null for none. */
    static @Nullable List<ServiceRegistry> stored(List<ServiceRegistry> given) {
        return given.isEmpty() ? null : given;
    }

    static void validate(ClusterState state, List<ServiceRegistry> registries, TaskDefinition definition) {
        if (registries.size() > 1) {
            throw ApiErrors.invalid("service registries can have at most 1 items.");
        }
        for (ServiceRegistry registry : registries) {
            if (Members.isEmpty(registry.registryArn())) {
                throw ApiErrors.invalid("serviceRegistries.registryArn can not be blank.");
            }
            var service = CloudMapServices.find(state.state(), registry.registryArn());
            if (service == null) {
                throw invalid(registry, "The Cloud Map service does not exist.");
            }
            DnsConfig dns = service.model().service().dnsConfig();
            List<String> types = dns == null
                    ? List.of()
                    : dns.dnsRecords().stream().map(DnsRecord::typeAsString).toList();
            if (dns != null && !types.contains("A") && !types.contains("SRV")) {
                throw invalid(registry, "The Cloud Map service must have A or SRV records.");
            }
            if (definition.networkMode() == NetworkMode.AWSVPC) {
                validateAwsvpc(registry, types);
            } else {
                validateHostPorts(registry, types, definition.networkMode());
            }
            validateContainer(registry, definition);
        }
    }

    private static void validateAwsvpc(ServiceRegistry registry, List<String> types) {
        boolean hasPort = registry.port() != null;
        boolean hasContainerPort = registry.containerPort() != null;
        if (!types.isEmpty() && !types.contains("SRV") && (hasPort || hasContainerPort)) {
            throw invalid(
                    registry,
                    "The values specified for serviceRegistries do not require a value for '%s'. Remove the value and retry."
                            .formatted(hasPort ? "port" : "containerPort"));
        }
        if ((hasPort && hasContainerPort)
                || (hasContainerPort && registry.containerName() == null)
                || (types.contains("SRV") && !hasPort && !hasContainerPort)) {
            throw invalid(
                    registry,
                    "Specify a value for either 'port' or the 'containerName' and 'containerPort' combination, but not both.");
        }
        if (hasPort && (registry.port() < 1 || registry.port() > MAX_PORT)) {
            throw invalid(registry, "The value for 'port' must be between 1 and 65535.");
        }
    }

    private static void validateHostPorts(ServiceRegistry registry, List<String> types, @Nullable NetworkMode mode) {
        if (mode == NetworkMode.NONE) {
            throw invalid(registry, "Service discovery is not supported when specifying 'none' for networkMode.");
        }
        if (registry.containerName() == null || registry.containerPort() == null || registry.port() != null) {
            throw invalid(
                    registry,
                    "When specifying 'host' or 'bridge' for networkMode, values for 'containerName' and 'containerPort' must be specified from the task definition, and none for 'port'.");
        }
        if (types.stream().anyMatch(type -> !type.equals("SRV"))) {
            throw invalid(
                    registry,
                    "When specifying 'host' or 'bridge' for networkMode, the Cloud Map service can have only SRV records.");
        }
    }

    private static void validateContainer(ServiceRegistry registry, TaskDefinition definition) {
        String name = registry.containerName();
        if (name == null) {
            return;
        }
        ContainerDefinition container = definition.containerDefinitions().stream()
                .filter(each -> name.equals(each.name()))
                .findFirst()
                .orElseThrow(() -> invalid(
                        registry,
                        "The container %s is not valid. The value for 'containerName' must already be specified in the task definition."
                                .formatted(name)));
        Integer port = registry.containerPort();
        if (port != null && container.portMappings().stream().noneMatch(each -> port.equals(each.containerPort()))) {
            throw invalid(registry, "The container %s did not have a container port %d defined.".formatted(name, port));
        }
    }

    private static RuntimeException invalid(ServiceRegistry registry, String message) {
        return ApiErrors.invalid(message + " Registry: " + registry.registryArn());
    }
}
