package io.gantry.control.services.sns.controller;

import io.gantry.control.aws.NodeContext;
import io.gantry.control.kernel.resource.Resource;
import io.gantry.control.kernel.resource.ResourceCommands;
import io.gantry.control.kernel.state.FeatureLevel;
import io.gantry.control.kernel.tls.CertificateAuthority;
import io.gantry.control.services.sns.core.Envelope;
import io.gantry.control.services.sns.core.SigningCertificate;
import java.io.IOException;
import java.math.BigInteger;
import java.nio.charset.StandardCharsets;
import java.security.GeneralSecurityException;
import java.security.KeyPairGenerator;
import java.security.PrivateKey;
import java.security.Signature;
import java.time.Duration;
import java.time.Instant;
import java.util.Base64;
import java.util.Date;
import java.util.Objects;
import java.util.Optional;
import java.util.UUID;
import java.util.concurrent.CompletableFuture;
import org.bouncycastle.asn1.x500.X500Name;
import org.bouncycastle.cert.jcajce.JcaX509v3CertificateBuilder;
import org.bouncycastle.operator.OperatorCreationException;
import org.bouncycastle.operator.jcajce.JcaContentSignerBuilder;

/**
 * Signs messages with an RSA key that exists only in this process. The state has its certificate, so any node serves
 * it.
 */
final class MessageSigner {
    /** A queue keeps a message for up to 14 days. */
    private static final long MIN_RETENTION_MILLIS = Duration.ofDays(15).toMillis();

    private record Key(String id, PrivateKey secret, SigningCertificate certificate) {}

    /** Generated with the first message. */
    private static final class Holder {
        static final Key KEY = generate();
    }

    private MessageSigner() {}

    /**
     * Completes off the leader's loop, once the certificate is stored.
     *
     * @param version the topic's SignatureVersion
     * @return no signer while a node of the previous release could not serve the certificate
     */
    static CompletableFuture<Optional<Envelope.Signer>> of(NodeContext node, String apiUrl, String version) {
        if (!FeatureLevel.V5.isIn(node.replica().state().level())) {
            return CompletableFuture.completedFuture(Optional.empty());
        }
        return CompletableFuture.supplyAsync(() -> Holder.KEY, node.storage().executor())
                .thenCompose(key -> store(node, key)
                        .thenApplyAsync(
                                _ -> Optional.of(new Envelope.Signer(
                                        version,
                                        CertificateEndpoint.url(apiUrl, key.id()),
                                        text -> sign(key, version, text))),
                                node.storage().executor()));
    }

    /** If the put is rejected, a concurrent delivery has made it, or the next one repeats it. */
    private static CompletableFuture<?> store(NodeContext node, Key key) {
        long now = node.clock().nowMillis();
        Resource<SigningCertificate> row = Objects.requireNonNullElse(
                SigningCertificate.TYPE.find(node.replica().state(), key.id()),
                Resource.of(key.id(), key.certificate()));
        return row.expiresAtMillis() > now + MIN_RETENTION_MILLIS
                ? CompletableFuture.completedFuture(row)
                : node.commands()
                        .submit(new ResourceCommands.PutResource(row.expiringAt(now + 2 * MIN_RETENTION_MILLIS)));
    }

    private static String sign(Key key, String version, String text) {
        try {
            var signature = Signature.getInstance(version.equals("2") ? "SHA256withRSA" : "SHA1withRSA");
            signature.initSign(key.secret());
            signature.update(text.getBytes(StandardCharsets.UTF_8));
            return Base64.getEncoder().encodeToString(signature.sign());
        } catch (GeneralSecurityException everyJdkHasIt) {
            throw new IllegalStateException(everyJdkHasIt);
        }
    }

    /** A subscriber trusts the certificate because of its URL, so it is self-signed and does not expire. */
    @SuppressWarnings("JavaUtilDate") // Bouncy Castle takes no Instant.
    private static Key generate() {
        try {
            var generator = KeyPairGenerator.getInstance("RSA");
            generator.initialize(2048);
            var keys = generator.generateKeyPair();
            var name = new X500Name("CN=Gantry SNS");
            byte[] certificate = new JcaX509v3CertificateBuilder(
                            name,
                            BigInteger.ONE,
                            Date.from(Instant.EPOCH),
                            Date.from(Instant.parse("9999-12-31T23:59:59Z")),
                            name,
                            keys.getPublic())
                    .build(new JcaContentSignerBuilder("SHA256withRSA").build(keys.getPrivate()))
                    .getEncoded();
            return new Key(
                    UUID.nameUUIDFromBytes(certificate).toString().replace("-", ""),
                    keys.getPrivate(),
                    new SigningCertificate(CertificateAuthority.pem("CERTIFICATE", certificate)));
        } catch (GeneralSecurityException | OperatorCreationException | IOException impossible) {
            throw new IllegalStateException(impossible);
        }
    }
}
