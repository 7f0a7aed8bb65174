package io.gantry.control.aws.policy;

import io.gantry.common.table.BundledTable;
import java.util.List;
import java.util.regex.Pattern;

/**
 * Lists the condition keys that AWS would set for a request, and for which Gantry may have no value. A Deny cannot
 * treat them as absent, because it would then allow what AWS denies.
 */
final class UnknownKeys {
    /** The requests for which a key can be unknown. */
    record Rule(Pattern key, Pattern action, Pattern resource) {
        boolean covers(Permission request) {
            return action.matcher(request.action()).matches()
                    && resource.matcher(request.resource()).matches();
        }
    }

    private static final List<Rule> RULES = BundledTable.rows(UnknownKeys.class, "unknown-keys.txt", " ").stream()
            .map(row -> new Rule(pattern(row.get(0)), pattern(row.get(1)), pattern(row.get(2))))
            .toList();

    private UnknownKeys() {}

    static List<Rule> rulesOf(String key) {
        return RULES.stream().filter(rule -> rule.key().matcher(key).matches()).toList();
    }

    private static Pattern pattern(String regex) {
        return Pattern.compile(regex, Pattern.CASE_INSENSITIVE);
    }
}
