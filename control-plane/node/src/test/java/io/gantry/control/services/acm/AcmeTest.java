package io.gantry.control.services.acm;

import static io.gantry.control.services.elb.ElbFixture.assertRejected;
import static org.assertj.core.api.Assertions.assertThat;

import io.gantry.common.dns.RecordSet;
import io.gantry.common.http.CaBundle;
import io.gantry.common.time.Await;
import io.gantry.common.traffic.BalancerAddress;
import io.gantry.control.TestNode;
import io.gantry.control.aws.core.EncryptedValues;
import io.gantry.control.kernel.state.State;
import io.gantry.control.metrics.HeadroomReport;
import io.gantry.control.services.acm.core.AcmState;
import io.gantry.control.services.acm.core.AcmeOrder;
import io.gantry.control.services.autoscaling.controller.MachineProvider;
import io.gantry.control.services.cloudformation.Stacks;
import io.gantry.control.services.elb.ElbFixture;
import java.io.ByteArrayInputStream;
import java.nio.charset.StandardCharsets;
import java.nio.file.Path;
import java.security.KeyFactory;
import java.security.Signature;
import java.security.cert.CertificateFactory;
import java.security.cert.X509Certificate;
import java.security.spec.PKCS8EncodedKeySpec;
import java.time.Duration;
import java.time.Instant;
import java.util.ArrayList;
import java.util.Base64;
import java.util.HashSet;
import java.util.List;
import java.util.function.BooleanSupplier;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import software.amazon.awssdk.services.acm.AcmClient;
import software.amazon.awssdk.services.acm.model.CertificateDetail;
import software.amazon.awssdk.services.acm.model.CertificateStatus;
import software.amazon.awssdk.services.cloudformation.model.StackEvent;
import software.amazon.awssdk.services.ecs.EcsClient;
import software.amazon.awssdk.services.route53.Route53Client;

/** A node in virtual time against the real Pebble. It needs root for port 80. */
@Tag("hosts")
class AcmeTest {
    private static final String OTHER_ACCOUNT = "111122223333";

    private PublicServers servers;
    private Pebble pebble;
    private volatile TestNode node;

    @BeforeEach
    void start(@TempDir Path directory) throws Exception {
        servers = new PublicServers(() -> node.log.state());
        pebble = new Pebble(directory, servers.dnsPort);
        node = TestNode.withAcme(pebble.settings("example.test, " + OTHER_ACCOUNT + "=other.example.test"));
    }

    @AfterEach
    void stop() {
        servers.close();
        pebble.close();
    }

    private AcmClient acm() {
        return node.client(AcmClient.builder());
    }

    private String request(String name, String... more) {
        return acm().requestCertificate(r -> r.domainName(name)
                        .subjectAlternativeNames(more.length == 0 ? null : List.of(more))
                        .validationMethod("DNS"))
                .certificateArn();
    }

    private CertificateDetail describe(String arn) {
        return acm().describeCertificate(r -> r.certificateArn(arn)).certificate();
    }

    private void runUntil(String what, BooleanSupplier condition) {
        Await.PROCESSES.until(what, () -> {
            node.time.advance(Duration.ofSeconds(1));
            return condition.getAsBoolean();
        });
    }

    private void awaitIssued(String arn) {
        runUntil("it is issued", () -> describe(arn).status() == CertificateStatus.ISSUED);
    }

    private void awaitReason(String arn, String text) {
        runUntil(
                text,
                () -> String.valueOf(describe(arn).failureReasonAsString()).contains(text));
    }

    private void createZone() {
        node.client(Route53Client.builder())
                .createHostedZone(r -> r.name("example.test").callerReference("zone"));
    }

    private void connectWorker() {
        EcsClient ecs = node.client(EcsClient.builder());
        ecs.createCluster();
        new ElbFixture(node)
                .connectWorker(ecs, BalancerAddress.attributes(List.of(BalancerAddress.parse(PublicServers.WORKER))));
    }

    private void point(String name, String address) {
        servers.external.clear();
        servers.external.add(RecordSet.simple(name, "A", 1, List.of(address)));
    }

    private List<String> warnings() {
        return new HeadroomReport(node.context, node.logic.modules(), List::of).sharedWarnings();
    }

