package io.gantry.control.kernel.tls;

import java.io.IOException;
import java.io.StringReader;
import java.math.BigInteger;
import java.security.GeneralSecurityException;
import java.security.KeyFactory;
import java.security.KeyPair;
import java.security.KeyPairGenerator;
import java.security.PrivateKey;
import java.security.PublicKey;
import java.security.SecureRandom;
import java.security.Signature;
import java.security.cert.X509Certificate;
import java.security.spec.ECGenParameterSpec;
import java.security.spec.PKCS8EncodedKeySpec;
import java.time.Duration;
import java.time.Instant;
import java.util.Base64;
import java.util.Collection;
import java.util.Date;
import org.bouncycastle.asn1.pkcs.PrivateKeyInfo;
import org.bouncycastle.asn1.x500.X500Name;
import org.bouncycastle.asn1.x500.X500NameBuilder;
import org.bouncycastle.asn1.x500.style.BCStyle;
import org.bouncycastle.asn1.x509.BasicConstraints;
import org.bouncycastle.asn1.x509.ExtendedKeyUsage;
import org.bouncycastle.asn1.x509.Extension;
import org.bouncycastle.asn1.x509.GeneralName;
import org.bouncycastle.asn1.x509.GeneralNames;
import org.bouncycastle.asn1.x509.KeyPurposeId;
import org.bouncycastle.asn1.x509.KeyUsage;
import org.bouncycastle.cert.X509CertificateHolder;
import org.bouncycastle.cert.X509v3CertificateBuilder;
import org.bouncycastle.cert.jcajce.JcaX509CertificateConverter;
import org.bouncycastle.cert.jcajce.JcaX509ExtensionUtils;
import org.bouncycastle.cert.jcajce.JcaX509v3CertificateBuilder;
import org.bouncycastle.openssl.PEMParser;
import org.bouncycastle.operator.OperatorCreationException;
import org.bouncycastle.operator.jcajce.JcaContentSignerBuilder;
import org.bouncycastle.util.IPAddress;

/** The installation's certificate authority. Every node has its key and issues its own certificates. */
public final class CertificateAuthority {
    /** What a certificate may be used for. */
    public enum Use {
        /** A node, as server and as client. Only such certificates identify a peer. */
        NODE,
        /** Any other server, such as a load balancer. */
        SERVER
    }

    /** A certificate with its private key. */
    public record Issued(X509Certificate certificate, PrivateKey key) {
        @Override
        public String toString() {
            return certificate.getSubjectX500Principal().getName();
        }
    }

    /** The organizational unit of {@link Use#NODE} certificates. */
    static final String NODE_UNIT = "Gantry node";

    private static final Duration LIFETIME = Duration.ofDays(20 * 365);
    private static final Duration MAX_CLOCK_SKEW = Duration.ofDays(1);
    private static final SecureRandom RANDOM = new SecureRandom();

    private final Issued own;

    private CertificateAuthority(Issued own) {
        this.own = own;
    }

    public static CertificateAuthority generate(Instant now) {
        KeyPair keys = newKeys();
        X500Name name = new X500NameBuilder()
                .addRDN(BCStyle.CN, "Gantry CA " + Long.toHexString(RANDOM.nextLong()))
                .build();
        try {
            X509v3CertificateBuilder builder = start(name, name, keys.getPublic(), now, LIFETIME)
                    .addExtension(Extension.basicConstraints, true, new BasicConstraints(0))
                    .addExtension(Extension.keyUsage, true, new KeyUsage(KeyUsage.keyCertSign | KeyUsage.cRLSign));
            return new CertificateAuthority(new Issued(sign(builder, keys.getPrivate()), keys.getPrivate()));
        } catch (IOException | GeneralSecurityException | OperatorCreationException impossible) {
            throw new IllegalStateException(impossible);
        }
    }

    /**
     * Reads what {@link #toSecretPem} wrote.
     *
     * @throws IOException if the text is not a certificate followed by its key
     */
    public static CertificateAuthority parse(String pem) throws IOException {
        try (var parser = new PEMParser(new StringReader(pem.replace("\uFEFF", "")))) {
            if (parser.readObject() instanceof X509CertificateHolder certificate
                    && parser.readObject() instanceof PrivateKeyInfo key) {
                var own = new Issued(
                        new JcaX509CertificateConverter().getCertificate(certificate),
                        KeyFactory.getInstance("EC").generatePrivate(new PKCS8EncodedKeySpec(key.getEncoded())));
                if (!keyMatches(own)) {
                    throw new IOException("the key does not belong to the certificate");
                }
                return new CertificateAuthority(own);
            }
        } catch (GeneralSecurityException | IllegalStateException | IllegalArgumentException malformed) {
            throw new IOException("invalid certificate or key", malformed);
        }
        throw new IOException("expected a certificate and a private key in PEM");
    }

