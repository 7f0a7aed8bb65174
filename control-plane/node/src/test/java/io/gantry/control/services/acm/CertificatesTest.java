package io.gantry.control.services.acm;

import static io.gantry.control.services.elb.ElbFixture.assertRejected;
import static java.nio.charset.StandardCharsets.ISO_8859_1;
import static java.nio.charset.StandardCharsets.UTF_16LE;
import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;

import io.gantry.common.traffic.BalancerConfig;
import io.gantry.control.TestNode;
import io.gantry.control.kernel.state.State;
import io.gantry.control.kernel.tls.CertificateAuthority;
import io.gantry.control.kernel.tls.TlsMode;
import io.gantry.control.services.elb.ElbFixture;
import io.gantry.control.services.elb.core.BalancerConfigs;
import java.io.ByteArrayInputStream;
import java.security.cert.CertificateFactory;
import java.security.cert.X509Certificate;
import java.time.Duration;
import java.time.Instant;
import java.util.List;
import java.util.function.Function;
import org.junit.jupiter.api.Test;
import software.amazon.awssdk.core.SdkBytes;
import software.amazon.awssdk.services.acm.AcmClient;
import software.amazon.awssdk.services.acm.model.CertificateDetail;
import software.amazon.awssdk.services.acm.model.CertificateStatus;
import software.amazon.awssdk.services.acm.model.RequestCertificateRequest;

@SuppressWarnings("unchecked") // The SDK takes arrays of generic consumers.
class CertificatesTest {
    private final ElbFixture fixture = new ElbFixture();
    private final TestNode node = fixture.node;
    private final AcmClient acm = node.client(AcmClient.builder());
    private final Instant now = Instant.ofEpochMilli(node.time.nowMillis());
    private final CertificateAuthority authority = CertificateAuthority.generate(now);

    private record Pem(String certificate, String key) {}

    private Pem issue(String host) throws Exception {
        var issued = authority.issue(CertificateAuthority.Use.SERVER, host, List.of(host), now, Duration.ofSeconds(30));
        return new Pem(
                CertificateAuthority.pem("CERTIFICATE", issued.certificate().getEncoded()),
                CertificateAuthority.pem("PRIVATE KEY", issued.key().getEncoded()));
    }

    private String importPem(String arn, String certificate, String key, String chain) {
        return acm.importCertificate(r -> r.certificateArn(arn)
                        .certificate(SdkBytes.fromUtf8String(certificate))
                        .privateKey(SdkBytes.fromUtf8String(key))
                        .certificateChain(SdkBytes.fromUtf8String(chain)))
                .certificateArn();
    }

    private String importPem(String arn, Pem pem) {
        return importPem(arn, pem.certificate(), pem.key(), authority.toPem());
    }

    private CertificateDetail describe(String arn) {
        return acm.describeCertificate(r -> r.certificateArn(arn)).certificate();
    }

    private List<BalancerConfig.Certificate> served(String balancer) {
        State state = node.log.state();
        var keys = new CertificateKeys(node.context.keyring());
        return BalancerConfigs.render(state, balancer, arn -> keys.find(state, arn))
                .listeners()
                .getFirst()
                .certificates();
    }

    @Test
    void aListenerGetsItsKeysAndKeepsThemFromDeletion() throws Exception {
        Pem first = issue("a.test");
        Pem renewed = issue("a.test");
        String arn = importPem(null, first);
        String extra = importPem(null, issue("b.test"));
        String balancer = fixture.balancer("web", "application");
        String group = fixture.group("app");
        String listener = fixture.elb
                .createListener(r -> r.loadBalancerArn(balancer)
                        .protocol("HTTPS")
                        .port(443)
                        .certificates(c -> c.certificateArn(arn))
                        .defaultActions(ElbFixture.forward(group)))
                .listeners()
                .getFirst()
                .listenerArn();
        fixture.elb.addListenerCertificates(r -> r.listenerArn(listener).certificates(c -> c.certificateArn(extra)));
        assertRejected(
                "CertificateNotFound",
                arn,
                () -> fixture.elb.addListenerCertificates(
                        r -> r.listenerArn(listener).certificates(c -> c.certificateArn(arn + "0"))));
        assertThat(served(balancer))
                .hasSize(2)
                .startsWith(new BalancerConfig.Certificate(arn, first.certificate() + authority.toPem(), first.key()));
        assertThat(describe(extra).inUseBy()).containsExactly(balancer);
        assertRejected("ResourceInUseException", extra, () -> acm.deleteCertificate(r -> r.certificateArn(extra)));

        State before = node.log.state();
        importPem(arn, renewed);
        assertThat(BalancerConfigs.changed(before, node.log.state())).isTrue();
        fixture.elb.removeListenerCertificates(r -> r.listenerArn(listener).certificates(c -> c.certificateArn(extra)));
        acm.deleteCertificate(r -> r.certificateArn(extra));

        assertThat(served(balancer))
                .extracting(BalancerConfig.Certificate::privateKey)
                .containsExactly(renewed.key());
        assertRejected("ResourceNotFoundException", extra, () -> describe(extra));
    }