    /** What a balancer would serve leads to Pebble's root, and has the key of the certificate. */
    private void assertTrusted(String arn) throws Exception {
        var served = new CertificateKeys(node.context.keyring()).find(node.log.state(), arn);
        var response = acm().getCertificate(r -> r.certificateArn(arn));
        byte[] pem = (response.certificate() + response.certificateChain()).getBytes(StandardCharsets.US_ASCII);
        var chain = CertificateFactory.getInstance("X.509")
                .generateCertificates(new ByteArrayInputStream(pem))
                .toArray(X509Certificate[]::new);
        new CaBundle(List.of(pebble.root())).trustManager().checkServerTrusted(chain, "ECDHE_ECDSA");
        byte[] key = Base64.getMimeDecoder().decode(served.privateKey().replaceAll("-----.*-----", ""));
        var signature = Signature.getInstance("SHA256withECDSA");
        signature.initSign(KeyFactory.getInstance("EC").generatePrivate(new PKCS8EncodedKeySpec(key)));
        byte[] signed = signature.sign();
        signature.initVerify(chain[0].getPublicKey());
        assertThat(signature.verify(signed)).isTrue();
    }

    @Test
    void aStackWaitsForTheDelegationOfAWildcardAndSaysSo() throws Exception {
        createZone();
        var stacks = new Stacks(node);
        stacks.begin("site", """
                Resources:
                  Certificate:
                    Type: AWS::CertificateManager::Certificate
                    Properties:
                      DomainName: shop.example.test
                      SubjectAlternativeNames: ['*.shop.example.test']
                      ValidationMethod: DNS
                      DomainValidationOptions: [{DomainName: shop.example.test, HostedZoneId: Z1}]
                """);
        node.time.advance(Duration.ofSeconds(30));
        assertThat(stacks.events("site"))
                .extracting(StackEvent::resourceStatusReason)
                .filteredOn(reason -> reason != null && reason.contains("_acme-challenge.shop.example.test"))
                .hasSize(1);
        assertThat(pebble.count("POST")).isZero();

        servers.delegated = true;
        runUntil(
                "the stack is complete",
                () -> stacks.describe("site").stackStatusAsString().equals("CREATE_COMPLETE"));

        String arn =
                acm().listCertificates().certificateSummaryList().getFirst().certificateArn();
        assertTrusted(arn);
        assertThat(describe(arn).subjectAlternativeNames()).containsExactly("shop.example.test", "*.shop.example.test");
        assertThat(servers.published()).noneMatch(set -> set.type().equals("TXT"));
        assertThat(warnings()).isEmpty();
        stacks.delete("site").succeeded();
        assertThat(AcmState.ORDERS.list(node.log.state(), "")).isEmpty();
        assertThat(node.log.state().get(EncryptedValues.TABLE).values())
                .noneMatch(value -> value.id().contains(arn));
    }

    @Test
    void aNameOutsideADelegatedZoneIsValidatedByHttp() throws Exception {
        createZone();
        connectWorker();
        String arn = request("shop.example.test");
        awaitReason(arn, "shop.example.test has no A or AAAA record; point it to " + PublicServers.WORKER);
        point("shop.example.test", "127.80.0.2");
        awaitReason(arn, "points to 127.80.0.2");
        assertThat(pebble.count("POST")).isZero();

        servers.blocksAuthority = true;
        point("shop.example.test", PublicServers.WORKER);
        awaitReason(arn, "The order has failed");
        assertThat(describe(arn).failureReasonAsString()).contains("blocked");
        servers.blocksAuthority = false;
        node.time.advance(Duration.ofSeconds(55));
        assertThat(pebble.orders()).isEqualTo(1);

        awaitIssued(arn);
        assertTrusted(arn);
        assertThat(pebble.orders()).isEqualTo(2);
    }

    @Test
    void anotherAccountGetsNoRecordInTheZone() {
        createZone();
        servers.delegated = true;
        AcmClient other = node.client(AcmClient.builder(), TestNode.REGION, OTHER_ACCOUNT);
        String arn = other.requestCertificate(r -> r.domainName("other.example.test"))
                .certificateArn();
        node.time.advance(Duration.ofSeconds(10));

        assertThat(servers.published()).noneMatch(set -> set.type().equals("TXT"));
        assertThat(other.describeCertificate(r -> r.certificateArn(arn))
                        .certificate()
                        .failureReasonAsString())
                .contains("_acme-challenge.other.example.test");
        assertRejected(
                "ValidationException",
                "no certificate authority",
                () -> other.requestCertificate(r -> r.domainName("shop.example.test")));
    }

