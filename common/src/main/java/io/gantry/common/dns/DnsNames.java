package io.gantry.common.dns;

import java.util.ArrayList;
import java.util.List;
import java.util.Locale;

/** Compares domain names. */
public final class DnsNames {
    private DnsNames() {}

    /** The name in lower case, with a trailing dot. */
    public static String normalize(String name) {
        String lower = name.toLowerCase(Locale.ROOT);
        return lower.endsWith(".") ? lower : lower + '.';
    }

    /** Whether a name is a domain or below it; both are normalized. */
    public static boolean isWithin(String name, String domain) {
        return name.equals(domain) || name.endsWith('.' + domain);
    }

    /** The domains above a name without a final dot, the closest first. */
    public static List<String> domainsOf(String name) {
        var domains = new ArrayList<String>();
        for (int dot = name.indexOf('.'); dot >= 0; dot = name.indexOf('.', dot + 1)) {
            domains.add(name.substring(dot + 1));
        }
        return domains;
    }
}
