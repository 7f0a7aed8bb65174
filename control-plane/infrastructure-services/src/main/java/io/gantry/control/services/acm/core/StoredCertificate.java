package io.gantry.control.services.acm.core;

import io.gantry.control.aws.core.EncryptedValues;
import java.time.Duration;
import java.util.List;
import org.jspecify.annotations.Nullable;
import software.amazon.awssdk.services.acm.model.CertificateDetail;
import software.amazon.awssdk.services.acm.model.CertificateType;

/**
 * A certificate. Its private key is an encrypted value, in PKCS #8 and PEM.
 *
 * @param detail without the members that depend on the time or on other resources
 * @param certificate in PEM; empty, like the key version, until the ACME authority has issued it
 * @param chain the issuers in PEM; may be empty
 * @param keyVersion identifies the encrypted value
 * @param idempotencyToken that of the request, if it had one
 */
public record StoredCertificate(
        CertificateDetail detail,
        String certificate,
        String chain,
        String keyVersion,
        @Nullable String idempotencyToken)
        implements EncryptedValues.Owner {
    private static final Duration RENEWAL_PERIOD = Duration.ofDays(60);

    public static StoredCertificate pending(CertificateDetail detail, @Nullable String idempotencyToken) {
        return new StoredCertificate(detail, "", "", "", idempotencyToken);
    }

    public boolean isPending() {
        return certificate.isEmpty();
    }

    /** When the installation's authority would renew it; 0 for an imported or pending certificate. */
    long renewAtMillis() {
        return detail.type() == CertificateType.AMAZON_ISSUED && !isPending()
                ? detail.notAfter().minus(RENEWAL_PERIOD).toEpochMilli()
                : 0;
    }

    @Override
    public List<String> versionIds() {
        return isPending() ? List.of() : List.of(keyVersion);
    }
}