    /** Each write after the check is lost once, with the leader that made it. The authority has acted on its calls. */
    @Test
    void lostLeadersNeitherLoseNorRepeatAnOrder() throws Exception {
        createZone();
        servers.delegated = true;
        String arn = request("shop.example.test");
        var phases = new HashSet<AcmeOrder.Phase>();
        var cut = new HashSet<Long>();
        Await.PROCESSES.until("it is issued", () -> {
            var before = new ArrayList<State>();
            node.log.observer = _ -> before.add(node.log.state());
            node.time.advance(Duration.ofMillis(250));
            before.add(node.log.state());
            for (int i = 0; i + 1 < before.size(); i++) {
                var row = AcmState.ORDERS.find(before.get(i), arn);
                if (!row.equals(AcmState.ORDERS.find(before.get(i + 1), arn))
                        && row.model().attempt() != null
                        && row.model().attempt().phase() != AcmeOrder.Phase.CHECKING
                        && cut.add(row.version())) {
                    phases.add(row.model().attempt().phase());
                    node = node.successor(
                            before.get(i), node.context.storage(), MachineProvider.NONE, Duration.ofSeconds(2));
                    break;
                }
            }
            return describe(arn).status() == CertificateStatus.ISSUED;
        });

        assertThat(phases)
                .containsExactlyInAnyOrder(
                        AcmeOrder.Phase.ORDERING, AcmeOrder.Phase.PUBLISHING, AcmeOrder.Phase.VALIDATING);
        assertTrusted(arn);
        assertThat(pebble.orders()).isEqualTo(1);
        assertThat(pebble.count("Issued certificate")).isEqualTo(1);
    }

    /** The authority has completed the backup's order since, and has issued a successor. */
    @ParameterizedTest
    @CsvSource({"true,1", "false,7"})
    void aRestoredBackupGetsACurrentCertificate(boolean whileOrdering, int outageMinutes) throws Exception {
        createZone();
        servers.delegated = true;
        String arn = request("shop.example.test");
        runUntil("it is ordered", () -> pebble.orders() == 1);
        State ordering = node.log.state();
        assertThat(describe(arn).status()).isEqualTo(CertificateStatus.PENDING_VALIDATION);
        awaitIssued(arn);
        State issued = node.log.state();
        String first = describe(arn).serial();
        acm().renewCertificate(r -> r.certificateArn(arn));
        runUntil("it is renewed", () -> !describe(arn).serial().equals(first));

        node = node.successor(
                (whileOrdering ? ordering : issued).asRestored(),
                node.context.storage(),
                MachineProvider.NONE,
                Duration.ofMinutes(outageMinutes));

        if (whileOrdering) {
            awaitIssued(arn);
        } else {
            runUntil("it is renewed again", () -> !describe(arn).serial().equals(first));
        }
        assertTrusted(arn);
    }

    @Test
    void aFailedRenewalKeepsTheCertificateAndIsReported() throws Exception {
        createZone();
        servers.delegated = true;
        String arn = request("shop.example.test");
        awaitIssued(arn);
        String first = describe(arn).serial();
        servers.delegated = false;

        node.time.advance(Duration.ofMinutes(6));
        assertThat(describe(arn).renewalSummary()).isNull();
        node.time.advance(Duration.ofSeconds(50));
        assertThat(describe(arn).renewalSummary().renewalStatusAsString()).isEqualTo("PENDING_VALIDATION");
        assertThat(warnings()).isEmpty();
        node.time.advance(Duration.ofSeconds(50));
        assertThat(warnings()).singleElement().asString().contains("shop.example.test", "overdue", "_acme-challenge");
        assertThat(describe(arn).serial()).isEqualTo(first);
        assertTrusted(arn);

        servers.delegated = true;
        runUntil("it is renewed", () -> !describe(arn).serial().equals(first));
        assertTrusted(arn);
        assertThat(describe(arn).renewalSummary().renewalStatusAsString()).isEqualTo("SUCCESS");
    }

    @Test
    void renewalInformationAndRenewCertificateBringARenewalForward() {
        createZone();
        servers.delegated = true;
        Instant window = node.time.now().plusSeconds(150);
        pebble.window = window;
        String arn = request("shop.example.test");
        awaitIssued(arn);
        String first = describe(arn).serial();
        node.time.advance(Duration.between(node.time.now(), window.minusSeconds(1)));
        assertThat(pebble.orders()).isEqualTo(1);

        pebble.window = window.plusSeconds(300);
        runUntil("it is renewed", () -> !describe(arn).serial().equals(first));
        assertThat(describe(arn).issuedAt()).isBefore(window.plusSeconds(100));

        String second = describe(arn).serial();
        acm().renewCertificate(r -> r.certificateArn(arn));
        runUntil("it is renewed again", () -> !describe(arn).serial().equals(second));
        assertThat(describe(arn).issuedAt()).isBefore(window.plusSeconds(200));
    }

    @ParameterizedTest
    @CsvSource({"429,too many orders", "503,HTTP 503"})
    void retryAfterIsHonoured(int status, String reason) {
        createZone();
        servers.delegated = true;
        pebble.refusal = status;
        pebble.retryAfter = node.time.now().plusSeconds(200);
        String arn = request("shop.example.test");
        awaitReason(arn, reason);
        node.time.advance(Duration.between(node.time.now(), pebble.retryAfter.minusSeconds(2)));
        assertThat(pebble.refused).hasValue(1);

        pebble.refusal = 0;
        awaitIssued(arn);
    }
}
