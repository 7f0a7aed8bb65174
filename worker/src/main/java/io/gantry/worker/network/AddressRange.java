package io.gantry.worker.network;

import java.net.Inet6Address;
import java.net.InetAddress;
import java.util.regex.Matcher;
import java.util.regex.Pattern;

/** An IPv4 or IPv6 range. Its text is rendered from the parsed numbers, so a script may hold it. */
public final class AddressRange {
    private static final Pattern IPV6 =
            Pattern.compile("([0-9a-fA-F:.]{2,45})(?:/(12[0-8]|1[01][0-9]|[1-9]?[0-9]))?");

    private final String text;

    private AddressRange(String text) {
        this.text = text;
    }

    /**
     * Reads an address or a CIDR block; never resolves a name.
     *
     * @throws IllegalArgumentException if it is neither
     */
    public static AddressRange parse(String text) {
        if (!text.contains(":")) {
            return new AddressRange(Cidr.parse(text).toString());
        }
        Matcher parts = IPV6.matcher(text);
        if (!parts.matches()
                || !(InetAddress.ofLiteral(parts.group(1)) instanceof Inet6Address address)) {
            throw new IllegalArgumentException("'" + text + "' is not an IPv6 address or CIDR");
        }
        int length = parts.group(2) == null ? 128 : Integer.parseInt(parts.group(2));
        return new AddressRange(address.getHostAddress() + '/' + length);
    }

    boolean isIpv6() {
        return text.contains(":");
    }

    @Override
    public String toString() {
        return text;
    }
}
