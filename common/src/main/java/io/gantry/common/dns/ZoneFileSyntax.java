package io.gantry.common.dns;

import java.io.IOException;
import java.util.Locale;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import org.xbill.DNS.DClass;
import org.xbill.DNS.Name;
import org.xbill.DNS.Record;
import org.xbill.DNS.TextParseException;
import org.xbill.DNS.Type;

/** Parses names and values as Route 53 writes them: as in a zone file, but escapes are octal. */
public final class ZoneFileSyntax {
    private static final Pattern ESCAPE = Pattern.compile("\\\\(?:([0-3][0-7]{2})|.)");

    private ZoneFileSyntax() {}

    /**
     * Parses a name, which is absolute even without a trailing dot.
     *
     * @throws IllegalArgumentException if it is malformed
     */
    public static Name name(String text) {
        try {
            return Name.fromString(withDecimalEscapes(text), Name.root);
        } catch (TextParseException malformed) {
            throw new IllegalArgumentException(malformed.getMessage(), malformed);
        }
    }

    /**
     * Parses one value of a record set.
     *
     * @throws IllegalArgumentException if it is malformed
     */
    public static Record record(Name name, String type, long ttl, String value) {
        try {
            return Record.fromString(name, Type.value(type), DClass.IN, ttl, withDecimalEscapes(value), Name.root);
        } catch (IOException | IllegalStateException malformed) {
            throw new IllegalArgumentException(malformed.getMessage(), malformed);
        }
    }

    private static String withDecimalEscapes(String text) {
        return ESCAPE.matcher(text)
                .replaceAll(escape -> Matcher.quoteReplacement(
                        escape.group(1) == null
                                ? escape.group()
                                : String.format(Locale.ROOT, "\\%03d", Integer.parseInt(escape.group(1), 8))));
    }
}
