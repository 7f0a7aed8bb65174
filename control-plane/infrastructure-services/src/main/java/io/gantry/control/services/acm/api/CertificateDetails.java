package io.gantry.control.services.acm.api;

import io.gantry.control.services.acm.core.StoredCertificate;
import java.security.cert.CertificateParsingException;
import java.security.cert.X509Certificate;
import java.security.interfaces.ECPublicKey;
import java.security.interfaces.RSAPublicKey;
import java.time.Instant;
import java.util.Collection;
import java.util.HexFormat;
import java.util.List;
import java.util.Locale;
import java.util.Objects;
import java.util.Set;
import java.util.stream.Stream;
import javax.security.auth.x500.X500Principal;
import org.bouncycastle.asn1.x500.X500Name;
import org.bouncycastle.asn1.x500.style.BCStyle;
import org.bouncycastle.asn1.x509.GeneralName;
import software.amazon.awssdk.services.acm.model.CertificateDetail;
import software.amazon.awssdk.services.acm.model.CertificateType;
import software.amazon.awssdk.services.acm.model.DomainStatus;
import software.amazon.awssdk.services.acm.model.DomainValidation;
import software.amazon.awssdk.services.acm.model.RenewalStatus;
import software.amazon.awssdk.services.acm.model.RenewalSummary;

/** Reads what DescribeCertificate shows from an X.509 certificate. */
final class CertificateDetails {
    private CertificateDetails() {}

    @SuppressWarnings("JavaUtilDate") // X509Certificate gives no Instant.
    static CertificateDetail.Builder of(X509Certificate certificate) {
        List<String> names = Stream.concat(
                        commonName(certificate.getSubjectX500Principal()), hosts(certificate).stream())
                .distinct()
                .toList();
        return CertificateDetail.builder()
                .domainName(names.isEmpty() ? null : names.getFirst())
                .subjectAlternativeNames(names)
                .subject(certificate.getSubjectX500Principal().getName())
                .issuer(commonName(certificate.getIssuerX500Principal())
                        .findFirst()
                        .orElse(null))
                .serial(HexFormat.ofDelimiter(":")
                        .formatHex(certificate.getSerialNumber().toByteArray()))
                .notBefore(certificate.getNotBefore().toInstant())
                .notAfter(certificate.getNotAfter().toInstant())
                .keyAlgorithm(keyAlgorithm(certificate))
                .signatureAlgorithm(certificate.getSigAlgName().toUpperCase(Locale.ROOT));
    }

    /** The detail of a requested certificate once it is issued or renewed. Its names keep the order of the request. */
    static CertificateDetail reissued(StoredCertificate old, X509Certificate certificate, Instant now) {
        CertificateDetail before = old.detail();
        List<DomainValidation> validations = before.domainValidationOptions().stream()
                .map(each ->
                        each.toBuilder().validationStatus(DomainStatus.SUCCESS).build())
                .toList();
        RenewalSummary renewal = RenewalSummary.builder()
                .renewalStatus(RenewalStatus.SUCCESS)
                .domainValidationOptions(validations)
                .updatedAt(now)
                .build();
        return of(certificate)
                .type(CertificateType.AMAZON_ISSUED)
                .issuedAt(now)
                .domainName(before.domainName())
                .subjectAlternativeNames(before.subjectAlternativeNames())
                .domainValidationOptions(validations)
                .options(before.options())
                .renewalSummary(old.isPending() ? null : renewal)
                .build();
    }

    private static Stream<String> commonName(X500Principal principal) {
        return Stream.of(X500Name.getInstance(principal.getEncoded()).getRDNs(BCStyle.CN))
                .limit(1)
                .map(name -> name.getFirst().getValue().toString());
    }

    /** The DNS names and IP addresses among the alternative names. */
    static List<String> hosts(X509Certificate certificate) {
        try {
            Collection<List<?>> names = Objects.requireNonNullElse(certificate.getSubjectAlternativeNames(), List.of());
            return names.stream()
                    .filter(name -> Set.<Object>of(GeneralName.dNSName, GeneralName.iPAddress)
                            .contains(name.getFirst()))
                    .map(name -> name.get(1).toString())
                    .toList();
        } catch (CertificateParsingException malformed) {
            throw KeyMaterial.invalid("The alternative names of the certificate are not valid.");
        }
    }

    /** ACM's name of the kind of key; rejects a kind that load balancers cannot use. */
    static String keyAlgorithm(X509Certificate certificate) {
        String kind = switch (certificate.getPublicKey()) {
            case RSAPublicKey rsa -> "RSA_" + rsa.getModulus().bitLength();
            case ECPublicKey ec -> "EC_" + ec.getParams().getCurve().getField().getFieldSize();
            default -> "other";
        };
        return switch (kind) {
            case "RSA_2048", "RSA_3072", "RSA_4096" -> kind;
            case "EC_256" -> "EC_prime256v1";
            case "EC_384" -> "EC_secp384r1";
            case "EC_521" -> "EC_secp521r1";
            default ->
                throw KeyMaterial.invalid(
                        "The key must be RSA with 2048, 3072 or 4096 bits, or EC on the curve P-256, P-384 or P-521.");
        };
    }
}
