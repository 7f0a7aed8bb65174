package io.gantry.common.wire;

import io.gantry.common.time.Clock;
import io.gantry.common.wire.Canonical.Scope;
import io.gantry.common.wire.WireException.Kind;
import java.security.MessageDigest;
import java.time.DateTimeException;
import java.time.Duration;
import java.time.Instant;
import java.time.ZoneOffset;
import java.time.format.DateTimeFormatter;
import java.util.Map;
import java.util.Objects;
import java.util.concurrent.ConcurrentHashMap;
import java.util.function.BiFunction;
import java.util.function.LongSupplier;
import javax.crypto.Mac;
import org.jspecify.annotations.Nullable;

/**
 * Verifies AWS Signature Version 4, in the Authorization header or in a presigned URL. Safe for use by many threads.
 *
 * @see <a href="https://docs.aws.amazon.com/IAM/latest/UserGuide/reference_sigv-create-signed-request.html">Signature
 *     Version 4</a>
 */
public final class SigV4 implements Authentication {
    static final DateTimeFormatter TIME =
            DateTimeFormatter.ofPattern("uuuuMMdd'T'HHmmss'Z'").withZone(ZoneOffset.UTC);
    private static final Duration SKEW = Duration.ofMinutes(5);
    private static final int MOST_KEYS = 10_000;

    // Rotating a secret must not leave its old keys in use, hence the secret as part of the name.
    private record KeyName(String secret, Scope scope) {}

    private final Keys secrets;
    private final Clock clock;
    private final LongSupplier otherMillis;
    private final KnownClaims claims = new KnownClaims();
    private final Map<KeyName, Mac> keys = new ConcurrentHashMap<>();

    /** The latest time that a request bore: others of the same second have the same. */
    private volatile Signed latest = new Signed("", Instant.EPOCH);

    private record Signed(String text, Instant time) {}

    /**
     * A verifier for whoever has a secret.
     *
     * @param secrets gives the secret for an access key and the session token sent along, or null; it may throw
     *     {@link WireException#expiredToken()}
     */
    public SigV4(BiFunction<String, @Nullable String, @Nullable String> secrets, Clock clock) {
        this(clock, clock::nowMillis, (id, token) -> {
            String secret = secrets.apply(id, token);
            return secret == null ? null : new Key(secret, null);
        });
    }

    private SigV4(Clock clock, LongSupplier otherMillis, Keys keys) {
        this.otherMillis = otherMillis;
        this.secrets = keys;
        this.clock = clock;
    }

    /** A verifier that also learns from the keeper of keys whose they are. */
    public static SigV4 of(Keys keys, Clock clock) {
        return of(keys, clock, clock::nowMillis);
    }

    /** The same while it is open which of two times is right: a signature is checked by the one that is closer. */
    public static SigV4 of(Keys keys, Clock clock, LongSupplier otherMillis) {
        return new SigV4(clock, otherMillis, keys);
    }

    /** The keeper of keys. */
    @FunctionalInterface
    public interface Keys {

        /**
         * The key, or null if there is none of that id that goes with the session token.
         *
         * @param token as sent along, if any
         * @throws WireException for a token that was good once
         */
        @Nullable Key find(String accessKeyId, @Nullable String token);
    }

    /**
     * A key that requests are signed with.
     *
     * @param role set for a temporary key
     * @param owner set for a long-term key other than the root key
     */
    public record Key(
            String secret,
            @Nullable AssumedRole role,
            @Nullable KeyOwner owner) {

        /** The root key, or a key of a role. */
        public Key(String secret, @Nullable AssumedRole role) {
            this(secret, role, null);
        }

        /** Without the secret: records end up in logs. */
        @Override
        public String toString() {
            return "Key[" + role + ']';
        }
    }

    /** The signer of a request. Throws a {@link WireException} unless the signature is right. */
    public Identity verify(HttpRequest request) {
        return verify(claims.of(request), request, SigV4::canonical, Claim::identity);
    }

    @Override
    public S3Signer authenticateS3(HttpRequest head) {
        if (SigV2Url.isUsedBy(head)) {
            return new S3Signer(SigV2Url.verify(head, secrets, clock.now()), ChunkVerifier.NONE);
        }
        Claim signed = claims.of(head);
        if (signed.validity() != null && clock.now().isAfter(time(signed.time()).plus(signed.validity()))) {
            throw new WireException(Kind.DENIED, "Request has expired");
        }
        return verify(
                signed,
                head,
                S3Signing::canonical,
                (claim, key) -> new S3Signer(
                        claim.identity(key),
                        new ChunkSignatures(claim, claim.scope().key(key.secret()))));
    }

