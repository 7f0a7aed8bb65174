package io.gantry.worker.balancer.core;

import java.nio.charset.StandardCharsets;
import java.util.ArrayDeque;
import java.util.Deque;
import java.util.HexFormat;
import java.util.function.IntPredicate;
import java.util.stream.Collectors;

/** Normalizes parts of a URI, so that another spelling of a path does not get past a rule. */
public final class Uris {
    private Uris() {}

    /** Decodes unreserved characters and removes dot segments (RFC 3986, section 6.2.2). */
    static String normalizePath(String path) {
        String decoded = decode(path, c -> c < 128 && (Character.isLetterOrDigit(c) || "-._~".indexOf(c) >= 0));
        if (!decoded.startsWith("/") || !decoded.contains("/.")) {
            return decoded;
        }
        Deque<String> kept = new ArrayDeque<>();
        String[] segments = decoded.substring(1).split("/", -1);
        for (int i = 0; i < segments.length; i++) {
            if (segments[i].equals("..")) {
                kept.pollLast();
            } else if (!segments[i].equals(".")) {
                kept.add(segments[i]);
                continue;
            }
            if (i == segments.length - 1) {
                kept.add("");
            }
        }
        return "/" + String.join("/", kept);
    }

    /** Decodes the escapes of the selected bytes; malformed escapes stay as they are. */
    static String decode(String text, IntPredicate selected) {
        if (text.indexOf('%') < 0) {
            return text;
        }
        var decoded = new StringBuilder();
        int i = 0;
        while (i < text.length()) {
            boolean escape = text.charAt(i) == '%'
                    && i + 2 < text.length()
                    && HexFormat.isHexDigit(text.charAt(i + 1))
                    && HexFormat.isHexDigit(text.charAt(i + 2));
            int value = escape ? HexFormat.fromHexDigits(text, i + 1, i + 3) : -1;
            if (escape && selected.test(value)) {
                decoded.append((char) value);
                i += 3;
            } else {
                decoded.append(text.charAt(i++));
            }
        }
        return decoded.toString();
    }

    /**
     * Turns a target with one character for each byte into text that UTF-8 encodes as those bytes. If they are not
     * UTF-8, they are percent-encoded.
     */
    public static String forUtf8Encoder(String target) {
        String text = new String(target.getBytes(StandardCharsets.ISO_8859_1), StandardCharsets.UTF_8);
        return text.indexOf(0xFFFD) < 0
                ? text
                : target.chars()
                        .mapToObj(c -> c < 0x80
                                ? Character.toString(c)
                                : "%" + HexFormat.of().withUpperCase().toHexDigits((byte) c))
                        .collect(Collectors.joining());
    }
}
