package io.gantry.common.model;

import static io.gantry.common.model.JavaRegex.STEP;

import io.gantry.common.model.BoundedPattern.RejectedException;
import java.util.ArrayList;
import java.util.HexFormat;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.regex.MatchResult;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/**
 * Rewrites a valid Java regular expression as a {@link JavaRegex}. It escapes literals and drops quotes and comments,
 * so that the engine finds no structure but what was parsed here.
 */
final class JavaRegexParser {
    static final String LINE_ENDS = "\n\r\u0085\u2028\u2029";
    private static final int MAX_DEPTH = 100;
    private static final int MAX_RE2_REPETITIONS = 1_000;
    private static final int CLASS_LENGTH_PER_STEP = 64;
    private static final Map<Character, Integer> FLAGS = Map.of(
            'i',
            Pattern.CASE_INSENSITIVE,
            'd',
            Pattern.UNIX_LINES,
            'm',
            Pattern.MULTILINE,
            's',
            Pattern.DOTALL,
            'u',
            Pattern.UNICODE_CASE,
            'x',
            Pattern.COMMENTS,
            'U',
            Pattern.UNICODE_CHARACTER_CLASS | Pattern.UNICODE_CASE);
    private static final Pattern QUOTE = Pattern.compile("(?s)\\\\Q(.*?)(?:\\\\E|\\z)|\\\\.");
    private static final Pattern GROUP = Pattern.compile("\\((?:\\?(?:<?[=!]|>|<\\w+>|[idmsuxU-]*[:)]))?");
    private static final Pattern QUANTIFIER = Pattern.compile("[*+?]|\\{[\\d,\\s]+}");
    private static final Pattern QUANTIFIER_MODE = Pattern.compile("[?+]");
    private static final Pattern EMPTY_ATOM = Pattern.compile("[$^]|\\\\(?:b\\{g}|[bBAGZz1-9]|k<\\w+>)");
    private static final Pattern ESCAPE =
            Pattern.compile("(?s)\\\\(?:[pPxN]\\{[^}]*}|[pP]\\w|c.|x\\p{XDigit}{2}|0(?:[0-3][0-7]{2}|[0-7]{1,2})"
                    + "|u(?i:d[89ab]\\w\\w)\\\\u(?i:d[c-f]\\w\\w)|u\\p{XDigit}{4}|[^pPxNu0k])");

    private final String text;
    private final StringBuilder metered = new StringBuilder();
    private final StringBuilder linear = new StringBuilder();
    private final List<JavaRegex.Atom> atoms = new ArrayList<>();
    private boolean isLinear = true;
    private int flags;
    private int groups;
    private int at;

    private JavaRegexParser(String text, int flags) {
        this.text = text;
        this.flags = flags;
    }

    static JavaRegex parse(String expression, int flags) {
        var parser = new JavaRegexParser(QUOTE.matcher(expression).replaceAll(JavaRegexParser::unquote), flags);
        parser.alternatives(0);
        parser.require(parser.peek() < 0);
        int longest = parser.atoms.stream()
                .mapToInt(atom -> atom.syntax().length())
                .max()
                .orElse(0);
        return new JavaRegex(
                Pattern.compile(parser.metered.toString(), flags & ~Pattern.COMMENTS),
                parser.isLinear ? parser.linear.toString() : null,
                List.copyOf(parser.atoms),
                1 + longest / CLASS_LENGTH_PER_STEP);
    }

    private static String unquote(MatchResult found) {
        String quoted = found.group(1);
        return Matcher.quoteReplacement(
                quoted == null
                        ? found.group()
                        : quoted.codePoints().mapToObj(JavaRegexParser::literal).collect(Collectors.joining()));
    }

    private static String literal(int c) {
        return c >= 0x80 || Character.isLetter(c)
                ? Character.toString(c)
                : "\\x" + HexFormat.of().toHexDigits((byte) c);
    }

    private void alternatives(int depth) {
        if (depth > MAX_DEPTH) {
            throw new RejectedException("nests more than " + MAX_DEPTH + " groups");
        }
        metered.append(STEP);
        for (int c = peek(); c >= 0 && c != ')'; c = peek()) {
            int start = linear.length();
            if (c == '|') {
                at++;
                emit('|' + STEP, "|");
            } else if (c != '(') {
                atom(c);
                metered.append(quantifier(start) ? STEP : "");
            } else if (group(depth)) {
                quantifier(start);
                metered.append(STEP);
            }
        }
    }

