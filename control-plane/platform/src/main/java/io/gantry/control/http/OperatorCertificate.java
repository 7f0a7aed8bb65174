package io.gantry.control.http;

import io.gantry.common.http.Pem;
import java.io.IOException;
import java.net.InetAddress;
import java.nio.file.Path;
import java.security.cert.X509Certificate;
import java.time.Instant;
import javax.net.ssl.SSLContext;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** The certificate that an operator supplies in two PEM files, which may change at any time. */
public final class OperatorCertificate {
    private static final Logger log = LoggerFactory.getLogger(OperatorCertificate.class);

    private final Path certificateFile;
    private final Path keyFile;
    private volatile PemIdentity identity;
    private volatile @Nullable String problem;
    private String loaded;

    /**
     * Reads the files.
     *
     * @throws IOException that names the file and the cause, if they are not a usable pair
     */
    public OperatorCertificate(Path certificateFile, Path keyFile) throws IOException {
        this.certificateFile = certificateFile;
        this.keyFile = keyFile;
        String certificates = Pem.read(certificateFile);
        String key = Pem.read(keyFile);
        identity = PemIdentity.parse(certificateFile, certificates, keyFile, key);
        loaded = certificates + key;
    }

    /** Uses the files if they have changed and are valid. For one thread at a time. */
    public void reload(Instant now) {
        try {
            String certificates = Pem.read(certificateFile);
            String key = Pem.read(keyFile);
            if (!loaded.equals(certificates + key)) {
                PemIdentity fresh = PemIdentity.parse(certificateFile, certificates, keyFile, key);
                fresh.validateDates(certificateFile, now);
                identity = fresh;
                loaded = certificates + key;
                log.atInfo().addKeyValue("file", certificateFile).log("certificate reloaded");
            }
            identity.validateDates(certificateFile, now);
            problem = null;
        } catch (IOException invalid) {
            String reason = String.valueOf(invalid.getMessage());
            if (!reason.equals(problem)) {
                log.atWarn().addKeyValue("reason", reason).log("certificate not reloaded");
            }
            problem = reason;
        }
    }

    /** What was wrong with the files at the last reload; null if nothing was. */
    public @Nullable String problem() {
        return problem;
    }

    /** The certificate in use. */
    public X509Certificate certificate() {
        return identity.certificate();
    }

    SSLContext context() {
        return identity.context();
    }

    boolean matches(@Nullable String name, InetAddress local) {
        return identity.matches(name, local);
    }
}
