package io.gantry.control.config;

import io.gantry.common.config.Settings;
import io.gantry.control.services.acm.acme.AcmeSettings;
import io.gantry.control.services.acm.core.AcmeDomain;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.net.URI;
import java.util.List;
import java.util.Locale;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import org.jspecify.annotations.Nullable;

/** Reads the settings of the ACME authority. */
final class AcmeConfig {
    private static final Pattern DOMAIN =
            Pattern.compile("(?:(\\d{12})\\s*=\\s*)?((?:[a-z0-9-]{1,63}\\.){0,126}[a-z][a-z0-9-]{0,62})\\.?");
    private static final Pattern ADDRESS_AND_PORT = Pattern.compile("(\\[.*]|[^:]*):(\\d{1,5})");
    private static final List<String> DEPENDENTS = List.of(
            "ACME_EMAIL", "ACME_DOMAINS", "ACME_CA_FILE", "ACME_EAB_KEY_ID", "ACME_EAB_KEY_FILE", "ACME_RESOLVER");

    private AcmeConfig() {}

    /** Null if there is no authority. */
    static @Nullable AcmeSettings from(Settings settings) {
        String directory = Settings.lowerCaseScheme(settings.text("ACME_DIRECTORY", ""));
        if (directory.isEmpty()) {
            for (String name : DEPENDENTS) {
                if (settings.raw(name) != null) {
                    settings.refuse(name, "needs acme-directory");
                }
            }
            return null;
        }
        if (!directory.matches("https://[\\w.:\\[\\]-]+(/[\\w./~%?=&-]*)?")) {
            settings.refuse(
                    "ACME_DIRECTORY", "must be an HTTPS URL, such as https://acme-v02.api.letsencrypt.org/directory");
            directory = "https://invalid";
        }
        String email = settings.text("ACME_EMAIL", "");
        if (!email.matches("|[\\w.+'-]+@[\\w.-]+")) {
            settings.refuse("ACME_EMAIL", "must be one address, such as admin@example.com");
        }
        if (settings.raw("ACME_DOMAINS") == null) {
            settings.refuse("ACME_DOMAINS", "is missing: list the domains whose certificates come from acme-directory");
        }
        return new AcmeSettings(
                URI.create(directory),
                email,
                settings.list("ACME_DOMAINS", AcmeConfig::domain),
                CaFiles.read(settings, "ACME_CA_FILE"),
                binding(settings),
                resolver(settings));
    }

    private static AcmeDomain domain(String text) {
        Matcher domain = DOMAIN.matcher(text.toLowerCase(Locale.ROOT));
        if (!domain.matches()) {
            throw new IllegalArgumentException(
                    "expected a domain without a wildcard, such as example.com or 111122223333=example.org");
        }
        return new AcmeDomain(domain.group(1), domain.group(2));
    }

    private static AcmeSettings.@Nullable Binding binding(Settings settings) {
        String id = settings.text("ACME_EAB_KEY_ID", "");
        boolean hasFile = settings.raw("ACME_EAB_KEY_FILE") != null;
        if (id.isEmpty() || !hasFile) {
            if (!id.isEmpty() || hasFile) {
                settings.refuse(
                        hasFile ? "ACME_EAB_KEY_ID" : "ACME_EAB_KEY_FILE",
                        "is missing: set both acme-eab-key-id and acme-eab-key-file, or neither");
            }
            return null;
        }
        return new AcmeSettings.Binding(id, settings.path("ACME_EAB_KEY_FILE"));
    }

    private static @Nullable InetSocketAddress resolver(Settings settings) {
        String text = settings.text("ACME_RESOLVER", "");
        if (text.isEmpty()) {
            return null;
        }
        Matcher withPort = ADDRESS_AND_PORT.matcher(text);
        try {
            return withPort.matches()
                    ? new InetSocketAddress(
                            InetAddress.ofLiteral(withPort.group(1)), Integer.parseInt(withPort.group(2)))
                    : new InetSocketAddress(InetAddress.ofLiteral(text), 53);
        } catch (IllegalArgumentException malformed) {
            settings.refuse(
                    "ACME_RESOLVER",
                    "must be an IP address with an optional port, such as 192.0.2.53 or [2001:db8::53]:5353");
            return null;
        }
    }
}
