package io.gantry.control.services.ec2.core;

import io.gantry.common.check.Check;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import org.jspecify.annotations.Nullable;

/** An IPv4 address range; addresses are unsigned 32-bit numbers. */
public record Cidr(long first, int prefix) {
    /** All addresses. */
    public static final String ANYWHERE = "0.0.0.0/0";

    private static final String NUMBER = "(0|[1-9][0-9]{0,2})";
    private static final Pattern FORM =
            Pattern.compile((NUMBER + "\\.").repeat(3) + NUMBER + "/" + NUMBER);

    /** Parses a range and clears its host bits, as AWS does; null if it is malformed. */
    public static @Nullable Cidr parse(String text) {
        Matcher match = FORM.matcher(text);
        if (!match.matches()) {
            return null;
        }
        long address = 0;
        for (int group = 1; group <= 4; group++) {
            int octet = Integer.parseInt(match.group(group));
            if (octet > 255) {
                return null;
            }
            address = (address << 8) | octet;
        }
        int prefix = Integer.parseInt(match.group(5));
        return prefix > 32 ? null : new Cidr(address & (-1L << (32 - prefix)), prefix);
    }

    /** Parses a range that has been validated. */
    public static Cidr of(String text) {
        return Check.present(parse(text), text);
    }

    /** The dotted form of an address. */
    public static String format(long address) {
        return (address >> 24)
                + "."
                + ((address >> 16) & 255)
                + "."
                + ((address >> 8) & 255)
                + "."
                + (address & 255);
    }

    public long size() {
        return 1L << (32 - prefix);
    }

    public long last() {
        return first + size() - 1;
    }

    public boolean contains(Cidr other) {
        return first <= other.first && other.last() <= last();
    }

    public boolean overlaps(Cidr other) {
        return contains(other) || other.contains(this);
    }

    @Override
    public String toString() {
        return format(first) + "/" + prefix;
    }
}
