package io.gantry.control.services.ecs.stream;

import io.gantry.common.time.Clock;
import io.gantry.common.wire.Hash;
import io.gantry.control.kernel.log.Replica;
import io.gantry.control.kernel.state.InstallationIdentity;
import java.nio.ByteBuffer;
import java.nio.charset.StandardCharsets;
import java.security.MessageDigest;
import java.time.Duration;
import java.util.Arrays;
import java.util.Base64;
import java.util.random.RandomGenerator;
import org.jspecify.annotations.Nullable;

/**
 * Issues and verifies the tokens that open a session's data channel or end the session. Any node can do both; the node
 * that holds the session ensures that each is used once.
 */
final class SessionTokens {
    private static final int CODE_BYTES = 32;

    private final Replica replica;
    private final Clock clock;
    private final RandomGenerator random;
    private final Duration lifetime;

    SessionTokens(Replica replica, Clock clock, RandomGenerator random, Duration lifetime) {
        this.replica = replica;
        this.clock = clock;
        this.random = random;
        this.lifetime = lifetime;
    }

    /** The action that a token allows. */
    enum Purpose {
        OPEN,
        END
    }

    String make(Purpose purpose, String session) {
        byte[] claim = ByteBuffer.allocate(2 * Long.BYTES)
                .putLong(clock.nowMillis() + lifetime.toMillis())
                .putLong(random.nextLong())
                .array();
        byte[] code = code(purpose, session, claim);
        byte[] token = Arrays.copyOf(claim, claim.length + CODE_BYTES);
        System.arraycopy(code, 0, token, claim.length, CODE_BYTES);
        return Base64.getUrlEncoder().withoutPadding().encodeToString(token);
    }

    /** The action that the token allows on the session now; null if it is invalid or expired. */
    @Nullable Purpose check(String token, String session) {
        byte[] bytes;
        try {
            bytes = Base64.getUrlDecoder().decode(token);
        } catch (IllegalArgumentException foreign) {
            return null;
        }
        if (bytes.length != 2 * Long.BYTES + CODE_BYTES
                || ByteBuffer.wrap(bytes).getLong() < clock.nowMillis()) {
            return null;
        }
        byte[] claim = Arrays.copyOf(bytes, 2 * Long.BYTES);
        byte[] code = Arrays.copyOfRange(bytes, claim.length, bytes.length);
        for (Purpose purpose : Purpose.values()) {
            if (MessageDigest.isEqual(code, code(purpose, session, claim))) {
                return purpose;
            }
        }
        return null;
    }

    private byte[] code(Purpose purpose, String session, byte[] claim) {
        InstallationIdentity realm = replica.state().realm();
        if (realm == null) {
            throw new StreamRefused(503, "ServerException", "The control plane has no quorum yet. Try again.");
        }
        byte[] root = realm.rootKey().secret().getBytes(StandardCharsets.UTF_8);
        byte[] key = Hash.hmac(root, "Gantry session " + purpose);
        return Hash.hmac(key, session + ' ' + Base64.getEncoder().encodeToString(claim));
    }
}
