package io.gantry.control.kernel.tls;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.gantry.common.time.VirtualTime;
import io.gantry.control.kernel.tls.CertificateAuthority.Use;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.attribute.PosixFilePermissions;
import java.security.cert.CertificateException;
import java.security.cert.X509Certificate;
import java.time.Duration;
import java.time.Instant;
import java.util.ArrayList;
import java.util.List;
import java.util.function.UnaryOperator;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

class NodeTlsTest {
    private final VirtualTime time = new VirtualTime(System.currentTimeMillis());
    private final CertificateAuthority authority = CertificateAuthority.generate(Instant.now());
    private final NodeTls tls = new NodeTls("n1", List.of("node.example", "10.0.0.1", "::1"), time);

    @TempDir
    Path directory;

    @Test
    void theCertificateNamesTheHostsAndIsSignedByTheAuthority() throws Exception {
        tls.update(authority, TlsMode.ACCEPT);
        X509Certificate certificate = tls.certificate().certificate();
        certificate.verify(authority.certificate().getPublicKey());
        assertThat(certificate.getSubjectAlternativeNames())
                .containsExactly(
                        List.of(2, "node.example"),
                        List.of(7, "10.0.0.1"),
                        List.of(7, "0:0:0:0:0:0:0:1"),
                        List.of(2, "node.gantry.internal"));
    }

    @Test
    void theCertificateIsRenewedLongBeforeItExpires() {
        tls.update(authority, TlsMode.REQUIRE);
        var first = tls.certificate();
        var context = tls.peerContext();
        time.advance(Duration.ofDays(29));
        assertThat(tls.certificate()).isSameAs(first);
        time.advance(Duration.ofDays(2));
        assertThat(tls.peerContext()).isNotSameAs(context);
        assertThat(tls.certificate().key()).isNotEqualTo(first.key());
        assertThat(tls.certificate().certificate().getNotAfter().toInstant())
                .isAfter(time.now().plus(Duration.ofDays(89)));
    }

    @Test
    void listenersSeeTheNewMode() {
        var seen = new ArrayList<TlsMode>();
        tls.onUpdate(() -> seen.add(tls.mode()));
        tls.update(authority, TlsMode.ACCEPT);
        tls.update(authority, TlsMode.PREFER);
        assertThat(seen).containsExactly(TlsMode.ACCEPT, TlsMode.PREFER);
    }

    @Test
    void aServerCertificateIsNoPeerWhateverItsName() throws Exception {
        PeerTrust trust = PeerTrust.of(authority.certificate());
        trust.checkServerTrusted(chain(Use.NODE, "n2"), "UNKNOWN");
        for (String name : List.of("n2", "x,OU=Gantry node", "x+OU=Gantry node")) {
            assertThatThrownBy(() -> trust.checkServerTrusted(chain(Use.SERVER, name), "UNKNOWN"))
                    .isInstanceOf(CertificateException.class)
                    .hasMessageContaining("is not a control-plane node");
        }
    }

    private X509Certificate[] chain(Use use, String name) {
        return new X509Certificate[] {
            authority
                    .issue(use, name, List.of("localhost"), Instant.now(), Duration.ofDays(1))
                    .certificate()
        };
    }

    @Test
    void withoutFilesTlsIsOff() throws Exception {
        assertThat(tls.load(TlsFiles.in(directory)).mode()).isEqualTo(TlsMode.OFF);
        assertThat(tls.authority()).isNull();
    }

    @Test
    void onlyThePrivateFileHoldsTheKey() throws Exception {
        TlsFiles files = written();
        assertThat(Files.getPosixFilePermissions(directory.resolve("tls/ca-key.pem")))
                .isEqualTo(PosixFilePermissions.fromString("rw-------"));
        assertThat(files.certificate()).content().contains("BEGIN CERTIFICATE").doesNotContain("PRIVATE");
    }

    @Test
    void filesAreReadAsEditorsSaveThem() throws Exception {
        List<UnaryOperator<String>> editors = List.of(
                text -> text,
                text -> text.replace("\n", "\r\n"),
                text -> "\uFEFF" + text,
                String::strip,
                text -> "\n" + text + "\n\n",
                text -> text.replace("\n", " \n"),
                text -> text.replace("REQUIRE", "require"));
        for (UnaryOperator<String> editor : editors) {
            TlsFiles files = written();
            for (String name : List.of("tls/mode", "tls/ca-key.pem")) {
                Files.writeString(directory.resolve(name), editor.apply(Files.readString(directory.resolve(name))));
            }
            NodeTls loaded = NodeTls.off().load(files);
            assertThat(loaded.mode()).isEqualTo(TlsMode.REQUIRE);
            loaded.certificate().certificate().verify(authority.certificate().getPublicKey());
        }
    }

    @Test
    void damagedFilesAreNamedAndNeverTurnTlsOff() throws Exception {
        String secret = authority.toSecretPem();
        String otherKey = CertificateAuthority.generate(Instant.now())
                .toSecretPem()
                .replaceFirst("(?s).*END CERTIFICATE-----\n", "");
        for (String text : List.of(
                "",
                authority.toPem(),
                secret.substring(0, secret.length() - 60),
                secret.replace("MI", "!!"),
                authority.toPem() + otherKey)) {
            TlsFiles files = written();
            Files.writeString(directory.resolve("tls/ca-key.pem"), text);
            assertThatThrownBy(() -> tls.load(files))
                    .isInstanceOf(IOException.class)
                    .hasMessageContaining("ca-key.pem cannot be read");
        }
        TlsFiles files = written();
        Files.delete(directory.resolve("tls/ca-key.pem"));
        assertThatThrownBy(() -> tls.load(files)).hasMessageContaining("has no ca-key.pem");
        for (byte[] mode : List.of(new byte[0], new byte[] {'o', 'n'}, new byte[] {-1, -2, 'O', 0})) {
            Files.write(directory.resolve("tls/mode"), mode);
            assertThatThrownBy(() -> tls.load(files)).hasMessageContaining("mode must hold OFF");
        }
    }

    private TlsFiles written() throws IOException {
        TlsFiles files = TlsFiles.in(directory);
        files.write(authority);
        files.write(TlsMode.REQUIRE);
        return files;
    }

    @Test
    void aNewModeKeepsTheCertificate() {
        tls.update(authority, TlsMode.ACCEPT);
        var first = tls.certificate();
        tls.update(authority, TlsMode.PREFER);
        assertThat(tls.certificate()).isSameAs(first);
    }
}