    /** Returns false if the parentheses only set flags. */
    private boolean group(int depth) {
        int outer = flags;
        String opening = take(GROUP);
        if (opening.endsWith(":") || opening.endsWith(")")) {
            boolean set = true;
            for (int i = 0; i < opening.length(); i++) {
                set &= opening.charAt(i) != '-';
                int flag = FLAGS.getOrDefault(opening.charAt(i), 0);
                flags = set ? flags | flag : flags & ~flag;
            }
            opening = opening.replace("x", "");
        } else if (opening.equals("(") || (opening.startsWith("(?<") && opening.endsWith(">"))) {
            groups++;
        } else {
            isLinear = false;
        }
        if (opening.endsWith(")")) {
            metered.append(opening);
            return false;
        }
        emit(opening, "(?:");
        alternatives(depth + 1);
        require(peek() == ')');
        at++;
        emit(")", ")");
        flags = outer;
        return true;
    }

    private void atom(int first) {
        require("*+?".indexOf(first) < 0);
        String empty = take(EMPTY_ATOM);
        // Braces after nothing repeat the empty text.
        if (!empty.isEmpty() || first == '{') {
            require(!empty.isEmpty()
                    || QUANTIFIER.matcher(text).region(at, text.length()).lookingAt());
            emptyAtom(empty);
            return;
        }
        String syntax = first == '[' ? characterClass() : character(".");
        isLinear &= !syntax.equals("\\R") && !syntax.equals("\\X");
        atoms.add(new JavaRegex.Atom(syntax, flags & ~Pattern.COMMENTS));
        emit(syntax, "%s");
    }

    /** An anchor or a back-reference, which can match without reading. */
    private void emptyAtom(String start) {
        String syntax = start;
        if (start.length() == 2 && Character.isDigit(start.charAt(1))) {
            int group = start.charAt(1) - '0';
            while (peek() >= '0' && peek() <= '9' && 10 * group + peek() - '0' <= groups) {
                group = 10 * group + text.charAt(at++) - '0';
            }
            syntax = "\\" + group;
        }
        isLinear &= (flags & Pattern.MULTILINE) == 0
                && Set.of("^", "$", "\\A", "\\z").contains(syntax);
        emit("(?:" + STEP + syntax + ')', "(?:" + syntax.replace("\\A", "^") + ')');
    }

    private String characterClass() {
        var syntax = new StringBuilder();
        int depth = 0;
        do {
            if (peek() == '[') {
                String opening = text.startsWith("[^", at) ? "[^" : "[";
                at += opening.length();
                depth++;
                syntax.append(opening).append(peek() == ']' ? character("") : "");
            } else {
                depth -= peek() == ']' ? 1 : 0;
                syntax.append(character("]-&"));
            }
        } while (depth > 0);
        return syntax.toString();
    }

    /** Reads a character or an escape sequence. Only {@code operators} keep a special meaning. */
    private String character(String operators) {
        int c = peek();
        require(c >= 0);
        if (c == '\\') {
            String escape = take(ESCAPE);
            require(!escape.isEmpty());
            return escape.startsWith("\\c") ? literal(escape.codePointAt(2) ^ 0x40) : escape;
        }
        at += Character.charCount(c);
        return operators.indexOf(c) >= 0 ? Character.toString(c) : literal(c);
    }

    /** Reads the quantifier, if any, of what begins at this index of the linear form. */
    private boolean quantifier(int start) {
        String count = take(QUANTIFIER).replaceAll("\\s", "").replaceAll("(?<!\\d)0+(?=\\d)", "");
        if (count.isEmpty()) {
            return false;
        }
        String mode = take(QUANTIFIER_MODE);
        isLinear &= !mode.equals("+");
        if (count.startsWith("{")) {
            // Java ends a repetition at an empty match, also below its minimum.
            isLinear &= linear.indexOf("^", start) < 0
                    && Stream.of(count.split("\\D", -1))
                            .allMatch(bound -> bound.isEmpty() || Integer.parseInt(bound) <= MAX_RE2_REPETITIONS);
        }
        emit(count + mode, count);
        return true;
    }

    private void emit(String java, String re2) {
        metered.append(java);
        linear.append(re2);
    }

    /** The next character after any comments; -1 at the end. */
    private int peek() {
        String lineEnds = (flags & Pattern.UNIX_LINES) != 0 ? "\n" : LINE_ENDS;
        for (boolean comment = false; at < text.length(); at++) {
            int c = text.codePointAt(at);
            comment = c == '#' || (comment && c != 0 && lineEnds.indexOf(c) < 0);
            if ((flags & Pattern.COMMENTS) == 0 || !(comment || c == ' ' || (c >= '\t' && c <= '\r'))) {
                return c;
            }
        }
        return -1;
    }

    /** Reads a token; empty if another follows. */
    private String take(Pattern token) {
        Matcher matcher = token.matcher(text);
        if (peek() < 0 || !matcher.region(at, text.length()).lookingAt()) {
            return "";
        }
        at = matcher.end();
        return matcher.group();
    }

    private void require(boolean supported) {
        if (!supported) {
            throw new RejectedException("has unsupported syntax near character " + (at + 1));
        }
    }
}
