package io.gantry.control.http;

import io.gantry.common.check.Check;
import io.gantry.control.kernel.tls.NodeTls;
import java.net.InetAddress;
import javax.net.ssl.SSLContext;
import javax.net.ssl.SSLEngine;
import org.jspecify.annotations.Nullable;

/** Chooses between the installation's certificate and the operator's. */
record ServerCertificates(NodeTls node, @Nullable OperatorCertificate operator) {
    boolean exist() {
        return operator != null || node.authority() != null;
    }

    /**
     * Peers get the node's certificate and must present theirs. Other clients get the operator's if it is valid for
     * what they connected to, or if the installation has no authority.
     *
     * @param name the server name that the client sent; null if it connected to an IP address
     */
    SSLEngine engine(@Nullable String name, InetAddress local) {
        boolean hasAuthority = node.authority() != null;
        if (hasAuthority && NodeTls.PEER_NAME.equals(name)) {
            return node.peerEngine(false);
        }
        SSLContext context = hasAuthority && (operator == null || !operator.matches(name, local))
                ? node.peerContext()
                : Check.present(operator, "operator's certificate").context();
        SSLEngine engine = context.createSSLEngine();
        engine.setUseClientMode(false);
        engine.setEnabledProtocols(new String[] {"TLSv1.3", "TLSv1.2"});
        return engine;
    }
}
