package io.gantry.control.http;

import io.gantry.common.http.Pem;
import java.io.IOException;
import java.io.StringReader;
import java.net.InetAddress;
import java.nio.file.Path;
import java.security.GeneralSecurityException;
import java.security.InvalidKeyException;
import java.security.KeyFactory;
import java.security.KeyStore;
import java.security.PrivateKey;
import java.security.Signature;
import java.security.SignatureException;
import java.security.cert.Certificate;
import java.security.cert.X509Certificate;
import java.security.spec.InvalidKeySpecException;
import java.security.spec.PKCS8EncodedKeySpec;
import java.time.Instant;
import java.util.Collection;
import java.util.HashSet;
import java.util.List;
import java.util.Locale;
import java.util.Set;
import javax.net.ssl.KeyManagerFactory;
import javax.net.ssl.SSLContext;
import javax.net.ssl.TrustManager;
import org.bouncycastle.asn1.pkcs.PrivateKeyInfo;
import org.bouncycastle.openssl.PEMKeyPair;
import org.bouncycastle.openssl.PEMParser;
import org.jspecify.annotations.Nullable;

/**
 * A certificate chain with its private key, ready to serve.
 *
 * @param names the certificate's subject alternative names, in lower case
 */
record PemIdentity(X509Certificate certificate, Set<String> names, SSLContext context) {
    static PemIdentity parse(Path chainFile, String chainText, Path keyFile, String keyText) throws IOException {
        List<X509Certificate> chain = Pem.certificates(chainFile, chainText);
        X509Certificate leaf = chain.getFirst();
        byte[] encoded = privateKey(keyFile, keyText).getEncoded();
        try {
            PrivateKey key = KeyFactory.getInstance(leaf.getPublicKey().getAlgorithm())
                    .generatePrivate(new PKCS8EncodedKeySpec(encoded));
            validatePair(key, leaf);
            KeyStore store = KeyStore.getInstance("JKS");
            store.load(null, null);
            store.setKeyEntry("server", key, new char[0], chain.toArray(Certificate[]::new));
            var keys = KeyManagerFactory.getInstance(KeyManagerFactory.getDefaultAlgorithm());
            keys.init(store, new char[0]);
            SSLContext context = SSLContext.getInstance("TLS");
            context.init(keys.getKeyManagers(), new TrustManager[0], null);
            return new PemIdentity(leaf, names(leaf), context);
        } catch (InvalidKeySpecException | InvalidKeyException | SignatureException other) {
            throw new IOException(
                    "%s is not the key of the first certificate in %s".formatted(keyFile, chainFile), other);
        } catch (GeneralSecurityException unsupported) {
            throw new IOException(
                    "%s is not supported (%s); use an RSA or ECDSA certificate"
                            .formatted(chainFile, unsupported.getMessage()),
                    unsupported);
        }
    }

    private static PrivateKeyInfo privateKey(Path file, String text) throws IOException {
        if (text.contains("BEGIN ENCRYPTED") || text.contains("Proc-Type: 4,ENCRYPTED")) {
            throw new IOException(file + " is encrypted; supply a key without a passphrase");
        }
        try (var parser = new PEMParser(new StringReader(text))) {
            for (Object block = parser.readObject(); block != null; block = parser.readObject()) {
                if (block instanceof PEMKeyPair pair) {
                    return pair.getPrivateKeyInfo();
                } else if (block instanceof PrivateKeyInfo key) {
                    return key;
                }
            }
        } catch (IOException | IllegalStateException | IllegalArgumentException malformed) {
            throw new IOException(file + " is truncated or holds an invalid key", malformed);
        }
        throw new IOException(file + " holds no PEM private key");
    }

    private static void validatePair(PrivateKey key, X509Certificate certificate) throws GeneralSecurityException {
        Signature signature = Signature.getInstance(
                key.getAlgorithm().equals("EC") ? "SHA256withECDSA" : "SHA256with" + key.getAlgorithm());
        signature.initSign(key);
        byte[] signed = signature.sign();
        signature.initVerify(certificate.getPublicKey());
        if (!signature.verify(signed)) {
            throw new SignatureException("the keys differ");
        }
    }

    private static Set<String> names(X509Certificate certificate) throws GeneralSecurityException {
        Set<String> names = new HashSet<>();
        Collection<List<?>> alternatives = certificate.getSubjectAlternativeNames();
        if (alternatives != null) {
            alternatives.forEach(entry -> names.add(String.valueOf(entry.get(1)).toLowerCase(Locale.ROOT)));
        }
        return Set.copyOf(names);
    }

    boolean matches(@Nullable String name, InetAddress local) {
        return name == null
                ? names.contains(local.getHostAddress())
                : names.contains(name) || names.contains(name.replaceFirst("^[^.]+", "*"));
    }

    void validateDates(Path file, Instant now) throws IOException {
        Instant from = certificate.getNotBefore().toInstant();
        Instant until = certificate.getNotAfter().toInstant();
        if (now.isAfter(until)) {
            throw new IOException("the certificate in %s expired at %s".formatted(file, until));
        } else if (now.isBefore(from)) {
            throw new IOException("the certificate in %s is not valid before %s".formatted(file, from));
        }
    }
}
