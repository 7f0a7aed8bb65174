package io.gantry.control.services.ecs.api.service;

import io.gantry.control.services.ecs.api.cluster.Namespaces;
import io.gantry.control.services.ecs.api.common.ApiErrors;
import io.gantry.control.services.ecs.api.common.Members;
import io.gantry.control.services.ecs.core.connect.BridgeTasks;
import io.gantry.control.services.ecs.core.connect.ServiceConnectSpec;
import io.gantry.control.services.ecs.core.state.Cluster;
import io.gantry.control.services.ecs.core.state.ClusterState;
import java.util.HashSet;
import java.util.List;
import java.util.Objects;
import java.util.Set;
import java.util.regex.Pattern;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;
import software.amazon.awssdk.services.ecs.model.NetworkMode;
import software.amazon.awssdk.services.ecs.model.PortMapping;
import software.amazon.awssdk.services.ecs.model.Service;
import software.amazon.awssdk.services.ecs.model.ServiceConnectClientAlias;
import software.amazon.awssdk.services.ecs.model.ServiceConnectConfiguration;
import software.amazon.awssdk.services.ecs.model.ServiceConnectService;
import software.amazon.awssdk.services.ecs.model.ServiceConnectTestTrafficRules;
import software.amazon.awssdk.services.ecs.model.TaskDefinition;
import software.amazon.awssdk.services.ecs.model.TransportProtocol;

/** Validates the Service Connect configuration of a service and fills in its default names. */
final class ServiceConnectRules {
    private static final String PATH = "serviceConnectConfiguration.";
    private static final int MAX_SERVICES = 100;
    private static final Set<String> OF_CONFIGURATION = Set.of("enabled", "namespace", "services", "logConfiguration");
    private static final Set<String> OF_SERVICE =
            Set.of("portName", "discoveryName", "clientAliases", "ingressPortOverride", "timeout");
    private static final Pattern DISCOVERY_NAME = Pattern.compile("[a-z0-9_][a-z0-9_-]{0,63}");

    /** A default name has the namespace's name in it, which may have capitals. */
    private static final Pattern DNS_NAME = Pattern.compile("[A-Za-z0-9_][A-Za-z0-9_.-]{0,126}");

    private static final Pattern HEADER_NAME = Pattern.compile("[-!#$%&'*+.^_`|~0-9A-Za-z]{1,255}");
    private static final Pattern HEADER_VALUE = Pattern.compile("[ -~]{1,1024}");

    private ServiceConnectRules() {}

    /** The spec with a request's configuration; without one, it keeps its own. */
    static Service configured(
            ClusterState state, Cluster cluster, Service spec, @Nullable ServiceConnectConfiguration given) {
        if (given == null) {
            return spec;
        }
        ApiErrors.checkModel(given, ApiErrors::invalid);
        if (!given.enabled()) {
            if (ServiceConnectSpec.of(spec) == null) {
                return spec;
            }
            var disabled = ServiceConnectConfiguration.builder().enabled(false).build();
            return new ServiceConnectSpec("", disabled).storedIn(spec);
        }
        Members.rejectAllBut(OF_CONFIGURATION, given, PATH, ApiErrors::invalid);
        if (given.services().size() > MAX_SERVICES) {
            throw ApiErrors.invalid(PATH + "services can have at most " + MAX_SERVICES + " items.");
        }
        String reference = Members.isEmpty(given.namespace()) ? defaultNamespace(cluster) : given.namespace();
        var namespace = Namespaces.existing(state, reference);
        var completed = given.toBuilder().namespace(reference);
        if (given.hasServices()) {
            completed.services(given.services().stream()
                    .map(each -> completed(each, namespace.name()))
                    .toList());
        }
        return new ServiceConnectSpec(namespace.id(), completed.build()).storedIn(spec);
    }

    private static String defaultNamespace(Cluster cluster) {
        var defaults = cluster.spec().serviceConnectDefaults();
        if (defaults == null) {
            throw ApiErrors.invalid(
                    "Namespace is missing. Specify " + PATH + "namespace, or the cluster's serviceConnectDefaults.");
        }
        return defaults.namespace();
    }

