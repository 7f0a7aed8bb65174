package io.gantry.worker.endpoints.metrics;

import io.gantry.common.config.Settings;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import org.jspecify.annotations.Nullable;

/**
 * The address at which a worker serves Prometheus.
 *
 * @param token the bearer token that callers must send; empty for none
 */
public record MetricsSettings(String host, int port, String token) {
    private static final Pattern ADDRESS = Pattern.compile("([A-Za-z0-9.-]{1,100}):([0-9]{1,5})");
    private static final Pattern LOOPBACK = Pattern.compile("localhost|127(\\.[0-9]{1,3}){3}");
    private static final int MAX_PORT = 65_535;

    /** Null without a valid {@code metrics-address}. */
    public static @Nullable MetricsSettings from(Settings settings) {
        String address = settings.text("METRICS_ADDRESS", "");
        String token = settings.text("METRICS_TOKEN", "");
        if (address.isEmpty()) {
            return null;
        }
        Matcher parts = ADDRESS.matcher(address);
        int port = parts.matches() ? Integer.parseInt(parts.group(2)) : 0;
        if (port < 1 || port > MAX_PORT || parts.group(1).equals("0.0.0.0")) {
            settings.refuse(
                    "METRICS_ADDRESS", "expected the host and port that Prometheus calls, such as 192.168.1.11:8704");
            return null;
        }
        if (token.isEmpty() && !LOOPBACK.matcher(parts.group(1)).matches()) {
            settings.refuse("METRICS_ADDRESS", "an address outside the loopback needs a metrics-token");
        }
        return new MetricsSettings(parts.group(1), port, token);
    }

    @Override
    public String toString() {
        return host + ':' + port;
    }
}
