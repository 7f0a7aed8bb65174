package io.gantry.control.services.acm;

import static io.gantry.control.services.elb.ElbFixture.assertRejected;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.gantry.common.config.Settings;
import io.gantry.common.dns.RecordSet;
import io.gantry.control.TestNode;
import io.gantry.control.config.ControlPlaneConfig;
import io.gantry.control.kernel.state.State;
import io.gantry.control.kernel.tls.CertificateAuthority;
import io.gantry.control.kernel.tls.TlsMode;
import io.gantry.control.metrics.HeadroomReport;
import io.gantry.control.services.acm.acme.AcmeSettings;
import io.gantry.control.services.acm.core.AcmState;
import io.gantry.control.services.elb.ElbFixture;
import io.gantry.control.services.route53.core.ZoneRenderer;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.nio.charset.Charset;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import software.amazon.awssdk.services.acm.AcmClient;
import software.amazon.awssdk.services.acm.model.CertificateStatus;
import software.amazon.awssdk.services.route53.Route53Client;

/** The settings of ACME, and what happens before the first network call. */
@SuppressWarnings("unchecked") // The SDK takes arrays of generic consumers.
class PendingCertificatesTest {
    private final TestNode node = TestNode.withAcme(settings(Map.of()));
    private final AcmClient acm = node.client(AcmClient.builder());

    private static AcmeSettings settings(Map<String, String> changed) {
        var all = new HashMap<>(Map.of(
                "GANTRY_DATA_DIR", "data",
                "GANTRY_ACME_DIRECTORY", "https://127.0.0.1:1/dir",
                "GANTRY_ACME_DOMAINS", "Example.test., 111122223333 = other.test",
                "GANTRY_ACME_RESOLVER", "127.0.0.1:1"));
        all.putAll(changed);
        return ControlPlaneConfig.from(Settings.of(null, all)).acme();
    }

    private String request(String name) {
        return acm.requestCertificate(r -> r.domainName(name).validationMethod("DNS"))
                .certificateArn();
    }

    @Test
    void aPendingCertificateIsDescribedButCannotBeUsed() throws Exception {
        String arn = request("shop.example.test");
        var detail = node.restored()
                .client(AcmClient.builder())
                .describeCertificate(r -> r.certificateArn(arn))
                .certificate();

        assertThat(detail.status()).isEqualTo(CertificateStatus.PENDING_VALIDATION);
        assertThat(detail.domainValidationOptions().getFirst().resourceRecord().name())
                .endsWith(".shop.example.test.");
        assertThat(acm.listCertificates(r -> r.certificateStatuses(CertificateStatus.PENDING_VALIDATION))
                        .certificateSummaryList())
                .hasSize(1);
        assertThat(new HeadroomReport(node.context, node.logic.modules(), List::of).sharedWarnings())
                .isEmpty();
        assertRejected(
                "RequestInProgressException", "not been issued", () -> acm.getCertificate(r -> r.certificateArn(arn)));
        assertRejected(
                "RequestInProgressException",
                "not been issued",
                () -> acm.renewCertificate(r -> r.certificateArn(arn)));
        var fixture = new ElbFixture(node);
        String balancer = fixture.balancer("web", "application");
        String group = fixture.group("app");
        assertRejected(
                "UnsupportedCertificate",
                arn,
                () -> fixture.elb.createListener(r -> r.loadBalancerArn(balancer)
                        .protocol("HTTPS")
                        .port(443)
                        .certificates(c -> c.certificateArn(arn))
                        .defaultActions(ElbFixture.forward(group))));

        acm.deleteCertificate(r -> r.certificateArn(arn));
        assertThat(AcmState.ORDERS.list(node.log.state(), "")).isEmpty();
    }

    @Test
    void otherNamesGetTheInstallationsAuthority() {
        node.tls.update(CertificateAuthority.generate(node.time.now()), TlsMode.OFF);
        for (String name : List.of("other.test", "notexample.test", "*.a.test")) {
            String arn = request(name);
            assertThat(acm.describeCertificate(r -> r.certificateArn(arn))
                            .certificate()
                            .status())
                    .isEqualTo(CertificateStatus.ISSUED);
        }
        assertRejected(
                "ValidationException",
                "but not other.test",
                () -> acm.requestCertificate(r -> r.domainName("example.test").subjectAlternativeNames("other.test")));
    }

