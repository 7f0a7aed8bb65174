package io.gantry.control.config;

import io.gantry.common.config.Settings;
import io.gantry.control.http.AddressRule;
import io.gantry.control.http.HttpLimits;
import io.gantry.control.http.OutboundPolicy;
import io.gantry.control.kernel.state.Quotas;
import java.time.Duration;
import java.util.Map;
import java.util.TreeMap;

/**
 * The settings that limit what callers make a node buffer, store and fetch.
 *
 * @param quotas those that differ from their defaults; the same on all nodes, as the leader's count
 */
public record LimitsConfig(
        HttpLimits http, long stateBudgetBytes, Map<String, Integer> quotas, OutboundPolicy outbound) {
    private static final long HEAP_BYTES = Runtime.getRuntime().maxMemory();

    /** The defaults for the heap of this process. */
    public static final LimitsConfig DEFAULT =
            new LimitsConfig(HttpLimits.forHeap(HEAP_BYTES), HEAP_BYTES / 4, Map.of(), OutboundPolicy.DEFAULT);

    public LimitsConfig {
        quotas = Map.copyOf(quotas);
    }

    static LimitsConfig from(Settings settings) {
        var quotas = new TreeMap<String, Integer>();
        settings.list("QUOTAS", LimitsConfig::quota).forEach(quota -> quotas.put(quota.getKey(), quota.getValue()));
        return new LimitsConfig(
                http(settings),
                size(settings, "STATE_BUDGET", DEFAULT.stateBudgetBytes, 1 << 20),
                quotas,
                outbound(settings));
    }

    private static HttpLimits http(Settings settings) {
        HttpLimits defaults = DEFAULT.http;
        Duration timeout = settings.duration("REQUEST_TIMEOUT", defaults.requestTimeout());
        if (timeout.toSeconds() < 1 || timeout.compareTo(Duration.ofDays(1)) > 0) {
            settings.refuse("REQUEST_TIMEOUT", "must be from 1s to 1d");
        }
        return new HttpLimits(
                size(settings, "REQUEST_BUDGET", defaults.bufferBytes(), HttpLimits.MIN_BUFFER_BYTES),
                settings.integer("MAX_CONNECTIONS", defaults.maxConnections(), 16, Integer.MAX_VALUE),
                settings.integer("MAX_WEBSOCKETS", defaults.maxWebSockets(), 16, Integer.MAX_VALUE),
                timeout);
    }

    private static OutboundPolicy outbound(Settings settings) {
        OutboundPolicy defaults = DEFAULT.outbound;
        long response = size(settings, "OUTBOUND_MAX_RESPONSE", defaults.maxResponseBytes(), 1 << 10);
        return new OutboundPolicy(
                settings.list("OUTBOUND_ALLOW", AddressRule::parse),
                settings.list("OUTBOUND_DENY", AddressRule::parse),
                Math.clamp(response, 0, Integer.MAX_VALUE),
                settings.integer("OUTBOUND_MAX_CALLS", defaults.maxCalls(), 1, 65_536));
    }

    private static long size(Settings settings, String name, long fallback, long minBytes) {
        long bytes = settings.size(name, fallback);
        if (bytes < minBytes) {
            settings.refuse(name, "must be " + (minBytes >> 10) + "k or more");
        }
        return bytes;
    }

    private static Map.Entry<String, Integer> quota(String text) {
        String[] parts = text.strip().split("\\s*=\\s*", -1);
        if (parts.length != 2 || !parts[1].matches("[0-9]{1,9}")) {
            throw new IllegalArgumentException("expected name=number, not '" + text + "'");
        }
        if (!Quotas.exists(parts[0])) {
            throw new IllegalArgumentException(
                    "there is no quota named '" + parts[0] + "'; see docs/reference/quotas.md");
        }
        return Map.entry(parts[0], Integer.valueOf(parts[1]));
    }
}
