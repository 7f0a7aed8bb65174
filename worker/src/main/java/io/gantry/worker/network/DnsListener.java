package io.gantry.worker.network;

import io.gantry.common.model.IpRange;
import java.util.regex.Matcher;
import java.util.regex.Pattern;

/** The address at which a worker answers for public zones. */
public record DnsListener(String address, int port) {
    private static final Pattern FORM = Pattern.compile("([0-9.]+)(?::([1-9][0-9]{0,4}))?");

    /** Reads {@code ADDRESS} or {@code ADDRESS:PORT}. */
    public static DnsListener parse(String text) {
        Matcher parts = FORM.matcher(text);
        if (parts.matches() && !parts.group(1).equals("0.0.0.0")) {
            int port = parts.group(2) == null ? ResolverRoute.PORT : Integer.parseInt(parts.group(2));
            if (port <= 65_535) {
                return new DnsListener(IpRange.ipv4Address(parts.group(1)), port);
            }
        }
        throw new IllegalArgumentException(
                "expected one IPv4 address of this machine and an optional port, such as 192.168.1.10:53, not '"
                        + text
                        + "'");
    }

    @Override
    public String toString() {
        return address + ':' + port;
    }
}
