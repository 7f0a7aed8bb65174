package io.gantry.control.kernel.state;

import com.fasterxml.jackson.annotation.JsonCreator;
import com.fasterxml.jackson.annotation.JsonValue;
import io.gantry.common.check.Check;
import java.util.regex.Pattern;

/**
 * What requests select by their region and their key: everything that clients see and name is in one of these, and
 * nothing in one knows of another.
 *
 * @param region for instance {@code us-east-1}
 * @param account twelve digits
 */
public record AccountRegion(String region, String account) implements Comparable<AccountRegion> {
    /** Before all others. */
    static final AccountRegion FIRST = new AccountRegion("", "");

    private static final int LONGEST_REGION = 32;
    private static final Pattern ACCOUNT = Pattern.compile("[0-9]{12}");

    /** Whether a region may be called that: {@code [a-z][a-z0-9-]{0,31}}. Every request asks. */
    public static boolean isRegion(String text) {
        int length = text.length();
        if (length == 0 || length > LONGEST_REGION || !isLetter(text.charAt(0))) {
            return false;
        }
        for (int i = 1; i < length; i++) {
            char c = text.charAt(i);
            if (!isLetter(c) && c != '-' && (c < '0' || c > '9')) {
                return false;
            }
        }
        return true;
    }

    private static boolean isLetter(char c) {
        return c >= 'a' && c <= 'z';
    }

    /** Whether an account may be called that. */
    public static boolean isAccount(String text) {
        return ACCOUNT.matcher(text).matches();
    }

    /** Reads what {@link #toString} writes. */
    @JsonCreator
    public static AccountRegion parse(String text) {
        int colon = text.indexOf(':');
        Check.that(colon >= 0, text);
        return new AccountRegion(text.substring(0, colon), text.substring(colon + 1));
    }

    @Override
    public int compareTo(AccountRegion other) {
        int order = region.compareTo(other.region);
        return order != 0 ? order : account.compareTo(other.account);
    }

    @Override
    @JsonValue
    public String toString() {
        return region + ':' + account;
    }
}
