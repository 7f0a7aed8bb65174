package io.gantry.control.services.acm.acme;

import io.gantry.common.http.CaBundle;
import io.gantry.common.http.Pem;
import io.gantry.control.services.acm.core.AcmeDomain;
import java.io.IOException;
import java.net.InetSocketAddress;
import java.net.URI;
import java.nio.file.Path;
import java.util.List;
import org.jspecify.annotations.Nullable;

/**
 * The operator's settings of the ACME authority.
 *
 * @param email empty for an account without a contact
 * @param roots trusted for the directory's TLS, besides the JVM's
 * @param resolver null for the name servers of the machine
 */
public record AcmeSettings(
        URI directory,
        String email,
        List<AcmeDomain> domains,
        CaBundle roots,
        @Nullable Binding binding,
        @Nullable InetSocketAddress resolver) {
    /** An external account binding. Its file is needed only to register the account. */
    public record Binding(String keyId, Path keyFile) {
        /** The HMAC key in base64url, from either Base64 alphabet. */
        public String readKey() throws IOException {
            String key = Pem.read(keyFile)
                    .replaceAll("\n|=+\n", "")
                    .replace('+', '-')
                    .replace('/', '_');
            if (!key.matches("[\\w-]{16,1024}") || key.length() % 4 == 1) {
                throw new IOException(keyFile + " must hold only the HMAC key, in Base64");
            }
            return key;
        }
    }

    public AcmeSettings {
        domains = List.copyOf(domains);
    }
}
