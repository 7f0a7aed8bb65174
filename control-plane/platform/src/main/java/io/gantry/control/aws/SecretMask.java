package io.gantry.control.aws;

import java.util.Arrays;
import java.util.BitSet;
import java.util.List;
import java.util.function.Supplier;
import java.util.stream.LongStream;
import org.jspecify.annotations.Nullable;

/**
 * Masks what a text quotes of secrets. Messages cut, escape and lower-case values, so it masks any six consecutive
 * characters of a secret, in either case. A secret of three to five characters is masked where it is whole.
 */
public final class SecretMask {
    public static final SecretMask NONE = new SecretMask(new long[0]);

    /** Masks whole texts, where the secrets are unknown or too large. */
    public static final SecretMask ALL = new SecretMask(null);

    private static final String MASK = "****";
    private static final int MIN_LENGTH = 3;
    private static final int WINDOW = 6;
    private static final int MAX_CHARACTERS = 1 << 20;
    private static final ScopedValue<SecretMask> CURRENT = ScopedValue.newInstance();

    /** The sorted hashes of all windows; null to mask everything. */
    private final long @Nullable [] windows;

    private SecretMask(long @Nullable [] windows) {
        this.windows = windows;
    }

    public static SecretMask of(List<String> secrets) {
        if (secrets.stream().mapToLong(String::length).sum() > MAX_CHARACTERS) {
            return ALL;
        }
        LongStream.Builder hashes = LongStream.builder();
        for (String secret : secrets) {
            int length = Math.clamp(secret.length(), MIN_LENGTH, WINDOW);
            for (int from = 0; from + length <= secret.length(); from++) {
                hashes.add(hash(secret, from, length));
            }
        }
        return new SecretMask(hashes.build().sorted().toArray());
    }

    /** For the message of a request's error. A denial quotes only names, and stays readable. */
    public static SecretMask ofError(String code, Supplier<List<String>> secrets) {
        return code.startsWith("AccessDenied") ? NONE : of(secrets.get());
    }

    /** The mask of the enclosing {@link #during}. */
    public static SecretMask current() {
        return CURRENT.orElse(NONE);
    }

    /** Masks the audit records of the calls that {@code work} makes on this thread. */
    public <T> T during(Supplier<T> work) {
        return ScopedValue.where(CURRENT, this).call(work::get);
    }

    public boolean isEmpty() {
        return windows != null && windows.length == 0;
    }

    public String apply(String text) {
        BitSet secret = positions(text);
        var masked = new StringBuilder();
        int end = 0;
        for (int from = secret.nextSetBit(0); from >= 0; from = secret.nextSetBit(end)) {
            masked.append(text, end, from).append(MASK);
            end = secret.nextClearBit(from);
        }
        return masked.append(text, end, text.length()).toString();
    }

    /** The parts of a text that {@link #apply} replaces. */
    public List<String> find(String text) {
        BitSet secret = positions(text);
        return secret.stream()
                .filter(at -> at == 0 || !secret.get(at - 1))
                .mapToObj(from -> text.substring(from, secret.nextClearBit(from)))
                .distinct()
                .toList();
    }

    private BitSet positions(String text) {
        var secret = new BitSet();
        if (windows == null) {
            secret.set(0, text.length());
            return secret;
        }
        for (int length = MIN_LENGTH; length <= WINDOW && !isEmpty(); length++) {
            for (int from = 0; from + length <= text.length(); from++) {
                if (Arrays.binarySearch(windows, hash(text, from, length)) >= 0) {
                    secret.set(from, from + length);
                }
            }
        }
        return secret;
    }

    private static long hash(String text, int from, int length) {
        long hash = length;
        for (int i = from; i < from + length; i++) {
            hash = hash * 1_000_003 + Character.toLowerCase(text.charAt(i));
        }
        return hash;
    }
}
