package io.gantry.worker.network;

import io.gantry.common.config.Settings;
import io.gantry.common.model.IpRange;
import io.gantry.common.traffic.BalancerAddress;
import java.util.List;
import java.util.function.Function;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/**
 * A worker's settings for network mode awsvpc.
 *
 * @param tunnelAddress the address of this machine at which other workers reach it
 * @param tunnelMtu the largest packet that reaches all other workers
 * @param publicRange the CIDR from which tasks get public addresses; null if they get none
 * @param balancerRange the CIDR of the load balancers that this worker can host; null for none
 * @param balancerAddresses those of this machine on which it serves internet-facing load balancers
 * @param dnsListener where it answers for public zones; null if it does not
 */
public record NetworkSettings(
        Mode mode,
        String tunnelAddress,
        int tunnelPort,
        int tunnelMtu,
        @Nullable String publicRange,
        @Nullable String balancerRange,
        List<BalancerAddress> balancerAddresses,
        @Nullable DnsListener dnsListener) {
    private static final int DEFAULT_TUNNEL_PORT = 8703;
    private static final int MIN_TUNNEL_MTU = 1_280;
    private static final int ETHERNET_MTU = 1_500;

    /** Gives tasks the MTU that they have in AWS. */
    public static final int MAX_TUNNEL_MTU = 9_001 + HostNetwork.VXLAN_OVERHEAD_BYTES;

    /** How the worker runs tasks in network mode awsvpc. */
    public enum Mode {
        DISABLED,
        /** Enforced if the machine allows it, emulated otherwise. */
        AUTO,
        ENFORCED,
        EMULATED
    }

    public static NetworkSettings from(Settings settings) {
        Mode mode = settings.choice("AWSVPC", Mode.class, Mode.DISABLED);
        String address = read(settings, "TUNNEL_ADDRESS", IpRange::ipv4Address);
        if (settings.raw("TUNNEL_ADDRESS") == null && (mode == Mode.AUTO || mode == Mode.ENFORCED)) {
            settings.refuse(
                    "TUNNEL_ADDRESS", "awsvpc needs the IPv4 address at which other workers reach this machine");
        }
        for (String name : List.of("DNS_LISTENER", "BALANCER_ADDRESSES")) {
            if (mode == Mode.DISABLED && settings.raw(name) != null) {
                settings.refuse(name, "needs the setting awsvpc, which is disabled");
            }
        }
        List<BalancerAddress> shared = read(settings, "BALANCER_ADDRESSES", NetworkSettings::balancerAddresses);
        return new NetworkSettings(
                mode,
                address == null ? "127.0.0.1" : address,
                settings.integer("TUNNEL_PORT", DEFAULT_TUNNEL_PORT, 1, 65_535),
                settings.integer("TUNNEL_MTU", ETHERNET_MTU, MIN_TUNNEL_MTU, MAX_TUNNEL_MTU),
                read(settings, "PUBLIC_RANGE", NetworkSettings::range),
                read(settings, "BALANCER_RANGE", NetworkSettings::balancerRange),
                shared == null ? List.of() : shared,
                read(settings, "DNS_LISTENER", DnsListener::parse));
    }

    /** The range of balancers if it is part of the loopback; null otherwise. */
    @Nullable String loopbackBalancers() {
        return balancerRange != null && BalancerFronts.isLoopback(balancerRange) ? balancerRange : null;
    }

    /** Returns a valid range, or throws an {@link IllegalArgumentException} that says why not. */
    public static String balancerRange(String text) {
        int length = IpRange.ipv4(text).prefix();
        if (length < 24 || length > 30) {
            throw new IllegalArgumentException("expected a network from /24 to /30, not '" + text + "'");
        }
        return range(text);
    }

    /** Reads addresses separated by commas, or throws an {@link IllegalArgumentException} that says why not. */
    public static List<BalancerAddress> balancerAddresses(String text) {
        List<BalancerAddress> addresses = Stream.of(text.split(",", -1))
                .filter(each -> !each.isBlank())
                .map(BalancerAddress::parse)
                .distinct()
                .toList();
        if (addresses.size() > BalancerAddress.MAX_PER_WORKER) {
            throw new IllegalArgumentException("expected at most " + BalancerAddress.MAX_PER_WORKER + " addresses");
        }
        return addresses;
    }

    private static String range(String text) {
        IpRange range = IpRange.ipv4(text);
        if (!range.toString().equals(text) || range.prefix() < 16 || range.prefix() > 30) {
            throw new IllegalArgumentException(
                    "expected a network from /16 to /30, such as 192.168.1.192/27, not '" + text + "'");
        }
        if (text.startsWith("127.0.")) {
            throw new IllegalArgumentException("127.0.0.0/16 is used by the machine itself");
        }
        return text;
    }

    private static <T> @Nullable T read(Settings settings, String name, Function<String, T> parser) {
        String text = settings.raw(name);
        try {
            return text == null ? null : parser.apply(text);
        } catch (IllegalArgumentException invalid) {
            settings.refuse(name, String.valueOf(invalid.getMessage()));
            return null;
        }
    }
}
