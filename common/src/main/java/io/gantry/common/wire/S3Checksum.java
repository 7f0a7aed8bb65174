package io.gantry.common.wire;

import java.math.BigInteger;
import java.nio.ByteBuffer;
import java.security.MessageDigest;
import java.security.NoSuchAlgorithmException;
import java.util.Arrays;
import java.util.Base64;
import java.util.Locale;
import java.util.stream.Stream;
import java.util.zip.Checksum;
import org.jspecify.annotations.Nullable;

/** The checksum algorithms of S3, by their names on the wire. Values are in base64. */
public enum S3Checksum {
    CRC32(4, 0xEDB88320L),
    CRC32C(4, 0x82F63B78L),
    CRC64NVME(8, Crc64Nvme.POLYNOMIAL),
    SHA1(20, 0),
    SHA256(32, 0),
    SHA512(64, 0),
    MD5(16, 0);

    static final String HEADER_PREFIX = "x-amz-checksum-";

    private final int length;
    private final long polynomial;

    S3Checksum(int length, long polynomial) {
        this.length = length;
        this.polynomial = polynomial;
    }

    /** The algorithm of a name in any letter case; throws S3's error if it is not supported. */
    public static S3Checksum named(String name) {
        return Stream.of(values())
                .filter(each -> each.name().equalsIgnoreCase(name))
                .findFirst()
                .orElseThrow(() -> S3Errors.notImplemented("The checksum algorithm " + name));
    }

    public boolean isCrc() {
        return polynomial != 0;
    }

    String header() {
        return HEADER_PREFIX + name().toLowerCase(Locale.ROOT);
    }

    /** The bytes of a value; null if it is not one of this algorithm. */
    byte @Nullable [] decode(String value) {
        try {
            byte[] bytes = Base64.getDecoder().decode(value);
            return bytes.length == length ? bytes : null;
        } catch (IllegalArgumentException malformed) {
            return null;
        }
    }

    public MessageDigest newDigest() {
        try {
            return switch (this) {
                case CRC32 -> new CrcDigest(this, new java.util.zip.CRC32());
                case CRC32C -> new CrcDigest(this, new java.util.zip.CRC32C());
                case CRC64NVME -> new CrcDigest(this, new Crc64Nvme());
                case SHA1, SHA256, SHA512, MD5 -> MessageDigest.getInstance(name().replace("SHA", "SHA-"));
            };
        } catch (NoSuchAlgorithmException everyPlatformHasIt) {
            throw new AssertionError(everyPlatformHasIt);
        }
    }

    /** The CRC of two byte sequences in a row, from the CRC of each. */
    public String concatenate(String first, String second, long secondSize) {
        long crc = number(first);
        long power = 1L << (8 * length - 1 - 8); // x^8, the shift by one byte
        for (long left = secondSize; left != 0; left >>>= 1) {
            crc = (left & 1) == 0 ? crc : multiply(power, crc);
            power = multiply(power, power);
        }
        return Base64.getEncoder().encodeToString(bytes(crc ^ number(second)));
    }

    /** Multiplies two reflected polynomials modulo the CRC's. */
    private long multiply(long left, long right) {
        long product = 0;
        long shifted = right;
        for (long bit = 1L << (8 * length - 1); bit != 0; bit >>>= 1) {
            product ^= (left & bit) == 0 ? 0 : shifted;
            shifted = (shifted >>> 1) ^ (-(shifted & 1) & polynomial);
        }
        return product;
    }

    private static long number(String value) {
        return new BigInteger(1, Base64.getDecoder().decode(value)).longValue();
    }

    private byte[] bytes(long crc) {
        return Arrays.copyOfRange(
                ByteBuffer.allocate(Long.BYTES).putLong(crc).array(), Long.BYTES - length, Long.BYTES);
    }

    private static final class CrcDigest extends MessageDigest {
        private final S3Checksum type;
        private final Checksum crc;

        CrcDigest(S3Checksum type, Checksum crc) {
            super(type.name());
            this.type = type;
            this.crc = crc;
        }

        @Override
        protected void engineUpdate(byte input) {
            crc.update(input);
        }

        @Override
        protected void engineUpdate(byte[] input, int offset, int length) {
            crc.update(input, offset, length);
        }

        @Override
        protected byte[] engineDigest() {
            byte[] value = type.bytes(crc.getValue());
            crc.reset();
            return value;
        }

        @Override
        protected void engineReset() {
            crc.reset();
        }
    }
}
