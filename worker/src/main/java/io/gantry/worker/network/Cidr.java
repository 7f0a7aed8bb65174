package io.gantry.worker.network;

import java.util.regex.Matcher;
import java.util.regex.Pattern;

/** An IPv4 range. Every address passes through it before it becomes part of a command. */
record Cidr(int base, int length) {
    private static final String OCTET = "(25[0-5]|2[0-4][0-9]|1[0-9][0-9]|[1-9]?[0-9])";
    private static final Pattern SYNTAX =
            Pattern.compile(
                    String.join("\\.", OCTET, OCTET, OCTET, OCTET) + "(?:/(3[0-2]|[12]?[0-9]))?");

    /** Reads {@code 10.0.0.0/16}, or a single address; clears host bits. */
    static Cidr parse(String text) {
        Matcher parts = SYNTAX.matcher(text);
        if (!parts.matches()) {
            throw new IllegalArgumentException("'" + text + "' is not an IPv4 address or CIDR");
        }
        int bits = 0;
        for (int octet = 1; octet <= 4; octet++) {
            bits = (bits << 8) | Integer.parseInt(parts.group(octet));
        }
        int length = parts.group(5) == null ? 32 : Integer.parseInt(parts.group(5));
        return new Cidr(bits & (int) (-1L << (32 - length)), length);
    }

    /** Returns {@code text} if it is a single address. */
    static String address(String text) {
        if (!parse(text).host(0).equals(text)) {
            throw new IllegalArgumentException("'" + text + "' is not an IPv4 address");
        }
        return text;
    }

    String host(int offset) {
        int bits = base + offset;
        return (bits >>> 24)
                + "."
                + ((bits >>> 16) & 255)
                + "."
                + ((bits >>> 8) & 255)
                + "."
                + (bits & 255);
    }

    @Override
    public String toString() {
        return host(0) + "/" + length;
    }
}