    private static boolean keyMatches(Issued issued) throws GeneralSecurityException {
        var signature = Signature.getInstance("SHA256withECDSA");
        signature.initSign(issued.key());
        byte[] signed = signature.sign();
        signature.initVerify(issued.certificate().getPublicKey());
        return signature.verify(signed);
    }

    public X509Certificate certificate() {
        return own.certificate();
    }

    /** The certificate alone, for clients. */
    public String toPem() {
        try {
            return pem("CERTIFICATE", own.certificate().getEncoded());
        } catch (GeneralSecurityException impossible) {
            throw new IllegalStateException(impossible);
        }
    }

    /** The certificate and the private key. */
    public String toSecretPem() {
        return toPem() + pem("PRIVATE KEY", own.key().getEncoded());
    }

    /** Encodes one PEM block. */
    public static String pem(String label, byte[] content) {
        String lines = Base64.getMimeEncoder(64, new byte[] {'\n'}).encodeToString(content);
        return "-----BEGIN " + label + "-----\n" + lines + "\n-----END " + label + "-----\n";
    }

    /**
     * Issues a certificate for a new key.
     *
     * @param hosts DNS names and IP addresses; at least one
     */
    public Issued issue(Use use, String name, Collection<String> hosts, Instant now, Duration lifetime) {
        KeyPair keys = newKeys();
        X500Name subject = new X500NameBuilder()
                .addRDN(BCStyle.OU, use == Use.NODE ? NODE_UNIT : "Gantry server")
                .addRDN(BCStyle.CN, name)
                .build();
        X500Name issuer =
                X500Name.getInstance(own.certificate().getSubjectX500Principal().getEncoded());
        GeneralName[] names = hosts.stream()
                .distinct()
                .map(host ->
                        new GeneralName(IPAddress.isValid(host) ? GeneralName.iPAddress : GeneralName.dNSName, host))
                .toArray(GeneralName[]::new);
        KeyPurposeId[] purposes = use == Use.NODE
                ? new KeyPurposeId[] {KeyPurposeId.id_kp_serverAuth, KeyPurposeId.id_kp_clientAuth}
                : new KeyPurposeId[] {KeyPurposeId.id_kp_serverAuth};
        try {
            X509v3CertificateBuilder builder = start(issuer, subject, keys.getPublic(), now, lifetime)
                    .addExtension(Extension.basicConstraints, true, new BasicConstraints(false))
                    .addExtension(Extension.keyUsage, true, new KeyUsage(KeyUsage.digitalSignature))
                    .addExtension(Extension.extendedKeyUsage, false, new ExtendedKeyUsage(purposes))
                    .addExtension(Extension.subjectAlternativeName, false, new GeneralNames(names))
                    .addExtension(
                            Extension.authorityKeyIdentifier,
                            false,
                            new JcaX509ExtensionUtils()
                                    .createAuthorityKeyIdentifier(
                                            own.certificate().getPublicKey()));
            return new Issued(sign(builder, own.key()), keys.getPrivate());
        } catch (IOException | GeneralSecurityException | OperatorCreationException impossible) {
            throw new IllegalStateException(impossible);
        }
    }

    @SuppressWarnings("JavaUtilDate") // Bouncy Castle takes no Instant.
    private static X509v3CertificateBuilder start(
            X500Name issuer, X500Name subject, PublicKey key, Instant now, Duration lifetime)
            throws IOException, GeneralSecurityException {
        return new JcaX509v3CertificateBuilder(
                        issuer,
                        new BigInteger(127, RANDOM).setBit(126),
                        Date.from(now.minus(MAX_CLOCK_SKEW)),
                        Date.from(now.plus(lifetime)),
                        subject,
                        key)
                .addExtension(
                        Extension.subjectKeyIdentifier,
                        false,
                        new JcaX509ExtensionUtils().createSubjectKeyIdentifier(key));
    }

    private static X509Certificate sign(X509v3CertificateBuilder builder, PrivateKey key)
            throws GeneralSecurityException, OperatorCreationException {
        return new JcaX509CertificateConverter()
                .getCertificate(builder.build(new JcaContentSignerBuilder("SHA256withECDSA").build(key)));
    }

    /** A key pair on the curve P-256. */
    public static KeyPair newKeys() {
        try {
            var generator = KeyPairGenerator.getInstance("EC");
            generator.initialize(new ECGenParameterSpec("secp256r1"));
            return generator.generateKeyPair();
        } catch (GeneralSecurityException everyJdkHasIt) {
            throw new IllegalStateException(everyJdkHasIt);
        }
    }
}