    @Test
    void aSnapshotHoldsNoPrivateKey() throws Exception {
        Pem pem = issue("a.test");
        importPem(null, pem);
        assertThat(new String(node.snapshot(), ISO_8859_1))
                .contains(pem.certificate().lines().toList().get(1))
                .doesNotContain(pem.key().lines().toList().get(1));
    }

    @Test
    void filesAsPeopleSaveThemGiveTheSameCertificate() throws Exception {
        Pem pem = issue("a.test");
        List<Function<String, byte[]>> variants = List.of(
                text -> text.replace("\n", "\r\n").getBytes(UTF_8),
                text -> text.replace("\n", "\r").getBytes(UTF_8),
                text -> text.replace("\n", "  \n\n    ").getBytes(UTF_8),
                text -> text.replace('\n', ' ').getBytes(UTF_8),
                text -> ("\uFEFF" + text).getBytes(UTF_8),
                text -> ("\uFEFF" + text).getBytes(UTF_16LE),
                text -> ("Bag Attributes\n" + text.strip()).getBytes(UTF_8));
        for (var variant : variants) {
            String arn = acm.importCertificate(
                            r -> r.certificate(SdkBytes.fromByteArray(variant.apply(pem.certificate())))
                                    .privateKey(SdkBytes.fromByteArray(variant.apply(pem.key())))
                                    .certificateChain(SdkBytes.fromByteArray(
                                            variant.apply(pem.certificate() + authority.toPem()))))
                    .certificateArn();
            var stored = acm.getCertificate(r -> r.certificateArn(arn));
            assertThat(stored.certificate()).isEqualTo(pem.certificate());
            assertThat(stored.certificateChain()).isEqualTo(authority.toPem());
        }
        assertThat(acm.listCertificatesPaginator(r -> r.maxItems(3)).certificateSummaryList())
                .hasSameSizeAs(variants);
    }

    @Test
    void partsThatDoNotBelongTogetherAreRejected() throws Exception {
        Pem pem = issue("a.test");
        String otherKey = issue("a.test").key();
        String chain = authority.toPem();
        assertRejected(
                "ValidationException", "does not match", () -> importPem(null, pem.certificate(), otherKey, chain));
        assertRejected(
                "ValidationException",
                "must have signed",
                () -> importPem(
                        null,
                        pem.certificate(),
                        pem.key(),
                        CertificateAuthority.generate(now).toPem()));
        assertRejected(
                "ValidationException",
                "more than one",
                () -> importPem(null, pem.certificate() + chain, pem.key(), chain));
        assertRejected(
                "ValidationException",
                "incomplete",
                () -> importPem(null, pem.certificate(), pem.key(), chain + chain.substring(0, 99)));
        assertRejected(
                "ValidationException",
                "encrypted",
                () -> importPem(null, pem.certificate(), pem.key().replace("PRIVATE", "ENCRYPTED PRIVATE"), chain));
        String arn = importPem(null, pem);
        node.time.advance(Duration.ofSeconds(31));
        assertThat(describe(arn).status()).isEqualTo(CertificateStatus.EXPIRED);
        assertRejected("ValidationException", "valid only from", () -> importPem(null, pem));
    }

