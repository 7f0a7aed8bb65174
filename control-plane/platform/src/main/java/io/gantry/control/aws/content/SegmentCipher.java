package io.gantry.control.aws.content;

import io.gantry.control.aws.core.Content;
import java.nio.ByteBuffer;
import java.nio.charset.StandardCharsets;
import java.security.GeneralSecurityException;
import javax.crypto.AEADBadTagException;
import javax.crypto.Cipher;
import javax.crypto.Mac;
import javax.crypto.spec.GCMParameterSpec;
import javax.crypto.spec.SecretKeySpec;

/**
 * Encrypts one content with AES-256-GCM in segments, so that a range is read and verified without the rest. The key is
 * an HMAC of the content's id; a segment's nonce is its number.
 */
final class SegmentCipher {
    static final int PLAIN_BYTES = 16 << 10;
    static final int TAG_BYTES = 16;
    static final int STORED_BYTES = PLAIN_BYTES + TAG_BYTES;
    static final int SEGMENTS_PER_BLOB = Content.BLOB_BYTES / PLAIN_BYTES;
    private static final int NONCE_BYTES = 12;

    private final SecretKeySpec key;
    private final Cipher cipher;

    SegmentCipher(byte[] masterKey, String contentId) {
        try {
            Mac mac = Mac.getInstance("HmacSHA256");
            mac.init(new SecretKeySpec(masterKey, mac.getAlgorithm()));
            key = new SecretKeySpec(mac.doFinal(contentId.getBytes(StandardCharsets.UTF_8)), "AES");
            cipher = Cipher.getInstance("AES/GCM/NoPadding");
        } catch (GeneralSecurityException impossible) {
            throw new AssertionError(impossible);
        }
    }

    /** The encrypted length of whole segments, the last of which may be short. */
    static int storedLength(int plainLength) {
        return plainLength + Math.ceilDiv(plainLength, PLAIN_BYTES) * TAG_BYTES;
    }

    /** Encrypts one segment into {@code stored}, and returns its length there. */
    int encrypt(long segment, byte[] plain, int length, byte[] stored, int position) {
        try {
            init(Cipher.ENCRYPT_MODE, segment);
            return cipher.doFinal(plain, 0, length, stored, position);
        } catch (GeneralSecurityException impossible) {
            throw new AssertionError(impossible);
        }
    }

    /**
     * Decrypts consecutive segments to the start of their array.
     *
     * @return false if one was altered
     */
    boolean decrypt(long firstSegment, byte[] stored) {
        byte[] plain = new byte[Math.min(PLAIN_BYTES, stored.length)];
        try {
            for (int index = 0; index * STORED_BYTES < stored.length; index++) {
                int from = index * STORED_BYTES;
                init(Cipher.DECRYPT_MODE, firstSegment + index);
                int length = cipher.doFinal(stored, from, Math.min(STORED_BYTES, stored.length - from), plain, 0);
                System.arraycopy(plain, 0, stored, index * PLAIN_BYTES, length);
            }
            return true;
        } catch (AEADBadTagException altered) {
            return false;
        } catch (GeneralSecurityException impossible) {
            throw new AssertionError(impossible);
        }
    }

    private void init(int mode, long segment) throws GeneralSecurityException {
        byte[] nonce = ByteBuffer.allocate(NONCE_BYTES).putLong(segment).array();
        cipher.init(mode, key, new GCMParameterSpec(8 * TAG_BYTES, nonce));
    }
}
