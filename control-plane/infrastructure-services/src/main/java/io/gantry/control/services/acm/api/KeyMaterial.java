package io.gantry.control.services.acm.api;

import io.gantry.control.aws.AwsErrors;
import io.gantry.control.kernel.tls.CertificateAuthority;
import java.io.ByteArrayInputStream;
import java.io.IOException;
import java.io.StringReader;
import java.nio.charset.StandardCharsets;
import java.security.GeneralSecurityException;
import java.security.PrivateKey;
import java.security.Signature;
import java.security.cert.CertificateFactory;
import java.security.cert.X509Certificate;
import java.util.ArrayList;
import java.util.Base64;
import java.util.List;
import java.util.regex.Pattern;
import java.util.stream.Collectors;
import org.bouncycastle.asn1.pkcs.PrivateKeyInfo;
import org.bouncycastle.openssl.PEMKeyPair;
import org.bouncycastle.openssl.PEMParser;
import org.bouncycastle.openssl.jcajce.JcaPEMKeyConverter;

/** A certificate with its private key and its issuers. */
record KeyMaterial(X509Certificate certificate, PrivateKey key, List<X509Certificate> chain) {
    private static final int MAX_CHAIN_BYTES = 32_768;
    private static final Pattern BLOCK = Pattern.compile("-----BEGIN ([A-Z0-9 ]{1,40})-----([^-]*+)-----END \\1-----");

    /** Parses PEM texts, and validates that they belong together. Text around the blocks is ignored. */
    static KeyMaterial parse(byte[] certificate, byte[] key, byte[] chain) {
        if (chain.length > MAX_CHAIN_BYTES) {
            throw invalid("The certificate chain can have %d bytes.".formatted(MAX_CHAIN_BYTES));
        }
        List<X509Certificate> own = certificates(certificate, "certificate");
        if (own.size() != 1) {
            throw invalid(
                    "The certificate field contains more than one certificate. Give its issuers as the certificate chain.");
        }
        var issuers = new ArrayList<>(chain.length == 0 ? List.of() : certificates(chain, "certificate chain"));
        // A file with the full chain begins with the certificate itself.
        issuers.removeAll(own);
        var material = new KeyMaterial(own.getFirst(), privateKey(key), List.copyOf(issuers));
        if (!material.isKeyCertified()) {
            throw invalid("The private key does not match the public key of the certificate.");
        }
        material.validateChain();
        return material;
    }

    static RuntimeException invalid(String message) {
        return AwsErrors.of("ValidationException", message);
    }

    /** Windows tools save UTF-16, which begins with a byte order mark. */
    private static String text(byte[] file) {
        boolean utf16 = file.length >= 2 && (file[0] & 0xfe) == 0xfe && (file[1] & 0xfe) == 0xfe;
        return new String(file, utf16 ? StandardCharsets.UTF_16 : StandardCharsets.ISO_8859_1);
    }

    static List<X509Certificate> certificates(byte[] file, String noun) {
        var found = new ArrayList<X509Certificate>();
        String text = text(file);
        try {
            for (var block = BLOCK.matcher(text); block.find(); ) {
                if (block.group(1).equals("CERTIFICATE")) {
                    var der = new ByteArrayInputStream(Base64.getMimeDecoder().decode(block.group(2)));
                    found.add((X509Certificate)
                            CertificateFactory.getInstance("X.509").generateCertificate(der));
                }
            }
        } catch (GeneralSecurityException | IllegalArgumentException malformed) {
            throw invalid("The %s is not a valid X.509 certificate.".formatted(noun));
        }
        if (found.isEmpty() || found.size() != text.split("-----BEGIN CERTIFICATE-----", -1).length - 1) {
            throw invalid("The %s is not in PEM format, or is incomplete.".formatted(noun));
        }
        return found;
    }

    private static PrivateKey privateKey(byte[] file) {
        String text = text(file);
        if (text.contains("ENCRYPTED")) {
            throw invalid("The private key must not be encrypted.");
        }
        for (var block = BLOCK.matcher(text); block.find(); ) {
            if (block.group(1).endsWith("PRIVATE KEY")) {
                return privateKey(block.group(1), block.group(2));
            }
        }
        throw invalid("The private key is not in PEM format, or is incomplete.");
    }

    private static PrivateKey privateKey(String label, String base64) {
        try (var parser = new PEMParser(new StringReader(
                CertificateAuthority.pem(label, Base64.getMimeDecoder().decode(base64))))) {
            Object parsed = parser.readObject();
            return new JcaPEMKeyConverter()
                    .getPrivateKey(
                            parsed instanceof PEMKeyPair pair ? pair.getPrivateKeyInfo() : (PrivateKeyInfo) parsed);
        } catch (IOException | RuntimeException malformed) {
            throw invalid("The private key is not a valid RSA or EC key.");
        }
    }

    boolean isKeyCertified() {
        String algorithm =
                CertificateDetails.keyAlgorithm(certificate).startsWith("RSA") ? "SHA256withRSA" : "SHA256withECDSA";
        try {
            var signature = Signature.getInstance(algorithm);
            signature.initSign(key);
            byte[] signed = signature.sign();
            signature.initVerify(certificate.getPublicKey());
            return signature.verify(signed);
        } catch (GeneralSecurityException otherKind) {
            return false;
        }
    }

    private void validateChain() {
        X509Certificate subject = certificate;
        for (X509Certificate issuer : chain) {
            try {
                subject.verify(issuer.getPublicKey());
            } catch (GeneralSecurityException notSigned) {
                throw invalid(
                        "The certificate chain is not valid: each certificate must have signed the one before it.");
            }
            subject = issuer;
        }
    }

    String certificatePem() {
        return pem(certificate);
    }

    String chainPem() {
        return chain.stream().map(KeyMaterial::pem).collect(Collectors.joining());
    }

    byte[] keyPem() {
        return CertificateAuthority.pem("PRIVATE KEY", key.getEncoded()).getBytes(StandardCharsets.US_ASCII);
    }

    private static String pem(X509Certificate certificate) {
        try {
            return CertificateAuthority.pem("CERTIFICATE", certificate.getEncoded());
        } catch (GeneralSecurityException alreadyParsed) {
            throw new IllegalStateException(alreadyParsed);
        }
    }

    @Override
    public String toString() {
        return certificate.getSubjectX500Principal().getName();
    }
}
