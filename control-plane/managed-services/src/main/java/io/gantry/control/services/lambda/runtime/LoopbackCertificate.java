package io.gantry.control.services.lambda.runtime;

import io.gantry.control.kernel.tls.CertificateAuthority;
import java.io.ByteArrayOutputStream;
import java.io.IOException;
import java.security.GeneralSecurityException;
import java.security.KeyStore;
import java.security.cert.Certificate;
import java.time.Duration;
import java.time.Instant;
import java.util.Base64;
import java.util.List;

/**
 * The certificate with which a worker takes a function's responses to CloudFormation. Only functions trust its
 * authority, whose key is discarded.
 */
record LoopbackCertificate(String keyStore, String authority) {
    /** Created when the first function starts. */
    static final LoopbackCertificate SHARED = issue();

    private static LoopbackCertificate issue() {
        var authority = CertificateAuthority.generate(Instant.now());
        var issued = authority.issue(
                CertificateAuthority.Use.SERVER,
                "function",
                List.of("127.0.0.1"),
                Instant.now(),
                Duration.ofDays(3_650));
        try {
            var store = KeyStore.getInstance("PKCS12");
            store.load(null, null);
            store.setKeyEntry("key", issued.key(), new char[0], new Certificate[] {issued.certificate()});
            var bytes = new ByteArrayOutputStream();
            store.store(bytes, new char[0]);
            return new LoopbackCertificate(Base64.getEncoder().encodeToString(bytes.toByteArray()), authority.toPem());
        } catch (GeneralSecurityException | IOException impossible) {
            throw new AssertionError(impossible);
        }
    }
}
