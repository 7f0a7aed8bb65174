package io.gantry.control.services.kms.api;

import io.gantry.control.aws.crypto.EncryptionKey;
import io.gantry.control.aws.crypto.KeyUnavailableException;
import java.nio.ByteBuffer;
import java.util.Arrays;
import java.util.Base64;
import java.util.Map;
import java.util.Objects;
import java.util.TreeMap;
import java.util.UUID;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/**
 * Starts a ciphertext: the byte 1, the key's id in 16 bytes, and the version of its material in 4. AES-GCM's nonce,
 * ciphertext and tag follow. Users store ciphertexts, so this never changes.
 */
record CiphertextHeader(String keyId, int version) {
    private static final byte FORMAT = 1;
    private static final int LENGTH = 21;
    private static final int NONCE_AND_TAG_BYTES = 28;

    /** Null if the bytes cannot be a ciphertext. */
    static @Nullable CiphertextHeader parse(byte[] blob) {
        ByteBuffer in = ByteBuffer.wrap(blob);
        return blob.length < LENGTH + NONCE_AND_TAG_BYTES || in.get() != FORMAT
                ? null
                : new CiphertextHeader(new UUID(in.getLong(), in.getLong()).toString(), in.getInt());
    }

    byte[] encrypt(EncryptionKey key, byte[] plaintext, Map<String, String> context) {
        byte[] body = Base64.getDecoder().decode(key.encrypt(plaintext, authenticated(context)));
        UUID id = UUID.fromString(keyId);
        return ByteBuffer.allocate(LENGTH + body.length)
                .put(FORMAT)
                .putLong(id.getMostSignificantBits())
                .putLong(id.getLeastSignificantBits())
                .putInt(version)
                .put(body)
                .array();
    }

    /** Null if the ciphertext was altered, or has another context. */
    byte @Nullable [] decrypt(EncryptionKey key, byte[] blob, Map<String, String> context) {
        byte[] body = Arrays.copyOfRange(blob, LENGTH, blob.length);
        try {
            return key.decrypt(Base64.getEncoder().encodeToString(body), authenticated(context));
        } catch (KeyUnavailableException altered) {
            return null;
        }
    }

    /** Each text follows its length, so no two contexts give the same result. */
    private String authenticated(Map<String, String> context) {
        return new TreeMap<>(context)
                .entrySet().stream()
                        .flatMap(entry -> Stream.of(entry.getKey(), Objects.toString(entry.getValue(), "")))
                        .map(text -> " " + text.length() + ':' + text)
                        .collect(Collectors.joining("", keyId + '/' + version, ""));
    }
}
