package io.gantry.control.services.engines.client;

import java.net.URLDecoder;
import java.nio.charset.StandardCharsets;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.TreeMap;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import org.jspecify.annotations.Nullable;

/**
 * Where a PostgreSQL is, and how to log in.
 *
 * @param address {@code HOST:PORT,.../DATABASE}
 * @param properties those of the JDBC driver
 */
public record DatabaseUrl(String address, Map<String, String> properties) {
    private static final String HOST = "(?:[\\w.-]+|\\[[0-9a-fA-F:.]+])(?::[0-9]{1,5})?";
    private static final Pattern URL = Pattern.compile("(?i:postgres(?:ql)?)://([^:@/]+)(?::(.*))?@(" + HOST + "(?:,"
            + HOST + "){0,8}/[^/?@\\s]+)(?:\\?([^@]*))?");
    private static final List<String> PARAMETERS = List.of("sslmode", "sslrootcert");
    private static final List<String> SSL_MODES =
            List.of("disable", "allow", "prefer", "require", "verify-ca", "verify-full");

    /** Reads a URL as psql takes it. The message of the {@link IllegalArgumentException} never has the password. */
    public static DatabaseUrl parse(String text) {
        Matcher url = URL.matcher(text.strip());
        if (!url.matches()) {
            throw new IllegalArgumentException("expected postgresql://USER:PASSWORD@HOST:PORT/DATABASE");
        }
        var properties = new TreeMap<>(Map.of("user", decode(url.group(1)), "password", decode(url.group(2))));
        Pattern.compile("&")
                .splitAsStream(Objects.toString(url.group(4), ""))
                .filter(each -> !each.isEmpty())
                .forEach(each -> {
                    String[] parts = each.split("=", 2);
                    if (parts.length < 2 || !PARAMETERS.contains(parts[0])) {
                        throw new IllegalArgumentException(
                                "the only parameters are " + String.join(" and ", PARAMETERS));
                    }
                    properties.put(parts[0], decode(parts[1]));
                });
        if (!SSL_MODES.contains(properties.getOrDefault("sslmode", "prefer"))) {
            throw new IllegalArgumentException("sslmode must be one of " + String.join(", ", SSL_MODES));
        }
        return new DatabaseUrl(url.group(3), properties);
    }

    private static String decode(@Nullable String text) {
        if (text != null && Pattern.compile("%(?![0-9a-fA-F]{2})").matcher(text).find()) {
            throw new IllegalArgumentException("write % as %25");
        }
        return text == null ? "" : URLDecoder.decode(text.replace("+", "%2B"), StandardCharsets.UTF_8);
    }

    @Override
    public String toString() {
        return "postgresql://" + address;
    }
}
