package io.gantry.control.aws.policy;

import io.gantry.common.model.Wildcard;
import java.util.ArrayList;
import java.util.List;
import java.util.Set;
import java.util.stream.IntStream;
import org.jspecify.annotations.Nullable;

/** A text of a policy, with wildcards and policy variables. */
final class Template {
    private static final int ARN_SEPARATORS = 5;
    private static final int ACCOUNT_FIELD = 4;

    private sealed interface Part {}

    private record Pattern(String text) implements Part {}

    private record Literal(String text) implements Part {}

    private record Variable(String key, @Nullable String fallback) implements Part {}

    private final List<Part> parts;
    private final @Nullable String account;

    /** The pattern if it has no variables. */
    private final int @Nullable [] constant;

    private Template(List<Part> parts) {
        this.parts = parts;
        String[] fields = parts.getFirst() instanceof Pattern(String text) && text.startsWith("arn:")
                ? text.split(":", ARN_SEPARATORS + 1)
                : new String[0];
        this.account = fields.length > ARN_SEPARATORS && fields[ACCOUNT_FIELD].matches("\\d{12}")
                ? fields[ACCOUNT_FIELD]
                : null;
        boolean variable = parts.stream().anyMatch(Variable.class::isInstance);
        this.constant = variable ? null : expand(parts, Permission.of("", ""));
    }

    /** Parses a text; only documents of version 2012-10-17 have {@code variables}. */
    static Template parse(String text, boolean variables) {
        if (!variables) {
            return new Template(List.of(new Pattern(text)));
        }
        var parts = new ArrayList<Part>();
        int from = 0;
        while (true) {
            int open = text.indexOf("${", from);
            int close = open < 0 ? -1 : text.indexOf('}', open);
            if (close < 0) {
                break;
            }
            parts.add(new Pattern(text.substring(from, open)));
            parts.add(variable(text.substring(open + 2, close)));
            from = close + 1;
        }
        parts.add(new Pattern(text.substring(from)));
        return new Template(parts);
    }

    private static Part variable(String inside) {
        if (Set.of("*", "?", "$").contains(inside)) {
            return new Literal(inside);
        }
        int comma = inside.indexOf(',');
        if (comma < 0) {
            return new Variable(inside.strip(), null);
        }
        String quoted = inside.substring(comma + 1).strip();
        if (quoted.length() < 2 || !quoted.startsWith("'") || !quoted.endsWith("'")) {
            throw new MalformedPolicyException(
                    "The default value of a policy variable must be in single quotes: " + inside);
        }
        return new Variable(inside.substring(0, comma).strip(), quoted.substring(1, quoted.length() - 1));
    }

    private static int @Nullable [] expand(List<Part> parts, Permission request) {
        var pattern = IntStream.builder();
        for (Part part : parts) {
            switch (part) {
                case Pattern(String text) ->
                    IntStream.of(Wildcard.POLICY.tokens(text)).forEach(pattern);
                case Literal(String text) -> text.chars().forEach(pattern);
                case Variable(String key, String fallback) -> {
                    List<String> values = request.valuesOf(key);
                    String value = values.size() == 1 ? values.getFirst() : fallback;
                    if (value == null) {
                        return null;
                    }
                    value.chars().forEach(pattern);
                }
            }
        }
        return pattern.build().toArray();
    }

    private int @Nullable [] expand(Permission request) {
        return constant != null ? constant : expand(parts, request);
    }

    /** The account's id, if this is an ARN that spells it out. */
    @Nullable String account() {
        return account;
    }

    /** Whether it has no variables. */
    boolean isConstant() {
        return constant != null;
    }

    /** The text with its variables replaced; null if the request lacks one. */
    @Nullable String text(Permission request) {
        int[] pattern = expand(request);
        if (pattern == null) {
            return null;
        }
        var text = new StringBuilder(pattern.length);
        for (int c : pattern) {
            text.append((char) Math.abs(c));
        }
        return text.toString();
    }

    /** Whether a text matches. Nothing matches if the request lacks a variable. */
    boolean matches(String text, Permission request) {
        int[] pattern = expand(request);
        return pattern != null && matches(pattern, 0, pattern.length, text);
    }

    /** Matches each of an ARN's six fields separately; a pattern's last field takes the rest. */
    boolean matchesArn(String arn, Permission request) {
        int[] pattern = expand(request);
        if (pattern == null) {
            return false;
        }
        int start = 0;
        int from = 0;
        for (int at = 0, fields = 0; at < pattern.length && fields < ARN_SEPARATORS; at++) {
            if (pattern[at] == ':') {
                int colon = arn.indexOf(':', from);
                if (colon < 0 || !matches(pattern, start, at, arn.substring(from, colon))) {
                    return false;
                }
                start = at + 1;
                from = colon + 1;
                fields++;
            }
        }
        return matches(pattern, start, pattern.length, arn.substring(from));
    }

    private static boolean matches(int[] pattern, int start, int end, String text) {
        return Wildcard.matches(pattern, start, end, text, false);
    }
}
