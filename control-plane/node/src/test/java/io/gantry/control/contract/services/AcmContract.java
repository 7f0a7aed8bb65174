package io.gantry.control.contract.services;

import static org.junit.jupiter.api.Assertions.assertDoesNotThrow;

import io.gantry.control.contract.Instance;
import io.gantry.control.contract.ResourceContract;
import io.gantry.control.contract.ServiceContract;
import io.gantry.control.kernel.tls.CertificateAuthority;
import io.gantry.control.kernel.tls.TlsMode;
import java.time.Duration;
import java.time.Instant;
import java.util.List;
import software.amazon.awssdk.core.SdkBytes;
import software.amazon.awssdk.services.acm.AcmClient;
import software.amazon.awssdk.services.acm.model.ImportCertificateRequest;
import software.amazon.awssdk.services.acm.model.Tag;

final class AcmContract extends ServiceContract<AcmClient> {
    private final ResourceContract<AcmClient> certificate = resource("acm:certificate", this::request)
            .notFound("ResourceNotFoundException")
            .quota("acm.certificates", "LimitExceededException")
            .delete((c, it) -> c.deleteCertificate(r -> r.certificateArn(it.arn())))
            .tags(
                    (c, it, tags) -> c.addTagsToCertificate(
                            r -> r.certificateArn(it.arn()).tags(tags(tags, Tag::builder))),
                    (c, it, keys) -> c.removeTagsFromCertificate(
                            r -> r.certificateArn(it.arn()).tags(keysOnly(keys))),
                    (c, it) -> c.listTagsForCertificate(r -> r.certificateArn(it.arn()))
                            .tags());

    AcmContract() {
        super("acm", AcmClient.class);
        write(c -> c.importCertificate(
                        importRequest(this).tags(tags(Tag::builder)).build()))
                .creates(certificate, arn("certificate/*"));
        write(c -> {
                    enableTls();
                    c.requestCertificate(r -> r.domainName("new.test").tags(tags(Tag::builder)));
                })
                .creates(certificate, arn("certificate/*"));
        write(c -> c.renewCertificate(r -> r.certificateArn(certificate.arn())));
        read(c -> c.describeCertificate(r -> r.certificateArn(certificate.arn())));
        read(c -> c.getCertificate(r -> r.certificateArn(certificate.arn())));
        read(c -> c.listCertificates(_ -> {}))
                .lists(certificate)
                .otherFilter("CertificateStatuses", List.of("EXPIRED"));
    }

    private static List<Tag> keysOnly(List<String> keys) {
        return keys.stream().map(key -> Tag.builder().key(key).build()).toList();
    }

    private void enableTls() {
        if (node().tls.authority() == null) {
            node().tls.update(CertificateAuthority.generate(node().time.now()), TlsMode.OFF);
        }
    }

    private Instance request(int n) {
        enableTls();
        String arn = client().requestCertificate(r -> r.domainName("host" + n + ".test"))
                .certificateArn();
        return new Instance(arn, arn);
    }

    static ImportCertificateRequest.Builder importRequest(ServiceContract<?> contract) {
        Instant now = contract.node().time.now();
        var issued = CertificateAuthority.generate(now)
                .issue(CertificateAuthority.Use.SERVER, "a.test", List.of("a.test"), now, Duration.ofDays(1));
        byte[] encoded = assertDoesNotThrow(() -> issued.certificate().getEncoded());
        String key = contract.secret(
                CertificateAuthority.pem("PRIVATE KEY", issued.key().getEncoded()));
        return ImportCertificateRequest.builder()
                .certificate(SdkBytes.fromUtf8String(CertificateAuthority.pem("CERTIFICATE", encoded)))
                .privateKey(SdkBytes.fromUtf8String(key));
    }
}
