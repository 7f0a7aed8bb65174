package io.gantry.control.services.ecr.store;

import java.security.MessageDigest;
import java.security.NoSuchAlgorithmException;
import java.util.HexFormat;

/** Computes digests in the form {@code sha256:HEX}. */
public final class Digests {
    private Digests() {}

    public static MessageDigest start() {
        try {
            return MessageDigest.getInstance("SHA-256");
        } catch (NoSuchAlgorithmException missing) {
            throw new AssertionError("every JDK has SHA-256", missing);
        }
    }

    public static String finish(MessageDigest hash) {
        return "sha256:" + HexFormat.of().formatHex(hash.digest());
    }
}
