package io.gantry.control.security;

import io.gantry.common.io.Closer;
import io.gantry.control.config.ControlPlaneConfig;
import io.gantry.control.config.TlsConfig;
import io.gantry.control.http.ApiPort;
import io.gantry.control.http.OperatorCertificate;
import io.gantry.control.kernel.tls.NodeTls;
import java.io.IOException;
import java.net.InetAddress;
import java.net.UnknownHostException;
import java.nio.file.Path;
import java.time.Instant;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.Executors;
import java.util.concurrent.TimeUnit;
import org.jspecify.annotations.Nullable;

/** Wires a node's certificates to its API port. */
public record ApiSecurity(
        NodeTls tls, ApiPort port, @Nullable OperatorCertificate certificate) {
    private static final int RELOAD_SECONDS = 5;

    public static ApiSecurity start(TlsConfig config, NodeTls tls, Closer closer) throws IOException {
        Path chain = config.certificateFile();
        Path key = config.keyFile();
        OperatorCertificate certificate = null;
        if (chain != null && key != null) {
            certificate = reloading(new OperatorCertificate(chain, key), closer);
        }
        return new ApiSecurity(
                tls, new ApiPort(tls, certificate, config.statusToken(), InetAddress::isLoopbackAddress), certificate);
    }

    /** What is unprotected on this node. */
    List<String> warnings(ControlPlaneConfig config) {
        List<String> warnings = new ArrayList<>();
        boolean exposed = !isLoopback(config.listen());
        int api = config.self().basePort();
        if (exposed && tls.mode().acceptsPlain()) {
            warnings.add(
                    "the ports %d to %d accept connections without TLS, so whoever reaches them controls the installation; run \"gantry tls enable\""
                            .formatted(api, api + 2));
        }
        if (exposed && config.auth() == ControlPlaneConfig.Auth.NONE) {
            warnings.add("the port %d accepts unsigned requests (auth: none)".formatted(api));
        }
        String problem = certificate == null ? null : certificate.problem();
        if (problem != null) {
            warnings.add(problem);
        }
        return warnings;
    }

    private static boolean isLoopback(String host) {
        try {
            return InetAddress.getByName(host).isLoopbackAddress();
        } catch (UnknownHostException unknown) {
            return false;
        }
    }

    private static OperatorCertificate reloading(OperatorCertificate certificate, Closer closer) {
        var timer = Executors.newSingleThreadScheduledExecutor(
                Thread.ofVirtual().name("certificate").factory());
        closer.on(timer::shutdownNow);
        var _ = timer.scheduleWithFixedDelay(
                () -> certificate.reload(Instant.now()), 0, RELOAD_SECONDS, TimeUnit.SECONDS);
        return certificate;
    }
}