    private <T> T verify(
            Claim claim,
            HttpRequest request,
            BiFunction<Claim, HttpRequest, String> canonical,
            BiFunction<Claim, Key, T> signer) {
        checkTime(claim);
        checkSignedHeaders(claim, request);
        Key found = secrets.find(claim.accessKey(), claim.token());
        if (found == null) {
            throw new WireException(Kind.UNKNOWN_CLIENT, "The security token included in the request is invalid.");
        }
        String secret = found.secret();
        var name = new KeyName(secret, claim.scope());
        Mac cached = keys.get(name);
        Mac key = cached != null ? cached : claim.scope().key(secret);
        byte[] expected = claim.scope().signature(key, claim.time(), canonical.apply(claim, request));
        if (!MessageDigest.isEqual(expected, claim.signatureBytes())) {
            throw invalid("The request signature we calculated does not match the signature you"
                    + " provided. Check your AWS Secret Access Key and signing method."
                    + " Consult the service documentation for details.");
        }
        if (cached == null) {
            remember(name, key);
        }
        return signer.apply(claim, found);
    }

    @Override
    public Identity authenticate(HttpRequest request) {
        return verify(request);
    }

    /** Only keys that proved right are kept, so that nobody else can fill the memory. */
    private void remember(KeyName name, Mac key) {
        if (keys.size() >= MOST_KEYS) {
            keys.clear();
        }
        keys.put(name, key);
    }

    private void checkTime(Claim claim) {
        Instant signed = time(claim.time());
        long own = clock.nowMillis();
        long other = otherMillis.getAsLong();
        Duration validity = Objects.requireNonNullElse(claim.validity(), SKEW);
        long at = signed.toEpochMilli();
        // An earlier time must not bring an expired presigned URL back.
        boolean usesOther = Math.abs(other - at) < Math.abs(own - at) && (other > own || claim.validity() == null);
        Instant now = Instant.ofEpochMilli(usesOther ? other : own);
        if (now.isAfter(signed.plus(validity))) {
            throw invalid("Signature expired: %s is now earlier than %s (%s - %d min.)"
                    .formatted(claim.time(), TIME.format(now.minus(validity)), TIME.format(now), validity.toMinutes()));
        }
        if (now.isBefore(signed.minus(SKEW))) {
            throw invalid("Signature not yet current: %s is still later than %s (%s + 5 min.)"
                    .formatted(claim.time(), TIME.format(now.plus(SKEW)), TIME.format(now)));
        }
    }

    private Instant time(String text) {
        Signed known = latest;
        if (!known.text().equals(text)) {
            try {
                known = new Signed(text, TIME.parse(text, Instant::from));
            } catch (DateTimeException malformed) {
                throw new WireException(Kind.INCOMPLETE_SIGNATURE, "'" + text + "' is not a valid date.");
            }
            latest = known;
        }
        return known.time();
    }

    private static void checkSignedHeaders(Claim claim, HttpRequest request) {
        if (!claim.headers().names().contains("host")) {
            throw invalid("'Host' must be a 'SignedHeader' in the AWS Authorization.");
        }
        if (request.header("x-amz-target") != null && !claim.headers().names().contains("x-amz-target")) {
            throw invalid("'x-amz-target' must be a 'SignedHeader' in the AWS Authorization.");
        }
    }

    private static String canonical(Claim claim, HttpRequest request) {
        String body = Hash.sha256(request.body());
        String claimed = request.header("x-amz-content-sha256");
        // The claimed hash is signed in any case, so a client may choose not to cover the body.
        if (claimed != null && !claimed.equals("UNSIGNED-PAYLOAD") && !claimed.equals(body)) {
            throw invalid("The provided 'x-amz-content-sha256' header does not match what was computed.");
        }
        return Canonical.request(
                request.method(),
                request.path(),
                request.query(),
                Canonical.headers(claim.headers(), request.headers()),
                claimed != null ? claimed : body);
    }

    private static WireException invalid(String text) {
        return new WireException(Kind.INVALID_SIGNATURE, text);
    }
}
