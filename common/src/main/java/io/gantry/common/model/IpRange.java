package io.gantry.common.model;

import java.math.BigInteger;
import java.net.InetAddress;
import java.util.StringJoiner;
import java.util.regex.Pattern;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/**
 * An IPv4 or IPv6 range, with its host bits cleared as AWS does. Parsing never resolves a name, and text is rendered
 * from the numbers, so a firewall script may contain it.
 *
 * @param bits the length of an address: 32 or 128
 */
public record IpRange(BigInteger network, int bits, int prefix) {
    /** All IPv4 addresses. */
    public static final String ANYWHERE = "0.0.0.0/0";

    private static final String NUMBER = "(?:0|[1-9][0-9]{0,2})";
    private static final Pattern STRICT =
            Pattern.compile("(?:N\\.N\\.N\\.N|(?=.*:)[0-9a-fA-F:.]{2,45})(?:/N)?".replace("N", NUMBER));
    private static final IpRange IPV4_MAPPED = new IpRange(BigInteger.valueOf(0xffffL << 32), 128, 96);

    public IpRange {
        if (prefix < 0 || prefix > bits) {
            throw new IllegalArgumentException("the prefix length must be from 0 to " + bits);
        }
        network = network.shiftRight(bits - prefix).shiftLeft(bits - prefix);
    }

    public static IpRange of(InetAddress address) {
        return of(address, address.getAddress().length * Byte.SIZE);
    }

    public static IpRange of(InetAddress address, int prefix) {
        byte[] bytes = address.getAddress();
        return new IpRange(new BigInteger(1, bytes), bytes.length * Byte.SIZE, prefix);
    }

    /** Reads a CIDR block of either family; null if it is malformed or has no prefix length. */
    public static @Nullable IpRange block(String text) {
        return text.contains("/") ? read(text, true) : null;
    }

    /** As {@link #block}, but null for IPv6. */
    public static @Nullable IpRange ipv4Block(String text) {
        return text.contains(":") ? null : block(text);
    }

    /** Reads an address or a block that packets can have, or throws: IPv4-mapped ones are not. */
    public static IpRange parse(String text) {
        IpRange range = text.contains(":") ? read(text, true) : ipv4(text);
        if (range == null || IPV4_MAPPED.contains(range)) {
            throw new IllegalArgumentException("'" + text + "' is not an IPv6 address or CIDR");
        }
        return range;
    }

    /** Reads an IPv4 address or block, or throws an {@link IllegalArgumentException}. */
    public static IpRange ipv4(String text) {
        IpRange range = read(text, true);
        if (range == null || range.isIpv6()) {
            throw new IllegalArgumentException("'" + text + "' is not an IPv4 address or CIDR");
        }
        return range;
    }

    /** Returns {@code text} if it is a single IPv4 address, or throws. */
    public static String ipv4Address(String text) {
        if (ipv4Block(text + "/32") == null) {
            throw new IllegalArgumentException("'" + text + "' is not an IPv4 address");
        }
        return text;
    }

    /**
     * Reads an address or a block in any form of {@link InetAddress#ofLiteral}; null if it is malformed. Stored
     * policies, patterns and templates may have such forms as {@code 010.0.0.0/08}.
     */
    public static @Nullable IpRange lenient(String text) {
        return read(text, false);
    }

    private static @Nullable IpRange read(String text, boolean strict) {
        if (strict && !STRICT.matcher(text).matches()) {
            return null;
        }
        String[] parts = text.split("/", 2);
        try {
            IpRange host = of(InetAddress.ofLiteral(parts[0]));
            if (strict && text.contains(":") && !host.isIpv6()) {
                // The JDK converts an IPv4-mapped address to IPv4.
                host = new IpRange(IPV4_MAPPED.network.or(host.network), 128, 128);
            }
            return parts.length == 1 ? host : new IpRange(host.network, host.bits, Integer.parseInt(parts[1]));
        } catch (IllegalArgumentException malformed) {
            return null;
        }
    }

    /** The usual text of an address; for IPv6 that of RFC 5952, without a scope. */
    public static String format(InetAddress address) {
        IpRange host = of(address);
        String full = host.toString().replaceFirst("/.*", "");
        for (int zeros = 8; host.isIpv6() && zeros > 1; zeros--) {
            String text = ':' + full + ':';
            int start = text.indexOf(":0".repeat(zeros) + ':');
            if (start >= 0) {
                return text.substring(Math.min(1, start), start) + "::"
                        + text.substring(start + 2 * zeros + 1).replaceFirst(":$", "");
            }
        }
        return full;
    }

    /** The dotted form of an IPv4 address. */
    public static String format(long ip) {
        return (ip >> 24) + "." + ((ip >> 16) & 255) + "." + ((ip >> 8) & 255) + "." + (ip & 255);
    }

    /** This host, loopback, link-local, and multicast with the addresses above it. */
    public boolean isReserved() {
        return Stream.of("0.0.0.0/8", "127.0.0.0/8", "169.254.0.0/16", "224.0.0.0/3")
                .anyMatch(range -> ipv4(range).contains(this));
    }

    public boolean isIpv6() {
        return bits == 128;
    }

    /** The first address; for IPv4 only, as are {@link #last}, {@link #size} and {@link #host}. */
    public long first() {
        return network.longValueExact();
    }

    public long last() {
        return first() + size() - 1;
    }

    public long size() {
        return 1L << (bits - prefix);
    }

    public String host(int offset) {
        return format(first() + offset);
    }

    /** False for null and for the other family. */
    public boolean contains(@Nullable IpRange other) {
        return other != null
                && bits == other.bits
                && prefix <= other.prefix
                && network.xor(other.network).bitLength() <= bits - prefix;
    }

    public boolean overlaps(IpRange other) {
        return contains(other) || other.contains(this);
    }

    /** The block that is {@code index} places after the first one with this many host bits. */
    public IpRange subnet(int hostBits, int index) {
        return new IpRange(network.add(BigInteger.valueOf(index).shiftLeft(hostBits)), bits, bits - hostBits);
    }

    /** CIDR notation; IPv6 has all eight groups. */
    @Override
    public String toString() {
        if (!isIpv6()) {
            return host(0) + "/" + prefix;
        }
        var groups = new StringJoiner(":", "", "/" + prefix);
        for (int shift = 112; shift >= 0; shift -= 16) {
            groups.add(Integer.toHexString(network.shiftRight(shift).intValue() & 0xffff));
        }
        return groups.toString();
    }
}
