package io.gantry.launcher.host;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.gantry.common.config.Settings;
import io.gantry.common.http.CaBundle;
import io.gantry.common.net.TestPorts;
import io.gantry.common.time.Await;
import io.gantry.control.ControlPlane;
import io.gantry.control.config.ControlPlaneConfig;
import io.gantry.control.kernel.tls.CertificateAuthority;
import io.gantry.control.kernel.tls.JoinToken;
import io.gantry.control.kernel.tls.TlsFiles;
import io.gantry.control.kernel.tls.TlsMode;
import io.gantry.control.services.acm.acme.AcmeSettings;
import io.gantry.control.services.acm.core.AcmeDomain;
import io.gantry.launcher.client.Credentials;
import io.gantry.launcher.client.PinnedTrust;
import io.gantry.launcher.client.Remote;
import io.gantry.launcher.local.HostFiles;
import io.gantry.launcher.local.LocalProcess.Kind;
import io.gantry.launcher.text.Progress;
import java.io.BufferedReader;
import java.io.IOException;
import java.io.InputStreamReader;
import java.io.OutputStream;
import java.io.PrintStream;
import java.io.UncheckedIOException;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.net.URI;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Instant;
import java.util.List;
import java.util.Map;
import java.util.stream.Stream;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import tools.jackson.databind.JsonNode;
import tools.jackson.databind.node.JsonNodeFactory;

/** Join tokens against a node in this process. */
@Tag("not-quick")
class JoinClientTest {
    private static final CertificateAuthority AUTHORITY =
            CertificateAuthority.generate(Instant.parse("2026-01-01T00:00:00Z"));
    private static final String ADDRESS = "127.0.0.1:" + TestPorts.reserve(3);

    private static final String BINDING_KEY = "dGhlLWtleS1vZi10aGUtYmluZGluZw";

    @TempDir
    static Path secrets;

    @TempDir
    static Path data;

    private static ControlPlane node;
    private static Remote root;

    @BeforeAll
    static void start() throws IOException {
        TlsFiles.in(data).write(AUTHORITY);
        TlsFiles.in(data).write(TlsMode.REQUIRE);
        node = ControlPlane.start(ControlPlaneConfig.from(Settings.of(
                null,
                Map.of(
                        "GANTRY_NODE_ID",
                        "n1",
                        "GANTRY_DATA_DIR",
                        data.toString(),
                        "GANTRY_PEERS",
                        "n1=" + ADDRESS,
                        "GANTRY_ACME_DIRECTORY",
                        "https://127.0.0.1:1/dir",
                        "GANTRY_ACME_DOMAINS",
                        "Example.test., 111122223333=other.test",
                        "GANTRY_ACME_RESOLVER",
                        "[::1]:5353",
                        "GANTRY_ACME_EAB_KEY_ID",
                        "kid",
                        "GANTRY_ACME_EAB_KEY_FILE",
                        Files.writeString(secrets.resolve("eab"), BINDING_KEY + "\r\n")
                                .toString(),
                        "GANTRY_ACME_CA_FILE",
                        TlsFiles.in(data).certificate().toString()))));
        Credentials key =
                Await.seconds(60).value("the root key", () -> Credentials.read(data.resolve("root-credentials")));
        root = new Remote(
                new PinnedTrust(JoinToken.pinOf(AUTHORITY.certificate())).client(),
                List.of(NodeSetup.url(ADDRESS)),
                key,
                "us-east-1");
    }

    @AfterAll
    static void stop() {
        node.close();
    }

    private static String token(Remote remote, String role, long seconds) {
        return remote.api()
                .operate(
                        "create-join-token",
                        JsonNodeFactory.instance.objectNode().put("role", role).put("seconds", seconds))
                .path("token")
                .asString();
    }

    private static JoinClient client(String token) {
        return new JoinClient(JoinToken.parse(token), List.of(ADDRESS));
    }

