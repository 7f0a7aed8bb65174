package io.gantry.control.config;

import io.gantry.control.kernel.tls.CertificateAuthority;
import io.gantry.control.services.acm.acme.AcmeSettings;
import io.gantry.control.services.acm.core.AcmeDomain;
import java.io.IOException;
import java.net.InetSocketAddress;
import java.security.cert.CertificateEncodingException;
import java.security.cert.X509Certificate;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.stream.Collectors;
import org.jspecify.annotations.Nullable;

/** Renders the settings that {@code gantry join} copies from a node to a new one. */
public final class JoinSettings {
    /** Ends the name of a setting whose value is given as the content of its file, not as a path. */
    public static final String FILE_SUFFIX = "-file";

    private JoinSettings() {}

    /** By their names in a configuration file. The result can hold a secret. */
    public static SortedMap<String, String> of(ControlPlaneConfig config) {
        var settings = new TreeMap<String, String>();
        AcmeSettings acme = config.acme();
        if (acme == null) {
            return settings;
        }
        settings.put("acme-directory", acme.directory().toString());
        settings.put("acme-email", acme.email());
        settings.put(
                "acme-domains", acme.domains().stream().map(JoinSettings::text).collect(Collectors.joining(",")));
        settings.put(
                "acme-ca-file",
                acme.roots().certificates().stream().map(JoinSettings::pem).collect(Collectors.joining()));
        settings.put("acme-resolver", text(acme.resolver()));
        AcmeSettings.Binding binding = acme.binding();
        try {
            if (binding != null) {
                settings.put("acme-eab-key-file", binding.readKey());
                settings.put("acme-eab-key-id", binding.keyId());
            }
        } catch (IOException deleted) {
            // No node needs the binding once the account is registered.
        }
        settings.values().removeIf(String::isEmpty);
        return settings;
    }

    private static String text(AcmeDomain domain) {
        return (domain.account() == null ? "" : domain.account() + '=')
                + domain.name().replaceFirst("\\.$", "");
    }

    private static String text(@Nullable InetSocketAddress server) {
        return server == null ? "" : server.getHostString().replaceFirst(".*:.*", "[$0]") + ':' + server.getPort();
    }

    private static String pem(X509Certificate certificate) {
        try {
            return CertificateAuthority.pem("CERTIFICATE", certificate.getEncoded());
        } catch (CertificateEncodingException impossible) {
            throw new IllegalStateException(impossible);
        }
    }
}
