package io.gantry.control.config;

import io.gantry.common.config.Settings;
import io.gantry.control.http.OutboundPolicy;
import java.util.HashSet;
import java.util.List;
import java.util.Set;
import org.jspecify.annotations.Nullable;

/**
 * The Prometheus that answers PromQL queries.
 *
 * @param url null if there is none
 * @param accounts the accounts that may query it
 */
public record PrometheusConfig(@Nullable String url, Set<String> accounts) {
    public static final PrometheusConfig NONE = new PrometheusConfig(null, Set.of());

    public static final OutboundPolicy OUTBOUND = new OutboundPolicy(List.of(), List.of(), 1 << 20, 128);

    static PrometheusConfig from(Settings settings, String homeAccount) {
        var accounts = new HashSet<>(settings.list("PROMETHEUS_ACCOUNTS", PrometheusConfig::account));
        accounts.add(homeAccount);
        return new PrometheusConfig(
                settings.raw("PROMETHEUS_URL") == null ? null : settings.url("PROMETHEUS_URL", "http://localhost:9090"),
                Set.copyOf(accounts));
    }

    private static String account(String text) {
        if (!text.matches("\\d{12}")) {
            throw new IllegalArgumentException("expected 12 digits");
        }
        return text;
    }
}
