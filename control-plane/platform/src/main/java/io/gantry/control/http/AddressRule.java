package io.gantry.control.http;

import io.gantry.common.model.IpRange;
import java.net.InetAddress;
import java.util.Locale;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import org.jspecify.annotations.Nullable;

/**
 * An entry of an allow or deny list.
 *
 * @param name a host name, {@code *.suffix} or {@code *}; null for a network
 * @param port 0 for any
 */
public record AddressRule(@Nullable String name, @Nullable IpRange network, int port) {
    private static final Pattern SYNTAX =
            Pattern.compile("(?:(?<v4>[0-9.]+)|\\[(?<v6>[0-9a-f:.]+)]|(?<name>\\*|(?:\\*\\.)?[a-z0-9_][a-z0-9_.-]*))"
                    + "(?:/(?<bits>[0-9]{1,3}))?(?::(?<port>[1-9][0-9]{0,4}))?");

    /** Reads a name, an address or a network, with an optional port; IPv6 is in brackets. */
    public static AddressRule parse(String text) {
        Matcher parts = SYNTAX.matcher(text.strip().toLowerCase(Locale.ROOT));
        if (!parts.matches()) {
            throw invalid(text);
        }
        String name = parts.group("name");
        String bits = parts.group("bits");
        int port = parts.group("port") == null ? 0 : Integer.parseInt(parts.group("port"));
        if (port > 65_535 || (name != null && bits != null)) {
            throw invalid(text);
        }
        if (name != null) {
            return new AddressRule(canonical(name), null, port);
        }
        String v4 = parts.group("v4");
        IpRange network = IpRange.lenient((v4 == null ? parts.group("v6") : v4) + (bits == null ? "" : "/" + bits));
        if (network == null || (v4 != null && v4.chars().filter(c -> c == '.').count() != 3)) {
            throw invalid(text);
        }
        return new AddressRule(null, network, port);
    }

    private static IllegalArgumentException invalid(String text) {
        return new IllegalArgumentException(
                "expected an entry like 10.0.0.0/8, [fd00::]/8, *.example.com or 10.0.0.1:443, not '" + text + "'");
    }

    private static String canonical(String host) {
        return (host.endsWith(".") ? host.substring(0, host.length() - 1) : host).toLowerCase(Locale.ROOT);
    }

    boolean isWildcard() {
        return name != null && name.startsWith("*");
    }

    boolean isSingleAddress() {
        return network != null && network.prefix() == network.bits();
    }

    boolean matches(String host, InetAddress address, int targetPort) {
        if (port != 0 && port != targetPort) {
            return false;
        }
        if (name != null) {
            return isWildcard()
                    ? canonical(host).endsWith(name.substring(1))
                    : canonical(host).equals(name);
        }
        return network != null && network.contains(IpRange.of(address));
    }
}
