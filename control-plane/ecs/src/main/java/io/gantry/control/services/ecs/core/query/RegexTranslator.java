package io.gantry.control.services.ecs.core.query;

import java.util.regex.Matcher;
import java.util.regex.Pattern;

/**
 * Validates a pattern of the query language, a subset of Java's syntax, and rewrites it for RE2/J. RE2/J reads
 * {@code \s} and {@code a{02}} differently and has no size limit. Stored constraints are parsed at apply, so every
 * release must accept the same patterns with the same meaning.
 */
final class RegexTranslator {
    private static final int MAX_DEPTH = 100;
    private static final int MAX_REPETITIONS = 1_000;
    private static final int MAX_INSTRUCTIONS = 3_999;
    private static final int UNBOUNDED = -1;
    private static final Pattern BRACES = Pattern.compile("0*([0-9]{1,4})(,(?:0*([0-9]{1,4}))?)?}");

    private final String text;
    private int at;

    /** RE2 syntax, and the number of instructions that it expands to. */
    private record Fragment(String syntax, long size) {
        Fragment {
            size = Math.min(size, MAX_INSTRUCTIONS + 1);
        }
    }

    /** An element of a character class; {@code codePoint} is negative unless it is one character. */
    private record ClassElement(String syntax, int codePoint) {
        static ClassElement of(int codePoint) {
            return new ClassElement("\\x{" + Integer.toHexString(codePoint) + "}", codePoint);
        }
    }

    private RegexTranslator(String text) {
        this.text = text;
    }

    static String toRe2(String pattern) {
        var translator = new RegexTranslator(pattern);
        Fragment whole = translator.alternatives(0);
        require(translator.at == pattern.length(), "has a ')' too many");
        require(whole.size() <= MAX_INSTRUCTIONS, "repeats too much");
        return whole.syntax();
    }

    private Fragment alternatives(int depth) {
        require(depth <= MAX_DEPTH, "has too much within each other");
        var syntax = new StringBuilder();
        long size = 0;
        while (at < text.length() && !peek(")")) {
            // RE2/J 1.8 factors "Ax|[Aa]y" as if both began alike. A distinct empty prefix on
            // each alternative prevents factoring.
            Fragment part =
                    take("|") ? new Fragment("|" + ClassElement.of(at).syntax() + "{0}", 2) : repeated(atom(depth));
            syntax.append(part.syntax());
            size += part.size();
        }
        return new Fragment(syntax.toString(), size);
    }

    private Fragment atom(int depth) {
        int c = next();
        return switch (c) {
            case '.', '^', '$' -> new Fragment(Character.toString(c), 1);
            case '[' -> new Fragment(characterClass(), 1);
            case '(' -> group(depth);
            case '*', '+', '?', '{' -> throw invalid("has nothing to repeat");
            default -> new Fragment("[" + element(c).syntax() + "]", 1);
        };
    }

    private Fragment group(int depth) {
        require(!take("?") || take(":"), "has a group of a kind that is not supported");
        Fragment inner = alternatives(depth + 1);
        require(take(")"), "has a '(' that is never closed");
        // RE2/J would spend an instruction on an empty group, which the size does not count.
        return inner.size() == 0 ? inner : new Fragment("(?:" + inner.syntax() + ")", inner.size());
    }

    private Fragment repeated(Fragment atom) {
        if (!atQuantifier()) {
            return atom;
        }
        Fragment result = switch (next()) {
            case '*' -> repeat(atom, 0, UNBOUNDED);
            case '+' -> repeat(atom, 1, UNBOUNDED);
            case '?' -> repeat(atom, 0, 1);
            default -> counted(atom);
        };
        // Reluctance makes no difference to a match of the whole text.
        take("?");
        if (atQuantifier()) {
            throw invalid("repeats what is repeated already, with '" + text.charAt(at) + "'");
        }
        return result;
    }

    private Fragment counted(Fragment atom) {
        Matcher braces = BRACES.matcher(text).region(at, text.length());
        require(braces.lookingAt(), "needs a number up to 1000 in braces");
        at = braces.end();
        int min = Integer.parseInt(braces.group(1));
        int max = braces.group(2) == null ? min : UNBOUNDED;
        if (braces.group(3) != null) {
            max = Integer.parseInt(braces.group(3));
        }
        require(Math.max(min, max) <= MAX_REPETITIONS, "needs a number up to 1000 in braces");
        require(max == UNBOUNDED || min <= max, "has a wrong repetition in braces");
        return repeat(atom, min, max);
    }

    private static Fragment repeat(Fragment atom, int min, int max) {
        long optional = max == UNBOUNDED ? atom.size() + 2 : (max - min) * (atom.size() + 1);
        // RE2/J would expand these too, although they match only the empty text.
        String syntax = atom.size() == 0 || max == 0
                ? ""
                : atom.syntax() + "{" + min + "," + (max == UNBOUNDED ? "" : max) + "}";
        return new Fragment(syntax, min * atom.size() + optional);
    }

    private String characterClass() {
        var syntax = new StringBuilder(take("^") ? "[^" : "[");
        do {
            require(at < text.length(), "has a '[' that is never closed");
            require(!peek("[") && !peek("&&"), "has a set within a set, which is not supported");
            ClassElement first = element(next());
            syntax.append(first.syntax());
            if (at + 1 < text.length() && !peek("-]") && take("-")) {
                ClassElement last = element(next());
                require(first.codePoint() >= 0 && last.codePoint() >= 0, "has a range without beginning or end");
                require(first.codePoint() <= last.codePoint(), "has a range that ends before it begins");
                syntax.append('-').append(last.syntax());
            }
        } while (!take("]"));
        return syntax.append(']').toString();
    }

    private ClassElement element(int first) {
        if (first != '\\') {
            return ClassElement.of(first);
        }
        require(at < text.length(), "ends with a backslash");
        int c = next();
        String escape = "\\" + Character.toString(c);
        return switch (c) {
            case 'd', 'D', 'w', 'W' -> new ClassElement(escape, -1);
            case 's' -> new ClassElement("[:space:]", -1);
            case 'S' -> new ClassElement("[:^space:]", -1);
            case 't' -> ClassElement.of('\t');
            case 'n' -> ClassElement.of('\n');
            case 'r' -> ClassElement.of('\r');
            default -> {
                require(!Character.isLetterOrDigit(c), "has '" + escape + "', which is not supported");
                yield ClassElement.of(c);
            }
        };
    }

    private boolean atQuantifier() {
        return at < text.length() && "*+?{".indexOf(text.charAt(at)) >= 0;
    }

    private int next() {
        int c = text.codePointAt(at);
        at += Character.charCount(c);
        return c;
    }

    private boolean peek(String symbol) {
        return text.startsWith(symbol, at);
    }

    private boolean take(String symbol) {
        boolean found = peek(symbol);
        at += found ? symbol.length() : 0;
        return found;
    }

    private static void require(boolean valid, String problem) {
        if (!valid) {
            throw invalid(problem);
        }
    }

    private static IllegalArgumentException invalid(String problem) {
        return new IllegalArgumentException("The pattern " + problem);
    }
}
