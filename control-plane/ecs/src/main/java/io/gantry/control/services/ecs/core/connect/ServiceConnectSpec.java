package io.gantry.control.services.ecs.core.connect;

import io.gantry.common.traffic.ServiceConnectNamespace.Alias;
import io.gantry.common.traffic.ServiceConnectNamespace.AppProtocol;
import io.gantry.common.traffic.ServiceConnectNamespace.Settings;
import io.gantry.control.services.ecs.core.connect.ServiceConnectMember.Port;
import io.gantry.control.services.ecs.core.state.ServiceVolumes;
import java.util.List;
import java.util.Objects;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;
import software.amazon.awssdk.services.ecs.model.Deployment;
import software.amazon.awssdk.services.ecs.model.PortMapping;
import software.amazon.awssdk.services.ecs.model.Service;
import software.amazon.awssdk.services.ecs.model.ServiceConnectClientAlias;
import software.amazon.awssdk.services.ecs.model.ServiceConnectConfiguration;
import software.amazon.awssdk.services.ecs.model.ServiceConnectService;
import software.amazon.awssdk.services.ecs.model.ServiceConnectTestTrafficHeaderRules;
import software.amazon.awssdk.services.ecs.model.TaskDefinition;
import software.amazon.awssdk.services.ecs.model.TimeoutConfiguration;

/**
 * The Service Connect configuration of a service, with default names filled in. AWS's model has it only in deployments,
 * so a service's stored spec holds it as its one deployment.
 *
 * @param namespaceId the Cloud Map namespace; empty if Service Connect is disabled
 */
public record ServiceConnectSpec(String namespaceId, ServiceConnectConfiguration configuration) {
    static final int DEFAULT_REQUEST_SECONDS = 15;
    private static final int DEFAULT_HTTP_IDLE_SECONDS = 300;
    private static final int DEFAULT_TCP_IDLE_SECONDS = 3_600;
    private static final String DEFAULT_TEST_HEADER = "x-amzn-ecs-blue-green-test";

    /** Null if the service was never given a configuration. */
    public static @Nullable ServiceConnectSpec of(Service spec) {
        return spec.deployments().stream()
                .filter(each -> each.serviceConnectConfiguration() != null)
                .map(each -> new ServiceConnectSpec(each.id(), each.serviceConnectConfiguration()))
                .findFirst()
                .orElse(null);
    }

    /** Null unless the service uses Service Connect. */
    public static @Nullable ServiceConnectSpec enabled(Service spec) {
        ServiceConnectSpec stored = of(spec);
        return stored == null || stored.namespaceId().isEmpty() ? null : stored;
    }

    /** Whether a service has endpoints. */
    public static boolean serves(Service spec) {
        ServiceConnectSpec stored = enabled(spec);
        return stored != null && !stored.configuration().services().isEmpty();
    }

    public Service storedIn(Service spec) {
        Service connected = spec.toBuilder()
                .deployments(Deployment.builder()
                        .id(namespaceId)
                        .serviceConnectConfiguration(configuration)
                        .build())
                .build();
        return ServiceVolumes.storedIn(connected, ServiceVolumes.of(spec));
    }

    public static Stream<PortMapping> mappings(TaskDefinition definition) {
        return definition.containerDefinitions().stream().flatMap(each -> each.portMappings().stream());
    }

    /** The configured ports that a task definition has. */
    public List<Port> ports(TaskDefinition definition) {
        return configuration.services().stream()
                .flatMap(service -> mappings(definition)
                        .filter(mapping -> service.portName().equals(mapping.name()))
                        .limit(1)
                        .map(mapping -> port(service, mapping)))
                .toList();
    }

    private static Port port(ServiceConnectService service, PortMapping mapping) {
        ServiceConnectClientAlias alias = service.clientAliases().isEmpty()
                ? null
                : service.clientAliases().getFirst();
        Integer override = service.ingressPortOverride();
        return new Port(
                alias == null ? null : new Alias(alias.dnsName(), alias.port()),
                settings(
                        service,
                        mapping,
                        alias == null || alias.testTrafficRules() == null
                                ? null
                                : alias.testTrafficRules().header()),
                mapping.containerPort(),
                override == null || override == 0 ? mapping.containerPort() : override);
    }

    private static Settings settings(
            ServiceConnectService service, PortMapping mapping, @Nullable ServiceConnectTestTrafficHeaderRules test) {
        String given = mapping.appProtocolAsString();
        AppProtocol protocol = Stream.of(AppProtocol.values())
                .filter(each -> each.name().equalsIgnoreCase(given))
                .findFirst()
                .orElse(AppProtocol.TCP);
        boolean tcp = protocol == AppProtocol.TCP;
        TimeoutConfiguration timeout = Objects.requireNonNullElseGet(
                service.timeout(), () -> TimeoutConfiguration.builder().build());
        return new Settings(
                service.discoveryName(),
                protocol,
                Objects.requireNonNullElse(
                        timeout.idleTimeoutSeconds(), tcp ? DEFAULT_TCP_IDLE_SECONDS : DEFAULT_HTTP_IDLE_SECONDS),
                Objects.requireNonNullElse(timeout.perRequestTimeoutSeconds(), tcp ? 0 : DEFAULT_REQUEST_SECONDS),
                test == null ? DEFAULT_TEST_HEADER : test.name(),
                test == null || test.value() == null ? null : test.value().exact());
    }
}
