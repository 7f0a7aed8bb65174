package io.gantry.worker.calls;

import java.io.ByteArrayInputStream;
import java.io.IOException;
import java.net.Socket;
import java.nio.ByteBuffer;
import java.nio.ByteOrder;
import java.nio.charset.StandardCharsets;
import java.security.GeneralSecurityException;
import java.security.KeyStore;
import java.security.MessageDigest;
import java.security.cert.CertificateFactory;
import java.security.cert.X509Certificate;
import java.util.Base64;
import javax.net.ssl.KeyManagerFactory;
import javax.net.ssl.SSLContext;
import javax.security.auth.x500.X500Principal;

/** TLS between a function and its worker, for the libraries that send a custom resource's response only by HTTPS. */
final class LoopbackTls {
    /** The first byte that a client of TLS sends. */
    static final int HANDSHAKE = 0x16;

    private LoopbackTls() {}

    /** Takes a socket from which {@link #HANDSHAKE} was read. */
    static Socket accept(Socket socket, String keyStore) throws IOException, GeneralSecurityException {
        var store = KeyStore.getInstance("PKCS12");
        store.load(new ByteArrayInputStream(Base64.getDecoder().decode(keyStore)), new char[0]);
        var keys = KeyManagerFactory.getInstance(KeyManagerFactory.getDefaultAlgorithm());
        keys.init(store, new char[0]);
        var context = SSLContext.getInstance("TLS");
        context.init(keys.getKeyManagers(), null, null);
        return context.getSocketFactory().createSocket(socket, new ByteArrayInputStream(new byte[] {HANDSHAKE}), true);
    }

    /**
     * The name under which OpenSSL looks for an authority in a directory. It hashes the subject in lower case and as a
     * UTF8String, without the outer sequence.
     *
     * @param authority in PEM, with a short common name as its only attribute
     */
    static String hashedName(String authority) throws IOException {
        try {
            var certificate = (X509Certificate) CertificateFactory.getInstance("X.509")
                    .generateCertificate(new ByteArrayInputStream(authority.getBytes(StandardCharsets.US_ASCII)));
            byte[] name = certificate
                    .getSubjectX500Principal()
                    .getName(X500Principal.CANONICAL)
                    .substring("cn=".length())
                    .getBytes(StandardCharsets.UTF_8);
            var digest = MessageDigest.getInstance("SHA-1");
            // SET, SEQUENCE, the identifier 2.5.4.3, UTF8String
            digest.update(new byte[] {
                0x31,
                (byte) (name.length + 9),
                0x30,
                (byte) (name.length + 7),
                6,
                3,
                0x55,
                4,
                3,
                0x0c,
                (byte) name.length
            });
            return "%08x.0"
                    .formatted(ByteBuffer.wrap(digest.digest(name))
                            .order(ByteOrder.LITTLE_ENDIAN)
                            .getInt());
        } catch (GeneralSecurityException malformed) {
            throw new IOException("The authority is no certificate.", malformed);
        }
    }
}
