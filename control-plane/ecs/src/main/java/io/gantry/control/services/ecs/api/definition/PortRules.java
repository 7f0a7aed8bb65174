package io.gantry.control.services.ecs.api.definition;

import io.gantry.control.services.ecs.api.common.ApiErrors;
import io.gantry.control.services.ecs.api.common.ValidationErrors;
import java.util.BitSet;
import java.util.HashSet;
import java.util.List;
import java.util.Locale;
import java.util.Set;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import org.jspecify.annotations.Nullable;
import software.amazon.awssdk.services.ecs.model.ContainerDefinition;
import software.amazon.awssdk.services.ecs.model.PortMapping;
import software.amazon.awssdk.services.ecs.model.TransportProtocol;

/**
 * Validates a container's port mappings, and fills in defaults.
 *
 * @see <a href="https://docs.aws.amazon.com/AmazonECS/latest/APIReference/API_PortMapping.html">PortMapping</a>
 */
final class PortRules {
    private static final int MAX_PORT = 65_535;
    private static final int MAX_RANGES = 100;
    private static final Pattern NAME = Pattern.compile("[a-z0-9_][a-z0-9_-]{0,63}");
    private static final Pattern RANGE = Pattern.compile("([0-9]{1,5})-([0-9]{1,5})");

    private final ValidationErrors errors;
    private final @Nullable String networkMode;
    private final BitSet single = new BitSet();
    private final BitSet inRanges = new BitSet();
    private final Set<String> names = new HashSet<>();
    private int ranges;

    PortRules(ValidationErrors errors, @Nullable String networkMode) {
        this.errors = errors;
        this.networkMode = networkMode;
    }

    /** Validates the mappings, and returns them with defaults. */
    List<PortMapping> check(List<PortMapping> mappings) {
        if ("none".equals(networkMode) && !mappings.isEmpty()) {
            throw ApiErrors.client("Port mappings are not supported when networkMode=none.");
        }
        for (PortMapping mapping : mappings) {
            if (mapping.containerPortRange() == null) {
                port(mapping);
            } else {
                range(mapping);
            }
            String name = mapping.name();
            if (name != null && !(NAME.matcher(name).matches() && names.add(name))) {
                throw errors.invalid("The name of a port mapping is invalid or not unique: " + name);
            }
        }
        if (single.intersects(inRanges)) {
            throw errors.invalid("A port can only be included in one port mapping.");
        }
        return mappings.stream().map(this::normal).toList();
    }

    private void port(PortMapping mapping) {
        within("containerPort", mapping.containerPort(), 1);
        if (mapping.hostPort() != null) {
            within("hostPort", mapping.hostPort(), 0);
        }
        single.set(offset(mapping) + mapping.containerPort());
    }

    private void within(String member, @Nullable Integer port, int min) {
        if (port == null || port < min || port > MAX_PORT) {
            throw errors.invalid("'" + member + "' must be between " + min + " and " + MAX_PORT + ".");
        }
    }

    private void range(PortMapping mapping) {
        String text = mapping.containerPortRange();
        if (mapping.containerPort() != null || mapping.hostPort() != null) {
            throw errors.invalid(
                    "'containerPort' and 'hostPort' cannot be given together with" + " 'containerPortRange'.");
        }
        if ("host".equals(networkMode)) {
            throw ApiErrors.client("The containerPortRange parameter is not supported when networkMode=host.");
        }
        Matcher range = RANGE.matcher(text);
        int first = range.matches() ? Integer.parseInt(range.group(1)) : 0;
        int last = range.matches() ? Integer.parseInt(range.group(2)) : 0;
        if (first < 1 || last > MAX_PORT || first >= last) {
            throw errors.invalid("'containerPortRange' must be two ports between 1 and 65535, the first less"
                    + " than the last, such as '8000-8010': '"
                    + text
                    + "'.");
        }
        if (++ranges > MAX_RANGES) {
            throw errors.invalid("There can be at most 100 port ranges.");
        }
        int offset = offset(mapping);
        int taken = inRanges.nextSetBit(offset + first);
        if (taken >= 0 && taken <= offset + last) {
            throw errors.invalid("Port ranges must not overlap: '" + text + "'.");
        }
        inRanges.set(offset + first, offset + last + 1);
    }

    /** TCP and UDP ports are distinct; the bit sets hold the UDP ports after the TCP ports. */
    private static int offset(PortMapping mapping) {
        return mapping.protocol() == TransportProtocol.UDP ? MAX_PORT + 1 : 0;
    }

    /** Protocols are read in any letter case, and default to TCP. */
    static ContainerDefinition withProtocols(ContainerDefinition container) {
        return container.toBuilder()
                .portMappings(container.portMappings().stream()
                        .map(PortRules::withProtocol)
                        .toList())
                .build();
    }

    private static PortMapping withProtocol(PortMapping mapping) {
        String given = mapping.protocolAsString();
        String protocol = given == null || given.isEmpty() ? "tcp" : given.toLowerCase(Locale.ROOT);
        return mapping.toBuilder().protocol(protocol).build();
    }

    private PortMapping normal(PortMapping mapping) {
        PortMapping.Builder normal = mapping.toBuilder();
        if (mapping.containerPortRange() != null) {
            return normal.build();
        }
        Integer hostPort = mapping.hostPort();
        if ("host".equals(networkMode) || "awsvpc".equals(networkMode)) {
            if (hostPort != null && hostPort != 0 && !hostPort.equals(mapping.containerPort())) {
                throw ApiErrors.client("When networkMode="
                        + networkMode
                        + ", the host ports and container ports in port mappings must match.");
            }
            hostPort = mapping.containerPort();
        }
        return normal.hostPort(hostPort == null ? 0 : hostPort).build();
    }
}