    @Test
    void theInstallationsAuthorityIssuesRequestedCertificates() throws Exception {
        assertRejected(
                "ValidationException",
                "no certificate authority",
                () -> acm.requestCertificate(r -> r.domainName("a.test")));
        node.tls.update(authority, TlsMode.OFF);
        var request = RequestCertificateRequest.builder()
                .domainName("a.test")
                .subjectAlternativeNames("*.a.test")
                .validationMethod("DNS")
                .idempotencyToken("t")
                .tags(tag -> tag.key("k").value("v"))
                .build();

        String arn = acm.requestCertificate(request).certificateArn();

        assertThat(acm.requestCertificate(request).certificateArn()).isEqualTo(arn);
        var pem = new ByteArrayInputStream(
                acm.getCertificate(r -> r.certificateArn(arn)).certificate().getBytes(UTF_8));
        var certificate =
                (X509Certificate) CertificateFactory.getInstance("X.509").generateCertificate(pem);
        certificate.verify(authority.certificate().getPublicKey());
        assertThat(certificate.getSubjectAlternativeNames())
                .containsExactly(List.of(2, "a.test"), List.of(2, "*.a.test"));
        assertThat(acm.listTagsForCertificate(r -> r.certificateArn(arn)).tags())
                .isEqualTo(request.tags());
        String serial = describe(arn).serial();
        acm.renewCertificate(r -> r.certificateArn(arn));
        assertThat(describe(arn).serial()).isNotEqualTo(serial);
    }

    @Test
    void noCertificateIsIssuedForTheControlPlane() {
        node.tls.update(authority, TlsMode.OFF);
        for (String name : List.of("node.gantry.internal", "*.gantry.internal", "N1.nodes.test", "10.0.0.10")) {
            assertRejected(
                    "ValidationException",
                    "control plane",
                    () -> acm.requestCertificate(r -> r.domainName("a.test").subjectAlternativeNames(name)));
        }
    }

    @Test
    void aRequestedCertificateInUseIsRenewedSixtyDaysBeforeItExpires() throws Exception {
        node.tls.update(authority, TlsMode.OFF);
        String arn = acm.requestCertificate(r -> r.domainName("a.test")).certificateArn();
        String unused = acm.requestCertificate(r -> r.domainName("b.test")).certificateArn();
        String imported = importPem(null, issue("c.test"));
        String balancer = fixture.balancer("web", "application");
        String group = fixture.group("app");
        String listener = fixture.elb
                .createListener(r -> r.loadBalancerArn(balancer)
                        .protocol("HTTPS")
                        .port(443)
                        .certificates(c -> c.certificateArn(arn))
                        .defaultActions(ElbFixture.forward(group)))
                .listeners()
                .getFirst()
                .listenerArn();
        fixture.elb.addListenerCertificates(r -> r.listenerArn(listener).certificates(c -> c.certificateArn(imported)));
        assertThat(acm.listCertificates().certificateSummaryList())
                .filteredOn(each -> each.renewalEligibilityAsString().equals("ELIGIBLE"))
                .extracting(each -> each.certificateArn())
                .containsExactly(arn);
        var first = served(balancer);
        String unusedSerial = describe(unused).serial();
        node.time.settle();

        node.time.skip(Duration.ofDays(823 - 61));
        assertThat(served(balancer)).isEqualTo(first);
        State before = node.log.state();
        node.time.skip(Duration.ofDays(2));

        assertThat(BalancerConfigs.changed(before, node.log.state())).isTrue();
        var renewed = served(balancer).getFirst();
        assertThat(renewed.privateKey()).isNotEqualTo(first.getFirst().privateKey());
        assertThat(served(balancer).getLast()).isEqualTo(first.getLast());
        assertThat(describe(arn).notAfter()).isAfter(now.plus(Duration.ofDays(1_500)));
        assertThat(describe(arn).renewalSummary().renewalStatusAsString()).isEqualTo("SUCCESS");
        assertThat(describe(unused).serial()).isEqualTo(unusedSerial);
        node.time.skip(Duration.ofDays(1));
        assertThat(served(balancer).getFirst()).isEqualTo(renewed);
    }
}