    @Test
    void aNodeGetsTheAuthorityAndTheTokenIsNotStored() throws IOException {
        String token = token(root, "node", 60);
        JoinClient.Grant grant = client(token).redeem("n2");
        assertThat(grant.authority().toSecretPem()).isEqualTo(AUTHORITY.toSecretPem());
        assertThat(grant.addresses()).containsExactly(ADDRESS);
        try (Stream<Path> files = Files.walk(data)) {
            for (Path file : files.filter(Files::isRegularFile).toList()) {
                assertThat(Files.readString(file, StandardCharsets.ISO_8859_1).contains(token.split("\\.", -1)[1]))
                        .as("%s", file)
                        .isFalse();
            }
        }
    }

    @Test
    void aNodeGetsTheAcmeSettingsWithCopiesOfTheirFiles(@TempDir Path directory) throws IOException {
        JoinClient client = client(token(root, "node", 60));
        JoinClient.Grant grant = client.redeem("with-acme");
        var files = new HostFiles(directory);
        var service = new HostService(
                files, Kind.CONTROL_PLANE, directory, new Progress(new PrintStream(OutputStream.nullOutputStream())));
        var setup = new NodeSetup(files, service, client.http());
        var self = new HostOptions.Identity(
                "with-acme", "127.0.0.1", InetAddress.ofLiteral("127.0.0.1"), TestPorts.reserve(3));
        setup.write(self, grant.authority(), grant.addresses(), grant.region(), grant.statusToken(), grant.settings());

        Path copy = directory.resolve("var/lib/gantry/control-plane/tls/acme-eab-key-file");
        assertThat(copy).hasContent(BINDING_KEY);
        assertThat(setup.config().acme())
                .isEqualTo(new AcmeSettings(
                        URI.create("https://127.0.0.1:1/dir"),
                        "",
                        List.of(new AcmeDomain(null, "example.test"), new AcmeDomain("111122223333", "other.test")),
                        new CaBundle(List.of(AUTHORITY.certificate())),
                        new AcmeSettings.Binding("kid", copy),
                        new InetSocketAddress(InetAddress.ofLiteral("::1"), 5353)));
        assertThat(files.config(Kind.CONTROL_PLANE)).content().doesNotContain(BINDING_KEY, secrets.toString());
        assertThat(Await.seconds(60).value("the audit record", () -> auditRecord("with-acme")))
                .doesNotContain(BINDING_KEY);
    }

    @Test
    void aWorkerGetsOnlyAKeyOfItsOwn() {
        String token = token(root, "worker", 60);
        JoinClient.Grant grant = client(token).redeem("w1");
        assertThat(grant.reply().toString())
                .doesNotContain("PRIVATE KEY", BINDING_KEY, root.credentials().secret());
        assertThatThrownBy(() -> token(root.with(grant.key()), "node", 60)).hasMessageContaining("AccessDenied");
        assertThatThrownBy(() -> client(token.replace("worker", "node")).redeem("n2"))
                .hasMessageContaining("cannot join a node");
    }

    @Test
    void aJoinIsAuditedWithoutItsSecrets() {
        String token = token(root, "worker", 60);
        JoinClient.Grant grant = client(token).redeem("audited");
        String record = Await.seconds(60).value("the audit record", () -> auditRecord("audited"));
        assertThat(record)
                .contains("\"type\":\"JoinToken\"")
                .doesNotContain(token, grant.key().secret());
    }

