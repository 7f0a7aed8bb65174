package io.gantry.launcher.client;

import io.gantry.control.kernel.tls.JoinToken;
import io.gantry.control.kernel.tls.PeerTrust;
import io.gantry.launcher.text.Failure;
import java.io.IOException;
import java.net.InetSocketAddress;
import java.net.URI;
import java.net.http.HttpClient;
import java.security.GeneralSecurityException;
import java.security.cert.Certificate;
import java.security.cert.CertificateException;
import java.security.cert.X509Certificate;
import java.time.Duration;
import java.util.stream.Stream;
import javax.net.ssl.SSLContext;
import javax.net.ssl.SSLException;
import javax.net.ssl.SSLParameters;
import javax.net.ssl.SSLSocket;
import javax.net.ssl.TrustManager;
import javax.net.ssl.X509TrustManager;

/** Trusts only the nodes of the authority that a join token pins. */
public record PinnedTrust(String pin) implements X509TrustManager {
    private static final int TIMEOUT_MILLIS = 10_000;

    /** The authority of a node, and the address from which this machine reached the node. */
    public record Handshake(X509Certificate authority, String localAddress) {}

    /** Validates a node, and sends it nothing. */
    public Handshake handshake(URI node) {
        try (var socket = (SSLSocket) context().getSocketFactory().createSocket()) {
            SSLParameters parameters = socket.getSSLParameters();
            parameters.setEndpointIdentificationAlgorithm("HTTPS");
            socket.setSSLParameters(parameters);
            socket.setSoTimeout(TIMEOUT_MILLIS);
            socket.connect(new InetSocketAddress(node.getHost(), node.getPort()), TIMEOUT_MILLIS);
            socket.startHandshake();
            return new Handshake(
                    pinned(socket.getSession().getPeerCertificates()),
                    socket.getLocalAddress().getHostAddress());
        } catch (SSLException | CertificateException untrusted) {
            throw new Failure(
                    "%s is not a node of the installation that made the token (%s). The token was not sent."
                            .formatted(node.getAuthority(), untrusted.getMessage()),
                    untrusted);
        } catch (IOException unreachable) {
            throw new Failure(
                    "Cannot connect to %s (%s). Is that node running, and its port open?"
                            .formatted(node.getAuthority(), unreachable.getMessage()),
                    unreachable);
        }
    }

    public HttpClient client() {
        return HttpClient.newBuilder()
                .sslContext(context())
                .version(HttpClient.Version.HTTP_1_1)
                .connectTimeout(Duration.ofMillis(TIMEOUT_MILLIS))
                .build();
    }

    private SSLContext context() {
        try {
            SSLContext context = SSLContext.getInstance("TLS");
            context.init(null, new TrustManager[] {this}, null);
            return context;
        } catch (GeneralSecurityException impossible) {
            throw new IllegalStateException(impossible);
        }
    }

    private X509Certificate pinned(Certificate[] chain) throws CertificateException {
        return Stream.of(chain)
                .map(X509Certificate.class::cast)
                .filter(each -> JoinToken.pinOf(each).equals(pin))
                .findFirst()
                .orElseThrow(() -> new CertificateException("its certificate is from another authority"));
    }

    @Override
    public void checkServerTrusted(X509Certificate[] chain, String type) throws CertificateException {
        try {
            PeerTrust.of(pinned(chain)).checkServerTrusted(chain, type);
        } catch (GeneralSecurityException | IOException invalid) {
            throw new CertificateException(invalid.getMessage(), invalid);
        }
    }

    @Override
    public void checkClientTrusted(X509Certificate[] chain, String type) throws CertificateException {
        throw new CertificateException("only servers are validated");
    }

    @Override
    public X509Certificate[] getAcceptedIssuers() {
        return new X509Certificate[0];
    }
}
