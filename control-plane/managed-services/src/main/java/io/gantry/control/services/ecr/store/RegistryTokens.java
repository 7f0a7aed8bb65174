package io.gantry.control.services.ecr.store;

import io.gantry.common.check.Check;
import io.gantry.common.wire.Identity;
import io.gantry.control.kernel.state.InstallationIdentity.AccessKey;
import io.gantry.control.kernel.state.RootKeys;
import io.gantry.control.kernel.state.State;
import java.nio.charset.StandardCharsets;
import java.security.GeneralSecurityException;
import java.security.MessageDigest;
import java.time.Duration;
import java.util.Base64;
import javax.crypto.Mac;
import javax.crypto.spec.SecretKeySpec;
import org.jspecify.annotations.Nullable;
import tools.jackson.databind.json.JsonMapper;

/**
 * Issues and verifies registry passwords. One names its caller and is signed with the root secret, so every node
 * accepts it; it has the rights that its caller has when it is used.
 */
public final class RegistryTokens {
    public static final Duration LIFETIME = Duration.ofHours(12);
    public static final String USER = "AWS";

    private static final String HMAC = "HmacSHA256";

    private record Claims(Identity caller, long expiresAtMillis) {}

    private RegistryTokens() {}

    public static String issue(State root, Identity caller, long nowMillis) {
        String claims =
                encode(JsonMapper.shared().writeValueAsBytes(new Claims(caller, nowMillis + LIFETIME.toMillis())));
        return claims + '.' + sign(Check.present(root.realm(), "realm").rootKey(), claims);
    }

    /** The caller of a password; null if it is not ours or has expired. */
    public static @Nullable Identity verify(State root, String password, long nowMillis) {
        String[] parts = password.split("\\.", 2);
        if (parts.length < 2
                || RootKeys.valid(root, nowMillis).stream()
                        .noneMatch(key -> MessageDigest.isEqual(bytes(sign(key, parts[0])), bytes(parts[1])))) {
            return null;
        }
        Claims claims = JsonMapper.shared().readValue(Base64.getUrlDecoder().decode(parts[0]), Claims.class);
        return nowMillis >= claims.expiresAtMillis() ? null : claims.caller();
    }

    private static String sign(AccessKey key, String claims) {
        try {
            Mac mac = Mac.getInstance(HMAC);
            mac.init(new SecretKeySpec(bytes(key.secret()), HMAC));
            return encode(mac.doFinal(bytes("Gantry registry token " + claims)));
        } catch (GeneralSecurityException missing) {
            throw new AssertionError("every JDK has " + HMAC, missing);
        }
    }

    private static String encode(byte[] bytes) {
        return Base64.getUrlEncoder().withoutPadding().encodeToString(bytes);
    }

    private static byte[] bytes(String text) {
        return text.getBytes(StandardCharsets.UTF_8);
    }
}
