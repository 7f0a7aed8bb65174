package io.gantry.control.admin;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.gantry.common.time.VirtualTime;
import io.gantry.control.kernel.tls.NodeTls;
import io.gantry.control.kernel.tls.TlsFiles;
import io.gantry.control.kernel.tls.TlsMode;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.concurrent.FutureTask;
import javax.net.ssl.SSLException;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

class TlsSwitchTest {
    @TempDir
    Path directory;

    @Test
    void anUnreadableDirectoryDoesNotTurnTlsOff() throws IOException {
        Path link = Files.createSymbolicLink(directory.resolve("tls"), Path.of("unmounted"));

        assertThatThrownBy(() -> NodeTls.off().load(TlsFiles.in(directory)))
                .hasMessageStartingWith(link + " is not a directory that this user can read");
    }

    @Test
    void tlsIsRequiredOnlyOnceThePlainConnectionsHaveClosed() throws Exception {
        var tls = NodeTls.off();
        var change = new TlsSwitch(tls, TlsFiles.in(directory));
        change.generateIfAbsent();
        change.advance(TlsMode.ACCEPT);
        change.advance(TlsMode.PREFER);
        Runnable close = tls.registerPlainConnection();
        var require = new FutureTask<>(() -> {
            change.advance(TlsMode.REQUIRE);
            return tls.mode();
        });

        Thread.ofVirtual().start(require).join(Duration.ofMillis(500));
        assertThat(tls.mode()).isEqualTo(TlsMode.PREFER);

        close.run();
        assertThat(require.get()).isEqualTo(TlsMode.REQUIRE);
    }

    @Test
    void aNodeThatCannotCompleteAHandshakeKeepsItsMode() throws IOException {
        var time = new VirtualTime(System.currentTimeMillis());
        var tls = new NodeTls("n1", List.of("localhost"), time);
        var change = new TlsSwitch(tls, TlsFiles.in(directory));
        change.generateIfAbsent();
        // Its certificate is then not valid yet.
        time.advance(Duration.ofDays(40));

        assertThatThrownBy(() -> change.advance(TlsMode.ACCEPT))
                .isInstanceOf(SSLException.class)
                .hasMessageContaining("PKIX");

        assertThat(tls.mode()).isEqualTo(TlsMode.OFF);
        assertThat(TlsFiles.in(directory).readMode()).isEqualTo(TlsMode.OFF);
    }
}
