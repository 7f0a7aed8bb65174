package io.gantry.common.wire;

import java.nio.charset.StandardCharsets;
import java.security.GeneralSecurityException;
import java.security.MessageDigest;
import java.util.HexFormat;
import javax.crypto.Mac;
import javax.crypto.spec.SecretKeySpec;

/**
 * The two functions that Signature Version 4 is made of. Each use copies an instance: to look one up takes longer, and
 * a virtual thread would not live to use its own twice.
 */
public final class Hash {
    private static final String HMAC = "HmacSHA256";
    private static final MessageDigest SHA_256 = prototype();

    private Hash() {}

    static String sha256(byte[] data) {
        return HexFormat.of().formatHex(digest(data));
    }

    private static MessageDigest prototype() {
        try {
            return MessageDigest.getInstance("SHA-256");
        } catch (GeneralSecurityException everyPlatformHasIt) {
            throw new AssertionError(everyPlatformHasIt);
        }
    }

    /** The SHA-256 of {@code data}. */
    public static byte[] digest(byte[] data) {
        try {
            return ((MessageDigest) SHA_256.clone()).digest(data);
        } catch (CloneNotSupportedException thatOfThePlatformCan) {
            throw new AssertionError(thatOfThePlatformCan);
        }
    }

    /** The HMAC with SHA-256 of {@code data} in UTF-8. */
    public static byte[] hmac(byte[] key, String data) {
        return hmac(keyed(key), data);
    }

    /** What is the same of all HMACs with a key. */
    static Mac keyed(byte[] key) {
        try {
            Mac mac = Mac.getInstance(HMAC);
            mac.init(new SecretKeySpec(key, HMAC));
            // Hashes the padded key now, which each copy would do otherwise.
            mac.update(new byte[0]);
            return mac;
        } catch (GeneralSecurityException everyPlatformHasIt) {
            throw new AssertionError(everyPlatformHasIt);
        }
    }

    /** Leaves {@code keyed} as it is, so that many threads may use one. */
    static byte[] hmac(Mac keyed, String data) {
        try {
            return ((Mac) keyed.clone()).doFinal(data.getBytes(StandardCharsets.UTF_8));
        } catch (CloneNotSupportedException thatOfThePlatformCan) {
            throw new AssertionError(thatOfThePlatformCan);
        }
    }
}