    private static ServiceConnectService completed(ServiceConnectService service, String namespace) {
        Members.rejectAllBut(OF_SERVICE, service, PATH + "services.", ApiErrors::invalid);
        String name = Members.isEmpty(service.discoveryName()) ? service.portName() : service.discoveryName();
        require(
                DISCOVERY_NAME,
                name,
                "discoveryName",
                "up to 64 lowercase letters, numbers, underscores and hyphens, and can't start with a hyphen");
        if (service.clientAliases().size() > 1) {
            throw ApiErrors.invalid(PATH + "services.clientAliases can have at most 1 item.");
        }
        return service.toBuilder()
                .discoveryName(name)
                .clientAliases(service.clientAliases().stream()
                        .map(alias -> completed(alias, name + '.' + namespace))
                        .toList())
                .build();
    }

    private static ServiceConnectClientAlias completed(ServiceConnectClientAlias alias, String defaultName) {
        String name = Members.isEmpty(alias.dnsName()) ? defaultName : alias.dnsName();
        require(
                DNS_NAME,
                name,
                "dnsName",
                "up to 127 letters, numbers, underscores, hyphens and periods, and can't start with a hyphen or period");
        if (alias.port() == 0) {
            throw ApiErrors.invalid("The port of client alias " + name + " must be between 1 and 65535.");
        }
        ServiceConnectTestTrafficRules test = alias.testTrafficRules();
        if (test != null) {
            require(
                    HEADER_NAME,
                    test.header().name(),
                    "test traffic header",
                    "up to 255 characters of an HTTP header name");
            if (test.header().value() != null) {
                require(
                        HEADER_VALUE,
                        test.header().value().exact(),
                        "test traffic header value",
                        "1 to 1024 printable ASCII characters");
            }
        }
        return alias.toBuilder().dnsName(name).build();
    }

    private static void require(Pattern pattern, String value, String member, String rule) {
        if (!pattern.matcher(value).matches()) {
            throw ApiErrors.invalid("The %s '%s' is invalid. It can have %s.".formatted(member, value, rule));
        }
    }

    /** Validates a spec's configuration against the task definition that it is to run with. */
    static void validate(Service spec, TaskDefinition definition) {
        ServiceConnectSpec connect = ServiceConnectSpec.enabled(spec);
        if (connect == null) {
            return;
        }
        boolean bridge = BridgeTasks.isBridge(definition);
        if (!bridge && definition.networkMode() != NetworkMode.AWSVPC) {
            throw ApiErrors.invalid("Service Connect supports only the network modes awsvpc and bridge.");
        }
        List<ServiceConnectService> services = connect.configuration().services();
        services.forEach(service -> validate(service, definition));
        requireUnique("portName", services.stream().map(ServiceConnectService::portName));
        requireUnique("discoveryName", services.stream().map(ServiceConnectService::discoveryName));
        var ports = connect.ports(definition);
        requireUnique("client alias", ports.stream().flatMap(port -> Stream.ofNullable(port.alias())));
        requireUnique(
                "ingressPortOverride or containerPort",
                Stream.concat(
                        ServiceConnectSpec.mappings(definition)
                                .flatMap(each -> Stream.ofNullable(each.containerPort()))
                                .distinct(),
                        ports.stream()
                                .filter(port -> port.ingressPort() != port.containerPort())
                                .map(port -> port.ingressPort())));
    }

    private static void validate(ServiceConnectService service, TaskDefinition definition) {
        String name = service.portName();
        PortMapping mapping = ServiceConnectSpec.mappings(definition)
                .filter(each -> name.equals(each.name()))
                .findFirst()
                .orElseThrow(() -> ApiErrors.invalid(
                        "portName(%s) does not refer to any named PortMapping in the container definitions."
                                .formatted(name)));
        if (mapping.containerPort() == null || mapping.protocol() == TransportProtocol.UDP) {
            throw ApiErrors.invalid("portName(%s) must refer to a single TCP containerPort.".formatted(name));
        }
        if (mapping.appProtocol() != null) {
            return;
        }
        // Terraform sends 0 for a timeout that is left out.
        if (service.timeout() != null
                && Objects.requireNonNullElse(service.timeout().perRequestTimeoutSeconds(), 0) > 0) {
            throw ApiErrors.invalid(
                    "Per request timeout can't be set for tcp application, as portName(%s) is. Set its appProtocol."
                            .formatted(name));
        }
        if (service.clientAliases().stream().anyMatch(alias -> alias.testTrafficRules() != null)) {
            throw ApiErrors.invalid(
                    "testTrafficRules need an appProtocol, which portName(%s) does not have.".formatted(name));
        }
    }

    private static void requireUnique(String member, Stream<?> values) {
        var seen = new HashSet<Object>();
        values.forEach(value -> {
            if (!seen.add(value)) {
                throw ApiErrors.invalid("The %s %s is used more than once.".formatted(member, value));
            }
        });
    }
}