    @Test
    void aTokenIsListedWithoutItsSecretAndRevokedByItsIdOrText() {
        String kept = token(root, "worker", 60);
        for (String member : List.of("id", "token")) {
            JsonNode created = root.api()
                    .operate(
                            "create-join-token",
                            JsonNodeFactory.instance
                                    .objectNode()
                                    .put("role", "worker")
                                    .put("seconds", 60));
            String token = created.path("token").asString();
            String id = created.path("id").asString();
            String secret = token.split("\\.", -1)[1];
            assertThat(listedTokens()).contains(id).doesNotContain(secret);

            var request = JsonNodeFactory.instance.objectNode().set("id", created.path(member));
            root.api().operate("revoke-join-token", request);

            assertThat(listedTokens()).doesNotContain(id);
            assertThatThrownBy(() -> client(token).redeem("late")).hasMessageContaining("not valid");
            assertThatThrownBy(() -> root.api().operate("revoke-join-token", request))
                    .hasMessageContaining("no such join token");
            String record = Await.seconds(60).value("the audit record", () -> auditRecord("revoked\":\"" + id));
            assertThat(record).doesNotContain(secret);
        }
        assertThat(client(kept).redeem("kept").addresses()).containsExactly(ADDRESS);
    }

    private static String listedTokens() {
        return root.api()
                .operate("list-join-tokens", JsonNodeFactory.instance.objectNode())
                .toString();
    }

    private static String auditRecord(String word) {
        try (var records = new BufferedReader(new InputStreamReader(
                root.api().stream("audit", JsonNodeFactory.instance.objectNode()), StandardCharsets.UTF_8))) {
            return records.lines()
                    .filter(line -> line.contains(word))
                    .findFirst()
                    .orElse(null);
        } catch (IOException failure) {
            throw new UncheckedIOException(failure);
        }
    }

    @Test
    void expiredAndUnknownTokensAreRejected() {
        String token = token(root, "worker", 1);
        Instant expiry = Instant.now().plusSeconds(1);
        Await.seconds(60).until("the token expires", () -> Instant.now().isAfter(expiry));
        assertThatThrownBy(() -> client(token).redeem("w2")).hasMessageContaining("expired at");
        token(root, "worker", 60);
        assertThatThrownBy(() -> client(token).redeem("w2")).hasMessageContaining("has expired or is not valid");
        assertThatThrownBy(() -> token(root, "worker", 31 * 86_400)).hasMessageContaining("30 days");
    }

    @Test
    void aNodeOfAnotherAuthorityIsNotTrusted() {
        String token = token(root, "node", 60);
        assertThat(client(token).handshake().authority()).isEqualTo(AUTHORITY.certificate());
        String other = token.substring(0, token.lastIndexOf('.') + 1) + "0".repeat(64);
        assertThatThrownBy(() -> client(other).handshake()).hasMessageContaining("another authority");
    }

    @Test
    void copyingMayAddWhiteSpaceButNotLoseCharacters() {
        String token = "node." + "a".repeat(32) + '.' + "b".repeat(64);
        assertThat(JoinToken.parse("\uFEFF " + token.replace(".b", ".\r\n  b") + "\u00a0")
                        .text())
                .isEqualTo(token);
        for (int length = 0; length < token.length(); length++) {
            String cut = token.substring(0, length);
            assertThatThrownBy(() -> JoinToken.parse(cut)).hasMessageContaining("incomplete");
        }
    }

    @Test
    void filesOfAnExistingInstallationAreRejected(@TempDir Path machine) throws IOException {
        var files = new HostFiles(machine);
        String pin = JoinToken.pinOf(AUTHORITY.certificate());
        assertThat(files.isInstalled(Kind.WORKER, pin)).isFalse();
        HostFiles.write(machine.resolve("var/lib/gantry/worker/journal"), "", HostFiles.PRIVATE);
        assertThatThrownBy(() -> files.isInstalled(Kind.WORKER, pin))
                .hasMessageContaining("var/lib/gantry/worker belongs");
        HostFiles.write(machine.resolve("etc/gantry/worker.yaml"), "", HostFiles.PRIVATE);
        assertThatThrownBy(() -> files.isInstalled(Kind.WORKER, pin)).hasMessageContaining("worker.yaml belongs");
        files.writeAuthority(AUTHORITY.certificate());
        assertThat(files.isInstalled(Kind.WORKER, pin)).isTrue();
        assertThatThrownBy(() -> files.isInstalled(Kind.WORKER, "0".repeat(64))).hasMessageContaining("ca.pem belongs");
    }
}
