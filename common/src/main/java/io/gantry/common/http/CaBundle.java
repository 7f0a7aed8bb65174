package io.gantry.common.http;

import io.gantry.common.config.Settings;
import java.io.IOException;
import java.net.http.HttpClient;
import java.nio.file.Path;
import java.security.GeneralSecurityException;
import java.security.KeyStore;
import java.security.cert.CertificateException;
import java.security.cert.X509Certificate;
import java.util.List;
import javax.net.ssl.SSLContext;
import javax.net.ssl.TrustManager;
import javax.net.ssl.TrustManagerFactory;
import javax.net.ssl.X509TrustManager;
import org.jspecify.annotations.Nullable;

/** The certificate authorities that a client trusts in addition to the JVM's. */
public record CaBundle(List<X509Certificate> certificates) {
    public static final CaBundle NONE = new CaBundle(List.of());

    public CaBundle {
        certificates = List.copyOf(certificates);
    }

    /** Reads a PEM file; null stands for none. */
    public static CaBundle read(@Nullable Path file) throws IOException {
        return file == null ? NONE : new CaBundle(Pem.certificates(file, Pem.read(file)));
    }

    /** The file that the setting {@code ca-file} names, or else {@code AWS_CA_BUNDLE}. */
    public static @Nullable Path file(Settings settings) {
        if (settings.raw("CA_FILE") != null) {
            return settings.path("CA_FILE");
        }
        String variable = System.getenv().getOrDefault("AWS_CA_BUNDLE", "").strip();
        return variable.isEmpty() ? null : settings.expand(variable);
    }

    /** Makes a client of the JDK trust these authorities. */
    public HttpClient.Builder configure(HttpClient.Builder client) {
        if (certificates.isEmpty()) {
            return client;
        }
        try {
            SSLContext context = SSLContext.getInstance("TLS");
            context.init(null, new TrustManager[] {trustManager()}, null);
            return client.sslContext(context);
        } catch (GeneralSecurityException impossible) {
            throw new IllegalStateException(impossible);
        }
    }

    /** Validates chains. The JDK adds the validation of host names to any such trust manager. */
    public X509TrustManager trustManager() {
        return new X509TrustManager() {
            private final X509TrustManager own = pkix(certificates);

            @Override
            public void checkClientTrusted(X509Certificate[] chain, String type) throws CertificateException {
                throw new CertificateException("only servers are validated");
            }

            @Override
            public void checkServerTrusted(X509Certificate[] chain, String type) throws CertificateException {
                try {
                    own.checkServerTrusted(chain, type);
                } catch (CertificateException unknown) {
                    try {
                        Jvm.TRUST.checkServerTrusted(chain, type);
                    } catch (CertificateException | RuntimeException alsoUnknown) {
                        unknown.addSuppressed(alsoUnknown);
                        throw unknown;
                    }
                }
            }

            @Override
            public X509Certificate[] getAcceptedIssuers() {
                return own.getAcceptedIssuers();
            }
        };
    }

    /** Loaded on first use, which most processes never reach. */
    private static final class Jvm {
        static final X509TrustManager TRUST = pkix(List.of());
    }

    /** Trusts the given authorities, or the JVM's if there are none. */
    private static X509TrustManager pkix(List<X509Certificate> authorities) {
        try {
            @Nullable KeyStore store = null;
            if (!authorities.isEmpty()) {
                store = KeyStore.getInstance("JKS");
                store.load(null, null);
                for (int i = 0; i < authorities.size(); i++) {
                    store.setCertificateEntry("ca" + i, authorities.get(i));
                }
            }
            var factory = TrustManagerFactory.getInstance("PKIX");
            factory.init(store);
            return (X509TrustManager) factory.getTrustManagers()[0];
        } catch (GeneralSecurityException | IOException impossible) {
            throw new IllegalStateException(impossible);
        }
    }
}
