package io.gantry.control.kernel.tls;

import java.nio.charset.StandardCharsets;
import java.security.GeneralSecurityException;
import java.security.MessageDigest;
import java.security.cert.X509Certificate;
import java.util.HexFormat;
import java.util.Locale;
import java.util.random.RandomGenerator;
import java.util.regex.Matcher;
import java.util.regex.Pattern;

/**
 * Lets a machine join an installation, and lets the machine recognize that installation. Its text is
 * {@code ROLE.SECRET.PIN}.
 *
 * @param pin the SHA-256 of the authority's certificate
 */
public record JoinToken(Role role, String secret, String pin) {
    /** What a machine becomes. */
    public enum Role {
        NODE,
        WORKER;

        public String text() {
            return name().toLowerCase(Locale.ROOT);
        }
    }

    private static final int SECRET_BYTES = 16;
    private static final Pattern TEXT = Pattern.compile("(node|worker)\\.([0-9a-f]{32})\\.([0-9a-f]{64})");
    private static final Pattern SPACE = Pattern.compile("[\\s\\p{Z}\\p{Cf}]");

    /** Makes a token with randomness that nobody can predict. */
    public static JoinToken generate(Role role, X509Certificate authority, RandomGenerator random) {
        byte[] secret = new byte[SECRET_BYTES];
        random.nextBytes(secret);
        return new JoinToken(role, HexFormat.of().formatHex(secret), pinOf(authority));
    }

    /**
     * Reads a token, ignoring the white space that copying adds.
     *
     * @throws IllegalArgumentException with a message that does not repeat the text
     */
    public static JoinToken parse(String text) {
        Matcher parts = TEXT.matcher(SPACE.matcher(text).replaceAll("").toLowerCase(Locale.ROOT));
        if (!parts.matches()) {
            throw new IllegalArgumentException(
                    "The join token is incomplete or malformed: copy all of what \"gantry init\" or \"gantry token\" printed.");
        }
        return new JoinToken(Role.valueOf(parts.group(1).toUpperCase(Locale.ROOT)), parts.group(2), parts.group(3));
    }

    public static String pinOf(X509Certificate authority) {
        try {
            return sha256(authority.getEncoded());
        } catch (GeneralSecurityException impossible) {
            throw new IllegalStateException(impossible);
        }
    }

    /** What the installation stores in place of the secret. */
    public String hash() {
        return sha256(secret.getBytes(StandardCharsets.UTF_8));
    }

    public String text() {
        return role.text() + '.' + secret + '.' + pin;
    }

    @Override
    public String toString() {
        return role.text() + " token";
    }

    private static String sha256(byte[] bytes) {
        try {
            return HexFormat.of().formatHex(MessageDigest.getInstance("SHA-256").digest(bytes));
        } catch (GeneralSecurityException everyJdkHasIt) {
            throw new IllegalStateException(everyJdkHasIt);
        }
    }
}
