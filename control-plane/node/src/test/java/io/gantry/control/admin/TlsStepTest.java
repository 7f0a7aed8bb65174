package io.gantry.control.admin;

import static io.gantry.control.kernel.tls.TlsMode.ACCEPT;
import static io.gantry.control.kernel.tls.TlsMode.OFF;
import static io.gantry.control.kernel.tls.TlsMode.PREFER;
import static io.gantry.control.kernel.tls.TlsMode.REQUIRE;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.gantry.control.kernel.tls.CertificateAuthority;
import io.gantry.control.kernel.tls.NodeTls;
import io.gantry.control.kernel.tls.TlsFiles;
import io.gantry.control.kernel.tls.TlsMode;
import io.gantry.control.operator.OperatorRefused;
import java.io.IOException;
import java.nio.file.Path;
import java.util.List;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

final class TlsStepTest {
    private static TlsReport node(String id, TlsMode mode, String ca, String... plain) {
        return new TlsReport(id, mode, ca, null, List.of(plain), List.of());
    }

    private static TlsStep next(TlsReport... reports) {
        return TlsStep.next(List.of(reports), REQUIRE, 0, false);
    }

    @Test
    void theAuthorityComesFromANodeThatHasOneOrElseFromTheFirst() {
        assertThat(next(node("n2", OFF, null), node("n1", OFF, null))).isEqualTo(new TlsStep.Distribute("n1"));
        assertThat(next(node("n1", OFF, null), node("n2", OFF, "a"))).isEqualTo(new TlsStep.Distribute("n2"));
        assertThat(next(node("n1", OFF, "b"), node("n2", OFF, "a")).toString())
                .contains("different certificate authorities");
    }

    @Test
    void anInterruptedStepIsCompletedBeforeTheNext() {
        assertThat(next(node("n1", ACCEPT, "a"), node("n2", OFF, "a"))).isEqualTo(new TlsStep.Advance(ACCEPT));
        assertThat(next(node("n1", ACCEPT, "a"), node("n2", PREFER, "a"))).isEqualTo(new TlsStep.Advance(PREFER));
        assertThat(next(node("n1", REQUIRE, "a"), node("n2", PREFER, "a"))).isEqualTo(new TlsStep.Advance(REQUIRE));
        assertThat(next(node("n1", REQUIRE, "a"), node("n2", REQUIRE, "a"))).isEqualTo(new TlsStep.Done());
    }

    @Test
    void workersThatMayUsePlainHttpBlockOnlyTheLastStep() {
        var plain = List.of(node("n1", PREFER, "a"), node("n2", PREFER, "a", "10.0.0.7"));
        assertThat(TlsStep.next(plain, REQUIRE, 0, false).toString()).contains("10.0.0.7 still use plain HTTP");
        assertThat(TlsStep.next(plain.subList(0, 1), REQUIRE, 2, false).toString())
                .contains("not connected (2)");
        assertThat(TlsStep.next(plain, REQUIRE, 2, true)).isEqualTo(new TlsStep.Advance(REQUIRE));
        assertThat(TlsStep.next(plain, PREFER, 2, false)).isEqualTo(new TlsStep.Done());
        assertThat(next(node("n1", ACCEPT, "a", "10.0.0.7"))).isEqualTo(new TlsStep.Advance(PREFER));
    }

    @Test
    void onlyTheAddresseeCanReadAnAuthorityAndNoModeIsSkippedOrUndone(@TempDir Path directory) throws IOException {
        TlsFiles files = TlsFiles.in(directory.resolve("n2"));
        var first = new TlsSwitch(NodeTls.off(), TlsFiles.in(directory.resolve("n1")));
        var second = new TlsSwitch(NodeTls.off(), files);
        var third = new TlsSwitch(NodeTls.off(), TlsFiles.in(directory.resolve("n3")));
        CertificateAuthority authority = first.generateIfAbsent();
        String message = TlsSwitch.encryptAuthority(authority, second.deliveryKey());

        assertThatThrownBy(() -> third.receive(message)).hasMessageContaining("cannot be decrypted");
        assertThatThrownBy(() -> second.advance(ACCEPT)).isInstanceOf(OperatorRefused.class);
        second.receive(message);
        assertThatThrownBy(() -> second.advance(PREFER)).isInstanceOf(OperatorRefused.class);
        second.advance(ACCEPT);
        second.advance(OFF);

        assertThat(second.generateIfAbsent().certificate()).isEqualTo(authority.certificate());
        assertThat(files.readAuthority().toSecretPem()).isEqualTo(authority.toSecretPem());
        assertThat(files.readMode()).isEqualTo(ACCEPT);
    }
}
