package io.gantry.worker.docker;

import com.github.dockerjava.api.model.ExposedPort;
import com.github.dockerjava.api.model.InternetProtocol;
import com.github.dockerjava.api.model.Ports;
import io.gantry.common.acs.AcsContainer;
import io.gantry.common.acs.AcsContainer.PortMapping;
import io.gantry.common.acs.AcsTask;
import io.gantry.common.model.HostPort;
import io.gantry.worker.core.PortRange;
import io.gantry.worker.docker.connection.EngineException;
import java.util.ArrayList;
import java.util.List;
import java.util.Objects;
import java.util.stream.Collectors;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/**
 * The planned mappings of a container's ports to this machine's.
 *
 * @param exposed every mapped port of the container
 * @param bindings to ports of the machine
 * @param ranges as in {@code 8000-8010/tcp}, those that were mapped as a whole
 */
record PortPlan(List<ExposedPort> exposed, Ports bindings, List<String> ranges) {
    PortPlan {
        exposed = List.copyOf(exposed);
        ranges = List.copyOf(ranges);
    }

    /** For a container in network mode awsvpc, which listens on the task's own address. */
    static PortPlan none() {
        return new PortPlan(List.of(), new Ports(), List.of());
    }

    /** For emulated awsvpc: publishes the task's ports unchanged on its public address. */
    static PortPlan onAddress(AcsTask task, String address) {
        List<ExposedPort> exposed = task.containers().stream()
                .flatMap(container -> container.portMappings().stream())
                .flatMap(PortPlan::ports)
                .distinct()
                .toList();
        Ports bindings = new Ports();
        exposed.forEach(port -> bindings.bind(port, Ports.Binding.bindIpAndPort(address, port.getPort())));
        return new PortPlan(exposed, bindings, List.of());
    }

    private static Stream<ExposedPort> ports(PortMapping mapping) {
        String text = mapping.containerPortRange();
        if (text == null) {
            return Stream.of(new ExposedPort(orZero(mapping.containerPort()), protocol(mapping)));
        }
        PortRange range = PortRange.parse(text);
        return IntStream.range(0, range.size())
                .mapToObj(offset -> new ExposedPort(range.first() + offset, protocol(mapping)));
    }

    /**
     * Plans the mappings of {@code container}, on all addresses of both families as Amazon's agent does. Whether the
     * ports of a range are still free when the container begins only the container engine can say.
     *
     * @param address null for all
     * @throws EngineException if there are not enough consecutive free ports for a range
     */
    static PortPlan of(AcsContainer container, HostPorts hostPorts, @Nullable String address) {
        List<ExposedPort> exposed = new ArrayList<>();
        List<String> ranges = new ArrayList<>();
        Ports bindings = new Ports();
        for (PortMapping mapping : container.portMappings()) {
            InternetProtocol protocol = protocol(mapping);
            String text = mapping.containerPortRange();
            if (text == null) {
                ExposedPort port = new ExposedPort(orZero(mapping.containerPort()), protocol);
                exposed.add(port);
                // The worker picks a dynamic port, so that it can restrict it before the container starts.
                int hostPort = orZero(mapping.hostPort());
                if (hostPort == 0) {
                    hostPort = hostPorts.freeRange(1, protocol);
                }
                bindings.bind(port, new Ports.Binding(address, Integer.toString(hostPort)));
                continue;
            }
            PortRange range = PortRange.parse(text);
            int first = hostPorts.freeRange(range.size(), protocol);
            for (int offset = 0; offset < range.size(); offset++) {
                ExposedPort port = new ExposedPort(range.first() + offset, protocol);
                exposed.add(port);
                bindings.bind(port, new Ports.Binding(address, Integer.toString(first + offset)));
            }
            ranges.add(text + '/' + protocol);
        }
        return new PortPlan(exposed, bindings, ranges);
    }

    static boolean hasDynamicPorts(AcsContainer container) {
        return container.portMappings().stream().anyMatch(one -> orZero(one.hostPort()) == 0);
    }

    /** The ports of the machine that the container takes. */
    List<HostPort> hostPorts(boolean hostNetwork) {
        return exposed.stream()
                .flatMap(port -> hostNetwork
                        ? Stream.of(port.toString())
                        : Stream.of(Objects.requireNonNull(
                                        bindings.getBindings().get(port)))
                                .map(bound -> bound.getHostPortSpec() + '/' + port.getProtocol()))
                .map(HostPort::parse)
                .toList();
    }

    private static InternetProtocol protocol(PortMapping mapping) {
        return "udp".equals(mapping.protocol()) ? InternetProtocol.UDP : InternetProtocol.TCP;
    }

    private static int orZero(@Nullable Integer number) {
        return number == null ? 0 : number;
    }

    String exposedText() {
        return exposed.stream().map(ExposedPort::toString).collect(Collectors.joining(","));
    }

    boolean hasRanges() {
        return !ranges.isEmpty();
    }
}
