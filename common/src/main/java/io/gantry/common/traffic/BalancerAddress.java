package io.gantry.common.traffic;

import io.gantry.common.model.IpRange;
import java.net.InetAddress;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.stream.Stream;

/**
 * An address of a worker's machine, on which it serves the internet-facing balancers.
 *
 * @param published where clients reach it
 * @param local where the worker listens; differs behind NAT
 */
public record BalancerAddress(String published, String local) {
    public static final int MAX_PER_WORKER = 8;

    /** Followed by a number from 1, as one attribute would be too short for all. */
    private static final String ATTRIBUTE = "gantry.network.balancer-address.";

    private static final List<IpRange> UNUSABLE = Stream.of(
                    "0.0.0.0/8", "224.0.0.0/3", "::/128", "fe80::/10", "ff00::/8")
            .map(IpRange::parse)
            .toList();

    /** Reads {@code ADDRESS} or {@code PUBLIC=LOCAL}, or throws an {@link IllegalArgumentException}. */
    public static BalancerAddress parse(String text) {
        String[] parts = text.split("=", 2);
        var address = new BalancerAddress(literal(parts[0]), literal(parts[parts.length - 1]));
        if (address.ipv6() != address.local().contains(":")) {
            throw new IllegalArgumentException("a public and its local address must both be IPv4 or both IPv6");
        }
        return address;
    }

    private static String literal(String text) {
        String bare = text.strip().replaceFirst("^\\[(.*)]$", "$1");
        IpRange range = IpRange.block(bare + (bare.contains(":") ? "/128" : "/32"));
        if (range == null || UNUSABLE.stream().anyMatch(each -> each.contains(range))) {
            throw new IllegalArgumentException(
                    "expected one address of this machine, such as 203.0.113.5 or 2001:db8::5, or PUBLIC=LOCAL behind NAT, not '%s'"
                            .formatted(text.strip()));
        }
        return IpRange.format(InetAddress.ofLiteral(bare));
    }

    /** The attributes with which a worker announces its addresses. */
    public static Map<String, String> attributes(List<BalancerAddress> addresses) {
        var attributes = new TreeMap<String, String>();
        addresses.forEach(each -> attributes.put(ATTRIBUTE + (attributes.size() + 1), each.toString()));
        return attributes;
    }

    /** The valid addresses among a worker's attributes. */
    public static List<BalancerAddress> in(Map<String, String> attributes) {
        if (!attributes.containsKey(ATTRIBUTE + 1)) {
            return List.of();
        }
        var addresses = new ArrayList<BalancerAddress>();
        for (int number = 1; number <= MAX_PER_WORKER; number++) {
            String text = attributes.get(ATTRIBUTE + number);
            try {
                if (text != null) {
                    addresses.add(parse(text));
                }
            } catch (IllegalArgumentException malformed) {
                // PutAttributes accepts any text.
            }
        }
        return addresses;
    }

    public boolean ipv6() {
        return published.contains(":");
    }

    @Override
    public String toString() {
        return published.equals(local) ? published : published + '=' + local;
    }
}
