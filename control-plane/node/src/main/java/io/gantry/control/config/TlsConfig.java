package io.gantry.control.config;

import io.gantry.common.config.Settings;
import java.nio.file.Path;
import java.util.List;
import org.jspecify.annotations.Nullable;

/**
 * The settings that protect a node's API port.
 *
 * @param certificateFile the operator's certificate chain; null, like {@code keyFile}, for none
 * @param names further DNS names and IP addresses for the certificate that the node issues itself
 * @param statusToken what {@code /metrics} and {@code /status} require; empty for nothing
 */
public record TlsConfig(
        @Nullable Path certificateFile, @Nullable Path keyFile, List<String> names, String statusToken) {
    public static final TlsConfig DEFAULT = new TlsConfig(null, null, List.of(), "");

    static TlsConfig from(Settings settings) {
        boolean hasCertificate = settings.raw("TLS_CERT_FILE") != null;
        boolean hasKey = settings.raw("TLS_KEY_FILE") != null;
        if (hasCertificate != hasKey) {
            settings.refuse(
                    hasKey ? "TLS_CERT_FILE" : "TLS_KEY_FILE",
                    "is missing: set both tls-cert-file and tls-key-file, or neither");
        }
        String token = settings.text("STATUS_TOKEN", "");
        if (!token.matches("[!-~]*")) {
            settings.refuse("STATUS_TOKEN", "must be printable ASCII without spaces");
        }
        return new TlsConfig(
                hasCertificate ? settings.path("TLS_CERT_FILE") : null,
                hasKey ? settings.path("TLS_KEY_FILE") : null,
                settings.list("TLS_NAMES", TlsConfig::name),
                token);
    }

    private static String name(String text) {
        if (!text.matches("(\\*\\.)?[\\w.-]{1,253}|[0-9a-fA-F.]*:[0-9a-fA-F.]*:[0-9a-fA-F:.]*")) {
            throw new IllegalArgumentException(
                    "expected a DNS name or an IP address, without scheme or port, not '%s'".formatted(text));
        }
        return text;
    }

    @Override
    public String toString() {
        return "TlsConfig[certificateFile=%s, names=%s]".formatted(certificateFile, names);
    }
}
