package io.gantry.control.services.route53.api;

import io.gantry.common.dns.DnsNames;
import io.gantry.common.dns.ZoneFileSyntax;
import java.util.Locale;
import java.util.regex.Pattern;

/** Converts domain names to the form in which Route 53 stores and returns them. */
final class DomainNames {
    /** An octal escape, or a character that needs one. */
    private static final Pattern SPECIAL = Pattern.compile("\\\\([0-3][0-7]{2})|[^a-z0-9_.-]");

    private DomainNames() {}

    /** In lower case, with a trailing dot, and with octal escapes for other than {@code a-z0-9_-}. */
    static String escape(String name) {
        return SPECIAL.matcher(DnsNames.normalize(name)).replaceAll(special -> {
            int code = special.group(1) == null ? special.group().charAt(0) : Integer.parseInt(special.group(1), 8);
            String plain = Character.toString(code);
            return plain.matches("[A-Za-z0-9_-]") ? plain.toLowerCase(Locale.ROOT) : "\\\\%03o".formatted(code);
        });
    }

    /**
     * Validates a name and {@linkplain #escape escapes} it.
     *
     * @throws IllegalArgumentException with the cause
     */
    static String parse(String name) {
        if (name.chars().anyMatch(each -> each <= ' ' || each > '~')) {
            throw new IllegalArgumentException(
                    "'%s' has a space, a control character or a character that is not ASCII; use Punycode or octal escapes"
                            .formatted(name));
        }
        String escaped = escape(name);
        if (ZoneFileSyntax.name(escaped).labels() < 2) {
            throw new IllegalArgumentException("the domain name is empty");
        }
        return escaped;
    }
}
