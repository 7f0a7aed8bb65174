package io.gantry.control;

import io.gantry.control.http.ApiPort;
import io.gantry.control.http.OperatorCertificate;
import io.gantry.control.kernel.tls.NodeTls;
import java.io.IOException;
import java.net.InetAddress;
import java.nio.file.Path;
import java.time.Instant;
import java.util.concurrent.Executors;
import java.util.concurrent.TimeUnit;
import org.jspecify.annotations.Nullable;

/** Wires a node's certificates to its API port. */
record ApiSecurity(NodeTls tls, ApiPort port, @Nullable OperatorCertificate certificate) {
    private static final int RELOAD_SECONDS = 5;

    static ApiSecurity start(TlsConfig config, NodeTls tls, Closing closing) throws IOException {
        Path chain = config.certificateFile();
        Path key = config.keyFile();
        OperatorCertificate certificate = null;
        if (chain != null && key != null) {
            certificate = reloading(new OperatorCertificate(chain, key), closing);
        }
        return new ApiSecurity(
                tls,
                new ApiPort(tls, certificate, config.statusToken(), InetAddress::isLoopbackAddress),
                certificate);
    }

    private static OperatorCertificate reloading(OperatorCertificate certificate, Closing closing) {
        var timer =
                Executors.newSingleThreadScheduledExecutor(
                        Thread.ofVirtual().name("certificate").factory());
        closing.on(timer::shutdownNow);
        var _ =
                timer.scheduleWithFixedDelay(
                        () -> certificate.reload(Instant.now()),
                        0,
                        RELOAD_SECONDS,
                        TimeUnit.SECONDS);
        return certificate;
    }
}
