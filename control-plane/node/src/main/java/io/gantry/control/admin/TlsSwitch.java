package io.gantry.control.admin;

import com.nimbusds.jose.EncryptionMethod;
import com.nimbusds.jose.JOSEException;
import com.nimbusds.jose.JWEAlgorithm;
import com.nimbusds.jose.JWEHeader;
import com.nimbusds.jose.JWEObject;
import com.nimbusds.jose.Payload;
import com.nimbusds.jose.crypto.ECDHDecrypter;
import com.nimbusds.jose.crypto.ECDHEncrypter;
import com.nimbusds.jose.jwk.Curve;
import com.nimbusds.jose.jwk.ECKey;
import com.nimbusds.jose.jwk.gen.ECKeyGenerator;
import io.gantry.control.kernel.raft.transport.LocalHandshake;
import io.gantry.control.kernel.tls.CertificateAuthority;
import io.gantry.control.kernel.tls.NodeTls;
import io.gantry.control.kernel.tls.TlsFiles;
import io.gantry.control.kernel.tls.TlsMode;
import io.gantry.control.operator.OperatorRefused;
import java.io.IOException;
import java.text.ParseException;
import java.time.Instant;
import java.util.concurrent.TimeUnit;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Changes this node's authority and mode, each in its files first. An authority is never replaced, and the mode never
 * decreases. The authority's key travels as a JWE, to a key held only in memory.
 */
public final class TlsSwitch {
    private static final Logger log = LoggerFactory.getLogger(TlsSwitch.class);

    /** How long REQUIRE waits for Raft to replace its plain connections, before it closes them. */
    private static final int MAX_REPLACEMENT_SECONDS = 7;

    private final NodeTls tls;
    private final TlsFiles files;
    private @Nullable ECKey deliveryKey;

    public TlsSwitch(NodeTls tls, TlsFiles files) {
        this.tls = tls;
        this.files = files;
    }

    /** The public key for {@link #encryptAuthority} on another node; null if none is needed. */
    public synchronized @Nullable String deliveryKey() {
        return tls.authority() == null ? privateDeliveryKey().toPublicJWK().toJSONString() : null;
    }

    private ECKey privateDeliveryKey() {
        try {
            ECKey key = deliveryKey == null ? new ECKeyGenerator(Curve.P_256).generate() : deliveryKey;
            deliveryKey = key;
            return key;
        } catch (JOSEException everyJdkHasIt) {
            throw new IllegalStateException(everyJdkHasIt);
        }
    }

    /** This node's authority, which is generated if it has none. */
    public synchronized CertificateAuthority generateIfAbsent() throws IOException {
        CertificateAuthority authority = tls.authority();
        if (authority == null) {
            authority = CertificateAuthority.generate(Instant.now());
            store(authority);
        }
        return authority;
    }

    /** The authority for {@link #receive} on the node that has the delivery key. */
    public static String encryptAuthority(CertificateAuthority authority, String deliveryKey) throws IOException {
        try {
            var message = new JWEObject(
                    new JWEHeader(JWEAlgorithm.ECDH_ES, EncryptionMethod.A256GCM),
                    new Payload(authority.toSecretPem()));
            message.encrypt(new ECDHEncrypter(ECKey.parse(deliveryKey)));
            return message.serialize();
        } catch (JOSEException | ParseException invalid) {
            throw new IOException("a node sent an invalid delivery key", invalid);
        }
    }

    /** Stores an encrypted authority, unless this node has one. */
    public synchronized void receive(String encrypted) throws IOException {
        if (tls.authority() != null) {
            return;
        }
        try {
            JWEObject message = JWEObject.parse(encrypted);
            message.decrypt(new ECDHDecrypter(privateDeliveryKey()));
            store(CertificateAuthority.parse(message.getPayload().toString()));
        } catch (JOSEException | ParseException invalid) {
            throw new IOException("the certificate authority cannot be decrypted", invalid);
        }
    }

    private void store(CertificateAuthority authority) throws IOException {
        files.write(authority);
        tls.update(authority, tls.mode());
        deliveryKey = null;
    }

    /** Changes to the next mode; does nothing if the node has reached it already. */
    public void advance(TlsMode mode) throws IOException {
        if (tls.mode() == TlsMode.OFF && tls.authority() != null) {
            // Outside the lock, which reports need.
            LocalHandshake.run(tls);
        }
        if (tls.mode() == TlsMode.PREFER && mode == TlsMode.REQUIRE) {
            tls.plainConnectionsClosed()
                    .completeOnTimeout(false, MAX_REPLACEMENT_SECONDS, TimeUnit.SECONDS)
                    .join();
        }
        changeMode(mode);
    }

    private synchronized void changeMode(TlsMode mode) throws IOException {
        if (mode.compareTo(tls.mode()) <= 0) {
            return;
        }
        CertificateAuthority authority = tls.authority();
        if (authority == null || mode != tls.mode().next()) {
            throw OperatorRefused.conflict("This node is not ready for the TLS mode " + mode + '.');
        }

        files.write(mode);
        tls.update(authority, mode);
        log.atInfo().addKeyValue("mode", mode).log("TLS mode changed");
    }
}