    @Test
    void aChallengeChangesNoOtherAnswerOfTheZone() {
        Route53Client dns = node.client(Route53Client.builder());
        String zone = dns.createHostedZone(r -> r.name("example.test").callerReference("zone"))
                .hostedZone()
                .id();
        for (var set : List.of(
                List.of("*.example.test", "A", "192.0.2.1"),
                List.of("_acme-challenge.example.test", "TXT", "\"own\""))) {
            dns.changeResourceRecordSets(r -> r.hostedZoneId(zone)
                    .changeBatch(b -> b.changes(c -> c.action("CREATE")
                            .resourceRecordSet(s -> s.name(set.get(0))
                                    .type(set.get(1))
                                    .ttl(60L)
                                    .resourceRecords(v -> v.value(set.get(2)))))));
        }
        request("a.b.example.test");
        request("example.test");
        State before = node.log.state();
        node.time.advance(Duration.ofMillis(500));

        assertThat(ZoneRenderer.configChanged(before, node.log.state())).isTrue();
        List<RecordSet> sets = new ZoneRenderer(node.log.state(), TestNode.ACCOUNT, List.of())
                .published("127.0.0.1")
                .getFirst()
                .zone()
                .records();
        assertThat(sets)
                .filteredOn(set -> set.values().equals(List.of("192.0.2.1")))
                .extracting(set -> set.name().replace("\\052", "*"))
                .containsExactlyInAnyOrder(
                        "*.example.test.",
                        "b.example.test.",
                        "*.b.example.test.",
                        "a.b.example.test.",
                        "*.a.b.example.test.");
        assertThat(sets)
                .filteredOn(set -> set.name().equals("_acme-challenge.example.test."))
                .singleElement()
                .satisfies(set -> assertThat(set.values()).hasSize(2).contains("\"own\""));
        assertThat(sets).anyMatch(set -> set.name().equals("_acme-challenge.a.b.example.test."));
    }

    @ParameterizedTest
    @CsvSource({
        "GANTRY_ACME_DIRECTORY,http://ca.test/dir,must be an HTTPS URL",
        "GANTRY_ACME_DIRECTORY,'',needs acme-directory",
        "GANTRY_ACME_DOMAINS,'',is missing",
        "GANTRY_ACME_DOMAINS,*.example.test,without a wildcard",
        "GANTRY_ACME_DOMAINS,123=example.test,111122223333=example.org",
        "GANTRY_ACME_EMAIL,a@b.test c@d.test,must be one address",
        "GANTRY_ACME_EAB_KEY_ID,kid,set both",
        "GANTRY_ACME_CA_FILE,/nonexistent,does not exist",
        "GANTRY_ACME_RESOLVER,dns.test,must be an IP address",
        "GANTRY_ACME_RESOLVER,127.0.0.1:99999,must be an IP address"
    })
    void aWrongSettingIsExplained(String name, String value, String message) {
        assertThatThrownBy(() -> settings(Map.of(name, value))).hasMessageContaining(message);
    }

    @ParameterizedTest
    @CsvSource({"192.0.2.1,192.0.2.1,53", "::1,::1,53", "[::1]:5353,::1,5353", "[::1],::1,53"})
    void theResolverHasAnOptionalPort(String text, String address, int port) {
        assertThat(settings(Map.of("GANTRY_ACME_RESOLVER", text)).resolver())
                .isEqualTo(new InetSocketAddress(InetAddress.ofLiteral(address), port));
    }

    @ParameterizedTest
    @CsvSource({"UTF-8,'%s'", "UTF-8,'\uFEFF %s\r\n\r\n'", "UTF-16,'%s\r\n'"})
    void theBindingsKeyIsReadAsEditorsSaveIt(String charset, String form, @TempDir Path directory) throws Exception {
        Path file = Files.writeString(
                directory.resolve("key"), form.formatted("ab+/0123456789ABCD=="), Charset.forName(charset));
        var binding = settings(Map.of("GANTRY_ACME_EAB_KEY_ID", "kid", "GANTRY_ACME_EAB_KEY_FILE", file.toString()))
                .binding();
        assertThat(binding.readKey()).isEqualTo("ab-_0123456789ABCD");
        Files.writeString(file, "key: ab0123456789ABCD");
        assertThatThrownBy(binding::readKey).hasMessageContaining("only the HMAC key");
    }
}
