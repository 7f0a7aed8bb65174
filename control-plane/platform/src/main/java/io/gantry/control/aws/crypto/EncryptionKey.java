package io.gantry.control.aws.crypto;

import static java.nio.charset.StandardCharsets.UTF_8;

import java.security.GeneralSecurityException;
import java.security.MessageDigest;
import java.security.SecureRandom;
import java.util.Arrays;
import java.util.Base64;
import java.util.HexFormat;
import java.util.concurrent.atomic.AtomicReference;
import javax.crypto.AEADBadTagException;
import javax.crypto.Cipher;
import javax.crypto.KDF;
import javax.crypto.spec.GCMParameterSpec;
import javax.crypto.spec.HKDFParameterSpec;
import javax.crypto.spec.SecretKeySpec;
import org.jspecify.annotations.Nullable;

/** An AES-256-GCM key. */
public final class EncryptionKey {
    private static final int KEY_BYTES = 32;
    private static final int NONCE_BYTES = 12;
    private static final int TAG_BITS = 128;
    private static final int FINGERPRINT_BYTES = 8;
    private static final SecureRandom RANDOM = new SecureRandom();

    /** Looking up a cipher and expanding its key take longer than encrypting a small value. */
    private final AtomicReference<@Nullable Cipher> idle = new AtomicReference<>();

    private final SecretKeySpec key;
    private final String fingerprint;

    private EncryptionKey(byte[] bytes) {
        key = new SecretKeySpec(bytes, "AES");
        try {
            byte[] digest = MessageDigest.getInstance("SHA-256").digest(bytes);
            fingerprint = HexFormat.of().formatHex(digest, 0, FINGERPRINT_BYTES);
        } catch (GeneralSecurityException impossible) {
            throw new AssertionError(impossible);
        }
    }

    static EncryptionKey generate() {
        return new EncryptionKey(randomBytes(KEY_BYTES));
    }

    /** Reads what {@link #encoded} writes; null for any other text. */
    public static @Nullable EncryptionKey parse(String base64) {
        try {
            byte[] bytes = Base64.getDecoder().decode(base64);
            return bytes.length == KEY_BYTES ? new EncryptionKey(bytes) : null;
        } catch (IllegalArgumentException notBase64) {
            return null;
        }
    }

    /** The key itself, in base64. */
    public String encoded() {
        return Base64.getEncoder().encodeToString(key.getEncoded());
    }

    /** Identifies the key without revealing it. */
    public String fingerprint() {
        return fingerprint;
    }

    /**
     * Returns the nonce and the ciphertext, in base64.
     *
     * @param context authenticated with the value, so that a ciphertext is valid in one place only
     */
    public String encrypt(byte[] plaintext, String context) {
        byte[] nonce = randomBytes(NONCE_BYTES);
        try {
            Cipher cipher = cipher(Cipher.ENCRYPT_MODE, nonce, context);
            byte[] all = Arrays.copyOf(nonce, NONCE_BYTES + cipher.getOutputSize(plaintext.length));
            cipher.doFinal(plaintext, 0, plaintext.length, all, NONCE_BYTES);
            idle.set(cipher);
            return Base64.getEncoder().encodeToString(all);
        } catch (GeneralSecurityException impossible) {
            throw new AssertionError(impossible);
        }
    }

    /** A secret of 32 bytes that depends only on this key and a context. */
    public byte[] derive(String context) {
        try {
            return KDF.getInstance("HKDF-SHA256")
                    .deriveData(
                            HKDFParameterSpec.ofExtract().addIKM(key).thenExpand(context.getBytes(UTF_8), KEY_BYTES));
        } catch (GeneralSecurityException impossible) {
            throw new AssertionError(impossible);
        }
    }

    /** Reverses {@link #encrypt}. */
    public byte[] decrypt(String ciphertext, String context) {
        byte[] all = Base64.getDecoder().decode(ciphertext);
        try {
            Cipher cipher = cipher(Cipher.DECRYPT_MODE, all, context);
            byte[] plaintext = cipher.doFinal(all, NONCE_BYTES, all.length - NONCE_BYTES);
            idle.set(cipher);
            return plaintext;
        } catch (AEADBadTagException altered) {
            throw new KeyUnavailableException("The stored value was altered and cannot be decrypted.", false);
        } catch (GeneralSecurityException impossible) {
            throw new AssertionError(impossible);
        }
    }

    private Cipher cipher(int mode, byte[] nonce, String context) throws GeneralSecurityException {
        Cipher cipher = idle.getAndSet(null);
        if (cipher == null) {
            cipher = Cipher.getInstance("AES/GCM/NoPadding");
        }
        cipher.init(mode, key, new GCMParameterSpec(TAG_BITS, nonce, 0, NONCE_BYTES));
        cipher.updateAAD(context.getBytes(UTF_8));
        return cipher;
    }

    private static byte[] randomBytes(int count) {
        byte[] bytes = new byte[count];
        RANDOM.nextBytes(bytes);
        return bytes;
    }
}
