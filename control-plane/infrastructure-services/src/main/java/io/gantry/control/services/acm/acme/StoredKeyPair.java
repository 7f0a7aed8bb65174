package io.gantry.control.services.acm.acme;

import io.gantry.control.kernel.tls.CertificateAuthority;
import java.nio.charset.StandardCharsets;
import java.security.GeneralSecurityException;
import java.security.KeyFactory;
import java.security.KeyPair;
import java.security.spec.PKCS8EncodedKeySpec;
import java.security.spec.X509EncodedKeySpec;
import java.util.Base64;

/** The stored form of an EC key pair: its PKCS #8 and X.509 encodings in Base64, with a space between them. */
public final class StoredKeyPair {
    private StoredKeyPair() {}

    public static byte[] generate() {
        KeyPair pair = CertificateAuthority.newKeys();
        Base64.Encoder base64 = Base64.getEncoder();
        return (base64.encodeToString(pair.getPrivate().getEncoded())
                        + ' '
                        + base64.encodeToString(pair.getPublic().getEncoded()))
                .getBytes(StandardCharsets.US_ASCII);
    }

    public static KeyPair decode(byte[] stored) {
        String[] parts = new String(stored, StandardCharsets.US_ASCII).split(" ", 2);
        try {
            var factory = KeyFactory.getInstance("EC");
            return new KeyPair(
                    factory.generatePublic(
                            new X509EncodedKeySpec(Base64.getDecoder().decode(parts[1]))),
                    factory.generatePrivate(
                            new PKCS8EncodedKeySpec(Base64.getDecoder().decode(parts[0]))));
        } catch (GeneralSecurityException writtenByGenerate) {
            throw new IllegalStateException(writtenByGenerate);
        }
    }
}
