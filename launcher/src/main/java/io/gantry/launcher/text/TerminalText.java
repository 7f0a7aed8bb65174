package io.gantry.launcher.text;

import java.util.regex.Matcher;
import java.util.regex.Pattern;
import org.jspecify.annotations.Nullable;

/** Escapes the characters with which users' text could start a line, control a terminal or reorder what it shows. */
public final class TerminalText {
    /** Control characters, line and paragraph separators, and bidirectional overrides. */
    private static final String UNSAFE = "[\\p{Cc}\\p{Zl}\\p{Zp}\\x{202a}-\\x{202e}\\x{2066}-\\x{2069}]";

    private static final Pattern IN_LINE = Pattern.compile(UNSAFE);
    private static final Pattern IN_LINES = Pattern.compile("(?![\\n\\t])" + UNSAFE);
    private static final Pattern IN_OUTPUT = Pattern.compile("(?![\\n\\t]|\\r\\n|\\e\\[[0-9;]{0,64}m)" + UNSAFE);

    private TerminalText() {}

    /** A value that must stay on its line. */
    public static String line(@Nullable Object value) {
        return escape(IN_LINE, String.valueOf(value));
    }

    /** Keeps line feeds and tabs. The escapes are JSON's, so a JSON document keeps its meaning. */
    public static String lines(@Nullable String text) {
        return escape(IN_LINES, String.valueOf(text));
    }

    /** A container's output, which also keeps its colours and CRLF line ends. */
    public static String output(String text) {
        return escape(IN_OUTPUT, text);
    }

    private static String escape(Pattern unsafe, String text) {
        return unsafe.matcher(text)
                .replaceAll(
                        found -> Matcher.quoteReplacement(escape(found.group().charAt(0))));
    }

    private static String escape(char character) {
        return switch (character) {
            case '\n' -> "\\n";
            case '\r' -> "\\r";
            case '\t' -> "\\t";
            default -> "\\u%04x".formatted((int) character);
        };
    }
}
