package io.gantry.common.traffic;

import java.util.List;
import org.jspecify.annotations.Nullable;

/**
 * Says what happens to a request that meets all conditions. Exactly one of the three actions is set.
 *
 * @param priority a number, or {@code default}
 */
public record ListenerRule(
        String priority,
        List<Condition> conditions,
        @Nullable Forward forward,
        @Nullable Redirect redirect,
        @Nullable FixedResponse fixedResponse) {
    /** The part of a request that a condition tests. */
    public enum Field {
        HOST,
        PATH,
        HEADER,
        METHOD,
        QUERY,
        SOURCE_IP
    }

    /** Holds if any of its values matches. */
    public record Condition(Field field, List<Match> values) {}

    /**
     * One value of a condition.
     *
     * @param key the name of the header, or the pattern of the query key; null for other fields or any key
     * @param value a pattern with {@code *} and {@code ?}, a regular expression, a method or a CIDR
     */
    public record Match(@Nullable String key, String value, boolean regex) {}

    /**
     * Forwards to one of several target groups.
     *
     * @param stickySeconds how long a client stays with one group; 0 for no stickiness
     */
    public record Forward(List<Weighted> groups, int stickySeconds) {}

    /** A target group and its share of the requests. */
    public record Weighted(String targetGroupArn, int weight) {}

    /** Redirects; each part may hold placeholders such as <code>#{host}</code>. */
    public record Redirect(int status, String protocol, String host, String port, String path, String query) {}

    /** Answers without a target. */
    public record FixedResponse(int status, @Nullable String contentType, String body) {}
}
