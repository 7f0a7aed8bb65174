package io.gantry.control.services.ec2.core;

import java.util.HexFormat;

/** Builds resource ids. Derived ids are stored, so the hash function never changes. */
public final class Ec2Ids {
    private Ec2Ids() {}

    /** An id such as {@code vpc-0123456789abcdef0}. */
    public static String of(String prefix, long bits) {
        return prefix + "-0" + HexFormat.of().toHexDigits(bits);
    }

    /** The id that a seed, such as the id of a parent resource, always gives. */
    public static String derive(String prefix, String seed) {
        return of(prefix, hash(prefix + '/' + seed));
    }

    /** 64-bit FNV-1a, with the high half folded into the low one. */
    static long hash(String text) {
        long hash = 0xcbf29ce484222325L;
        for (int i = 0; i < text.length(); i++) {
            hash = (hash ^ text.charAt(i)) * 0x100000001b3L;
        }
        return hash ^ (hash >>> 32);
    }
}
