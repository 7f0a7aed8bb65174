package io.gantry.control.http;

import java.net.InetAddress;
import java.util.List;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/**
 * Which addresses a node calls for users, and within which limits. Pure.
 *
 * @param allow exceptions to {@code deny}; a single address is also one to the built-in rules
 * @param maxCalls at a time
 */
public record OutboundPolicy(List<AddressRule> allow, List<AddressRule> deny, int maxResponseBytes, int maxCalls) {
    public static final OutboundPolicy DEFAULT = new OutboundPolicy(List.of(), List.of(), 64 << 10, 512);

    /** Link-local, also behind NAT64; instance metadata elsewhere; unspecified; multicast. */
    private static final List<AddressRule> RESERVED = Stream.of(
                    "169.254.0.0/16",
                    "[fe80::]/10",
                    "[64:ff9b::a9fe:0]/112",
                    "[fd00:ec2::]/32",
                    "100.100.100.200",
                    "0.0.0.0/8",
                    "[::]",
                    "[::a9fe:0]/112",
                    "224.0.0.0/4",
                    "[ff00::]/8")
            .map(AddressRule::parse)
            .toList();

    public OutboundPolicy {
        allow = List.copyOf(allow);
        deny = List.copyOf(deny);
    }

    /**
     * Why a resolved address may not be called; null if it may.
     *
     * @param ofOperator whether the operator has chosen the URL
     */
    @Nullable String denial(String host, InetAddress address, int port, Destination destination, boolean ofOperator) {
        List<AddressRule> allowing =
                allow.stream().filter(rule -> rule.matches(host, address, port)).toList();
        if (allowing.stream().anyMatch(AddressRule::isSingleAddress)) {
            return null;
        }
        if (destination == Destination.NODE_PORT) {
            return "is a port of the control plane";
        }
        if (RESERVED.stream().anyMatch(rule -> rule.matches(host, address, port))) {
            return "is a link-local or reserved address";
        }
        if (destination == Destination.MACHINE && !ofOperator && !opensMachine(host, address, port)) {
            return "is on a machine of this installation, and not in outbound-allow";
        }
        boolean denied = allowing.isEmpty() && deny.stream().anyMatch(rule -> rule.matches(host, address, port));
        return denied ? "is in outbound-deny" : null;
    }

    /** Whether all users may call this on an own machine. A wildcard is not enough: others may control its names. */
    boolean opensMachine(String host, InetAddress address, int port) {
        return allow.stream().anyMatch(rule -> !rule.isWildcard() && rule.matches(host, address, port));
    }
}
