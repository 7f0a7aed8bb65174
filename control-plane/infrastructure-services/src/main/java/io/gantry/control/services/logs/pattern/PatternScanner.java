package io.gantry.control.services.logs.pattern;

import com.google.re2j.Pattern;
import io.gantry.common.model.BoundedPattern;
import io.gantry.common.model.Re2Stack;
import java.util.function.Predicate;

/** Reads the tokens of a filter pattern. */
final class PatternScanner {
    private static final int MAX_REGEXES = 2;
    private static final int MAX_REGEX_PROGRAM_SIZE = 2_000;

    private final String text;
    private int position;
    private int regexes;

    PatternScanner(String text) {
        this.text = text;
    }

    boolean atEnd() {
        while (position < text.length() && Character.isWhitespace(text.charAt(position))) {
            position++;
        }
        return position == text.length();
    }

    /** Whether a token follows, after any white space. */
    boolean peek(String token) {
        return !atEnd() && text.startsWith(token, position);
    }

    boolean accept(String token) {
        boolean found = peek(token);
        position += found ? token.length() : 0;
        return found;
    }

    void expect(String token) {
        if (!accept(token)) {
            throw error("expected " + token);
        }
    }

    /** Reads at least one character, up to white space or a delimiter. */
    String word(String delimiters) {
        int start = atEnd() ? text.length() : position;
        while (position < text.length()
                && !Character.isWhitespace(text.charAt(position))
                && delimiters.indexOf(text.charAt(position)) < 0) {
            position++;
        }
        if (position == start) {
            throw error("expected a name or value");
        }
        return text.substring(start, position);
    }

    /** Reads up to the closing quote; a backslash escapes a quote or another backslash. */
    String quoted(char quote) {
        var value = new StringBuilder();
        while (position < text.length()) {
            char next = text.charAt(position++);
            if (next == quote) {
                return value.toString();
            }
            boolean escape = next == '\\'
                    && position < text.length()
                    && (text.charAt(position) == quote || text.charAt(position) == '\\');
            value.append(escape ? text.charAt(position++) : next);
        }
        throw error("expected a closing " + quote);
    }

    /** Reads a regular expression up to the closing percent sign. It matches in linear time. */
    Predicate<String> regex() {
        int end = text.indexOf('%', position);
        if (end < 0) {
            throw error("expected a closing %");
        }
        String source = text.substring(position, end);
        // As in AWS.
        if (source.contains("(") || source.contains(")")) {
            throw error("a regular expression cannot contain parentheses");
        }
        if (++regexes > MAX_REGEXES) {
            throw error("a pattern can have at most " + MAX_REGEXES + " regular expressions");
        }
        try {
            Pattern pattern = BoundedPattern.compileRe2(source);
            if (pattern.programSize() > MAX_REGEX_PROGRAM_SIZE) {
                throw error("the regular expression is too large");
            }
            position = end + 1;
            return value -> Re2Stack.match(() -> pattern.matcher(value).find());
        } catch (BoundedPattern.RejectedException rejected) {
            throw error("the regular expression " + rejected.getMessage());
        }
    }

    IllegalArgumentException error(String problem) {
        return new IllegalArgumentException("Invalid filter pattern at character " + (position + 1) + ": " + problem);
    }
}
