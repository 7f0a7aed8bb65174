package io.gantry.common.model;

import java.lang.invoke.MethodHandles;
import java.lang.invoke.VarHandle;
import java.nio.ByteOrder;
import java.nio.charset.StandardCharsets;
import java.util.HexFormat;
import org.jspecify.annotations.Nullable;

/** How all 128-bit ids look and sort: 32 lower-case hex digits, unsigned, most significant first. */
final class Id128 {
    /** Of a long. */
    private static final int DIGITS = 16;

    private static final VarHandle EIGHT_DIGITS =
            MethodHandles.byteArrayViewVarHandle(long[].class, ByteOrder.BIG_ENDIAN);

    private Id128() {}

    static String text(long high, long low) {
        var digits = new byte[2 * DIGITS];
        write(high, low, digits, 0);
        return new String(digits, StandardCharsets.ISO_8859_1);
    }

    static void write(long high, long low, byte[] text, int from) {
        write(high, text, from);
        write(low, text, from + DIGITS);
    }

    private static void write(long half, byte[] text, int from) {
        EIGHT_DIGITS.set(text, from, digits((int) (half >>> Integer.SIZE)));
        EIGHT_DIGITS.set(text, from + Long.BYTES, digits((int) half));
    }

    /** Eight digits at once, one in each byte: lists of tasks are made of little else. */
    private static long digits(int value) {
        long digits = spread(value);
        long letters = (digits + 0x0606060606060606L) >>> 4 & 0x0101010101010101L;
        return digits + 0x3030303030303030L + letters * ('a' - '9' - 1);
    }

    /**
     * Puts four bits into each byte. {@link Long#expand} says the same, but processors that have no circuit for it,
     * such as AMD's before Zen 3, take ten times as long.
     */
    private static long spread(int value) {
        long halves = (value & 0x0000FFFFL) | (value & 0xFFFF0000L) << 16;
        long bytes = (halves | halves << 8) & 0x00FF00FF00FF00FFL;
        return (bytes | bytes << 4) & 0x0F0F0F0F0F0F0F0FL;
    }

    /** Makes an id of its two halves. */
    interface Maker<T> {
        T of(long high, long low);
    }

    /** The id that a text spells; null if it is not 32 hex digits. */
    static <T> @Nullable T find(String text, Maker<T> maker) {
        byte[] digits = text.getBytes(StandardCharsets.ISO_8859_1);
        if (digits.length != 2 * DIGITS) {
            return null;
        }
        long high = half(digits, 0);
        long low = half(digits, DIGITS);
        // What we wrote ourselves, as nearly always, needs no look at each digit.
        boolean ours = isOurs(high, digits, 0) && isOurs(low, digits, DIGITS);
        return ours || text.chars().allMatch(HexFormat::isHexDigit) ? maker.of(high, low) : null;
    }

    static <T> T parse(String text, Maker<T> maker) {
        T id = find(text, maker);
        if (id == null) {
            throw new IllegalArgumentException("not an id of 32 hex digits: " + text);
        }
        return id;
    }

    private static boolean isOurs(long half, byte[] text, int from) {
        return (long) EIGHT_DIGITS.get(text, from) == digits((int) (half >>> Integer.SIZE))
                && (long) EIGHT_DIGITS.get(text, from + Long.BYTES) == digits((int) half);
    }

    /** The value of 16 digits; anything for what are none. */
    private static long half(byte[] text, int from) {
        long high = value((long) EIGHT_DIGITS.get(text, from));
        return high << Integer.SIZE | value((long) EIGHT_DIGITS.get(text, from + Long.BYTES));
    }

    /** The opposite of {@link #digits}. */
    private static long value(long digits) {
        long letters = digits >>> 6 & 0x0101010101010101L;
        return gathered((digits + letters * 9) & 0x0F0F0F0F0F0F0F0FL);
    }

    /** The opposite of {@link #spread}. */
    private static long gathered(long digits) {
        long bytes = (digits | digits >>> 4) & 0x00FF00FF00FF00FFL;
        long halves = (bytes | bytes >>> 8) & 0x0000FFFF0000FFFFL;
        return (halves | halves >>> 16) & 0xFFFFFFFFL;
    }

    static int compare(long high, long low, long otherHigh, long otherLow) {
        int order = Long.compareUnsigned(high, otherHigh);
        return order != 0 ? order : Long.compareUnsigned(low, otherLow);
    }
}
